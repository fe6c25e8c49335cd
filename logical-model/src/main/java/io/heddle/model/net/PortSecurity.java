package io.heddle.model.net;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringTokenizer;

/**
 * One element of Logical_Switch_Port.port_security (ovn-nb(5)): "MAC IP IP…", or "VRRPv3 MAC
 * VIRTUAL_MAC… IP IP…" for a VM that may be a virtual router. IP addresses and virtual MAC
 * addresses may have a prefix length or a mask. Spaces or commas separate them.
 *
 * @param mac the MAC address of the VM's interface
 * @param virtual virtual routers' MAC addresses; empty in elements without "VRRPv3"
 * @param ips the permitted IP addresses and networks; empty if all are permitted
 */
public record PortSecurity(long mac, List<MacPrefix> virtual, List<Prefix> ips) {
  private static final String VRRP = "VRRPv3";

  private static final int MAC_BITS = 48;

  /** Only the last byte of a virtual router's MAC address differs (RFC 9568 section 7.3). */
  private static final int VIRTUAL_BITS = 40;

  private static final MacPrefix VIRTUAL_IPV4 = new MacPrefix(0x0000_5e00_0100L, VIRTUAL_BITS);
  private static final MacPrefix VIRTUAL_IPV6 = new MacPrefix(0x0000_5e00_0200L, VIRTUAL_BITS);

  /** All MAC addresses that begin with the same bits. */
  public record MacPrefix(long address, int length) {
    /** The bits that these addresses have in common, set. */
    public long mask() {
      return mask(length);
    }

    private static long mask(int length) {
      return (1L << MAC_BITS) - (1L << (MAC_BITS - length));
    }

    /** Whether these are addresses of virtual routers for IPv6, rather than for IPv4. */
    public boolean ofIpv6() {
      return VIRTUAL_IPV6.contains(this);
    }

    private boolean contains(MacPrefix other) {
      return other.length >= length && (other.address & mask()) == address;
    }
  }

  /**
   * Parses an element.
   *
   * @throws IllegalArgumentException if it is invalid, with the reason
   */
  public static PortSecurity parse(String text) {
    var words = words(text);
    boolean vrrp = !words.isEmpty() && words.get(0).equals(VRRP);
    int first = vrrp ? 1 : 0;
    var mac = words.size() > first ? words.get(first) : "";
    long own = AddressText.mac(mac).orElseThrow(() -> wrong(mac, "is not a MAC address")).low();
    var virtual = new ArrayList<MacPrefix>();
    var ips = new ArrayList<Prefix>();
    for (var word : words.subList(first + 1, words.size())) {
      var range = vrrp ? macs(word) : Optional.<MacPrefix>empty();
      range.ifPresent(virtual::add);
      if (range.isEmpty()) {
        ips.add(ip(word).orElseThrow(() -> wrong(word, "is not an IP address")));
      }
    }
    if (vrrp && virtual.isEmpty()) {
      virtual.addAll(List.of(VIRTUAL_IPV4, VIRTUAL_IPV6));
    }
    return new PortSecurity(own, List.copyOf(virtual), List.copyOf(ips));
  }

  /** Whether a MAC address is a virtual router's. CARP uses the same ones as VRRP. */
  static boolean isVirtual(long mac) {
    var one = new MacPrefix(mac, MAC_BITS);
    return VIRTUAL_IPV4.contains(one) || VIRTUAL_IPV6.contains(one);
  }

  /** Splits an element at spaces and commas. */
  public static List<String> words(String text) {
    var words = new ArrayList<String>();
    var tokens = new StringTokenizer(text, " \t\n\r\f,");
    while (tokens.hasMoreTokens()) {
      words.add(tokens.nextToken());
    }
    return words;
  }

  private static IllegalArgumentException wrong(String word, String what) {
    return new IllegalArgumentException(Quoted.of(word) + " " + what);
  }

  /** Parses virtual routers' MAC addresses; empty if the text is no MAC address at all. */
  private static Optional<MacPrefix> macs(String word) {
    int slash = word.indexOf('/');
    return AddressText.mac(slash < 0 ? word : word.substring(0, slash))
        .map(
            mac -> {
              int length = slash < 0 ? MAC_BITS : macLength(word.substring(slash + 1));
              var range = new MacPrefix(mac.low(), length);
              boolean virtual = VIRTUAL_IPV4.contains(range) || VIRTUAL_IPV6.contains(range);
              boolean whole = (range.address & ~range.mask()) == 0;
              // Virtual routers are counted from 1 (RFC 9568 section 5.2.3).
              boolean none = length == MAC_BITS && (range.address & 0xff) == 0;
              if (!virtual || !whole || none) {
                throw wrong(word, "is not the MAC address of a virtual router");
              }
              return range;
            });
  }

  /** Parses a prefix length or a mask in the notation of MAC addresses; -1 if it is neither. */
  private static int macLength(String text) {
    for (int length = VIRTUAL_BITS; length <= MAC_BITS; length++) {
      long mask = MacPrefix.mask(length);
      if (text.equals("" + length)
          || AddressText.mac(text).filter(mac -> mac.low() == mask).isPresent()) {
        return length;
      }
    }
    return -1;
  }

  private static Optional<Prefix> ip(String word) {
    return Prefix.parse(word).or(() -> masked(word));
  }

  /** Parses an address with a mask, as in 192.0.2.0/255.255.255.0. */
  private static Optional<Prefix> masked(String word) {
    int slash = word.indexOf('/');
    return AddressText.address(word.substring(0, Math.max(0, slash)))
        .flatMap(
            address ->
                AddressText.address(word.substring(slash + 1))
                    .filter(mask -> mask.bits() == address.bits())
                    .flatMap(Address::maskLength)
                    .map(length -> new Prefix(address, length)));
  }
}
