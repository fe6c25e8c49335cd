package io.heddle.feature.mirror;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.mirror.Mirroring.UseOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.FromRouterBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Counting;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.analysis.CaptureLimits;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Capture;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Mirror;
import io.heddle.v1.MirrorPort;
import io.heddle.v1.MirrorRule;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies the packets of ports to an interface of the same host, through a tunnel to another
 * machine, or to another port on any host. A copy contains the frame as the port sends or receives
 * it, including frames that the switch then drops. The packet itself is not affected. Copies pass
 * no access rules, and no mirror copies them again.
 */
public final class Mirrors implements Feature {
  private static final int UDP = 17;
  private static final int GRE = 47;

  /** Types of port that no packet passes. */
  private static final Map<String, String> WITHOUT_PACKETS =
      Map.of(
          "external", "mirror the port of the physical network, which its packets pass",
          "virtual", "mirror the ports of its VMs, which its packets pass");

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(Sinks.USERS, Sinks.TUNNELLED);
  }

  @Override
  public List<Relation<?, ?>> exports() {
    return Relation.all(Mirroring.RELATIONS, List.of(Sinks.HOSTS));
  }

  @Override
  public List<Relation<?, ?>> bills() {
    return MirrorRules.BILLS;
  }

  @Override
  public Coverage coverage() {
    return new Coverage.Doubted(new Bypasses());
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Mirroring.MIRRORED_PORTS), Mirrors::emitPort),
        Rule.forEach(Domain.keys(Mirroring.MIRRORED_ROUTERS), Mirrors::emitRouted),
        Rule.forEach(Domain.keys(Mirroring.SWITCHES_OF_MIRROR), MirrorRules::emit),
        Rule.forEach(Domain.rows(MirrorRule.class), MirrorRules::report),
        Rule.forEach(Domain.rows(Capture.class), CaptureFlows::emit),
        Rule.forEach(Domain.rows(MirrorPort.class), Sinks::emitInterface),
        Rule.forEach(Domain.rows(Mirror.class), Sinks::emitPort),
        Rule.forEach(Domain.rows(Mirror.class), Sinks::report),
        Rule.forEach(Domain.keys(Sinks.TUNNELLED), Sinks::emitOwnPackets));
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    report(port, network, out);
    var layer =
        network
            .ask(new WhereaboutsOf(uuid))
            .placed()
            .<Layer>map(placed -> new Layer.Host(placed.binding().chassis()))
            .or(
                () ->
                    port.behind().ofVms()
                        ? Optional.empty()
                        : Optional.of(network.ask(new DomainOf(port.logicalSwitch()))));
    if (layer.isEmpty()) {
      return;
    }
    var here = Match.of(Field.DATAPATH, port.datapath());
    var sent = copies(Mirroring.senders(port, network));
    if (!sent.isEmpty()) {
      // The packet has no output port yet.
      var actions = Stream.concat(Stream.of(load(Field.OUTPORT, 0)), sent.stream()).toList();
      var from = here.and(Field.INPORT, port.key());
      out.flow(layer.get(), Flow.of(Table.MIRROR_SENT, 100, from, actions));
      emitTunnelled(Table.MIRROR_SENT, from, port, layer.get(), network, out);
    }
    var received = copies(Mirroring.receivers(port, network));
    if (!received.isEmpty()) {
      var to = here.and(Field.OUTPORT, port.key());
      out.flow(layer.get(), Flow.of(Table.MIRROR_RECEIVED, 100, to, received));
      emitTunnelled(Table.MIRROR_RECEIVED, to, port, layer.get(), network, out);
      // A port does not receive its own broadcasts. A VM does receive those of its containers.
      var own = port.behind().ofVms() ? to.and(Field.INPORT, port.key()) : to;
      interfaces(port, network)
          .forEach(
              (chassis, ofport) ->
                  out.flow(
                      new Layer.Host(chassis),
                      Flow.of(Table.MIRROR_RECEIVED, 120, own.and(Field.IN_PORT, ofport))));
    }
  }

  private static long withoutCapture(List<Integer> keys) {
    return keys.stream().filter(key -> key > CaptureLimits.CAPTURES).count();
  }

  private static List<Action> copies(List<Integer> mirrors) {
    return mirrors.stream()
        .limit(MirrorLimits.PER_PORT + mirrors.size() - withoutCapture(mirrors))
        .map(key -> Action.clone(load(Field.MIRROR, key), resubmit(Stage.MIRRORS)))
        .toList();
  }

  /**
   * Leaves out the packets of tunnels between hosts, which may pass a port that leads to a physical
   * network. They could contain earlier copies.
   */
  private static void emitTunnelled(
      Table table, Match packets, Port port, Layer layer, Reads network, Emission.Sink out) {
    if (port.behind() == Behind.NETWORK) {
      var tunnels = tunnelPorts(network);
      for (var family : Family.values()) {
        for (int tunnel : tunnels) {
          var match = family.of(packets).and(Field.IP_PROTO, UDP).and(Field.UDP_DST, tunnel);
          out.flow(layer, Flow.of(table, 110, match));
        }
        out.flow(layer, Flow.of(table, 110, family.of(packets).and(Field.IP_PROTO, GRE)));
      }
    }
  }

  /** The UDP ports of Geneve and VXLAN, also those that the network has chosen for itself. */
  private static Set<Integer> tunnelPorts(Reads network) {
    return Stream.concat(
            TunnelType.SEPARATE.stream().map(TunnelType::udpPort),
            network.related(Underlay.SHARED, new Domain.Once()).stream()
                .map(TunnelProtocol::udpPort)
                .filter(port -> port != 0))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The interfaces of a port with an OpenFlow port of its own, by chassis. */
  private static Map<UUID, Integer> interfaces(Port port, Reads network) {
    var interfaces = new HashMap<UUID, Integer>();
    if (port.behind().ofVms() && port.tag() == 0) {
      network
          .ask(new WhereaboutsOf(port.uuid()))
          .placed()
          .map(placed -> placed.binding())
          .ifPresent(binding -> interfaces.put(binding.chassis(), binding.ofport()));
    } else if (port.behind() == Behind.NETWORK || port.behind() == Behind.LOCAL) {
      network.index(PortBinding.class, "logical_port", port.name()).stream()
          .sorted()
          .flatMap(uuid -> network.get(PortBinding.class, uuid).stream())
          .filter(binding -> binding.getOfport() != 0)
          .forEach(
              binding ->
                  interfaces.putIfAbsent(
                      UUID.fromString(binding.getChassis()), binding.getOfport()));
    }
    return interfaces;
  }

  /** Packets that routers send into a switch. */
  private static void emitRouted(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var ports = Mirroring.ofRouters(logicalSwitch, network);
    if (ports.isEmpty()) {
      return;
    }
    var layer = network.ask(new DomainOf(logicalSwitch));
    var entrance = SwitchNeeds.entrance(logicalSwitch, network);
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)));
    var counting = Counting.in(logicalSwitch, network);
    out.flow(
        layer,
        Flow.of(Table.FROM_ROUTER, FromRouterBands.OTHERS.top(), here, counting).then(entrance));
    // Of several ports with one MAC address, the oldest gets the packets.
    var macs = new HashSet<Long>();
    for (var port : ports.stream().sorted(Comparator.comparing(Claim::of)).toList()) {
      network
          .ask(new RouterPortBehind(port.uuid()))
          .filter(router -> macs.add(router.mac()))
          .ifPresent(
              router -> {
                // Not every kind of tunnel carries the port's key.
                var copy =
                    Action.clone(load(Field.INPORT, port.key()), resubmit(Stage.SENT_COPIES));
                var from = here.and(Field.ETH_SRC, router.mac());
                var actions = Stream.concat(Stream.of(copy), counting.stream()).toList();
                out.flow(
                    layer,
                    Flow.of(Table.FROM_ROUTER, FromRouterBands.MIRRORED, from, actions)
                        .then(entrance));
              });
    }
  }

  private static void report(Port port, Reads network, Emission.Sink out) {
    var faults = new ArrayList<String>();
    var type = network.get(LogicalSwitchPort.class, port.uuid()).orElseThrow().getType();
    if (WITHOUT_PACKETS.containsKey(type)) {
      faults.add("mirror_rules has no effect for type " + type + "; " + WITHOUT_PACKETS.get(type));
    }
    for (var mirror : port.mirrors()) {
      var use = network.ask(new UseOf(mirror));
      if (use.sink().equals(Optional.of(port.name()))) {
        faults.add(
            "mirror "
                + network.get(Mirror.class, mirror).orElseThrow().getName()
                + " does not copy its packets, because it is the sink; remove it there");
      }
    }
    long most =
        Math.max(
            withoutCapture(Mirroring.senders(port, network)),
            withoutCapture(Mirroring.receivers(port, network)));
    if (most > MirrorLimits.PER_PORT) {
      faults.add(
          "it has " + most + " mirrors, of which " + MirrorLimits.PER_PORT + " work; remove some");
    }
    faults.forEach(fault -> out.problem(Impact.DEGRADED, "LogicalSwitchPort", port.name(), fault));
  }

  private record Bypasses() implements Query<List<Coverage.Doubt>> {
    @Override
    public List<Coverage.Doubt> answer(Reads network) {
      return network
          .values(Mirror.class)
          .filter(mirror -> mirror.getType().equals("lport"))
          .flatMap(
              mirror -> network.index(LogicalSwitchPort.class, "name", mirror.getSink()).stream())
          .map(
              port ->
                  new Coverage.Doubt(
                      Coverage.Bypass.RECEIVER, port, "gets packets for other ports"))
          .toList();
    }
  }
}
