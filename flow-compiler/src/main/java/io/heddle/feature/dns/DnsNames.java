package io.heddle.feature.dns;

import inet.ipaddr.IPAddressNetwork.IPAddressGenerator;
import io.heddle.model.net.AddressText;
import io.heddle.v1.Dns;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/**
 * The names in a row, and what they stand for.
 *
 * @param byName entries by name, in lower case and without a dot at the end
 * @param owned whether the row is the only source for its names
 */
record DnsNames(Map<String, Entry> byName, boolean owned, List<String> faults) {
  /**
   * What a name stands for.
   *
   * @param target the name of a host, if this is the name of an address
   */
  record Entry(List<InetAddress> addresses, Optional<Name> target) {}

  private static final String OWNED = "ovn-owned";

  static DnsNames of(Dns row) {
    var byName = new HashMap<String, Entry>();
    var faults = new ArrayList<String>();
    row.getRecordsMap()
        .forEach(
            (name, value) -> {
              try {
                byName.put(key(name), entry(name, value, faults));
              } catch (IllegalArgumentException e) {
                faults.add(e.getMessage());
              }
            });
    faults.sort(null);
    boolean owned = row.getOptionsOrDefault(OWNED, "false").equalsIgnoreCase("true");
    return new DnsNames(Map.copyOf(byName), owned, List.copyOf(faults));
  }

  static String key(String name) {
    var lower = name.strip().toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }

  /** Reads a value. Wrong words cost no other address. */
  private static Entry entry(String name, String value, List<String> faults) {
    if (key(name).endsWith(".arpa")) {
      try {
        return new Entry(List.of(), Optional.of(Name.fromString(value.strip(), Name.root)));
      } catch (TextParseException e) {
        throw new IllegalArgumentException(name + ": \"" + value + "\" is no domain name", e);
      }
    }
    var addresses = new ArrayList<InetAddress>();
    for (var word : value.split("[,\\s]+", -1)) {
      if (!word.isEmpty()) {
        AddressText.address(word)
            .ifPresentOrElse(
                ip -> addresses.add(new IPAddressGenerator().from(ip.bytes()).toInetAddress()),
                () -> faults.add(name + ": \"" + word + "\" is no IP address"));
      }
    }
    if (value.isBlank()) {
      faults.add(name + " has no IP address");
    }
    return new Entry(List.copyOf(addresses), Optional.empty());
  }
}
