package io.heddle.northbound.resource.network;

import com.google.common.base.Splitter;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.heddle.model.net.Address;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.Dns;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NetworkResource;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The DNS names of a network: one row with its records, and one with the names of its ports. Only
 * the networks with the same router and the same owner see them, because a record can redirect any
 * name.
 */
public final class DnsNames {
  /** The key of the switch's external_ids. */
  public static final String DOMAIN = "heddle-domain";

  private static final String PURPOSE = "port-names";
  private static final Pattern NAME =
      Pattern.compile("(?=.{1,253}$)[\\w-]{1,63}(\\.[\\w-]{1,63})*");

  private DnsNames() {}

  private record Index(ListMultimap<String, Stored<Dns>> byNetwork) {}

  /** Each network writes only its own rows, and only once in a phase. */
  private static ListMultimap<String, Stored<Dns>> index(Rows rows) {
    return rows.cached(
            Index.class,
            "",
            () ->
                new Index(
                    Multimaps.index(
                        rows.withKey(Dns.class, Mark.NETWORK.key()), row -> row.id(Mark.NETWORK))))
        .byNetwork;
  }

  static List<Stored<Dns>> stored(String network, Rows rows) {
    return index(rows).get(network);
  }

  private static Stored<Dns> recordsRow(String network, Rows rows) {
    return Stored.first(Implied.among(stored(network, rows), ""), Dns.getDefaultInstance());
  }

  static Map<String, String> records(String network, Rows rows) {
    var records = new TreeMap<>(recordsRow(network, rows).row().getRecordsMap());
    records.replaceAll((name, addresses) -> addresses.replace(' ', ','));
    return records;
  }

  /** An empty text stays. */
  static String domain(String text) {
    return text.isEmpty() ? text : name("domain", text);
  }

  private static String name(String field, String text) {
    var name = text.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    if (!NAME.matcher(name).matches() || name.endsWith(".arpa")) {
      throw CommandFailure.invalid(
          field + ": \"" + text + "\" is no DNS name such as shop.internal");
    }
    return name;
  }

  /** Returns whether the network has records. */
  static boolean writeRecords(NetworkResource wanted, Draft draft) {
    var old = recordsRow(wanted.getName(), draft.rows());
    var records = new TreeMap<String, String>();
    if (wanted.getRecordsCount() == 0 && !draft.rights().exact()) {
      records.putAll(old.row().getRecordsMap());
    } else if (!wanted.getRecordsMap().equals(Map.of("", ""))) {
      wanted
          .getRecordsMap()
          .forEach(
              (name, value) -> {
                var addresses =
                    Fields.split("records: " + name, value).stream().map(Addresses::parse).toList();
                if (records.put(name("records", name), Addresses.text(addresses)) != null) {
                  throw CommandFailure.invalid("records: " + name + " is given twice");
                }
              });
    }
    if (!records.isEmpty()) {
      draft.requireUpgrade();
      draft.save(old, row(old.row(), wanted.getName(), records));
    } else if (old.exists()) {
      draft.delete(old);
    }
    return !records.isEmpty();
  }

  /** With ovn-owned, a query for the other IP version does not leave for the resolver. */
  private static Dns.Builder row(Dns old, String network, Map<String, String> records) {
    return old.toBuilder()
        .clearRecords()
        .putAllRecords(records)
        .putOptions("ovn-owned", "true")
        .putExternalIds(Mark.NETWORK.key(), network);
  }

  /**
   * Writes the names of the ports and of their addresses. A record wins over the name of a port.
   */
  public static void writePorts(Stored<LogicalSwitch> network, List<Port> ports, Draft draft) {
    var name = network.id(Mark.NETWORK);
    var domain = network.id(DOMAIN);
    var taken = records(name, draft.rows());
    var records = new TreeMap<String, String>();
    for (var port : ports) {
      var own = port.name().toLowerCase(Locale.ROOT) + "." + domain;
      var addresses = port.mainAddresses();
      if (NAME.matcher(own).matches()
          && !taken.containsKey(own)
          && !addresses.isEmpty()
          && records.putIfAbsent(own, Addresses.text(addresses)) == null) {
        addresses.forEach(address -> records.put(reverse(address), own));
      }
    }
    var wanted =
        row(Dns.getDefaultInstance(), name, records).putExternalIds(Implied.KEY, PURPOSE).build();
    draft.replaceShared(
        Implied.among(stored(name, draft.rows()), PURPOSE),
        domain.isEmpty() ? List.of() : List.of(wanted),
        any -> name);
  }

  /** RFC 1035 section 3.5, and RFC 3596 section 2.5. */
  private static String reverse(Address address) {
    var parts =
        address.isIpv6()
            ? Splitter.fixedLength(1).splitToList(HexFormat.of().formatHex(address.bytes()))
            : Splitter.on('.').splitToList(address.toString());
    return String.join(".", parts.reversed()) + (address.isIpv6() ? ".ip6.arpa" : ".in-addr.arpa");
  }

  /**
   * Sets the names that these networks see, and those of their present and former routers. The rows
   * of other clients stay.
   */
  public static void publish(Collection<String> networks, Draft draft) {
    var rows = draft.rows();
    var index = index(rows);
    if (index.isEmpty()) {
      return;
    }
    var managed = index.values().stream().map(Stored::uuid).collect(Collectors.toSet());
    var concerned = new TreeSet<>(networks);
    networks.stream()
        .flatMap(name -> Stream.of(Network.router(draft.base(), name), Network.router(rows, name)))
        .distinct()
        .flatMap(router -> rows.marked(LogicalRouterPort.class, Mark.ROUTER, router).stream())
        .forEach(port -> concerned.add(port.id(Mark.NETWORK)));
    var audiences =
        concerned.stream()
            .flatMap(name -> rows.marked(LogicalSwitch.class, Mark.NETWORK, name).stream())
            .collect(
                Collectors.groupingBy(
                    own -> List.of(Network.scope(rows, own.id(Mark.NETWORK)), own.owner())));
    for (var audience : audiences.values()) {
      var visible =
          audience.stream()
              .flatMap(own -> index.get(own.id(Mark.NETWORK)).stream())
              .map(Stored::uuid)
              .toList();
      for (var own : audience) {
        var present = own.row().getDnsRecordsList();
        var wanted =
            Stream.concat(
                    present.stream().filter(uuid -> !managed.contains(uuid)), visible.stream())
                .toList();
        if (!Set.copyOf(wanted).equals(Set.copyOf(present))) {
          draft.saveShared(own, own.row().toBuilder().clearDnsRecords().addAllDnsRecords(wanted));
        }
      }
    }
  }
}
