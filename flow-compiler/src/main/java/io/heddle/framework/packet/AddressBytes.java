package io.heddle.framework.packet;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Converts MAC and IP addresses between text and bytes. */
final class AddressBytes {
  private static final Pattern MAC = Pattern.compile("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}");
  private static final Pattern SHORT_MAC = Pattern.compile("(\\p{XDigit}{2}):(\\p{XDigit}{2})");

  private AddressBytes() {}

  /**
   * Returns the six bytes of a MAC address.
   *
   * @param text all six bytes, or only the first and the last if the others are 0 ("0a:01"), or
   *     "broadcast"
   */
  static byte[] mac(String text) {
    if (text.equals("broadcast")) {
      return mac("ff:ff:ff:ff:ff:ff");
    }
    var brief = SHORT_MAC.matcher(text);
    if (brief.matches()) {
      return mac(brief.group(1) + ":00:00:00:00:" + brief.group(2));
    }
    if (!MAC.matcher(text).matches()) {
      throw new IllegalArgumentException("\"" + text + "\" is not a MAC address");
    }
    return HexFormat.ofDelimiter(":").parseHex(text);
  }

  static String mac(byte[] bytes, int at) {
    return HexFormat.ofDelimiter(":").formatHex(bytes, at, at + 6);
  }

  static byte[] ipv4(String text) {
    return ip(text, 4);
  }

  static byte[] ipv6(String text) {
    return ip(text, 6);
  }

  private static byte[] ip(String text, int version) {
    return AddressText.address(text)
        .filter(address -> address.isIpv4() == (version == 4))
        .map(Address::bytes)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "\"" + text + "\" is not an IPv" + version + " address"));
  }

  static String ip(byte[] bytes, int at, int length) {
    var address = new byte[length];
    System.arraycopy(bytes, at, address, 0, length);
    return Address.ip(address).toString();
  }
}
