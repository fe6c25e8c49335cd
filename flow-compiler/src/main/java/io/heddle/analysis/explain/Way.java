package io.heddle.analysis.explain;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.analysis.CaptureLimits;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the packets of a connection pass according to their traces, as far as they come: hosts,
 * switches, routers and ports, and the addresses and ports that they have there.
 */
public final class Way {
  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Places places;
  private final Set<UUID> hosts = new LinkedHashSet<>();
  private final Set<Integer> datapaths = new TreeSet<>();
  private final Set<UUID> nodes = new LinkedHashSet<>();
  private final Set<Address> clients = new LinkedHashSet<>();
  private final Set<Address> servers = new LinkedHashSet<>();
  private final Set<Integer> serverPorts = new TreeSet<>();
  private final Set<End> starts = new LinkedHashSet<>();
  private final Set<End> ends = new LinkedHashSet<>();

  /** Ports with an address of the other end. Some may belong to other tenants. */
  private final List<PortEnd> candidates = new ArrayList<>();

  /**
   * A port where packets enter or leave the way.
   *
   * @param chassis the only host on which they do, for the port of a physical network
   */
  public record End(String port, Optional<UUID> chassis) {}

  private Way(Snapshot snapshot, TracedNetwork network) {
    this.snapshot = snapshot;
    this.network = network;
    this.places = new Places(snapshot);
  }

  /**
   * @throws IllegalArgumentException if no packet can be sent; the message says why
   */
  public static Way of(Snapshot snapshot, TracedNetwork network, Question question) {
    var way = new Way(snapshot, network);
    try {
      way.find(question);
    } catch (Obstacle obstacle) {
      throw new IllegalArgumentException(obstacle.getMessage(), obstacle);
    }
    return way;
  }

  /**
   * Returns the name of the port that a VM or pod with this name has.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static String port(Snapshot snapshot, String name) {
    try {
      return own(new Names(snapshot).sender(name));
    } catch (Obstacle obstacle) {
      throw new IllegalArgumentException(obstacle.getMessage(), obstacle);
    }
  }

  /** The packets of a shared address pass the port of its VM. */
  private static String own(PortEnd end) {
    return VirtualPort.is(end.port()) && !end.carrier().isEmpty() ? end.carrier() : end.name();
  }

  private void find(Question question) throws Obstacle {
    var names = new Names(snapshot);
    var from =
        names.outside(question.from()).isPresent()
            ? Optional.<PortEnd>empty()
            : Optional.of(names.sender(question.from()));
    var to = names.destination(question, from);
    from.ifPresent(port -> add(port, starts, clients));
    to.port().ifPresent(port -> add(port, ends, servers));
    servers.addAll(to.addresses());
    serverPorts.add(question.port());
    var asked = question;
    for (var address : to.addresses()) {
      if (to.port().isEmpty()) {
        candidates.addAll(names.holders(address));
      }
      for (var service : ServedAddress.find(snapshot, address).stream().toList()) {
        addBackends(service, question, names);
        if (question.port() == 0 && service.ports().firstKey() != 0) {
          asked =
              new Question(
                  question.from(),
                  address.toString(),
                  service.protocol(),
                  service.ports().firstKey(),
                  0);
        }
      }
    }
    follow(Explainer.withoutSteps(snapshot, network, asked), from.isEmpty());
  }

  private void addBackends(ServedAddress service, Question question, Names names) throws Obstacle {
    var lists =
        question.port() == 0 ? service.ports().values() : List.of(service.backends(question));
    var backends =
        lists.stream()
            .flatMap(list -> Splitter.on(',').trimResults().splitToStream(list))
            .flatMap(text -> Endpoint.parse(text).stream())
            .toList();
    var addresses = backends.stream().map(Endpoint::ip).distinct().toList();
    if (addresses.size() > CaptureLimits.BACKENDS) {
      throw new Obstacle(
          "%s has %d back ends, but a capture follows at most %d; name one of them"
              .formatted(question.to(), addresses.size(), CaptureLimits.BACKENDS));
    }
    backends.forEach(backend -> serverPorts.add(backend.port()));
    servers.addAll(addresses);
    addresses.forEach(ip -> candidates.addAll(names.holders(ip)));
  }

  private void add(PortEnd port, Set<End> side, Set<Address> addresses) {
    side.add(new End(own(port), Optional.empty()));
    port.held().forEach(held -> addresses.add(held.ip()));
    nodes.add(port.logicalSwitch());
    snapshot
        .get(LogicalSwitch.class, port.logicalSwitch())
        .ifPresent(row -> datapaths.add(row.getTunnelKey()));
    PortClaims.of(port.port(), snapshot)
        .holder()
        .ifPresent(row -> hosts.add(UUID.fromString(row.as(PortBinding.class).getChassis())));
  }

  private void follow(Explanation explanation, boolean fromOutside) throws Obstacle {
    var requests = explanation.legs().stream().filter(leg -> !leg.reply()).toList();
    if (requests.isEmpty()) {
      throw new Obstacle(explanation.verdict());
    }
    var first = requests.getFirst().trace().hops().getFirst();
    if (fromOutside
        && first.host().wires().get(first.ofport()) instanceof TracedNetwork.Wire.Interface link) {
      starts.add(new End(link.logicalPort(), Optional.of(first.host().chassis())));
    }
    for (var leg : explanation.legs()) {
      for (var hop : Visit.way(leg.trace())) {
        hosts.add(hop.host().chassis());
        hop.allSteps().forEach(step -> passes(step, leg.reply()));
      }
    }
    candidates.stream().filter(this::isNear).forEach(port -> add(port, ends, servers));
    if (ends.isEmpty()) {
      end(requests.getLast().trace()).ifPresent(ends::add);
    }
  }

  private void passes(Trace.Step step, boolean reply) {
    switch (step) {
      case Trace.Looked looked ->
          places
              .datapath(looked.registers())
              .ifPresent(
                  place -> {
                    nodes.add(place.uuid());
                    datapaths.add((int) looked.registers().get(Field.DATAPATH).low());
                  });
      case Trace.Tunnelled sent -> has(sent.packet(), reply);
      case Trace.Delivered delivered -> has(delivered.packet(), reply);
      case Trace.Punted punted -> has(punted.packet(), reply);
      default -> {}
    }
  }

  /** Leaves out the packets with which a VM asks for its next hop. */
  private void has(Packet packet, boolean reply) {
    var source = packet.address(Family::source);
    var destination = packet.address(Family::destination).filter(ip -> !ip.isMulticast());
    if (source.isPresent() && destination.isPresent() && !(Probe.isReply(packet) && !reply)) {
      (reply ? servers : clients).add(source.get());
      (reply ? clients : servers).add(destination.get());
      Stream.of(Field.TCP_DST, Field.UDP_DST, Field.SCTP_DST)
          .flatMap(field -> packet.get(field).filter(_ -> !reply).stream())
          .forEach(port -> serverPorts.add((int) port.low()));
    }
  }

  /** Whether the switch of a port is on the way, or one of its routers is. */
  private boolean isNear(PortEnd port) {
    return nodes.contains(port.logicalSwitch())
        || typed(port.logicalSwitch(), "router").anyMatch(this::joinsTheWay);
  }

  /** Where a packet to an address has arrived, or where it would have. */
  private Optional<End> end(Trace trace) {
    var host = Visit.way(trace).getLast().host().chassis();
    var lookups = trace.lookups().toList().reversed();
    var arrived =
        trace.arrivals().stream()
            .filter(at -> !Probe.isReply(at.packet()))
            .flatMap(
                at -> snapshot.byName(LogicalSwitchPort.class, at.to().logicalPort()).stream());
    // The router still has to find the MAC address of its next hop.
    var waiting =
        trace.handovers().stream()
            .filter(at -> Set.of(Punt.RESOLVE_IPV4, Punt.RESOLVE_IPV6).contains(at.why().reason()))
            .flatMap(at -> places.datapath(at.registers()).stream())
            .flatMap(place -> typed(place.uuid(), ProviderPort.LOCALNET));
    boolean answered = trace.arrivals().stream().anyMatch(at -> Probe.isReply(at.packet()));
    var meant =
        lookups.stream()
            .flatMap(looked -> places.port(looked.registers(), Field.OUTPORT).stream())
            .filter(port -> starts.stream().noneMatch(start -> start.port().equals(port.getName())))
            .limit(1)
            .filter(port -> answered || !port.getType().equals("router"));
    return Stream.of(arrived, waiting, meant)
        .flatMap(ports -> ports)
        .findFirst()
        .map(port -> new End(port.getName(), Optional.of(host).filter(_ -> ProviderPort.is(port))));
  }

  private Stream<LogicalSwitchPort> typed(UUID logicalSwitch, String type) {
    return snapshot.values(
        LogicalSwitchPort.class, DerivedIndexes.TYPE_IN_SWITCH, logicalSwitch + "," + type);
  }

  private boolean joinsTheWay(LogicalSwitchPort link) {
    return snapshot
        .byName(LogicalRouterPort.class, link.getOptionsOrDefault("router-port", ""))
        .filter(port -> nodes.contains(UUID.fromString(port.getLogicalRouter())))
        .isPresent();
  }

  /** The names of its ends, and of the ports by which it enters routers and physical networks. */
  public Set<String> ports() {
    var between =
        nodes.stream()
            .flatMap(
                node ->
                    Stream.concat(
                        typed(node, "router").filter(this::joinsTheWay),
                        typed(node, ProviderPort.LOCALNET)))
            .map(LogicalSwitchPort::getName);
    return Stream.concat(Stream.concat(starts.stream(), ends.stream()).map(End::port), between)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public Set<End> starts() {
    return starts;
  }

  /** Several for a service; none if the packets find no way. */
  public Set<End> ends() {
    return ends;
  }

  public Set<UUID> hosts() {
    return hosts;
  }

  /** The tunnel keys of its switches and routers. */
  public Set<Integer> datapaths() {
    return datapaths;
  }

  public Set<Address> clients() {
    return clients;
  }

  public Set<Address> servers() {
    return servers;
  }

  public Set<Integer> serverPorts() {
    return Sets.difference(serverPorts, Set.of(0));
  }
}
