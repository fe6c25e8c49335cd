package io.heddle.analysis.explain;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.model.gateway.FloatingIps;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortBinding;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries packets from one host to another one by the physical network that both are connected to.
 */
final class PhysicalNetwork {
  /** Number of hosts that are tried; each takes some time in a large network. */
  private static final int HOSTS = 16;

  private final Snapshot snapshot;
  private final TracedNetwork network;

  PhysicalNetwork(Snapshot snapshot, TracedNetwork network) {
    this.snapshot = snapshot;
    this.network = network;
  }

  /** The name of the physical network that a host sent a packet into, if it did. */
  Optional<String> of(Delivery delivery) {
    return snapshot
        .values(LogicalSwitchPort.class, "name", delivery.to().logicalPort())
        .filter(ProviderPort::is)
        .map(port -> port.getOptionsOrDefault("network_name", ""))
        .findFirst();
  }

  /**
   * Returns what the other host does that accepts a packet; empty if none does, because it is for a
   * machine outside.
   *
   * @param receiver the host of the packet's receiver, if Heddle knows it; then the result is what
   *     happens where the packet comes furthest
   */
  Optional<Trace> carry(Delivery left, LearnedState learned, Optional<UUID> receiver) {
    var furthest = Optional.<Trace>empty();
    for (var binding : others(left, receiver)) {
      var chassis = UUID.fromString(binding.getChassis());
      var trace = Tracer.trace(network, learned, chassis, binding.getOfport(), left.packet());
      if (accepted(trace)) {
        return Optional.of(trace);
      }
      if (furthest.filter(other -> length(other) >= length(trace)).isEmpty()) {
        furthest = Optional.of(trace);
      }
    }
    return furthest.filter(trace -> receiver.isPresent());
  }

  /**
   * What each other host does with a frame to all of them.
   *
   * @param first the host to begin with
   */
  Stream<Trace> onAllHosts(Delivery left, LearnedState learned, UUID first) {
    return others(left, Optional.of(first)).stream()
        .map(
            binding ->
                Tracer.trace(
                    network,
                    learned,
                    UUID.fromString(binding.getChassis()),
                    binding.getOfport(),
                    left.packet()));
  }

  /**
   * Traces a packet from an interface. One from a physical network goes to another host if this one
   * does not accept it, because only one host answers for a router's MAC address.
   */
  Trace enter(UUID chassis, int ofport, LearnedState learned, Packet packet) {
    var here = Tracer.trace(network, learned, chassis, ofport, packet);
    var host = network.host(chassis);
    if (accepted(here)
        || !(host.wires().get(ofport) instanceof TracedNetwork.Wire.Interface wire)) {
      return here;
    }
    return Optional.of(new Delivery(host, ofport, wire, packet))
        .filter(frame -> of(frame).isPresent())
        .flatMap(frame -> carry(frame, learned, Optional.empty()))
        .orElse(here);
  }

  /** The host of the VM that has an address as its distributed floating IP. */
  Optional<UUID> holder(Address address) {
    return snapshot.rows(Nat.class, DerivedIndexes.ADDRESS, address.toString()).stream()
        .filter(nat -> FloatingIps.isDistributed(nat, snapshot))
        .map(nat -> nat.as(Nat.class))
        .flatMap(nat -> bindings(nat.getLogicalPort()))
        .map(binding -> UUID.fromString(binding.getChassis()))
        .findFirst();
  }

  private static boolean accepted(Trace trace) {
    return trace.delivered()
        || trace.hops().size() > 1
        || trace.lookups().anyMatch(looked -> looked.table() == Table.ROUTER_IN_ROUTING);
  }

  private static long length(Trace trace) {
    return trace.lookups().count();
  }

  /** The ports by which hosts are connected to the network, the most promising ones first. */
  private List<PortBinding> others(Delivery left, Optional<UUID> receiver) {
    var name = of(left).orElseThrow();
    var gateways = gateways();
    return ProviderPort.all(snapshot).stream()
        .filter(port -> port.network().equals(name))
        .flatMap(port -> bindings(port.name()))
        .filter(binding -> binding.getOfport() != 0)
        .filter(
            binding ->
                binding.getOfport() != left.ofport()
                    || !binding.getChassis().equals(left.host().chassis().toString()))
        .sorted(Comparator.comparingInt(binding -> distance(binding, receiver, gateways)))
        .limit(HOSTS)
        .toList();
  }

  private int distance(PortBinding binding, Optional<UUID> receiver, Set<String> gateways) {
    var chassis = UUID.fromString(binding.getChassis());
    if (receiver.filter(chassis::equals).isPresent()) {
      return 0;
    }
    return gateways.contains(network.host(chassis).name()) ? 1 : 2;
  }

  private Set<String> gateways() {
    return Stream.concat(
            snapshot.rows(GatewayChassis.class).values().stream()
                .map(row -> row.as(GatewayChassis.class).getChassisName()),
            snapshot.rows(HaChassis.class).values().stream()
                .map(row -> row.as(HaChassis.class).getChassisName()))
        .collect(Collectors.toSet());
  }

  private Stream<PortBinding> bindings(String port) {
    return snapshot.values(PortBinding.class, "logical_port", port);
  }
}
