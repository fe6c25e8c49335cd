package io.heddle.web;

import com.google.common.collect.Ordering;
import com.google.protobuf.Message;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.DomainSet;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.lang.ref.SoftReference;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds rows by a part of their name, UUID, IP address, MAC address or interface, or by a network.
 */
final class Search {
  /**
   * @param words all that is searched, in lower case, each between line breaks
   */
  private record Entry(Row row, String name, String words, List<Address> addresses) {}

  /** Characters of the addresses that a hit shows. */
  private static final int DETAIL = 200;

  /** In the order of results. */
  private static final List<Class<? extends Message>> FIRST =
      List.of(
          LogicalSwitchPort.class,
          LogicalSwitch.class,
          LogicalRouter.class,
          Chassis.class,
          LoadBalancer.class,
          Acl.class);

  /** The fields that contain addresses, in any kind of row. */
  private static final Set<String> ADDRESSES =
      Set.of(
          "address",
          "addresses",
          "dynamic_addresses",
          "networks",
          "mac",
          "ip",
          "vip",
          "vmac",
          "vips",
          "external_ip",
          "external_mac",
          "logical_ip",
          "ip_prefix",
          "nexthop",
          "cidr");

  /** An address, perhaps with brackets, a port or the length of a prefix. */
  private static final Pattern ADDRESS =
      Pattern.compile("\\d+(\\.\\d+){3}|(?<![\\w:.])[0-9a-fA-F]*(:[0-9a-fA-F]*){2,7}");

  /** Entries outlast commits that do not change their rows. The collector may take them all. */
  private SoftReference<Map<UUID, Entry>> entries = new SoftReference<>(Map.of());

  /** Parameters: the text "q", and "ends" for only what a trace can begin or end at. */
  Page.Hits find(Snapshot snapshot, Request request) {
    var typed = request.text("q").strip();
    var text = canonical(typed).toLowerCase(Locale.ROOT);
    var network = Prefix.parse(typed).filter(prefix -> typed.contains("/"));
    var whole = "\n" + text + "\n";
    var begun = "\n" + text;
    // An address is no part of a longer one.
    var sought = AddressText.address(typed).isPresent() ? whole : text;
    // Twelve digits may also be a part of a name or of a UUID.
    var plain = typed.matches("\\p{XDigit}{12}") ? typed.toLowerCase(Locale.ROOT) : sought;
    var plugged =
        snapshot
            .values(PortBinding.class)
            .filter(binding -> binding.getInterface().toLowerCase(Locale.ROOT).contains(text))
            .map(PortBinding::getLogicalPort)
            .collect(Collectors.toSet());
    Predicate<Entry> matches =
        network
            .map(Search::within)
            .orElse(
                entry ->
                    entry.words().contains(sought)
                        || entry.words().contains(plain)
                        || (isEnd(entry.row()) && plugged.contains(entry.name())));
    boolean ends = !request.text("ends").isEmpty();
    var found =
        entries(snapshot).stream()
            .filter(entry -> !ends || isEnd(entry.row()))
            .filter(matches)
            .toList();
    var order =
        Comparator.<Entry>comparingInt(
                entry -> entry.words().contains(whole) ? 0 : entry.words().contains(begun) ? 1 : 2)
            .thenComparingInt(entry -> rank(entry.row()))
            .thenComparing(Entry::name);
    return Page.Hits.newBuilder()
        .setTotal(found.size())
        .addAllHits(
            Ordering.from(order).leastOf(found, WebLimits.PAGE).stream()
                .map(entry -> hit(entry.row()))
                .toList())
        .build();
  }

  static Page.Hit hit(Row row) {
    return Page.Hit.newBuilder().setRow(RowNames.of(row)).setDetail(detail(row)).build();
  }

  private static String detail(Row row) {
    if (row.value() instanceof Acl acl) {
      return shortened(
          "%s, priority %d, %s: %s"
              .formatted(acl.getDirection(), acl.getPriority(), acl.getAction(), acl.getMatch()));
    }
    if (row.value() instanceof DomainSet set) {
      return shortened(String.join(", ", set.getDomainsList()));
    }
    return shortened(texts(row).limit(DETAIL).collect(Collectors.joining(", ")));
  }

  private static String shortened(String text) {
    return text.length() <= DETAIL ? text : text.substring(0, DETAIL) + "…";
  }

  private static boolean isEnd(Row row) {
    return row.value() instanceof LogicalSwitchPort port && port.getType().isEmpty();
  }

  private static int rank(Row row) {
    int rank = FIRST.indexOf(row.value().getClass());
    return rank < 0 ? FIRST.size() : rank;
  }

  private static String canonical(String text) {
    var digits = text.matches("\\p{XDigit}{4}(\\.?\\p{XDigit}{4}){2}") ? text.replace(".", "") : "";
    return AddressText.mac(
            digits.isEmpty() ? text.replace('-', ':') : digits.replaceAll("..(?!$)", "$0:"))
        .or(() -> AddressText.address(text))
        .map(Address::toString)
        .orElse(text);
  }

  /** Compares numbers, because the library's addresses are too slow for all ports. */
  private static Predicate<Entry> within(Prefix prefix) {
    var first = prefix.network();
    int rest = first.bits() - prefix.length();
    long high = rest >= 2 * Long.SIZE ? 0 : -1L << Math.max(0, rest - Long.SIZE);
    long low = rest >= Long.SIZE ? 0 : -1L << rest;
    return entry ->
        entry.addresses().stream()
            .anyMatch(
                address ->
                    address.bits() == first.bits()
                        && (address.high() & high) == first.high()
                        && (address.low() & low) == first.low());
  }

  private synchronized Collection<Entry> entries(Snapshot snapshot) {
    var before = Objects.requireNonNullElse(entries.get(), Map.<UUID, Entry>of());
    var now = new HashMap<UUID, Entry>(2 * before.size());
    for (var kind : Schema.rows().kinds()) {
      // The port itself has the same name.
      if (kind.type() != PortBinding.class) {
        for (var row : snapshot.rows(kind).values()) {
          var old = before.get(row.uuid());
          now.put(row.uuid(), old != null && old.row().equals(row) ? old : entry(row));
        }
      }
    }
    entries = new SoftReference<>(now);
    return now.values();
  }

  private static Entry entry(Row row) {
    var addresses =
        texts(row)
            .flatMap(text -> ADDRESS.matcher(text).results())
            .map(MatchResult::group)
            .flatMap(text -> AddressText.mac(text).or(() -> AddressText.address(text)).stream())
            .toList();
    var name = RowNames.name(row);
    var words = new StringJoiner("\n", "\n", "\n").add(name).add(row.uuid().toString());
    addresses.forEach(address -> words.add(address.toString()));
    // Platforms name their rows by UUIDs, and keep the user's name here.
    row.kind().columns().stream()
        .filter(column -> column.name().equals("external_ids"))
        .flatMap(column -> RowData.values(column, row))
        .filter(entry -> entry.matches("(?s)[^=]*name=.+"))
        .forEach(entry -> words.add(entry.substring(entry.indexOf('=') + 1)));
    return new Entry(row, name, words.toString().toLowerCase(Locale.ROOT), addresses);
  }

  private static Stream<String> texts(Row row) {
    return row.kind().columns().stream()
        .filter(column -> ADDRESSES.contains(column.name()))
        .flatMap(column -> RowData.values(column, row));
  }
}
