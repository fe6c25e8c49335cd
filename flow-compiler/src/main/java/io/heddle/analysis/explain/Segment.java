package io.heddle.analysis.explain;

import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** A VM's switch together with the switches that are linked with it. */
final class Segment {
  /**
   * A router's port in the segment.
   *
   * @param fault why it does not work, if it does not
   */
  record Router(LogicalRouterPort port, long mac, Optional<String> fault) {
    Stream<Prefix> networks() {
      return port.getNetworksList().stream().flatMap(network -> Prefix.parse(network).stream());
    }

    Optional<Prefix> network(Address member) {
      return networks().filter(network -> network.contains(member)).findFirst();
    }

    boolean has(Address address) {
      return networks().map(Prefix::address).anyMatch(address::equals);
    }
  }

  private final Snapshot snapshot;
  private final UUID logicalSwitch;
  private final List<LogicalSwitchPort> ports = new ArrayList<>();

  Segment(Snapshot snapshot, UUID logicalSwitch) {
    this.snapshot = snapshot;
    this.logicalSwitch = logicalSwitch;
    var found = new HashSet<>(Set.of(logicalSwitch));
    var waiting = new ArrayDeque<>(found);
    while (!waiting.isEmpty()) {
      for (var uuid :
          snapshot.index(LogicalSwitchPort.class, "logical_switch", "" + waiting.remove())) {
        var port = snapshot.get(LogicalSwitchPort.class, uuid).orElseThrow();
        ports.add(port);
        if (port.getType().equals("switch")) {
          linked(port).filter(found::add).ifPresent(waiting::add);
        }
      }
    }
  }

  private Optional<UUID> linked(LogicalSwitchPort link) {
    return snapshot
        .values(LogicalSwitchPort.class, "name", link.getPeer())
        .map(peer -> UUID.fromString(peer.getLogicalSwitch()))
        .findFirst();
  }

  /** Sorted by name. */
  List<Router> routers() {
    return ports.stream()
        .filter(link -> link.getType().equals("router"))
        .flatMap(this::router)
        .sorted(Comparator.comparing(router -> router.port().getName()))
        .toList();
  }

  private Stream<Router> router(LogicalSwitchPort link) {
    var name = link.getOptionsOrDefault("router-port", "");
    return snapshot
        .values(LogicalRouterPort.class, "name", name)
        .flatMap(
            port ->
                AddressText.mac(port.getMac()).stream()
                    .map(
                        mac ->
                            new Router(port, mac.low(), new RouterFaults(snapshot).behind(link))));
  }

  /** The MAC address that rows have for an address. */
  Optional<Long> mac(Address address) {
    return ports.stream()
        .flatMap(port -> PortEnd.of(snapshot, port).held().stream())
        .filter(held -> held.ip().equals(address))
        .map(PortEnd.Held::mac)
        .findFirst()
        .or(() -> routers().stream().filter(one -> one.has(address)).map(Router::mac).findFirst())
        .or(() -> announced(address));
  }

  private Optional<Long> announced(Address address) {
    return snapshot
        .values(EvpnRoute.class, "ip", address.toString())
        .filter(route -> route.getLogicalSwitch().equals(logicalSwitch.toString()))
        .max(Comparator.comparingLong(route -> Integer.toUnsignedLong(route.getSequence())))
        .flatMap(route -> AddressText.mac(route.getMac()))
        .map(mac -> mac.low());
  }

  /** Whether it may have machines without a row. */
  boolean leadsToOthers() {
    return ports.stream().anyMatch(Segment::leadsToOthers)
        || !snapshot.index(EvpnRoute.class, "logical_switch", "" + logicalSwitch).isEmpty();
  }

  static boolean leadsToOthers(LogicalSwitchPort port) {
    return ProviderPort.is(port) || PortAddresses.takesUnknown(port);
  }

  @Override
  public String toString() {
    return "the switch "
        + snapshot.get(LogicalSwitch.class, logicalSwitch).map(LogicalSwitch::getName).orElse("");
  }
}
