package io.heddle.analysis.explain;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Drop;
import io.heddle.analysis.trace.Trace.Handover;
import io.heddle.analysis.trace.Trace.Looked;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.host.Encryption;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.TransportZones;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds out why a packet or a reply did not arrive. */
final class Loss {
  /** More routers than there are in most circles. */
  private static final int CIRCLE = 16;

  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Places places;
  private final PhysicalNetwork physical;
  private final Question question;
  private final Trace trace;

  /** What happened to the packet to which the lost one is the reply. */
  private final List<Trace> request;

  private final boolean reply;
  private final String what;
  private final Refusals refusals;
  private final RouterLoss routers;

  Loss(
      Snapshot snapshot,
      TracedNetwork network,
      Places places,
      PhysicalNetwork physical,
      Question question,
      Trace trace,
      List<Trace> request,
      boolean reply) {
    this.snapshot = snapshot;
    this.network = network;
    this.places = places;
    this.physical = physical;
    this.question = question;
    this.trace = trace;
    this.request = List.copyOf(request);
    this.reply = reply;
    this.what = reply ? "the reply" : "the packet";
    this.refusals = new Refusals(snapshot, network, question, what);
    this.routers = new RouterLoss(snapshot, network, places, question, refusals, reply);
  }

  /**
   * @param packet as its sender sent it
   */
  Obstacle obstacle(Packet packet) {
    return new Obstacle(
        refusals
            .by(trace)
            .or(() -> trace.drops().stream().findFirst().map(drop -> dropped(drop, packet)))
            .or(() -> trace.handovers().stream().findFirst().map(at -> handedOver(at, packet)))
            .or(this::elsewhere)
            .orElse(what + " does not reach " + (reply ? question.from() : question.to())));
  }

  private String dropped(Drop drop, Packet packet) {
    var registers = registers(drop);
    var destination = Probe.destination(packet);
    Optional<String> known =
        switch (drop.cause()) {
          case LOOP -> Optional.of(circle());
          case NO_ROUTE -> Optional.of(routers.unrouted(drop.by(), registers, destination));
          case SECURITY_OF_SENDER -> security(drop, registers, Field.INPORT, "sends from");
          case SECURITY_OF_RECEIVER, NOT_RECEIVED ->
              security(drop, registers, Field.OUTPORT, "receives for");
          case NO_TUNNEL -> Optional.of(noTunnel(drop, registers));
          case UNKNOWN_MAC, NOT_ON_THIS_HOST -> unconnected(drop.host(), registers);
          case NOT_ROUTABLE -> routers.unserved(drop, destination);
          case POLICY -> routers.refused(drop, registers);
          case EXIT_DOWN -> routers.closed(drop, registers);
          case NO_GATEWAY -> routers.withoutGateway(drop, registers);
          case NO_HOST_IN_SWITCH -> routers.nowhere(drop, registers);
          case PORT_DOWN -> absent(registers);
          default -> Optional.empty();
        };
    return known.orElseGet(
        () ->
            drop.table().isEmpty()
                ? refusals.on("dropped", drop.host()) + ": " + drop.why()
                : refused(drop, registers));
  }

  private String refused(Drop drop, Map<Field, Bits> registers) {
    return refusals.before(drop, trace, request).orElseGet(() -> plainly(drop, registers));
  }

  /** The switch has a physical network to which the host is not connected, such as a gateway. */
  private Optional<String> unconnected(TracedNetwork.Host host, Map<Field, Bits> registers) {
    return places
        .datapath(registers)
        .map(place -> place.uuid().toString())
        .filter(to -> PhysicalNetworks.uplink(host.chassis(), to, snapshot).isEmpty())
        .flatMap(
            to ->
                snapshot
                    .values(LogicalSwitchPort.class, "type", ProviderPort.LOCALNET)
                    .filter(port -> port.getLogicalSwitch().equals(to))
                    .findFirst())
        .map(
            port ->
                "%s, which is not connected to the physical network %s"
                    .formatted(
                        refusals.on("dropped", host),
                        port.getOptionsOrDefault("network_name", "")));
  }

  /** The registers at the last look-up in the table that dropped the packet. */
  private Map<Field, Bits> registers(Drop drop) {
    return trace
        .lookups()
        .filter(looked -> drop.table().filter(looked.table()::equals).isPresent())
        .map(Looked::registers)
        .reduce((earlier, later) -> later)
        .orElse(Map.of());
  }

  private String plainly(Drop drop, Map<Field, Bits> registers) {
    return DropWords.of(what, drop, places.datapath(registers));
  }

  private Optional<String> security(Drop drop, Map<Field, Bits> registers, Field key, String verb) {
    return places
        .port(registers, key)
        .filter(port -> port.getPortSecurityCount() > 0)
        .map(
            port ->
                refusals.on("dropped", drop.host())
                    + " by port security: %s only %s %s"
                        .formatted(
                            port.getName(), verb, String.join(", ", port.getPortSecurityList())));
  }

  /** Why no host has the port to which the packet goes. */
  private Optional<String> absent(Map<Field, Bits> registers) {
    return places
        .port(registers, Field.OUTPORT)
        .flatMap(
            port -> {
              try {
                PortEnd.of(snapshot, port).binding(snapshot);
                return Optional.empty();
              } catch (Obstacle obstacle) {
                return Optional.of(obstacle.getMessage());
              }
            });
  }

  private String noTunnel(Drop drop, Map<Field, Bits> registers) {
    var to = places.host(registers);
    var obstacle = snapshot.get(Chassis.class, drop.host().chassis()).flatMap(Encryption::obstacle);
    if (obstacle.isPresent() && Encryption.isRequired(snapshot)) {
      return "%s sends nothing to other hosts, because NB_Global.ipsec forbids clear text and %s"
          .formatted(drop.host().name(), obstacle.get().reason());
    }
    var zones = TransportZones.of(drop.host().chassis(), snapshot);
    if (to.isPresent() && !zones.reach(TransportZones.of(to.get()))) {
      return "%s has no tunnel to %s, because they have no transport zone in common"
          .formatted(drop.host().name(), to.get().getName());
    }
    return to.isEmpty()
        ? plainly(drop, registers)
        : "%s has no tunnel to %s, because they have no encapsulation in common (%s, %s)"
            .formatted(
                drop.host().name(),
                to.get().getName(),
                encapsulations(drop.host().name()),
                encapsulations(to.get().getName()));
  }

  private String encapsulations(String host) {
    var types =
        snapshot.index(Chassis.class, "name", host).stream()
            .flatMap(chassis -> snapshot.values(Encap.class, "chassis", chassis.toString()))
            .map(Encap::getType)
            .distinct()
            .sorted()
            .collect(Collectors.joining(" and "));
    return host + ": " + (types.isEmpty() ? "none" : types);
  }

  private String handedOver(Handover at, Packet packet) {
    var router = places.datapath(at.registers()).map(Places.Place::toString).orElse("a router");
    var next = next(at.registers());
    return switch (at.why().reason()) {
      case ICMPV4_UNREACHABLE_NET, ICMPV6_UNREACHABLE_NET ->
          routers.unrouted(Optional.empty(), at.registers(), Probe.destination(packet));
      case ICMPV4_TIME_EXCEEDED, ICMPV6_TIME_EXCEEDED -> circle();
      case TCP_RESET,
          ICMPV4_UNREACHABLE_PORT,
          ICMPV6_UNREACHABLE_PORT,
          ICMPV4_UNREACHABLE_PROTOCOL,
          ICMPV6_UNREACHABLE_PROTOCOL ->
          refusals
              .noBackend(at.host(), trace)
              .orElseGet(
                  () ->
                      "%s refuses %s: %s is its own address, and it only answers pings"
                          .formatted(
                              router, question.service(), Probe.destination(packet).toString()));
      case ICMPV4_UNREACHABLE_HOST, ICMPV6_UNREACHABLE_HOST, ICMPV6_PROHIBITED ->
          refusals.noBackend(at.host(), trace).orElseGet(() -> unresolved(at, next));
      case RESOLVE_IPV4, RESOLVE_IPV6 ->
          unconnected(at.host(), at.registers()).orElseGet(() -> unresolved(at, next));
      case ICMPV4_TUNNEL_TOO_NARROW,
          ICMPV6_TUNNEL_TOO_NARROW,
          ICMPV4_FRAGMENTATION_NEEDED,
          ICMPV6_PACKET_TOO_BIG ->
          "%s (%d bytes) is too large on %s: the MTU of its way is %d bytes"
              .formatted(
                  what,
                  at.packet().length() - at.packet().headers().l3(),
                  at.host().name(),
                  at.registers().getOrDefault(Field.MTU, Bits.ZERO).low());
      default ->
          "%s goes from %s to the controller (%s), which has to answer it first"
              .formatted(what, at.host().name(), at.why().note());
    };
  }

  /** The address of the next hop. */
  static String next(Map<Field, Bits> registers) {
    return registers.containsKey(Field.NEXTHOP_IPV4)
            && !registers.get(Field.NEXTHOP_IPV4).equals(Field.NEXTHOP_IPV4.all())
        ? Family.IPV4.address(registers.get(Field.NEXTHOP_IPV4)).toString()
        : Family.IPV6.address(registers.getOrDefault(Field.NEXTHOP_IPV6, Bits.ZERO)).toString();
  }

  private String unresolved(Handover at, String next) {
    var place = places.datapath(at.registers());
    if (place.filter(routers::isEmpty).isPresent()) {
      return "no port of the %s has the address %s, and it has no physical network"
          .formatted(place.get(), next);
    }
    return "the MAC address of %s in %s is not known yet; packets pass once that address answers %s"
        .formatted(
            next,
            place.map(Places.Place::toString).orElse("a switch"),
            next.contains(":") ? "neighbour solicitations" : "ARP requests");
  }

  /** Names the routers. A trace that exceeds a limit lacks them, so this one ends earlier. */
  private String circle() {
    var start = trace.hops().get(0);
    var packet = start.packet().with(Field.IP_TTL, Bits.of(CIRCLE));
    var chassis = start.host().chassis();
    var routers =
        Tracer.trace(network, LearnedState.NOTHING, chassis, start.ofport(), packet)
            .lookups()
            .flatMap(looked -> places.datapath(looked.registers()).stream())
            .filter(place -> place.kind() == StepKind.ROUTER)
            .map(Places.Place::name)
            .distinct()
            .collect(Collectors.joining(", "));
    return "routers send %s in a circle: %s".formatted(what, routers);
  }

  /** The packet left by another port than expected. */
  private Optional<String> elsewhere() {
    return trace.arrivals().stream()
        .findFirst()
        .map(
            at ->
                physical
                    .of(at)
                    .map(
                        name ->
                            "%s leaves %s into the physical network %s, but the host of %s is not connected to it"
                                .formatted(
                                    what,
                                    at.host().name(),
                                    name,
                                    reply ? question.from() : question.to()))
                    .orElseGet(() -> what + " reaches " + at.to().logicalPort() + " instead"));
  }
}
