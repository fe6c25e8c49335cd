package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.model.schema.RowIdentity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A table in which the matching entry with the highest priority decides. Of matching entries with
 * equal priorities, any may decide.
 *
 * @param may the frames that may get each outcome
 * @param unmatched the frames that may match no entry
 */
public record FirstMatch<K>(Map<K, PacketSet> may, PacketSet unmatched) {
  /**
   * @param row the row behind the entry, for explanations
   */
  public record Entry<K>(int priority, Estimate frames, K outcome, RowIdentity row) {}

  public static <K> FirstMatch<K> of(List<Entry<K>> entries, PacketSpace space) {
    var levels = new TreeMap<Integer, List<Entry<K>>>(Comparator.reverseOrder());
    for (var entry : entries) {
      if (!entry.frames().possible().isEmpty()) {
        levels.computeIfAbsent(entry.priority(), none -> new ArrayList<>()).add(entry);
      }
    }
    return levels.isEmpty()
        ? new FirstMatch<>(Map.of(), space.all())
        : ofLevels(List.copyOf(levels.values()), space);
  }

  /** Combines halves, because adding one level after the other creates far more nodes. */
  private static <K> FirstMatch<K> ofLevels(List<List<Entry<K>>> levels, PacketSpace space) {
    if (levels.size() == 1) {
      return ofLevel(levels.get(0), space);
    }
    int half = levels.size() / 2;
    var high = ofLevels(levels.subList(0, half), space);
    var low = ofLevels(levels.subList(half, levels.size()), space);
    var may = new LinkedHashMap<>(high.may);
    low.may.forEach(
        (outcome, frames) -> {
          var left = frames.and(high.unmatched);
          if (!left.isEmpty()) {
            may.merge(outcome, left, PacketSet::or);
          }
        });
    return new FirstMatch<>(may, high.unmatched.and(low.unmatched));
  }

  private static <K> FirstMatch<K> ofLevel(List<Entry<K>> entries, PacketSpace space) {
    var parts = new LinkedHashMap<K, List<PacketSet>>();
    for (var entry : entries) {
      parts
          .computeIfAbsent(entry.outcome(), none -> new ArrayList<>())
          .add(entry.frames().possible());
    }
    var may = new LinkedHashMap<K, PacketSet>();
    parts.forEach((outcome, sets) -> may.put(outcome, space.union(sets)));
    var matched = space.union(entries.stream().map(entry -> entry.frames().sure()).toList());
    return new FirstMatch<>(may, matched.not());
  }

  /** The frames that may get an outcome. */
  public PacketSet may(K outcome) {
    return may.getOrDefault(outcome, unmatched.space().none());
  }

  /** The frames that may get more than one outcome, of which matching no entry is one. */
  PacketSet ambiguous() {
    var sets = new ArrayList<>(may.values());
    sets.add(unmatched);
    return overlap(sets).twice();
  }

  /** The frames that are in more than one of the sets. */
  static PacketSet overlapOf(List<PacketSet> sets, PacketSpace space) {
    return sets.isEmpty() ? space.none() : overlap(sets).twice();
  }

  private record Overlap(PacketSet once, PacketSet twice) {}

  private static Overlap overlap(List<PacketSet> sets) {
    if (sets.size() == 1) {
      return new Overlap(sets.get(0), sets.get(0).space().none());
    }
    var one = overlap(sets.subList(0, sets.size() / 2));
    var other = overlap(sets.subList(sets.size() / 2, sets.size()));
    return new Overlap(
        one.once().or(other.once()),
        one.twice().or(other.twice()).or(one.once().and(other.once())));
  }

  /** The entries that may decide about one packet, the highest priority first. */
  static <K> List<Entry<K>> deciding(List<Entry<K>> entries, PacketSet packet) {
    var matching =
        entries.stream()
            .filter(entry -> entry.frames().possible().overlaps(packet))
            .sorted(Comparator.comparingInt(entry -> -entry.priority()))
            .toList();
    int lowest =
        matching.stream()
            .filter(entry -> packet.within(entry.frames().sure()))
            .mapToInt(Entry::priority)
            .findFirst()
            .orElse(Integer.MIN_VALUE);
    return matching.stream().filter(entry -> entry.priority() >= lowest).toList();
  }
}
