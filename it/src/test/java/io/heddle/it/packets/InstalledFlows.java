package io.heddle.it.packets;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The flows of a switch as ovs-ofctl(8) prints them. */
final class InstalledFlows {
  private static final Pattern COOKIE = Pattern.compile("cookie=(0x\\p{XDigit}+)");

  /** The VLAN is missing in switches without VLANs, and 0 for frames without a tag. */
  private static final Pattern LEARNED =
      Pattern.compile(
          "cookie=(0x\\p{XDigit}+),.*metadata=(0x\\p{XDigit}+)"
              + "(?:,dl_vlan=(\\d+)|,vlan_tci=0x000(0)/0x1fff)?,dl_dst=([^ ,]+)");

  private final String dump;

  InstalledFlows(TestSwitch host) {
    this.dump = host.flows();
  }

  /** Asserts that the switch has exactly the flows of the plan, apart from learned ones. */
  void require(Collection<Flow> plan) {
    var has =
        lines(Predicate.not(InstalledFlows::learned))
            .map(COOKIE::matcher)
            .filter(m -> m.find())
            .map(m -> m.group(1))
            .sorted()
            .toList();
    var wanted = plan.stream().map(f -> cookie(f.cookie())).sorted().toList();
    if (!has.equals(wanted)) {
      throw new AssertionError("not the plan " + plan + ":\n" + dump);
    }
  }

  /** The cookie and match of each flow with a learned MAC address. */
  SortedSet<String> learned() {
    return lines(InstalledFlows::learned)
        .map(LEARNED::matcher)
        .filter(m -> m.find())
        .map(
            m ->
                IntStream.rangeClosed(1, m.groupCount())
                    .mapToObj(m::group)
                    .filter(Objects::nonNull)
                    .collect(Collectors.joining(" ")))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The entry in the form of {@link #learned()}. */
  static String text(LearnedState.Entry entry) {
    var match = entry.key().match().fields();
    var mac = match.get(Field.ETH_DST).value().bytes(Field.ETH_DST.length());
    var tag = Optional.ofNullable(match.get(Field.VLAN_TCI));
    return cookie(entry.cookie())
        + (" " + match.get(Field.DATAPATH).value())
        + tag.map(tci -> " " + (tci.value().low() & 0xfff)).orElse("")
        + (" " + HexFormat.ofDelimiter(":").formatHex(mac));
  }

  private Stream<String> lines(Predicate<String> which) {
    return dump.lines().filter(line -> line.contains("cookie=")).filter(which);
  }

  private static boolean learned(String line) {
    return Table.all().stream()
        .filter(Table::learned)
        .anyMatch(table -> line.contains(" table=" + table.number() + ","));
  }

  private static String cookie(long cookie) {
    return "0x" + Long.toHexString(cookie);
  }
}
