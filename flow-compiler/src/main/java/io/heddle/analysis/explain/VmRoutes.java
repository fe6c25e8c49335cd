package io.heddle.analysis.explain;

import io.heddle.analysis.explain.Segment.Router;
import io.heddle.feature.dhcp.Dhcp;
import io.heddle.feature.dhcp.LeasedRoutes;
import io.heddle.feature.ra.RouterAdvertisement;
import io.heddle.framework.flow.Family;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.DhcpOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The routes of a VM: those from DHCP or router advertisements, or else those that its operator
 * would derive from the networks of the routers in its switch.
 */
final class VmRoutes {
  /** fe80::/64. */
  private static final long LINK_LOCAL = 0xfe80_0000_0000_0000L;

  /** Where a route comes from. */
  enum Origin {
    DHCP,
    ADVERTISEMENT,
    /** A router's port has a network that contains the VM's address. */
    ROUTER,
    /** No row describes the VM's subnet. */
    UNKNOWN
  }

  /**
   * @param via the gateway, or the destination itself
   * @param assumption what rows do not determine about this choice
   */
  record Way(Address via, Origin origin, Optional<String> assumption) {}

  private final Snapshot snapshot;
  private final Segment segment;
  private final PortEnd vm;
  private final List<Router> routers;

  VmRoutes(Snapshot snapshot, Segment segment, PortEnd vm) {
    this.snapshot = snapshot;
    this.segment = segment;
    this.vm = vm;
    this.routers = segment.routers();
  }

  /**
   * @param preferred the MAC address of the router to take if rows leave the choice
   * @throws Obstacle if the VM has no route, or its only router does not work
   */
  Way to(PortEnd.Held source, Address destination, Optional<Long> preferred) throws Obstacle {
    var onLink = onLinkGateway(Family.of(destination));
    if (onLink.isPresent()) {
      return new Way(onLink.get(), Origin.ROUTER, Optional.empty());
    }
    var lease = destination.isIpv4() ? lease() : Optional.<LeasedRoutes>empty();
    var leased = lease.flatMap(routes -> routes.to(destination));
    if (leased.filter(route -> route.length() > 0).isEmpty() && inOtherSubnet(destination)) {
      return direct(destination);
    } else if (lease.isPresent()) {
      var route =
          leased.orElseThrow(
              () ->
                  new Obstacle(
                      "%s has no route to %s, because its DHCP options name no router"
                          .formatted(vm.name(), destination.toString())));
      return new Way(route.via().orElse(destination), Origin.DHCP, Optional.empty());
    }
    var advertised = advertised(destination, preferred);
    return advertised.isPresent() ? advertised.get() : configured(source, destination, preferred);
  }

  /** A pod with fixed addresses sends all packets to the router of its node. */
  private Optional<Address> onLinkGateway(Family family) {
    return routers.stream()
        .filter(any -> vm.port().containsExternalIds(KubernetesMarks.FIXED))
        .flatMap(Router::networks)
        .map(Prefix::address)
        .filter(ip -> Family.of(ip) == family)
        .findFirst();
  }

  /** The routes that come with the IPv4 address that the VM gets by DHCP, if it gets one. */
  Optional<LeasedRoutes> lease() {
    return leased().flatMap(this::lease);
  }

  /** That address. */
  Optional<PortEnd.Held> leased() {
    return vm.held().stream().filter(held -> lease(held).isPresent()).findFirst();
  }

  Optional<LeasedRoutes> lease(PortEnd.Held held) {
    return Optional.of(vm.port())
        .filter(port -> port.hasDhcpv4Options())
        .flatMap(port -> snapshot.get(DhcpOptions.class, UUID.fromString(port.getDhcpv4Options())))
        .flatMap(options -> LeasedRoutes.of(vm.port(), options, held.mac(), held.ip()));
  }

  /**
   * Whether a static address has a way only by DHCP. One in the port's row has its subnet without
   * that, but others may have a /32, as keepalived adds them.
   */
  boolean needsLease(Address own, Way way, Address destination) {
    boolean near =
        routers.isEmpty() ? way.via().equals(destination) : shareSubnet(own, destination);
    return way.origin() == Origin.DHCP && !(near && segment.mac(own).isPresent());
  }

  boolean isFromDhcpv6(Address address) {
    return Optional.of(vm.port())
        .filter(port -> port.hasDhcpv6Options() && address.isIpv6())
        .flatMap(port -> snapshot.get(DhcpOptions.class, UUID.fromString(port.getDhcpv6Options())))
        .filter(options -> Prefix.of(options.getCidr()).contains(address))
        .filter(Dhcp::isStateful)
        .isPresent();
  }

  static Address linkLocal(long mac) {
    return Address.eui64(LINK_LOCAL, Address.mac(mac));
  }

  /** Whether an address is in the subnet of an address that the VM does not get by DHCP. */
  private boolean inOtherSubnet(Address destination) {
    return vm.held().stream()
        .anyMatch(held -> lease(held).isEmpty() && shareSubnet(held.ip(), destination));
  }

  boolean shareSubnet(Address own, Address other) {
    return routers.stream()
        .flatMap(Router::networks)
        .anyMatch(network -> network.contains(own) && network.contains(other));
  }

  private Way direct(Address destination) throws Obstacle {
    var owners = routers.stream().filter(router -> router.has(destination)).toList();
    if (!owners.isEmpty() && owners.stream().allMatch(router -> router.fault().isPresent())) {
      throw new Obstacle(owners.get(0).fault().orElseThrow());
    }
    return new Way(destination, Origin.ROUTER, Optional.empty());
  }

  /** Routes in advertisements do not count, because Linux ignores them by default. */
  private Optional<Way> advertised(Address destination, Optional<Long> preferred) {
    if (destination.isIpv4()) {
      return Optional.empty();
    }
    var all =
        routers.stream()
            .filter(router -> router.fault().isEmpty())
            .flatMap(router -> RouterAdvertisement.of(router.port(), (key, why) -> {}).stream())
            .toList();
    if (destination.isIpv6LinkLocal()
        || all.stream()
            .flatMap(one -> one.prefixes().stream())
            .anyMatch(prefix -> prefix.contains(destination))) {
      return Optional.of(new Way(destination, Origin.ADVERTISEMENT, Optional.empty()));
    }
    var usable = all.stream().filter(one -> one.lifetime() > 0).toList();
    return usable.stream()
        .min(
            Comparator.comparing(RouterAdvertisement::preference)
                .thenComparing(one -> !preferred.equals(Optional.of(one.mac()))))
        .map(
            best -> {
              var via = linkLocal(best.mac());
              long equal =
                  usable.stream().filter(one -> one.preference() == best.preference()).count();
              return new Way(
                  via,
                  Origin.ADVERTISEMENT,
                  Optional.of(gateway(via, "one of several that advertise themselves"))
                      .filter(any -> equal > 1));
            });
  }

  private Way configured(PortEnd.Held source, Address destination, Optional<Long> preferred)
      throws Obstacle {
    var router =
        routers.stream()
            .filter(one -> one.network(source.ip()).isPresent())
            .min(
                Comparator.comparing((Router one) -> one.fault().isPresent())
                    .thenComparing(one -> !preferred.equals(Optional.of(one.mac()))));
    if (router.isEmpty()) {
      var assumption = "%s is in the subnet of %s".formatted(destination.toString(), vm.name());
      return new Way(destination, Origin.UNKNOWN, Optional.of(assumption));
    } else if (router.get().fault().isPresent()) {
      throw new Obstacle(router.get().fault().get());
    }
    var via = router.get().network(source.ip()).orElseThrow().address();
    var protocol = via.isIpv4() ? "DHCP option" : "router advertisement";
    return new Way(
        via, Origin.ROUTER, Optional.of(gateway(via, "which no " + protocol + " names")));
  }

  private String gateway(Address via, String remark) {
    return "%s has the gateway %s, %s".formatted(vm.name(), via.toString(), remark);
  }
}
