package io.heddle.explain;

import io.heddle.flow.Field;
import io.heddle.flow.IpAddress;
import io.heddle.flow.IpAddress.Family;
import io.heddle.model.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.packet.Packet;
import io.heddle.trace.LearnedState;
import io.heddle.trace.TracedNetwork;
import io.heddle.trace.Tracer;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Finds the MAC address to which a VM sends its packets: its neighbour's, or its router's. */
final class FirstHop {
  /** Stands for the MAC address of a machine that Heddle does not know (RFC 7042). */
  private static final long UNKNOWN = 0x0000_5e00_5301L;

  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final PortEnd from;

  /** The ports of the VM's switch and of the switches that are linked with it. */
  private final List<LogicalSwitchPort> ports = new ArrayList<>();

  FirstHop(Snapshot snapshot, TracedNetwork network, PortEnd from) {
    this.snapshot = snapshot;
    this.network = network;
    this.from = from;
    var found = new HashSet<>(Set.of(from.logicalSwitch()));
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
    return snapshot.index(LogicalSwitchPort.class, "name", link.getPeer()).stream()
        .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).stream())
        .map(peer -> UUID.fromString(peer.getLogicalSwitch()))
        .findFirst();
  }

  /**
   * @param binding the interface of the VM
   */
  long towards(PortEnd.Held source, IpAddress destination, PortBinding binding) throws Obstacle {
    var neighbour =
        ports.stream()
            .flatMap(port -> PortEnd.of(snapshot, port).held().stream())
            .filter(held -> held.ip().equals(destination))
            .map(PortEnd.Held::mac)
            .findFirst();
    if (neighbour.isPresent()) {
      return neighbour.get();
    }
    var router = router(source.ip(), destination);
    if (router.isPresent() && !inNetworks(router.get(), destination)) {
      return AddressText.mac(router.get().getMac()).orElseThrow().low();
    }
    var answer = answer(source, destination, binding).or(() -> announced(destination));
    if (answer.isPresent()) {
      return answer.get();
    }
    if (ports.stream().anyMatch(FirstHop::leadsToOthers) || hasVteps()) {
      return UNKNOWN;
    }
    var where = "the switch " + name();
    throw new Obstacle(
        router.isPresent()
            ? "no port of %s has the address %s%s"
                .formatted(where, destination.text(), served(router.get(), destination))
            : "%s has no router port whose networks contain %s, the address of %s"
                .formatted(where, source.ip().text(), from.name()));
  }

  /** The MAC address that a route of EVPN has for an address. */
  private Optional<Long> announced(IpAddress destination) {
    return snapshot.index(EvpnRoute.class, "ip", destination.text()).stream()
        .flatMap(uuid -> snapshot.get(EvpnRoute.class, uuid).stream())
        .filter(route -> route.getLogicalSwitch().equals(from.logicalSwitch().toString()))
        .max(Comparator.comparingLong(route -> Integer.toUnsignedLong(route.getSequence())))
        .flatMap(route -> AddressText.mac(route.getMac()))
        .map(Address::low);
  }

  private boolean hasVteps() {
    return !snapshot.index(EvpnRoute.class, "logical_switch", "" + from.logicalSwitch()).isEmpty();
  }

  private static boolean leadsToOthers(LogicalSwitchPort port) {
    return ProviderPort.is(port) || PortAddresses.takesUnknown(port);
  }

  /**
   * The router port whose network contains the VM's address.
   *
   * @throws Obstacle if the packets need the router, and it does not work
   */
  private Optional<LogicalRouterPort> router(IpAddress source, IpAddress destination)
      throws Obstacle {
    var fault = Optional.<String>empty();
    for (var link : ports) {
      var port = routerPort(link).filter(found -> inNetworks(found, source));
      if (port.isPresent()) {
        var why = new RouterFaults(snapshot).behind(link);
        if (why.isEmpty()) {
          return port;
        }
        if (!inNetworks(port.get(), destination) || has(port.get(), destination)) {
          fault = fault.or(() -> why);
        }
      }
    }
    if (fault.isPresent()) {
      throw new Obstacle(fault.get());
    }
    return Optional.empty();
  }

  private Optional<LogicalRouterPort> routerPort(LogicalSwitchPort link) {
    return Optional.of(link)
        .filter(port -> port.getType().equals("router"))
        .map(port -> port.getOptionsOrDefault("router-port", ""))
        .flatMap(name -> snapshot.index(LogicalRouterPort.class, "name", name).stream().findFirst())
        .flatMap(uuid -> snapshot.get(LogicalRouterPort.class, uuid))
        .filter(port -> AddressText.mac(port.getMac()).isPresent());
  }

  private static boolean has(LogicalRouterPort port, IpAddress address) {
    var ip = AddressText.ip(address.text()).orElseThrow();
    return port.getNetworksList().stream()
        .flatMap(network -> Prefix.parse(network).stream())
        .anyMatch(prefix -> prefix.address().equals(ip));
  }

  /** The remedy if a service has an address in a network of its clients. */
  private String served(LogicalRouterPort port, IpAddress destination) {
    var router = snapshot.get(LogicalRouter.class, UUID.fromString(port.getLogicalRouter()));
    return ServedAddress.find(snapshot, destination)
        .flatMap(
            service ->
                router
                    .filter(row -> !row.getLoadBalancerList().contains("" + service.loadBalancer()))
                    .map(
                        row ->
                            "; add load balancer %s to router %s, which then answers for it"
                                .formatted(service.name(), row.getName())))
        .orElse("");
  }

  private static boolean inNetworks(LogicalRouterPort port, IpAddress address) {
    var ip = AddressText.ip(address.text()).orElseThrow();
    return port.getNetworksList().stream()
        .anyMatch(network -> Prefix.parse(network).filter(net -> net.contains(ip)).isPresent());
  }

  /** The MAC address that the network returns when the VM asks for the address. */
  private Optional<Long> answer(PortEnd.Held source, IpAddress destination, PortBinding binding) {
    var chassis = UUID.fromString(binding.getChassis());
    var question = Packet.parse(question(source, destination));
    return Tracer.trace(network, LearnedState.NOTHING, chassis, binding.getOfport(), question)
        .deliveries()
        .stream()
        .filter(delivery -> delivery.to().logicalPort().equals(from.carrier()))
        .map(delivery -> delivery.packet().get(Field.ETH_SRC).orElseThrow().low())
        .findFirst();
  }

  private String question(PortEnd.Held source, IpAddress destination) {
    var sender = "eth " + Address.mac(source.mac());
    var tag = from.tag() == 0 ? " " : " vlan " + from.tag() + " ";
    if (destination.family() == Family.IPV4) {
      return "%s > broadcast%sarp request who-has %s tell %s"
          .formatted(sender, tag, destination.text(), source.ip().text());
    }
    // The group of all nodes with these last 24 bits (RFC 4291 section 2.7.1).
    long last = destination.bits().low() & 0xff_ffff;
    return "%s > 33:33:ff:%02x:%02x:%02x%sip6 %s > ff02::1:ff%02x:%04x icmp solicit %s"
        .formatted(
            sender,
            last >> 16,
            last >> 8 & 0xff,
            last & 0xff,
            tag,
            source.ip().text(),
            last >> 16,
            last & 0xffff,
            destination.text());
  }

  private String name() {
    return snapshot
        .get(LogicalSwitch.class, from.logicalSwitch())
        .map(LogicalSwitch::getName)
        .orElse("");
  }
}
