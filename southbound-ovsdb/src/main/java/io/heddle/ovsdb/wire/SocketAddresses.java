package io.heddle.ovsdb.wire;

import inet.ipaddr.IPAddressString;
import java.net.Inet4Address;
import java.net.InetSocketAddress;

/** Formats socket addresses as OVSDB does. */
public final class SocketAddresses {
  private SocketAddresses() {}

  /**
   * IP address in canonical form, without brackets and without the zone, which is valid only on
   * this machine.
   */
  public static String address(InetSocketAddress socket) {
    var text = socket.getAddress().getHostAddress();
    if (socket.getAddress() instanceof Inet4Address) {
      return text;
    }
    int zone = text.indexOf('%');
    return new IPAddressString(zone < 0 ? text : text.substring(0, zone))
        .getAddress()
        .toCanonicalString();
  }

  /** For example "192.0.2.1:6640" or "[2001:db8::1]:6640". */
  public static String text(InetSocketAddress socket) {
    return inBrackets(address(socket)) + ":" + socket.getPort();
  }

  /** Puts an IPv6 address in brackets; returns an IPv4 address unchanged. */
  public static String inBrackets(String address) {
    return address.indexOf(':') < 0 ? address : "[" + address + "]";
  }
}
