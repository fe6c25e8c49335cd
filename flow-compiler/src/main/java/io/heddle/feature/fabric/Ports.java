package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.output;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.feature.qos.PortQueues;
import io.heddle.feature.security.SecuredPorts;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.host.AdditionalClaim;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.problem.Impact;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Connects each VM's interface with its logical port: frames from the interface enter the switch
 * there, and frames that the switch delivers to the port leave by the interface. A disabled or
 * unbound port has no interface. A port is bound only where its options:requested-chassis allow it.
 * Other chassis reach it through the chassis that holds it.
 */
public final class Ports implements Feature {
  /** Copies a frame to the controller; the frame itself goes on without a punt reason. */
  private static final Action COPY =
      Action.clone(load(Field.PUNT, Punt.OTHER_SENDER.number()), resubmit(Stage.CONTROL));

  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  /** The bit of VLAN_TCI that is set if there is a tag. */
  private static final int TAGGED = 0x1000;

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(BoundPorts.placed(port -> true), Ports::emit),
        Rule.forEach(BoundPorts.CONTESTED_PORTS, Ports::reportConflictingClaims));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow();
    for (var one : placed.each()) {
      if (!one.binding().barred() && !one.port().requested().remote()) {
        emitEntrance(one, network, out);
        emitExit(one, network, out);
        emitOwnQueue(one, network, out);
      }
    }
    var layer = new Layer.Datapath(placed.port().logicalSwitch());
    out.flow(
        layer,
        Flow.of(
                Table.LOCATE,
                LocateBands.PORTS,
                delivered(placed.port()),
                load(Field.CHASSIS, placed.binding().chassisKey()))
            .then(Stage.TRANSMISSION));
  }

  private static Match delivered(Port port) {
    return Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
  }

  /**
   * From the switch to a VM's interface. A port with port security receives frames for its own MAC
   * addresses and for groups. They are separated before all other checks, so that a flood costs one
   * look-up per port, as it does without port security.
   */
  private static void emitExit(Placed placed, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(placed.binding().chassis());
    var delivered = delivered(placed.port());
    if (shares(placed.port(), network)) {
      // A port does not get its own broadcasts back, but what a service returned to it.
      var own =
          delivered
              .and(Field.INPORT, placed.port().key())
              .and(Field.IN_PORT, placed.binding().ofport());
      out.flow(layer, Flow.of(Table.PHYSICAL_OUT, ExitBands.OWN_BROADCASTS, own));
    }
    var leave = leave(placed, network);
    boolean filtered = Need.LEAVING.in(placed.port().logicalSwitch(), network);
    // The rules of a switch come between these tables, and so does the check of IP addresses.
    var exit = filtered ? Table.PORT_OUT : Table.PHYSICAL_OUT;
    var security = SecuredPorts.rules(network, placed.port());
    if (security.isEmpty()) {
      out.flow(layer, Flow.of(exit, ExitBands.PORTS, delivered, leave));
      return;
    }
    var toGroup = delivered.and(Field.ETH_DST, GROUP, GROUP);
    out.flow(layer, Flow.of(exit, ExitBands.GROUPS_AND_FLOATING, toGroup, leave));
    out.flow(layer, Flow.of(exit, ExitBands.FOREIGN_ADDRESSES, delivered));
    boolean checked = false;
    for (var station : security.get().stations()) {
      var frames = station.macs().in(Field.ETH_DST, delivered);
      if (station.free()) {
        out.flow(layer, Flow.of(exit, ExitBands.SPECIAL_FRAMES, frames, leave));
      } else if (filtered) {
        out.flow(layer, Flow.of(exit, ExitBands.PORTS, frames, leave));
      } else {
        out.flow(layer, Flow.of(exit, ExitBands.PORTS, frames).then(Table.SWITCH_OUT_SECURITY));
        checked = true;
      }
    }
    if (checked) {
      out.flow(layer, Flow.of(Table.PORT_OUT, ExitBands.PORTS, delivered, leave));
    }
  }

  /** The frames of a VM with a queue keep it where the localnet port has one too. */
  private static void emitOwnQueue(Placed placed, Reads network, Emission.Sink out) {
    var port = placed.port();
    PortQueues.of(placed, network)
        .flatMap(queue -> PortQueues.uplink(placed, network))
        .filter(uplink -> uplink.queue() != 0)
        .ifPresent(
            uplink ->
                out.flow(
                    new Layer.Host(placed.binding().chassis()),
                    Flow.of(
                        Need.LEAVING.in(port.logicalSwitch(), network)
                            ? Table.PORT_OUT
                            : Table.PHYSICAL_OUT,
                        ExitBands.PORTS.top(),
                        Match.of(Field.DATAPATH, port.datapath())
                            .and(Field.INPORT, port.key())
                            .and(Field.OUTPORT, uplink.key()),
                        Mirroring.output(
                            network.ask(new PortOf(uplink.port())).orElseThrow(),
                            uplink.ofport(),
                            network))));
  }

  /** Whether the interface belongs to several ports: that of a VM and those of its containers. */
  private static boolean shares(Port port, Reads network) {
    return port.tag() != 0
        || !network.index(LogicalSwitchPort.class, "parent_name", port.name()).isEmpty();
  }

  /**
   * Sends a frame out of the interface. A container's frames get its tag. Frames between ports that
   * share the interface return by it.
   */
  public static List<Action> leave(Placed placed, Reads network) {
    if (placed.port().inVlans()) {
      return List.of(resubmit(Stage.VLAN_DEPARTURE));
    }
    var leave = new ArrayList<>(Mirroring.received(placed.port(), network));
    int tag = placed.port().tag();
    if (tag != 0) {
      leave.add(Action.Vlan.PUSH);
      leave.add(load(Field.VLAN_TCI, TAGGED | tag));
    }
    if (shares(placed.port(), network)) {
      leave.add(Action.mayReturn());
    }
    leave.add(output(placed.binding().ofport()));
    return List.copyOf(leave);
  }

  /** From a VM's interface into its switch. */
  private static void emitEntrance(Placed placed, Reads network, Emission.Sink out) {
    var port = placed.port();
    if (port.tag() != 0) {
      emitContainer(placed, network, out);
      return;
    }
    var layer = new Layer.Host(placed.binding().chassis());
    var from = Match.of(Field.IN_PORT, placed.binding().ofport());
    var actions = new ArrayList<>(fromVm(placed, network));
    var next = entrance(port, network);
    var known = known(placed, network);
    for (long mac : known) {
      out.flow(
          layer,
          Flow.of(
                  arrival(placed),
                  PhysicalInBands.KNOWN_SENDERS,
                  from.and(Field.ETH_SRC, mac),
                  actions)
              .then(next));
    }
    if (!known.isEmpty()) {
      actions.add(COPY);
    }
    out.flow(layer, Flow.of(arrival(placed), PhysicalInBands.INTERFACES, from, actions).then(next));
  }

  /** The table that has the flows for frames from an interface. */
  private static Table arrival(Placed placed) {
    return placed.binding().waiting() ? Table.WAITING_IN : Table.PHYSICAL_IN;
  }

  /** The actions for frames from a VM's interface, which then go to its {@link #entrance}. */
  public static List<Action> fromVm(Placed placed, Reads network) {
    return Stream.concat(
            PortQueues.of(placed, network).stream(), entering(placed.port(), network).stream())
        .toList();
  }

  public static Stage entrance(Port vm, Reads network) {
    return vm.inVlans() ? Stage.VLAN_ARRIVAL : SecuredPorts.entrance(vm, network);
  }

  private static List<Action> entering(Port port, Reads network) {
    var entering = new ArrayList<Action>();
    entering.add(Action.ctClear());
    entering.add(load(Field.DATAPATH, port.datapath()));
    entering.add(load(Field.INPORT, port.key()));
    entering.addAll(Mirroring.sent(port, network));
    return entering;
  }

  /** Frames of a container have its tag. */
  private static void emitContainer(Placed placed, Reads network, Emission.Sink out) {
    var port = placed.port();
    var layer = new Layer.Host(placed.binding().chassis());
    var tagged =
        Match.of(Field.IN_PORT, placed.binding().ofport())
            .and(Field.VLAN_TCI, Bits.of(TAGGED | port.tag()), Bits.of(0x1fff));
    var actions = new ArrayList<Action>(List.of(Action.Vlan.POP));
    actions.addAll(entering(port, network));
    out.flow(
        layer,
        Flow.of(arrival(placed), PhysicalInBands.TAGS_AND_LINKS, tagged, actions)
            .then(SecuredPorts.entrance(port, network)));
  }

  /** MAC addresses whose frames are not copied to the controller; empty if no frame is copied. */
  private static Set<Long> known(Placed placed, Reads network) {
    var senders = Addressing.senders(network, placed.port());
    var seen = placed.binding().seenMac();
    if (senders.isEmpty() || seen.isEmpty()) {
      return senders;
    }
    long mac = PortAddresses.macBits(seen);
    return senders.contains(mac) ? senders : Set.of(mac);
  }

  private static void reportConflictingClaims(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    var claims = PortClaims.of(port.name(), port.carrier(), port.requested(), network);
    var requested = String.join(",", port.requested().chassis());
    boolean contained = !port.carrier().equals(port.name());
    var current =
        claims.refused().stream()
            .collect(
                Collectors.partitioningBy(
                    claim -> contained || port.requested().hasVersion(claim)));
    var impact = claims.accepted().isEmpty() ? Impact.FAILURE : Impact.DEGRADED;
    if (!current.get(false).isEmpty()) {
      out.problem(
          impact,
          "LogicalSwitchPort",
          port.name(),
          "claim by %s ignored: external_ids:iface-id-ver is not %s; set it or remove the interface's iface-id"
              .formatted(interfaces(current.get(false), network), port.requested().version()));
    }
    if (!current.get(true).isEmpty()) {
      out.problem(
          impact,
          "LogicalSwitchPort",
          port.name(),
          "claim by "
              + interfaces(current.get(true), network)
              + " ignored: options:requested-chassis allows only "
              + requested
              + "; change the option or remove the interface's iface-id");
    }
    var waiting = claims.waiting(port.requested());
    if (!waiting.isEmpty()) {
      out.problem(
          Impact.NOTICE,
          "LogicalSwitchPort",
          port.name(),
          "claim by %s waits until the VM sends there, or %s is gone; remove its iface-id unless the VM moves"
              .formatted(
                  interfaces(waiting, network),
                  interfaces(claims.accepted().subList(0, 1), network)));
    }
    int additional =
        port.requested().chassis().isEmpty()
            ? waiting.size()
            : AdditionalClaim.of(port.name(), port.carrier(), port.requested(), network).size();
    if (claims.accepted().size() > 1 + additional) {
      out.problem(
          Impact.DEGRADED,
          "LogicalSwitchPort",
          port.name(),
          "claimed by "
              + interfaces(claims.accepted(), network)
              + (port.requested().chassis().isEmpty()
                  ? "; the newest claim is used: "
                  : "; options:requested-chassis is " + requested + ", so this claim is used: ")
              + interfaces(claims.accepted().subList(0, 1), network)
              + "; remove the iface-id of the other interfaces");
    }
  }

  /** Lists interfaces as in "eth0 on hv1 and eth0 on hv2". */
  private static String interfaces(List<Row> claims, Reads network) {
    return claims.stream()
        .map(claim -> claim.as(PortBinding.class))
        .map(
            claim ->
                claim.getInterface()
                    + " on "
                    + network.ask(new ChassisName(UUID.fromString(claim.getChassis()))))
        .collect(Collectors.joining(" and "));
  }
}
