package io.heddle.feature.migration;

import io.heddle.engine.Reads;
import io.heddle.feature.fabric.Ports;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Serves a port on several requested chassis, as during a live migration. Each interface sends and
 * receives the port's frames. With options:activation-strategy, a new interface is blocked until
 * the VM announces itself there; the announcement itself passes. The host ends the block without a
 * controller ({@link BlockedInterfaces}).
 *
 * <p>Functions that need one place, such as floating addresses, follow the last announcement, which
 * the controller writes down. Without a strategy, each kind of announcement counts that comes from
 * a MAC address of the port. Neutron leaves the strategy out for VMs with DPDK.
 *
 * <p>Without requested chassis, a second interface is blocked in the same way, and any frame of the
 * VM is its announcement. The port then moves for good, so two running VMs cannot fight over it.
 */
public final class Migrations implements Feature {

  private static final Match ARP = Match.of(Field.ETH_TYPE, 0x0806);

  /** The announcements by their names in options:activation-strategy. */
  private static final Map<String, Match> ANNOUNCEMENTS =
      Map.of(
          "rarp", Match.of(Field.ETH_TYPE, 0x8035),
          "garp", ARP,
          "na",
              Match.of(Field.ETH_TYPE, 0x86dd).and(Field.IP_PROTO, 58).and(Field.ICMPV6_TYPE, 136));

  private static final List<String> ALL = List.of("rarp", "garp", "na");

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            BoundPorts.CONTESTED_PORTS,
            (port, network, out) -> {
              emit(port, network, out);
              emitUnserved(port, network, out);
            }));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.ARRIVED), Arrivals::new));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed().filter(at -> !at.others().isEmpty());
    if (placed.isEmpty()) {
      return;
    }
    var port = placed.get().port();
    PortCopies.emit(placed.get(), network, out);
    var others = placed.get().each().stream().skip(1).toList();
    if (port.carrier().equals(port.name())) {
      report(port, out);
      others.forEach(other -> emit(other, network, out));
    }
    others.stream()
        .filter(other -> other.binding().waiting() && !other.binding().barred())
        .forEach(other -> BlockedInterfaces.emit(other, out));
  }

  /**
   * A host has flows for only one interface of a port. Frames from its other waiting interfaces are
   * reported and dropped, until the controller has moved the port.
   */
  private static void emitUnserved(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed();
    if (placed.isEmpty()) {
      return;
    }
    var port = placed.get().port();
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    for (var waiting : PortClaims.of(row, network).waiting(port.requested())) {
      var claim = waiting.as(PortBinding.class);
      var chassis = UUID.fromString(claim.getChassis());
      if (placed.get().others().stream()
          .noneMatch(at -> at.chassis().equals(chassis) && at.ofport() == claim.getOfport())) {
        for (var frames : ofVm(row)) {
          out.flow(
              new Layer.Host(chassis),
              Flow.of(
                  Table.PHYSICAL_IN,
                  PhysicalInBands.ARRIVALS.top(),
                  frames.and(Field.IN_PORT, claim.getOfport()),
                  punt(port, claim.getOfport())));
        }
      }
    }
  }

  /** The frames that show a port's VM. An idle veth also sends some, from its own MAC address. */
  private static List<Match> ofVm(LogicalSwitchPort row) {
    var known =
        PortAddresses.known(row).map(one -> Match.of(Field.ETH_SRC, one.mac())).distinct().toList();
    return known.isEmpty() || row.getAddressesList().contains("unknown")
        ? List.of(Match.ALL)
        : known;
  }

  private static void report(Port port, Emission.Sink out) {
    for (var protocol : port.requested().announcements()) {
      if (!ANNOUNCEMENTS.containsKey(protocol)) {
        out.problem(
            Impact.DEGRADED,
            "LogicalSwitchPort",
            port.name(),
            "options:activation-strategy: %s is not one of rarp, garp, na; set one of them"
                .formatted(protocol));
      }
    }
  }

  private static void emit(Placed other, Reads network, Emission.Sink out) {
    var port = other.port();
    var protocols = port.requested().announcements();
    var row = network.get(LogicalSwitchPort.class, port.uuid()).orElseThrow();
    var addresses = PortAddresses.known(row).toList();
    var reported = new LinkedHashSet<Match>();
    if (port.requested().chassis().isEmpty()) {
      reported.addAll(ofVm(row));
    } else if (protocols.isEmpty()) {
      addresses.forEach(
          known ->
              ALL.forEach(
                  protocol ->
                      reported.add(ANNOUNCEMENTS.get(protocol).and(Field.ETH_SRC, known.mac()))));
    }
    protocols.stream()
        .filter(ANNOUNCEMENTS::containsKey)
        .map(ANNOUNCEMENTS::get)
        .forEach(reported::add);
    var at = OtherInterface.of(other, network);
    var layer = new Layer.Host(at.chassis());
    var lookUp = other.binding().waiting() ? at.lookUp() : List.<Action>of();
    for (var frames : reported) {
      if (isArp(frames)) {
        // Flows cannot compare two fields, so only the controller recognises all gratuitous ARP.
        out.flow(layer, entering(other, PhysicalInBands.ARRIVALS, frames, lookUp, network));
      }
    }
    var gratuitous =
        addresses.stream()
            .flatMap(Migrations::gratuitous)
            .filter(
                frames -> reported.stream().filter(Migrations::isArp).anyMatch(frames::overlaps));
    var learn = List.of(at.learn());
    Stream.concat(reported.stream().filter(frames -> !isArp(frames)), gratuitous)
        .distinct()
        .map(frames -> entering(other, PhysicalInBands.ARRIVALS.top(), frames, learn, network))
        .forEach(flow -> out.flow(layer, flow));
    at.answers(punt(other)).forEach(flow -> out.flow(layer, flow));
  }

  /**
   * Reports frames and lets them enter the switch.
   *
   * @param first the look-up that may block them, or the action that ends the block
   */
  private static Flow entering(
      Placed other, Priority priority, Match frames, List<Action> first, Reads network) {
    var actions = new ArrayList<>(List.of(punt(other)));
    actions.addAll(first);
    if (other.binding().waiting()) {
      return Flow.of(Table.PHYSICAL_IN, priority, from(other, frames), actions)
          .then(Table.WAITING_IN);
    }
    actions.addAll(Ports.fromVm(other, network));
    return Flow.of(Table.PHYSICAL_IN, priority, from(other, frames), actions)
        .then(Ports.entrance(other.port(), network));
  }

  private static boolean isArp(Match frames) {
    return frames.get(Field.ETH_TYPE).isPresent() && frames.overlaps(ARP);
  }

  private static Stream<Match> gratuitous(PortAddresses.Known known) {
    return known.ips().stream()
        .filter(Address::isIpv4)
        .map(
            ip ->
                ARP.and(Field.ETH_SRC, known.mac())
                    .and(Field.ARP_SPA, ip.low())
                    .and(Field.ARP_TPA, ip.low()));
  }

  private static Match from(Placed other, Match frames) {
    return frames.and(Field.IN_PORT, other.binding().ofport());
  }

  private static Action punt(Placed other) {
    return punt(other.port(), other.binding().ofport());
  }

  private static Action punt(Port port, int ofport) {
    var limit = Meter.ARRIVALS.limit(Meter.share(port.datapath(), port.key()));
    return new Action.Punt(Punt.ARRIVED, limit, ofport);
  }
}
