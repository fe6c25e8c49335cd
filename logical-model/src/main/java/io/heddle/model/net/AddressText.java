package io.heddle.model.net;

import inet.ipaddr.IPAddressString;
import inet.ipaddr.IPAddressStringParameters;
import inet.ipaddr.MACAddressString;
import inet.ipaddr.MACAddressStringParameters;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Parses single addresses strictly: without surrounding text, patterns, ranges or outdated
 * notations.
 */
public final class AddressText {
  private static final IPAddressStringParameters IP =
      new IPAddressStringParameters.Builder()
          .allowEmpty(false)
          .allowAll(false)
          .allowSingleSegment(false)
          .allowPrefix(false)
          .allowMask(false)
          .allowWildcardedSeparator(false)
          .getIPv4AddressParametersBuilder()
          .allow_inet_aton(false)
          .allowLeadingZeros(false)
          .getParentBuilder()
          .getIPv6AddressParametersBuilder()
          .allowZone(false)
          .allowBase85(false)
          .getParentBuilder()
          .toParams();

  private static final MACAddressStringParameters MAC =
      new MACAddressStringParameters.Builder()
          .allowEmpty(false)
          .allowAll(false)
          .allowDashed(false)
          .allowDotted(false)
          .allowSpaceDelimited(false)
          .toParams();

  private static final int MAC_BYTES = 6;

  /** Length of the usual notation: two digits for each byte, separated by colons. */
  private static final int USUAL_MAC_LENGTH = 3 * MAC_BYTES - 1;

  private static final ThreadLocal<Boolean> THROWS = ThreadLocal.withInitial(() -> false);

  private AddressText() {}

  /** Parses an IPv4 or IPv6 address (RFC 4291 section 2.2) without a prefix length or zone. */
  public static Optional<Address> address(String text) {
    long usual = usualIpv4(text);
    return usual < 0 ? byLibrary(text) : Optional.of(Address.ipv4(usual));
  }

  static Optional<Address> byLibrary(String text) {
    return padded(text)
        ? Optional.empty()
        : parsed(() -> new IPAddressString(text, IP).getAddress())
            .filter(ip -> !ip.isMultiple() && !ip.isPrefixed())
            .map(Address::of);
  }

  /** The address in {@code IPV4}, {@code IPV4:PORT}, {@code IPV6} or {@code [IPV6]:PORT}. */
  public static String withoutPort(String endpoint) {
    var text = endpoint.strip();
    if (text.startsWith("[")) {
      return text.substring(1, Math.max(1, text.indexOf(']')));
    }
    int colon = text.indexOf(':');
    return colon >= 0 && colon == text.lastIndexOf(':') ? text.substring(0, colon) : text;
  }

  /** Like {@link #address}, but returns the canonical text of the address (RFC 5952). */
  public static Optional<String> canonical(String text) {
    return usualIpv4(text) < 0 ? address(text).map(Address::toString) : Optional.of(text);
  }

  /** Fast path for the usual notation of IPv4 addresses; -1 for all others. */
  private static long usualIpv4(String text) {
    long bits = 0;
    int parts = 0;
    int part = -1;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= '0' && c <= '9' && part != 0 && part <= 25) {
        part = 10 * Math.max(0, part) + c - '0';
      } else if (c == '.' && part >= 0 && part <= 255 && parts < 3) {
        bits = bits << 8 | part;
        parts++;
        part = -1;
      } else {
        return -1;
      }
    }
    return parts == 3 && part >= 0 && part <= 255 ? bits << 8 | part : -1;
  }

  /** Parses a MAC address of 48 bits, its bytes separated by colons. */
  public static Optional<Address> mac(String text) {
    long usual = usualMac(text);
    return usual < 0 ? unusualMac(text) : Optional.of(Address.mac(usual));
  }

  /** Fast path for the usual notation; -1 for all others. */
  private static long usualMac(String text) {
    if (text.length() != USUAL_MAC_LENGTH) {
      return -1;
    }
    long bits = 0;
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      if (at % 3 == 2 ? c != ':' : !HexFormat.isHexDigit(c)) {
        // A text of this length may still be valid, with one digit in one byte and three in
        // another.
        return -1;
      }
      bits = c == ':' ? bits : bits << 4 | HexFormat.fromHexDigit(c);
    }
    return bits;
  }

  private static Optional<Address> unusualMac(String text) {
    // The library also accepts twelve digits without a separator.
    return text.indexOf(':') < 0 || padded(text)
        ? Optional.empty()
        : parsed(() -> new MACAddressString(text, MAC).getAddress())
            .filter(mac -> !mac.isMultiple() && mac.getSegmentCount() == MAC_BYTES)
            .map(mac -> Address.mac(mac.longValue()));
  }

  /** The library returns null for most invalid texts, but throws for some with overlong parts. */
  static <T> Optional<T> parsed(Supplier<T> parser) {
    try {
      return Optional.ofNullable(parser.get());
    } catch (RuntimeException invalid) {
      if (THROWS.get()) {
        throw new OverlongException(invalid);
      }
      return Optional.empty();
    }
  }

  /**
   * Runs work for which an overlong part is an exception, as in releases up to 0.3.0. It is a mode
   * of the thread, because those releases failed wherever they parsed such a text.
   */
  public static <T> T refusingOverlong(Supplier<T> work) {
    THROWS.set(true);
    try {
      return work.get();
    } finally {
      THROWS.remove();
    }
  }

  /** See {@link #refusingOverlong}. */
  public static final class OverlongException extends RuntimeException {
    private OverlongException(RuntimeException cause) {
      super("an address has an overlong part", cause);
    }
  }

  /**
   * Returns whether the text contains white space or control characters, which the library would
   * ignore.
   */
  static boolean padded(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c <= ' ' || Character.isWhitespace(c)) {
        return true;
      }
    }
    return false;
  }
}
