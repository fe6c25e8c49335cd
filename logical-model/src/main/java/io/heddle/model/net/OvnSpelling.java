package io.heddle.model.net;

import io.heddle.v1.Format;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Other notations of addresses that OVN accepts: with a prefix length or netmask, with tabs, or
 * followed by more text. They are converted to the text that {@link PortAddresses} and {@link
 * Prefix} parse. OVN uses scanf, so an address ends at the first character that cannot belong to
 * it.
 *
 * @param text the text that Heddle uses instead
 * @param complete false if OVN ignores, and logs, the rest of the original text
 */
public record OvnSpelling(String text, boolean complete) {
  private static final String SPACE = "[ \\t\\n\\x0B\\f\\r]*";
  private static final String DOTTED = "\\d{1,3}(?:\\.\\d{1,3}){3}(?!\\d)";
  private static final Pattern DYNAMIC = Pattern.compile("dynamic");
  private static final Pattern MAC =
      Pattern.compile(SPACE + "(\\p{XDigit}{1,2}(?::\\p{XDigit}{1,2}){5})(?!\\p{XDigit})");
  private static final Pattern MAC_PREFIX =
      Pattern.compile(SPACE + "(\\p{XDigit}{1,2}(?::\\p{XDigit}{1,2}){2})(?!\\p{XDigit})");
  private static final Pattern IPV4 =
      Pattern.compile(SPACE + "(" + DOTTED + ")(?:/(" + DOTTED + "|\\d{1,3}(?!\\d)))?");
  private static final Pattern IPV6 =
      Pattern.compile(SPACE + "([\\p{XDigit}:.]+)(?:/([\\p{XDigit}:.]+))?");

  /**
   * Returns what OVN reads from a text that is invalid by Heddle's own rules; empty if it reads
   * nothing.
   */
  public static Optional<OvnSpelling> of(Format format, String text) {
    return switch (format) {
      case PORT_ADDRESSES -> portAddresses(text);
      case IP_INTERFACE -> network(text).map(network -> new OvnSpelling(network, true));
      default -> Optional.empty();
    };
  }

  private static Optional<OvnSpelling> portAddresses(String text) {
    var in = new Scan(text);
    if (in.take(DYNAMIC).isPresent()) {
      var ips = in.addresses(false);
      return Optional.of(new OvnSpelling("dynamic" + ips, true))
          .filter(spelling -> in.atEnd() && PortAddresses.fault(spelling.text()).isEmpty());
    }
    var mac = in.take(MAC).map(match -> match[0]);
    if (mac.isEmpty() || PortAddresses.macFault(mac.get()).isPresent()) {
      return Optional.empty();
    }
    int behind = in.at;
    in.space();
    if (in.take(DYNAMIC).isPresent() && in.atEnd()) {
      return Optional.of(new OvnSpelling(mac.get() + " dynamic", true));
    }
    in.at = behind;
    var known = mac.get() + in.addresses(true);
    return Optional.of(new OvnSpelling(known, in.atEnd()));
  }

  /** Returns an address with the prefix length of its network; without one, all bits count. */
  public static Optional<String> network(String text) {
    var in = new Scan(text);
    return in.address()
        .filter(found -> in.at == text.length())
        .map(found -> found.address() + "/" + found.length());
  }

  /** Returns the first three bytes of a MAC address, whatever follows them. */
  public static Optional<String> macPrefix(String text) {
    return new Scan(text).take(MAC_PREFIX).map(match -> match[0]);
  }

  private static final class Scan {
    private final String text;
    private int at;

    Scan(String text) {
      this.text = text;
    }

    /** Consumes a match of the pattern and returns its groups. */
    Optional<String[]> take(Pattern pattern) {
      var matcher = pattern.matcher(text).region(at, text.length());
      if (!matcher.lookingAt()) {
        return Optional.empty();
      }
      at = matcher.end();
      var groups = new String[matcher.groupCount()];
      for (int i = 0; i < groups.length; i++) {
        groups[i] = matcher.group(i + 1);
      }
      return Optional.of(groups);
    }

    void space() {
      while (at < text.length() && " \t\n\u000b\f\r".indexOf(text.charAt(at)) >= 0) {
        at++;
      }
    }

    boolean atEnd() {
      space();
      return at == text.length();
    }

    /**
     * Consumes all addresses that follow and returns them, each after a space and without its
     * prefix length, which OVN ignores.
     */
    String addresses(boolean networks) {
      var all = new StringBuilder();
      int behind = at;
      for (var next = address(); next.isPresent(); next = address()) {
        if (!networks && text.substring(behind, at).indexOf('/') >= 0) {
          break;
        }
        all.append(' ').append(next.get().address());
        behind = at;
      }
      at = behind;
      return all.toString();
    }

    Optional<Prefix> address() {
      int before = at;
      var found = take(IPV4).flatMap(OvnSpelling::ipv4);
      if (found.isEmpty()) {
        at = before;
        found = take(IPV6).flatMap(OvnSpelling::ipv6);
      }
      if (found.isEmpty()) {
        at = before;
      }
      return found;
    }
  }

  private static Optional<Prefix> ipv4(String[] groups) {
    return prefix(decimal(groups[0]), groups[1] == null ? null : decimal(groups[1]));
  }

  private static Optional<Prefix> ipv6(String[] groups) {
    return groups[0].indexOf(':') < 0 ? Optional.empty() : prefix(groups[0], groups[1]);
  }

  private static Optional<Prefix> prefix(String address, String lengthOrMask) {
    if (lengthOrMask == null) {
      return Prefix.parse(address);
    }
    boolean mask = lengthOrMask.indexOf('.') >= 0 || lengthOrMask.indexOf(':') >= 0;
    return mask
        ? AddressText.address(lengthOrMask)
            .flatMap(Address::maskLength)
            .flatMap(length -> Prefix.parse(address + "/" + length))
        : Prefix.parse(address + "/" + lengthOrMask);
  }

  /** Removes leading zeros, which OVN ignores. */
  private static String decimal(String dotted) {
    return dotted.replaceAll("(?<!\\d)0+(?=\\d)", "");
  }
}
