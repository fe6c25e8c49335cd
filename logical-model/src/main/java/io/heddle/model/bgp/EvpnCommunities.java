package io.heddle.model.bgp;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import java.util.Optional;
import java.util.stream.Stream;

/** The extended communities (RFC 4360) of EVPN routes. Each has a type of 16 bits and a value. */
public final class EvpnCommunities {
  private static final int ROUTE_TARGET = 0x02;
  private static final int ENCAPSULATION = 0x030c;
  private static final int MOBILITY = 0x0600;
  private static final int ROUTER_MAC = 0x0603;
  private static final long VALUE = 0xffff_ffff_ffffL;
  private static final long WORD = 0xffff_ffffL;
  private static final long VNI = 0xff_ffff;

  /** The route's tunnel is VXLAN (RFC 8365 section 5.1.3). */
  public static final long VXLAN = of(ENCAPSULATION, 8);

  /** The MAC address is a router's, which several VTEPs may have (RFC 7432 section 10.1). */
  public static final long DEFAULT_GATEWAY = of(0x030d, 0);

  private EvpnCommunities() {}

  /** The route target that FRR derives: the last 16 bits of the AS number, and the VNI. */
  public static long target(long as, int vni) {
    return of(ROUTE_TARGET, (as & 0xffff) << 32 | vni);
  }

  /** Parses a route target such as "65000:100" or "192.0.2.1:100"; empty if it is invalid. */
  public static Optional<Long> target(String text) {
    if (!text.matches("[0-9.]{1,15}:[0-9]{1,10}")) {
      return Optional.empty();
    }
    var owner = text.substring(0, text.indexOf(':'));
    long number = Long.parseLong(text.substring(owner.length() + 1));
    if (owner.contains(".")) {
      return AddressText.address(owner)
          .filter(ip -> number <= 0xffff)
          .map(ip -> of(0x100 | ROUTE_TARGET, ip.low() << 16 | number));
    }
    long as = Long.parseLong(owner);
    if (as <= 0xffff && number <= WORD) {
      return Optional.of(of(ROUTE_TARGET, as << 32 | number));
    }
    return as <= WORD && number <= 0xffff
        ? Optional.of(of(0x200 | ROUTE_TARGET, as << 16 | number))
        : Optional.empty();
  }

  /**
   * Returns the route target "0:VNI" for one that names a VNI in any of the usual ways: after an AS
   * number of either length or an address, or {@link #derived}.
   */
  public static Optional<Long> ofAnyAs(long community) {
    if (!isTarget(community)) {
      return Optional.empty();
    }
    long number = community & (community >>> 56 == 0 ? WORD : 0xffff);
    return Optional.of(of(ROUTE_TARGET, isDerived(community) ? number & VNI : number));
  }

  /** The route's target for a VNI as RFC 8365 section 5.1.2.1 derives it, as text. */
  public static Optional<String> derived(Attributes route, int vni) {
    return route.extendedCommunities().stream()
        .filter(community -> isDerived(community) && (community & VNI) == vni)
        .findFirst()
        .map(community -> text(0, community));
  }

  /** Its number has the service type VXLAN and any domain above the VNI. */
  private static boolean isDerived(long community) {
    return community >>> 48 == ROUTE_TARGET && (community & WORD) >>> 28 == 1;
  }

  private static boolean isTarget(long community) {
    return (community >>> 48 & 0xff) == ROUTE_TARGET && community >>> 56 <= 2;
  }

  /** Counts the moves of a MAC address; the route with the highest number is right. */
  public static long mobility(long sequence) {
    return of(MOBILITY, sequence & WORD);
  }

  public static long sequence(Attributes route) {
    return values(route, MOBILITY).findFirst().orElse(0L) & WORD;
  }

  /** Whether the MAC address is static (RFC 7432 section 7.7). */
  public static boolean isSticky(Attributes route) {
    return values(route, MOBILITY).anyMatch(value -> (value >>> 40 & 1) != 0);
  }

  /** The destination MAC address of routed packets in the tunnel (RFC 9135 section 8.1). */
  public static long routerMac(Address mac) {
    return of(ROUTER_MAC, mac.low());
  }

  public static Optional<Address> routerMac(Attributes route) {
    return values(route, ROUTER_MAC).findFirst().map(Address::mac);
  }

  /** Whether a route can be used with VXLAN. Some routers name no encapsulation. */
  public static boolean allowsVxlan(Attributes route) {
    return route.extendedCommunities().contains(VXLAN)
        || values(route, ENCAPSULATION).findAny().isEmpty();
  }

  /** Describes those that users look for, such as "target:65000:100". */
  public static Stream<String> texts(Attributes route) {
    var targets =
        route.extendedCommunities().stream()
            .filter(EvpnCommunities::isTarget)
            .map(community -> "target:" + text((int) (community >>> 56), community));
    var mac = routerMac(route).map(address -> "router-mac:" + address).stream();
    var moves = values(route, MOBILITY).map(value -> "moves:" + (value & WORD));
    return Stream.of(targets, mac, moves).flatMap(texts -> texts);
  }

  /**
   * Returns the usual notation of a route distinguisher or route target.
   *
   * @param form 0 for a short AS number, 1 for an IPv4 address, 2 for a long AS number
   */
  static String text(int form, long value) {
    long owner = (value & VALUE) >>> 16;
    return switch (form) {
      case 1 -> Address.ipv4(owner) + ":" + (value & 0xffff);
      case 2 -> owner + ":" + (value & 0xffff);
      default -> (owner >>> 16) + ":" + (value & WORD);
    };
  }

  private static Stream<Long> values(Attributes route, int type) {
    return route.extendedCommunities().stream()
        .filter(community -> community >>> 48 == type)
        .map(community -> community & VALUE);
  }

  private static long of(int type, long value) {
    return (long) type << 48 | value;
  }
}
