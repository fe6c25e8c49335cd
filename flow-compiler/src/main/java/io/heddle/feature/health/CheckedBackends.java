package io.heddle.feature.health;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.health.HealthChecks.Check;
import io.heddle.feature.health.HealthChecks.Checks;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import io.heddle.v1.NetworkFunction;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Checks whether the back ends of load balancers and single ports work. The controller sends a TCP
 * SYN, a UDP datagram or a ping to the port, on its own chassis, and gets the answers before access
 * rules see them. VMs that ask for the source address of these probes get a reply, unless it is the
 * address of a port. Network functions are checked in the same way, with pings that they forward.
 */
public final class CheckedBackends implements Feature {

  private static final Bits FIRST_PORT = Bits.of(ServiceProbes.FIRST);
  private static final Bits SAME_PORTS = Bits.of(0x1_0000 - ServiceProbes.PORTS);

  private static final int UNREACHABLE = 3;
  private static final int UNREACHABLE_V6 = 1;
  private static final int ECHO_REPLY = 0;
  private static final int ECHO_REPLY_V6 = 129;

  /**
   * What a port is probed with.
   *
   * @param ping whether the probes are pings, and not segments or datagrams
   */
  private record Probe(Address source, boolean ping) {}

  /** Ports with back ends that are checked. */
  private static final Relation<UUID, Probe> OF_SERVICES =
      new Relation<>(
          "PROBES_OF_SERVICES",
          LoadBalancer.class,
          (uuid, network) -> probes(checks(uuid, network).all().stream(), network));

  /** Ports that have health checks of their own. */
  private static final Relation<UUID, Probe> OF_PORTS =
      new Relation<>(
          "PROBES_OF_PORTS",
          LogicalSwitchPortHealthCheck.class,
          (uuid, network) -> probes(PortChecks.of(uuid, network).checks().stream(), network));

  private static Checks checks(UUID loadBalancer, Reads network) {
    return HealthChecks.of(loadBalancer, () -> network.all(ChassisTemplateVar.class), network);
  }

  private static Collection<Pair<UUID, Probe>> probes(Stream<Check> checks, Reads network) {
    return checks
        .flatMap(
            check -> {
              var probe = new Probe(check.source(), check.target().protocol().equals("icmp"));
              return port(check.target().port(), network).stream()
                  .map(port -> new Pair<>(port, probe));
            })
        .distinct()
        .toList();
  }

  /** The source addresses of probes in each switch, each mapped to itself. */
  private static final Relation<SwitchAddress, SwitchAddress> SOURCES_OF_SERVICES =
      new Relation<>(
          "PROBE_SOURCES_OF_SERVICES",
          Domain.keys(OF_SERVICES),
          (port, network) -> sources(OF_SERVICES, port, network));

  private static final Relation<SwitchAddress, SwitchAddress> SOURCES_OF_PORTS =
      new Relation<>(
          "PROBE_SOURCES_OF_PORTS",
          Domain.keys(OF_PORTS),
          (port, network) -> sources(OF_PORTS, port, network));

  private static Collection<Pair<SwitchAddress, SwitchAddress>> sources(
      Relation<UUID, Probe> probes, UUID port, Reads network) {
    var in = network.ask(new PortOf(port)).orElseThrow().logicalSwitch();
    return network.related(probes, port).stream()
        .map(probe -> new SwitchAddress(in, probe.source()))
        .distinct()
        .map(source -> new Pair<>(source, source))
        .toList();
  }

  private static Set<UUID> port(String name, Reads network) {
    return network.index(LogicalSwitchPort.class, "name", name);
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(OF_SERVICES, OF_PORTS, SOURCES_OF_SERVICES, SOURCES_OF_PORTS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(OF_SERVICES), CheckedBackends::emitAnswers),
        Rule.forEach(Domain.keys(OF_PORTS), CheckedBackends::emitOtherAnswers),
        Rule.forEach(Domain.keys(SOURCES_OF_SERVICES), CheckedBackends::emitReply),
        Rule.forEach(Domain.keys(SOURCES_OF_PORTS), CheckedBackends::emitOtherReply),
        Rule.forEach(Domain.rows(LoadBalancer.class), CheckedBackends::report),
        Rule.forEach(Domain.rows(LogicalSwitchPortHealthCheck.class), CheckedBackends::reportPort),
        Rule.forEach(Domain.rows(NetworkFunction.class), CheckedBackends::emitForwarded));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.SERVICE_CHECK), ServiceWatch::new));
  }

  /** Emits the flows of a port without back ends. */
  private static void emitOtherAnswers(UUID port, Reads network, Emission.Sink out) {
    if (network.related(OF_SERVICES, port).isEmpty()) {
      emitAnswers(port, network, out);
    }
  }

  private static void emitAnswers(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed();
    if (placed.isEmpty()) {
      return;
    }
    var port = placed.get().port();
    var layer = new Layer.Host(placed.get().binding().chassis());
    var here = from(port);
    var punt = punt(port, network);
    var probes = new LinkedHashSet<Probe>(network.related(OF_SERVICES, uuid));
    probes.addAll(network.related(OF_PORTS, uuid));
    for (var probe : probes) {
      var source = probe.source();
      boolean v4 = source.isIpv4();
      var answer = here.andDestination(source);
      if (!probe.ping()) {
        for (var whole : List.of(segments(answer), datagrams(answer))) {
          out.flow(
              layer, Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.FOR_CHASSIS, whole, punt));
        }
      }
      var message =
          v4
              ? answer
                  .and(Field.IP_PROTO, HeaderOffsets.ICMP)
                  .and(Field.ICMPV4_TYPE, probe.ping() ? ECHO_REPLY : UNREACHABLE)
              : answer
                  .and(Field.IP_PROTO, HeaderOffsets.ICMPV6)
                  .and(Field.ICMPV6_TYPE, probe.ping() ? ECHO_REPLY_V6 : UNREACHABLE_V6);
      // The message may be for the port that has the source address. An error for a router may be
      // about a packet that the router has translated.
      out.flow(
          layer,
          held(new SwitchAddress(port.logicalSwitch(), source), network)
              ? Flow.of(
                      Table.SWITCH_IN_ADMISSION,
                      AdmissionBands.FOR_CHASSIS,
                      message,
                      Action.clone(punt))
                  .proceed()
              : Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.FOR_CHASSIS, message, punt));
    }
  }

  /** Sends the probes that leave a network function to the controller. */
  private static void emitForwarded(UUID uuid, Reads network, Emission.Sink out) {
    var function = network.row(NetworkFunction.class, uuid).orElseThrow();
    var checks = FunctionChecks.of(function, network);
    checks.faults().forEach(fault -> out.problem("NetworkFunction", function.name(), fault));
    var outport = UUID.fromString(function.as(NetworkFunction.class).getOutport());
    var placed = checks.check().flatMap(check -> network.ask(new WhereaboutsOf(outport)).placed());
    if (placed.isPresent()) {
      var port = placed.get().port();
      var probes = from(port).and(Field.ETH_DST, ServiceProbes.BEYOND);
      out.flow(
          new Layer.Host(placed.get().binding().chassis()),
          Flow.of(
              Table.SWITCH_IN_ADMISSION,
              AdmissionBands.FOR_CHASSIS.plus(1),
              probes,
              punt(port, network)));
    }
  }

  private static Match from(Port port) {
    return Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
  }

  private static Action punt(Port port, Reads network) {
    return new ProtocolLimit(port.logicalSwitch(), Protocol.SVC_MONITOR)
        .punt(Punt.SERVICE_CHECK, Meter.share(port.datapath(), port.key()), network);
  }

  private static Match segments(Match answer) {
    return answer.and(Field.IP_PROTO, HeaderOffsets.TCP).and(Field.TCP_DST, FIRST_PORT, SAME_PORTS);
  }

  private static Match datagrams(Match answer) {
    return answer.and(Field.IP_PROTO, HeaderOffsets.UDP).and(Field.UDP_DST, FIRST_PORT, SAME_PORTS);
  }

  /** Whether a port of the switch has the address. */
  private static boolean held(SwitchAddress address, Reads network) {
    return !network.related(Addressing.PORTS_WITH_IP, address).isEmpty();
  }

  /** Emits the reply about an address from which no back end is probed. */
  private static void emitOtherReply(SwitchAddress source, Reads network, Emission.Sink out) {
    if (network.related(SOURCES_OF_SERVICES, source).isEmpty()) {
      emitReply(source, network, out);
    }
  }

  private static void emitReply(SwitchAddress source, Reads network, Emission.Sink out) {
    if (!held(source, network)) {
      int datapath = network.ask(new DatapathKey(source.logicalSwitch()));
      var ip = source.ip();
      out.flow(
          new Layer.Datapath(source.logicalSwitch()),
          new NeighbourReply(datapath, 0, Addressing.CONTROLLER_MAC, false)
              .flow(ReplyBands.HELD_ADDRESSES.plus(2), ip, ip.bits()));
    }
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var checks = checks(uuid, network);
    var row = network.get(LoadBalancer.class, uuid).orElseThrow();
    var name = row.getName().isEmpty() ? uuid.toString() : row.getName();
    checks.faults().forEach(fault -> out.problem("LoadBalancer", name, fault));
    HealthChecks.dead(uuid, network)
        .forEach(
            service ->
                out.problem(
                    "LoadBalancer",
                    name,
                    "no back end of "
                        + service
                        + " works; check that their ports are up and that their servers answer"));
    checks.all().stream()
        .map(check -> check.target().port())
        .distinct()
        .filter(port -> port(port, network).isEmpty())
        .forEach(
            port ->
                out.problem(
                    "LoadBalancer",
                    name,
                    "ip_port_mappings: there is no switch port "
                        + port
                        + "; create it or name another"));
    unprobed(checks.all().stream(), network)
        .forEach(
            fault ->
                out.problem(
                    Impact.NOTICE,
                    "LoadBalancer",
                    name,
                    fault
                        + ", so its backends always get connections; remove them from vips if they fail"));
  }

  /** Describes the ports of these checks that get no probes. */
  private static Stream<String> unprobed(Stream<Check> checks, Reads network) {
    return checks
        .map(check -> check.target().port())
        .distinct()
        .flatMap(port -> network.values(LogicalSwitchPort.class, "name", port))
        .filter(HealthChecks::isUnprobed)
        .map(
            port ->
                "health checks cannot probe port %s of type %s"
                    .formatted(port.getName(), port.getType()));
  }

  private static void reportPort(UUID uuid, Reads network, Emission.Sink out) {
    var checks = PortChecks.of(uuid, network);
    Stream.concat(
            checks.faults().stream(),
            unprobed(checks.checks().stream(), network).map(fault -> fault + "; remove the check"))
        .forEach(fault -> out.problem("LogicalSwitchPortHealthCheck", uuid.toString(), fault));
  }
}
