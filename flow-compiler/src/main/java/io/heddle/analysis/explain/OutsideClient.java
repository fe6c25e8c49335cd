package io.heddle.analysis.explain;

import io.heddle.analysis.explain.PacketPath.Arrival;
import io.heddle.analysis.explain.PacketPath.Departure;
import io.heddle.analysis.explain.PacketPath.Start;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.observation.Entrances;
import io.heddle.model.observation.Entrances.Entrance;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Explains a connection from a machine outside of Heddle. It enters by a provider network, at the
 * MAC address that rows have for its destination.
 */
final class OutsideClient {
  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Question question;
  private final Address source;
  private final Places places;
  private final PhysicalNetwork physical;
  private final PacketPath path;
  private final List<Explanation.Leg> legs;
  private final Set<String> assumptions;

  /**
   * @param legs receives the parts of the way
   * @param assumptions receives what rows do not determine
   */
  OutsideClient(
      Snapshot snapshot,
      TracedNetwork network,
      Question question,
      Address source,
      List<Explanation.Leg> legs,
      Set<String> assumptions) {
    this.snapshot = snapshot;
    this.network = network;
    this.question = question;
    this.source = source;
    this.legs = legs;
    this.assumptions = assumptions;
    this.places = new Places(snapshot);
    this.physical = new PhysicalNetwork(snapshot, network);
    this.path = new PacketPath(snapshot, network, places, question, legs);
  }

  /** Returns the verdict of the first entrance that works, or throws that of the likeliest one. */
  String connect() throws Obstacle, Departure {
    var to = new Names(snapshot).destination(question, Optional.empty());
    var destination = address(to);
    var entrances = Entrances.to(destination, snapshot);
    if (entrances.isEmpty()) {
      throw new Obstacle(
          "no provider network leads to %s: it is no floating IP or service, and no VM or router there has it in its subnets"
              .formatted(destination.toString()));
    }
    for (var entrance : entrances.size() > 1 ? entrances : List.<Entrance>of()) {
      try {
        return connect(entrance, to, destination);
      } catch (Obstacle _) {
        // Another provider network or router may lead to the same address.
      }
    }
    return connect(entrances.getFirst(), to, destination);
  }

  /** A port behind a router is reached at its floating IP, if it has one. */
  private Address address(Destination to) throws Obstacle {
    return Stream.concat(
            to.port().stream().flatMap(port -> MissingLink.floatingIps(snapshot, port)),
            to.addresses().stream())
        .filter(ip -> ip.isIpv6() == source.isIpv6())
        .findFirst()
        .orElseThrow(
            () ->
                new Obstacle(
                    "%s is an %s address, but %s has none"
                        .formatted(
                            question.from(), source.isIpv6() ? "IPv6" : "IPv4", question.to())));
  }

  private String connect(Entrance entrance, Destination to, Address destination)
      throws Obstacle, Departure {
    legs.clear();
    assumptions.clear();
    var link = snapshot.byName(LogicalSwitchPort.class, entrance.port()).orElseThrow();
    var beside = beside(link, destination);
    var target = to.port().or(() -> beside);
    var receiver = Optional.<UUID>empty();
    if (target.isPresent()) {
      receiver = Optional.of(UUID.fromString(target.get().binding(snapshot).getChassis()));
    }
    var near =
        receiver
            .filter(_ -> beside.isPresent())
            .or(() -> physical.holder(destination))
            .or(() -> gateway(entrance.mac()));
    var binding = binding(link, near);
    var start =
        new Start(UUID.fromString(binding.getChassis()), binding.getOfport(), LearnedState.NOTHING);
    assumptions.add(
        "the physical network %s%s delivers packets for %s to %s"
            .formatted(
                name(link),
                link.hasTag() ? " (VLAN " + link.getTag() + ")" : "",
                destination.toString(),
                beside.map(PortEnd::name).orElse("the MAC address " + entrance.mac())));
    // The provider bridge has removed the VLAN tag.
    var request =
        Probe.request(
            question, NeighbourSearch.UNKNOWN, entrance.mac().low(), 0, source, destination);
    Arrival arrived;
    try {
      arrived = path.follow(false, start, request, target, receiver);
    } catch (Obstacle obstacle) {
      if (awaitsNextHop(Probe::isReply)) {
        return new Arrivals(snapshot, question, physical).answered(destination);
      }
      throw obstacle;
    }
    var at = arrived.at();
    if (physical.of(at).isPresent()) {
      if (Probe.isReply(at.packet())) {
        return new Arrivals(snapshot, question, physical).answered(destination);
      }
      throw new Obstacle(
          "the packet reaches no VM, but leaves %s into the physical network %s"
              .formatted(at.host().name(), physical.of(at).get()));
    }
    var back = new WayBack(snapshot, network, places, physical).from(at, legs.getLast().trace());
    assumptions.addAll(back.assumptions());
    var learned = reply(arrived, back, destination);
    if (back.failure().isPresent()) {
      legs.removeIf(Explanation.Leg::reply);
      legs.add(new Explanation.Leg(true, back.failure().get().trace()));
      throw new Obstacle(back.failure().get().sentence());
    }
    var first = List.copyOf(legs);
    legs.clear();
    try {
      var again = new Start(start.chassis(), start.ofport(), learned);
      reply(
          path.follow(false, again, Probe.later(question, request), target, receiver),
          back,
          destination);
    } catch (Obstacle obstacle) {
      throw new Obstacle("the first packet and its reply pass, but then " + obstacle.getMessage());
    }
    legs.clear();
    legs.addAll(first);
    return new Arrivals(snapshot, question, physical).reached(at, to, destination, false);
  }

  /** Follows the reply until it leaves, and returns what the switches know afterwards. */
  private LearnedState reply(Arrival request, FirstHop.Hop hop, Address destination)
      throws Obstacle, Departure {
    var at = request.at();
    var start = new Start(at.host().chassis(), at.ofport(), request.learned());
    Packet leaving;
    try {
      var reply = Probe.reply(question, at.packet(), hop.mac());
      var returned = path.follow(true, start, reply, Optional.empty(), Optional.empty()).at();
      if (physical.of(returned).isEmpty()) {
        throw new Obstacle(
            "the reply reaches %s instead of the outside".formatted(returned.to().logicalPort()));
      }
      leaving = returned.packet();
    } catch (Obstacle obstacle) {
      if (!awaitsNextHop(_ -> true)) {
        throw obstacle;
      }
      leaving = legs.getLast().trace().handovers().getFirst().packet();
    }
    if (!Probe.source(leaving).equals(destination)) {
      throw new Obstacle(
          "the reply comes from %s instead of %s, so %s ignores it"
              .formatted(
                  Probe.source(leaving).toString(), destination.toString(), question.from()));
    }
    return legs.getLast().trace().learned();
  }

  /**
   * Whether the last packet only waits for the MAC address of a machine outside. That machine has
   * delivered the request, so it is assumed to answer.
   */
  private boolean awaitsNextHop(Predicate<Packet> expected) {
    var waiting =
        legs.getLast().trace().handovers().stream()
            .limit(1)
            .filter(at -> Set.of(Punt.RESOLVE_IPV4, Punt.RESOLVE_IPV6).contains(at.why().reason()))
            .filter(at -> expected.test(at.packet()))
            .filter(
                at ->
                    places
                        .datapath(at.registers())
                        .filter(
                            in ->
                                PhysicalNetworks.uplink(
                                        at.host().chassis(), in.uuid().toString(), snapshot)
                                    .isPresent())
                        .isPresent())
            .findFirst();
    waiting.ifPresent(
        at ->
            assumptions.add(
                "%s answers the router's %s"
                    .formatted(
                        Loss.next(at.registers()),
                        source.isIpv6() ? "neighbour solicitation" : "ARP request")));
    return waiting.isPresent();
  }

  /** The VM with an address in the switch of a provider port. */
  private Optional<PortEnd> beside(LogicalSwitchPort link, Address address) {
    return snapshot
        .values(LogicalSwitchPort.class, "logical_switch", link.getLogicalSwitch())
        .filter(port -> port.getType().isEmpty() || VirtualPort.is(port))
        .map(port -> PortEnd.of(snapshot, port))
        .filter(port -> port.has(address))
        .findFirst();
  }

  /** The active gateway of the router port with this MAC address. */
  private Optional<UUID> gateway(Address mac) {
    return GatewayChoice.all(snapshot).stream()
        .flatMap(
            uuid ->
                snapshot.get(LogicalRouterPort.class, uuid).stream()
                    .filter(port -> AddressText.mac(port.getMac()).equals(Optional.of(mac)))
                    .flatMap(
                        port -> GatewayChoice.of(uuid, port, snapshot).active(snapshot).stream()))
        .findFirst();
  }

  private PortBinding binding(LogicalSwitchPort link, Optional<UUID> near) throws Obstacle {
    var wanted = near.map(UUID::toString).orElse("");
    var binding =
        snapshot
            .values(PortBinding.class, "logical_port", link.getName())
            .filter(
                one -> one.getOfport() != 0 && (near.isEmpty() || one.getChassis().equals(wanted)))
            .min(Comparator.comparing(PortBinding::getChassis));
    return binding.orElseThrow(
        () ->
            new Obstacle(
                "%s connected to the physical network %s (ovn-bridge-mappings)"
                    .formatted(
                        near.map(host -> network.host(host).name() + " is not")
                            .orElse("no host is"),
                        name(link))));
  }

  private static String name(LogicalSwitchPort link) {
    return link.getOptionsOrDefault("network_name", "");
  }
}
