package io.heddle.feature.ra;

import inet.ipaddr.mac.MACAddress;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouterPort;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;

/**
 * The advertisement of a router port to the hosts of its network (RFC 4861 section 4.2). Prefixes,
 * routes and name servers in it never expire, so that hosts keep their addresses and routes while
 * there is no controller.
 *
 * @param mac the port's MAC address
 * @param lifetime how long hosts use this router as their default, in seconds; 0 for not at all
 * @param mtu in bytes
 * @param periodic the interval of unsolicited advertisements; empty for none
 */
public record RouterAdvertisement(
    long mac,
    Mode mode,
    Preference preference,
    int lifetime,
    OptionalInt mtu,
    List<Prefix> prefixes,
    List<Address> nameServers,
    List<String> searchList,
    List<Route> routes,
    Optional<Interval> periodic) {

  /** The way in which hosts get addresses. */
  public enum Mode {
    SLAAC(0),
    DHCPV6_STATELESS(0x40),
    DHCPV6_STATEFUL(0x80);

    private final int flags;

    Mode(int flags) {
      this.flags = flags;
    }
  }

  /** The preference of a router or route over others (RFC 4191 section 2.1). */
  public enum Preference {
    HIGH(0x08),
    MEDIUM(0),
    LOW(0x18);

    private final int flags;

    Preference(int flags) {
      this.flags = flags;
    }
  }

  /** A route through the router (RFC 4191 section 2.3). */
  public record Route(Preference preference, Prefix prefix) {}

  /** The bounds of the random time between two advertisements. */
  public record Interval(Duration shortest, Duration longest) {}

  /** Maximum length without the Ethernet header, in bytes: the smallest MTU of IPv6. */
  static final int LONGEST = 1280;

  private static final int HOPS = 255;
  private static final int TYPE = 134;

  /** The hop limit with which hosts should send their packets. */
  private static final int HOPS_OF_HOSTS = 64;

  private static final int FOR_EVER = -1;
  private static final int SOURCE_ADDRESS = 1;
  private static final int PREFIX = 3;
  private static final int MTU = 5;
  private static final int ROUTE = 24;
  private static final int NAME_SERVERS = 25;
  private static final int SEARCH_LIST = 31;
  private static final int ON_LINK = 0x80;
  private static final int AUTONOMOUS = 0x40;

  /** Hosts form addresses only from prefixes of this length (RFC 4291 section 2.5.1). */
  static final int PREFIX_FOR_ADDRESSES = 64;

  public RouterAdvertisement {
    prefixes = List.copyOf(prefixes);
    nameServers = List.copyOf(nameServers);
    searchList = List.copyOf(searchList);
    routes = List.copyOf(routes);
  }

  /** The prefixes in which hosts make their own addresses (RFC 4862). */
  public List<Prefix> autonomous() {
    return prefixes.stream().filter(this::isAutonomous).toList();
  }

  private boolean isAutonomous(Prefix prefix) {
    return mode != Mode.DHCPV6_STATEFUL && prefix.length() == PREFIX_FOR_ADDRESSES;
  }

  /** The same with other name servers, search list and routes. */
  RouterAdvertisement with(List<Address> servers, List<String> domains, List<Route> others) {
    return new RouterAdvertisement(
        mac, mode, preference, lifetime, mtu, prefixes, servers, domains, others, periodic);
  }

  /**
   * Reads the advertisement of a port; empty if none is configured or a fault prevents it.
   *
   * @param faults receives each invalid column or key, with a description
   */
  public static Optional<RouterAdvertisement> of(
      LogicalRouterPort port, BiConsumer<String, String> faults) {
    return new AdvertisementReader(port, faults).read();
  }

  /**
   * Builds the frame.
   *
   * @param host the destination MAC address, 6 bytes
   * @param address the destination IPv6 address, 16 bytes
   */
  public Packet to(byte[] host, byte[] address) {
    var message = message();
    var frame =
        ByteBuffer.allocate(HeaderOffsets.ETHERNET + HeaderOffsets.IPV6_HEADER + message.length);
    frame.put(host).put(macBytes()).putShort((short) HeaderOffsets.IPV6);
    frame.putInt(6 << 28).putShort((short) message.length);
    frame.put((byte) HeaderOffsets.ICMPV6).put((byte) HOPS);
    frame.put(Address.linkLocal(mac).bytes()).put(address);
    return Packet.corrected(frame.put(message).array());
  }

  /** The last advertisement: hosts must not use the router any more (RFC 4861 section 6.2.5). */
  RouterAdvertisement last() {
    return new RouterAdvertisement(
        mac, mode, preference, 0, mtu, prefixes, nameServers, searchList, routes, periodic);
  }

  boolean fits() {
    return HeaderOffsets.IPV6_HEADER + message().length <= LONGEST;
  }

  private byte[] message() {
    var out = ByteBuffer.allocate(Packet.LONGEST * 8);
    out.put((byte) TYPE).put((byte) 0).putShort((short) 0);
    // With a lifetime of 0 the preference must be medium (RFC 4191 section 2.2).
    var preferred = lifetime == 0 ? Preference.MEDIUM : preference;
    out.put((byte) HOPS_OF_HOSTS).put((byte) (mode.flags | preferred.flags));
    out.putShort((short) lifetime).putInt(0).putInt(0);
    out.put((byte) SOURCE_ADDRESS).put((byte) 1).put(macBytes());
    mtu.ifPresent(bytes -> option(out, MTU, 1).putShort((short) 0).putInt(bytes));
    prefixes.forEach(prefix -> prefix(out, prefix));
    routes.forEach(route -> route(out, route));
    if (!nameServers.isEmpty()) {
      option(out, NAME_SERVERS, 1 + 2 * nameServers.size()).putShort((short) 0).putInt(FOR_EVER);
      nameServers.forEach(server -> out.put(server.bytes()));
    }
    if (!searchList.isEmpty()) {
      searchList(out);
    }
    var bytes = new byte[out.position()];
    out.flip().get(bytes);
    return bytes;
  }

  /**
   * @param length in units of 8 bytes
   */
  private static ByteBuffer option(ByteBuffer out, int type, int length) {
    return out.put((byte) type).put((byte) length);
  }

  private void prefix(ByteBuffer out, Prefix prefix) {
    option(out, PREFIX, 4).put((byte) prefix.length());
    out.put((byte) (isAutonomous(prefix) ? ON_LINK | AUTONOMOUS : ON_LINK));
    out.putInt(FOR_EVER).putInt(FOR_EVER).putInt(0).put(prefix.network().bytes());
  }

  private static void route(ByteBuffer out, Route route) {
    int words = (route.prefix().length() + 63) / 64;
    option(out, ROUTE, 1 + words).put((byte) route.prefix().length());
    out.put((byte) route.preference().flags).putInt(FOR_EVER);
    out.put(route.prefix().network().bytes(), 0, 8 * words);
  }

  /**
   * Writes names in DNS format, each with an empty label at its end, padded to a multiple of 8
   * bytes.
   */
  private void searchList(ByteBuffer out) {
    int start = out.position();
    option(out, SEARCH_LIST, 0).putShort((short) 0).putInt(FOR_EVER);
    for (var name : searchList) {
      for (var label : name.split("\\.", 0)) {
        out.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
      }
      out.put((byte) 0);
    }
    while ((out.position() - start) % 8 != 0) {
      out.put((byte) 0);
    }
    out.put(start + 1, (byte) ((out.position() - start) / 8));
  }

  private byte[] macBytes() {
    return new MACAddress(mac).getBytes();
  }
}
