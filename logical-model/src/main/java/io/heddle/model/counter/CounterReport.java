package io.heddle.model.counter;

import io.heddle.model.schema.Row;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The counts of some hosts, added up.
 *
 * @param chassis the chassis whose counts are included
 * @param rows the counts by row, without rows for which nothing was counted
 */
public record CounterReport(Set<UUID> chassis, Map<UUID, RowCount> rows) {
  public static final CounterReport NONE = new CounterReport(Set.of(), Map.of());

  public CounterReport {
    chassis = Set.copyOf(chassis);
    rows = Map.copyOf(rows);
  }

  public RowCount of(UUID row) {
    return rows.getOrDefault(row, RowCount.NONE);
  }

  /**
   * Returns the sum of two reports. If they have a chassis in common, which just got another owner,
   * the second one is left out, so that no packet counts twice.
   */
  public CounterReport plus(CounterReport more) {
    if (!Collections.disjoint(chassis, more.chassis)) {
      return this;
    }
    var all = new HashSet<>(chassis);
    all.addAll(more.chassis);
    var sums = new HashMap<>(rows);
    more.rows.forEach((row, count) -> sums.merge(row, count, RowCount::plus));
    return new CounterReport(all, sums);
  }

  /** Names of those chassis that are missing in this report, in alphabetical order. */
  public List<String> silent(List<Row> expected) {
    return expected.stream()
        .filter(row -> !chassis.contains(row.uuid()))
        .map(Row::name)
        .sorted()
        .toList();
  }
}
