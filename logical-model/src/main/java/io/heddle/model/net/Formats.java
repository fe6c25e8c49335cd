package io.heddle.model.net;

import inet.ipaddr.HostName;
import io.heddle.v1.Format;
import java.util.Optional;

/** Checks the formats that text fields may require. */
public final class Formats {
  private Formats() {}

  /**
   * Returns what is wrong with the text; empty if it is valid. Empty text is always valid, except
   * in port addresses.
   */
  public static Optional<String> fault(Format format, String text) {
    if (text.isEmpty()) {
      return format == Format.PORT_ADDRESSES
          ? Optional.of("an address may not be empty")
          : Optional.empty();
    }
    return switch (format) {
      case TEXT, MATCH, UNRECOGNIZED -> Optional.empty();
      case PORT_ADDRESSES -> PortAddresses.fault(text);
      case IP_ADDRESS -> isIpAddress(text) ? Optional.empty() : wrong(text, "an IP address");
      case MAC_ADDRESS -> PortAddresses.macFault(text);
      case IP_INTERFACE ->
          Prefix.parse(text).filter(p -> text.indexOf('/') > 0).isPresent()
              ? Optional.empty()
              : wrong(text, "an IP address with a prefix length");
      case IP_PREFIX ->
          Prefix.parse(text).isPresent() ? Optional.empty() : wrong(text, "an IP network");
      case NEXT_HOP ->
          text.equals("discard") || isIpAddress(text)
              ? Optional.empty()
              : wrong(text, "an IP address or \"discard\"");
      case COMMUNITY ->
          Community.parse(text).isPresent()
              ? Optional.empty()
              : wrong(text, "a community such as 65000:100, 4200000000:1:2 or no-export");
      case PREFIX_FILTER ->
          PrefixFilter.isEntry(text)
              ? Optional.empty()
              : wrong(text, "of the form [permit|deny] NETWORK [ge LENGTH] [le LENGTH]");
      case OVSDB_TARGET ->
          isTarget(text) ? Optional.empty() : wrong(text, "tcp:ADDRESS:PORT or ssl:ADDRESS:PORT");
    };
  }

  static boolean isIpAddress(String text) {
    return AddressText.address(text).isPresent();
  }

  private static boolean isTarget(String text) {
    if ((!text.startsWith("tcp:") && !text.startsWith("ssl:")) || AddressText.padded(text)) {
      return false;
    }
    var host = new HostName(text.substring(4));
    return AddressText.parsed(() -> host.isAddress() ? host.getPort() : null)
        .filter(port -> port > 0 && port < 65536)
        .isPresent();
  }

  private static Optional<String> wrong(String text, String expected) {
    return Optional.of("\"" + text + "\" is not " + expected);
  }
}
