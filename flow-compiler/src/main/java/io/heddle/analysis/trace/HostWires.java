package io.heddle.analysis.trace;

import com.google.common.base.Suppliers;
import io.heddle.analysis.trace.TracedNetwork.Host;
import io.heddle.analysis.trace.TracedNetwork.Wire;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TransportZones;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.TunnelPort;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.net.TunnelUse;
import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.KeptNumbers;
import io.heddle.v1.MirrorPort;
import io.heddle.v1.PortBinding;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The destinations of the OpenFlow ports of a snapshot's hosts. Each host may have a tunnel to each
 * other one, so what is needed of the other hosts is read from the snapshot only once.
 */
final class HostWires {
  private final Snapshot snapshot;
  private final TunnelPlan plan;
  private final Failures failures;
  private final Map<UUID, Set<TunnelType>> types = new ConcurrentHashMap<>();
  private final Map<UUID, Map<String, Integer>> keptPorts = new ConcurrentHashMap<>();
  private final Supplier<Map<Address, UUID>> receivers = Suppliers.memoize(this::byAddress);

  HostWires(Snapshot snapshot, Failures failures) {
    this.snapshot = snapshot;
    this.plan = TunnelPlan.of(snapshot);
    this.failures = failures;
  }

  Host host(UUID chassis) {
    var wires = new HashMap<Integer, Wire>();
    var row = snapshot.get(Chassis.class, chassis).orElseThrow();
    for (var binding : snapshot.values(PortBinding.class, "chassis", chassis.toString()).toList()) {
      if (binding.getOfport() != 0) {
        wires.put(
            binding.getOfport(),
            new Wire.Interface(binding.getInterface(), binding.getLogicalPort()));
      }
    }
    for (var port : snapshot.values(MirrorPort.class, "chassis", chassis.toString()).toList()) {
      wires.putIfAbsent(port.getOfport(), new Wire.Interface(port.getInterface(), ""));
    }
    // A flood visits all hosts, and each would otherwise look at all others.
    var separate = plan.sharesAllPorts(chassis) ? Set.<TunnelType>of() : types(chassis);
    for (var type : separate) {
      for (var remote : snapshot.rows(Chassis.class).values()) {
        if (hasPortTo(chassis, remote.uuid(), type) && !isDown(row, remote.as(Chassis.class))) {
          wires.put(
              ofport(chassis, remote.as(Chassis.class), type),
              hasPortTo(remote.uuid(), chassis, type)
                  ? toOwnPort(row, remote, type)
                  : toSharedPort(chassis, remote.uuid(), TunnelProtocol.of(type), type.toString()));
        }
      }
    }
    address(chassis)
        .ifPresent(
            own ->
                ports(chassis)
                    .forEach(
                        protocol ->
                            wires.put(
                                protocol.ofport(),
                                new Wire.SharedTunnel(
                                    protocol, own, to -> fromSharedPort(chassis, protocol, to)))));
    if (!snapshot.rows(EvpnRoute.class).isEmpty() && !plan.encrypted()) {
      wires.put(EvpnHost.OFPORT, new Wire.Vteps(EvpnHost.of(row).udpPort()));
    }
    watches(chassis, wires);
    return new Host(chassis, row.getName(), wires);
  }

  /** Whether a host has a port that leads only to another one. */
  private boolean hasPortTo(UUID host, UUID other, TunnelType type) {
    return !other.equals(host)
        && types(host).contains(type)
        && types(other).contains(type)
        && TransportZones.connect(host, other, snapshot)
        && plan.separate(host, other) != TunnelPlan.Separate.REPLACED;
  }

  private Optional<Wire.Tunnel> fromSharedPort(UUID from, TunnelProtocol protocol, Address to) {
    var receiver = receivers.get().get(to);
    if (receiver == null) {
      return Optional.empty();
    }
    var type = protocol.type();
    if (ports(receiver).anyMatch(protocol::equals)) {
      var name = plan.own(from).contains(protocol) ? type.toString() : protocol.toString();
      return Optional.of(toSharedPort(from, receiver, protocol, name));
    }
    if (!protocol.equals(TunnelProtocol.of(type)) || !hasPortTo(receiver, from, type)) {
      return Optional.empty();
    }
    var sender = snapshot.get(Chassis.class, from).orElseThrow();
    return snapshot.row(Chassis.class, receiver).map(row -> toOwnPort(sender, row, type));
  }

  /** A tunnel that ends in the receiver's port for only this sender. */
  private Wire.Tunnel toOwnPort(Chassis from, Row to, TunnelType type) {
    int port = ofport(to.uuid(), from, type);
    return new Wire.Tunnel(
        type.toString(), to.uuid(), port, RemoteChassis.is(to), Optional.empty());
  }

  private Wire.Tunnel toSharedPort(UUID from, UUID to, TunnelProtocol protocol, String name) {
    return new Wire.Tunnel(name, to, protocol.ofport(), false, address(from));
  }

  /** Whether the tunnel has a BFD session of its own, as with OVN's dialect, that is down. */
  private boolean isDown(Chassis own, Chassis other) {
    return RemoteChassis.speaksOvn(other)
        && !failures.answersByTunnel(other.getName(), own.getName());
  }

  /** The OpenFlow number of a host's tunnel to another chassis. */
  private int ofport(UUID host, Chassis to, TunnelType type) {
    var kept = type == TunnelType.GENEVE ? keptPorts(host).get(to.getName()) : null;
    return kept == null ? TunnelPort.ofport(to.getChassisKey(), type) : kept;
  }

  /** The numbers that a host has kept of OVN's tunnels, by the name of the other chassis. */
  private Map<String, Integer> keptPorts(UUID host) {
    var ports = keptPorts.get(host);
    if (ports == null) {
      ports = new HashMap<>();
      for (var kept : snapshot.values(KeptNumbers.class, "chassis", host.toString()).toList()) {
        kept.getTunnelPortsMap().forEach(ports::putIfAbsent);
      }
      keptPorts.put(host, ports);
    }
    return ports;
  }

  /** Adds the ports by which a host watches others; a session that is down has no port here. */
  private void watches(UUID chassis, Map<Integer, Wire> wires) {
    var own = snapshot.row(Schema.rows().kind(Chassis.class), chassis).orElseThrow();
    if (failures.unprepared().contains(own.name())) {
      return;
    }
    var watched = WatchedHosts.of(own, snapshot);
    for (var other : watched.byTunnel()) {
      int key = other.as(Chassis.class).getChassisKey();
      wires.put(WatchPort.packets(key), new Wire.Watch(other.uuid()));
      if (other.equals(own) || failures.answersByTunnel(other.name(), own.name())) {
        wires.put(WatchPort.session(key), new Wire.Watch(other.uuid()));
      }
    }
    var reported = GatewayLink.of(own.as(Chassis.class));
    for (var other : watched.overLinks()) {
      int key = other.as(Chassis.class).getChassisKey();
      var links =
          reported.isEmpty()
              ? List.of(new GatewayLink(key, key, new GatewayLink.Path("", 0), true))
              : reported.stream().filter(link -> link.peer() == key).toList();
      for (var link : links) {
        wires.put(WatchPort.linkPackets(link.number()), new Wire.Watch(other.uuid()));
        if (link.heard() && failures.answersOverLink(other.name(), own.name(), link.path())) {
          wires.put(WatchPort.linkSession(link.number()), new Wire.Watch(other.uuid()));
        }
      }
    }
  }

  private Set<TunnelType> types(UUID chassis) {
    return types.computeIfAbsent(
        chassis,
        c ->
            encaps(c)
                .map(encap -> TunnelType.required(encap.getType()))
                .filter(TunnelType.SEPARATE::contains)
                .collect(Collectors.toSet()));
  }

  private Stream<Encap> encaps(UUID chassis) {
    return snapshot
        .values(Encap.class, "chassis", chassis.toString())
        .filter(encap -> RemoteChassis.allows(encap, snapshot));
  }

  private Optional<Address> address(UUID chassis) {
    return encaps(chassis)
        .map(Encap::getIp)
        .min(Comparator.naturalOrder())
        .flatMap(AddressText::address);
  }

  /** The protocols for which a host has a port that leads to all others. */
  private Stream<TunnelProtocol> ports(UUID chassis) {
    var own =
        plan.needsOwn(chassis) == TunnelPlan.Separate.REPLACED
            ? Stream.<TunnelProtocol>empty()
            : plan.own(chassis).stream();
    return Stream.concat(
        own,
        plan.of(chassis).entrySet().stream()
            .filter(port -> TunnelUse.of(port.getValue().getUse()) != TunnelUse.FAILED)
            .map(Map.Entry::getKey));
  }

  private Map<Address, UUID> byAddress() {
    var hosts = new HashMap<Address, UUID>();
    for (var chassis : snapshot.rows(Chassis.class).keySet()) {
      address(chassis).ifPresent(address -> hosts.put(address, chassis));
    }
    return hosts;
  }
}
