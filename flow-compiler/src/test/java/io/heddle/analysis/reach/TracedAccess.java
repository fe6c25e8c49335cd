package io.heddle.analysis.reach;

import com.google.common.base.Suppliers;
import io.heddle.analysis.reach.AccessPlan.Vm;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.packets.TestScene;
import io.heddle.v1.ExamplePacket;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Nat;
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
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What the compiled flows of a {@link AccessPlan} network do with packets, according to the tracer.
 * Frames into the provider network reach the other host, and the machine outside.
 */
final class TracedAccess {
  static final String OUTSIDE = "ln";
  static final List<String> PORTS =
      Stream.concat(AccessPlan.VMS.stream().map(Vm::name), Stream.of(OUTSIDE)).toList();

  /** Number of times that a frame crosses the provider network at most. */
  private static final int CROSSINGS = 5;

  /** A packet at a port. */
  record Arrival(String port, Packet packet) {
    /** Whether the packet has an address of the port. */
    boolean addressed() {
      return vm(port).stream().allMatch(vm -> isOwn(vm, packet));
    }
  }

  private final TracedNetwork fabric;
  private final Snapshot snapshot;
  private final Set<Long> inside = new HashSet<>();
  private final Map<String, Boolean> resolving = new HashMap<>();
  private final Supplier<Boolean> serving = Suppliers.memoize(this::anyIsNoGateway);
  private LearnedState learned = LearnedState.NOTHING;

  TracedAccess(TestScene scene) {
    this.fabric = scene.fabric();
    this.snapshot = scene.snapshot();
    AccessPlan.VMS.forEach(vm -> inside.add(PortAddresses.macBits(vm.mac())));
    routerMacs(OUTSIDE).forEach(mac -> inside.add(PortAddresses.macBits(mac)));
  }

  static Optional<Vm> vm(String port) {
    return AccessPlan.VMS.stream().filter(vm -> vm.name().equals(port)).findFirst();
  }

  static int network(String port) {
    return vm(port).map(Vm::network).orElse(9);
  }

  /** The MAC addresses by which a port can send packets into routers. */
  List<String> routerMacs(String port) {
    var ports =
        snapshot.rows(LogicalRouterPort.class).values().stream()
            .map(row -> row.as(LogicalRouterPort.class))
            .filter(row -> row.getName().endsWith("-s" + network(port)))
            .map(LogicalRouterPort::getMac);
    var floating =
        snapshot.rows(Nat.class).values().stream()
            .map(row -> row.as(Nat.class).getExternalMac())
            .filter(mac -> !mac.isEmpty() && network(port) == 9);
    return Stream.concat(ports, floating).distinct().toList();
  }

  /** Sends the first packet of a connection. */
  List<Arrival> send(String port, Packet packet) {
    learned = LearnedState.NOTHING;
    return carry(port, packet);
  }

  /** Whether a VM gets an answer when it asks for its next hop, if it uses ARP for this packet. */
  boolean resolves(String port, Packet packet) {
    return packet.toString().contains(" ip6 ")
        || vm(port).stream()
            .allMatch(
                vm ->
                    resolving.computeIfAbsent(
                        request(vm, packet), request -> isAnswered(vm, request)));
  }

  /** A VM asks for a neighbour itself, and for its router otherwise. */
  private static String request(Vm vm, Packet packet) {
    int nextHop =
        AccessPlan.VMS.stream()
            .filter(other -> other.network() == vm.network() && !other.equals(vm))
            .map(Vm::host)
            .filter(host -> packet.toString().contains(" 10.0." + vm.network() + "." + host + " "))
            .findFirst()
            .orElse(vm.network() == 9 ? 10 : 1);
    return "eth %1$s > broadcast arp request who-has 10.0.%2$d.%4$d tell 10.0.%2$d.%3$d"
        .formatted(vm.mac(), vm.network(), vm.host(), nextHop);
  }

  private boolean isAnswered(Vm vm, String request) {
    var before = learned;
    var arrivals = carry(vm.name(), Packet.parse(request));
    learned = before;
    return arrivals.stream().anyMatch(at -> at.port().equals(vm.name()));
  }

  /** Whether the receiver gets an example. A flooded frame for a VM has not reached the outside. */
  boolean delivers(ExamplePacket example) {
    var packet = Packet.parse(example.getPacket());
    return resolves(example.getPort(), packet)
        && send(example.getPort(), packet).stream()
            .filter(at -> at.port().equals(example.getReceiver()))
            .anyMatch(
                at ->
                    !at.port().equals(OUTSIDE)
                        || AccessPlan.VMS.stream().noneMatch(vm -> isOwn(vm, at.packet())));
  }

  /** Whether the receiver gets an example, and its reply returns. */
  boolean answers(ExamplePacket example) {
    var packet = Packet.parse(example.getPacket());
    return send(example.getPort(), packet).stream()
        .anyMatch(
            at ->
                at.port().equals(example.getReceiver()) && answers(at, example.getPort(), packet));
  }

  /** Sends the reply to a packet of the last {@link #send}; returns whether it gets back. */
  boolean answers(Arrival request, String sender, Packet sent) {
    var before = learned;
    var expected = reply(sent).toString().replaceFirst("eth \\S+ > \\S+", "");
    boolean back =
        carry(request.port(), toRouter(reply(request.packet()), request.port(), sender)).stream()
            .anyMatch(
                at ->
                    at.port().equals(sender)
                        && at.packet()
                            .toString()
                            .replaceFirst("eth \\S+ > \\S+", "")
                            .replaceFirst(" (ttl|hops) \\d+", "")
                            .equals(expected));
    learned = before;
    return back && resolves(sender, sent) && resolves(request.port(), sent);
  }

  /** A router without a gateway sends with its host's MAC address, but is answered at its own. */
  private Packet toRouter(Packet reply, String from, String to) {
    if (!from.equals(OUTSIDE) || inside.contains(reply.get(Field.ETH_DST).orElseThrow().low())) {
      return reply;
    }
    var ports =
        withoutGateway()
            .max(Comparator.comparing(row -> row.name().startsWith("r2") == (network(to) == 3)));
    return ports
        .map(row -> Bits.of(PortAddresses.macBits(row.as(LogicalRouterPort.class).getMac())))
        .map(mac -> reply.with(Field.ETH_DST, mac))
        .orElse(reply);
  }

  /** The router ports in the provider network that have no gateway chassis. */
  Stream<Row> withoutGateway() {
    return snapshot.rows(LogicalRouterPort.class).values().stream()
        .filter(row -> row.name().endsWith("-s9"))
        .filter(row -> !GatewayChoice.all(snapshot).contains(row.uuid()));
  }

  /** Whether one of these ports gets no gateway for its router's translations either. */
  boolean servesProviderVms() {
    return serving.get();
  }

  private boolean anyIsNoGateway() {
    Function<Reads, Boolean> any =
        network ->
            withoutGateway().anyMatch(port -> !network.ask(new PlaceOf(port.uuid())).isGateway());
    return withoutGateway().findAny().isPresent()
        && UntimedAnalysis.model().answer(Purpose.OTHER, now -> now.read(snapshot, any));
  }

  private static Packet reply(Packet request) {
    return Packet.parse(
        request
            .toString()
            .replaceFirst(" (ttl|hops) \\d+", "")
            .replaceAll("(\\S+) > (\\S+)", "$2 > $1")
            .replaceFirst("(tcp \\d+ > \\d+)", "$1 flags 0x12")
            .replace("icmp echo", "icmp reply"));
  }

  private List<Arrival> carry(String port, Packet packet) {
    var arrivals = new ArrayList<Arrival>();
    inject(port, Optional.empty(), packet, 0, arrivals);
    return arrivals;
  }

  private void inject(
      String port, Optional<UUID> except, Packet packet, int crossings, List<Arrival> arrivals) {
    for (var uuid : new TreeSet<>(snapshot.index(PortBinding.class, "logical_port", port))) {
      var binding = snapshot.get(PortBinding.class, uuid).orElseThrow();
      var chassis = UUID.fromString(binding.getChassis());
      if (except.equals(Optional.of(chassis))) {
        continue;
      }
      var trace = Tracer.trace(fabric, learned, chassis, binding.getOfport(), packet);
      learned = trace.learned();
      for (Trace.Delivery at : trace.arrivals()) {
        var to = at.to().logicalPort();
        if (to.equals(OUTSIDE)
            && inside.contains(at.packet().get(Field.ETH_DST).orElseThrow().low())) {
          if (crossings < CROSSINGS) {
            inject(OUTSIDE, Optional.of(at.host().chassis()), at.packet(), crossings + 1, arrivals);
          }
        } else {
          arrivals.add(new Arrival(to, at.packet()));
        }
      }
    }
  }

  private static boolean isOwn(Vm vm, Packet packet) {
    var linkLocal = Address.eui64(0xfe80L << 48, Address.mac(PortAddresses.macBits(vm.mac())));
    var destination = packet.toString().split(" ", -1)[7];
    return Set.of(
            "10.0.%d.%d".formatted(vm.network(), vm.host()),
            "fd00:%d::%d".formatted(vm.network(), vm.host()),
            linkLocal.toString())
        .contains(destination);
  }
}
