package io.heddle.northbound.resource.rule;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Settings;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.AddressSet;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The addresses of a group. Each prefix length has its own address set, so that a rule ranks as if
 * it named the subnets itself. An edit that keeps the lengths changes no ACL.
 */
final class AddressLists {
  /** The key of the group's external_ids with the suffixes of its sets, such as "v4_24". */
  private static final String SETS = "heddle-sets";

  private static final Pattern SUFFIX = Pattern.compile("v([46])_([0-9]{1,3})");

  private AddressLists() {}

  static boolean isList(Stored<PortGroup> group) {
    return !group.id(SETS).isEmpty();
  }

  private record Index(ListMultimap<String, Stored<AddressSet>> byGroup) {}

  /** Also has the sets of groups that another client has deleted. */
  static ListMultimap<String, Stored<AddressSet>> sets(Rows rows) {
    return rows.cached(
            Index.class,
            "",
            () ->
                new Index(
                    Multimaps.index(
                        rows.withKey(AddressSet.class, Mark.GROUP.key()),
                        set -> set.id(Mark.GROUP))))
        .byGroup;
  }

  static List<String> read(Stored<PortGroup> group, Rows rows) {
    return Addresses.subnets(
            sets(rows).get(group.id(Mark.GROUP)).stream()
                .flatMap(set -> set.row().getAddressesList().stream())
                .toList())
        .sorted()
        .map(AddressLists::text)
        .toList();
  }

  private static String text(Prefix subnet) {
    return subnet.hostBits() == 0 ? subnet.address().toString() : subnet.toString();
  }

  /**
   * The other ends for a rule that names the group.
   *
   * @param ofPorts the ends for its ports. Those of a list are empty, and stand for an IP version
   *     that it lacks
   */
  static List<Rule.Peer> ends(Stored<PortGroup> group, List<Rule.Peer> ofPorts) {
    var listed =
        group.words(SETS).stream()
            .map(SUFFIX::matcher)
            .filter(Matcher::matches)
            .map(
                suffix ->
                    new Rule.Peer(
                        "$" + group.row().getName() + "_" + suffix.group(),
                        suffix.group(1).equals("6"),
                        Integer.parseInt(suffix.group(2))))
            .toList();
    return Stream.concat(
            listed.stream(),
            ofPorts.stream()
                .filter(end -> listed.stream().noneMatch(own -> own.ipv6() == end.ipv6())))
        .toList();
  }

  /** Writes the sets, and records them in the group. Returns whether there are any. */
  static boolean write(
      List<String> wanted, Stored<PortGroup> old, PortGroup.Builder group, Draft draft) {
    var rows = draft.rows();
    var texts =
        wanted.isEmpty() && !draft.rights().exact()
            ? read(old, rows)
            : Fields.nonEmpty("addresses", wanted);
    var bySuffix = new TreeMap<String, List<String>>();
    texts.stream()
        .map(String::strip)
        .map(Addresses::subnet)
        .distinct()
        .sorted()
        .forEach(
            subnet ->
                bySuffix
                    .computeIfAbsent(
                        (subnet.isIpv6() ? "v6_" : "v4_") + subnet.length(),
                        any -> new ArrayList<>())
                    .add(text(subnet)));
    var unused = new ArrayList<>(sets(rows).get(group.getExternalIdsOrThrow(Mark.GROUP.key())));
    bySuffix.forEach(
        (suffix, addresses) -> {
          var name = group.getName() + "_" + suffix;
          var own =
              rows.where(AddressSet.class, "name", name).stream()
                  .filter(one -> !one.id(Mark.GROUP).isEmpty())
                  .toList();
          var stored = Stored.first(own, AddressSet.getDefaultInstance());
          unused.remove(stored);
          var set =
              stored.row().toBuilder()
                  .setName(name)
                  .putExternalIds(Mark.GROUP.key(), group.getExternalIdsOrThrow(Mark.GROUP.key()));
          if (!Set.copyOf(set.getAddressesList()).equals(Set.copyOf(addresses))) {
            set.clearAddresses().addAllAddresses(addresses);
          }
          draft.save(stored, set);
        });
    unused.forEach(draft::delete);
    var settings = new Settings(old, draft);
    settings.set(SETS, Addresses.text(bySuffix.keySet()));
    settings.writeTo(group::putExternalIds, group::removeExternalIds);
    return !bySuffix.isEmpty();
  }
}
