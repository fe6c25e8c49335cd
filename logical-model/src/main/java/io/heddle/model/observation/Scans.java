package io.heddle.model.observation;

import io.heddle.v1.ObservedConnection;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the lines that look like a scan: one source tries many ports of an address, or one port at
 * many addresses that refuse it or do not exist. Samples do not show replies, so this is a guess.
 */
final class Scans {
  /** The attempts of a scan begin at most this far apart, in seconds. */
  private static final int BURST = 60;

  /** A line with this many times the usual count is in real use. */
  private static final int FREQUENT = 3;

  private Scans() {}

  static Set<Conversations.Key> among(
      Collection<ObservedConnection> accepted, Collection<ObservedConnection> refused) {
    var lines = new HashMap<Conversations.Key, ObservedConnection>();
    Stream.concat(refused.stream(), accepted.stream())
        .forEach(line -> lines.put(Conversations.Key.of(line), line));
    var scans = new HashSet<Conversations.Key>();
    Function<Conversations.Key, Conversations.Key> anyPort =
        key -> key.to(Target.whole(key.target().address()));
    Function<Conversations.Key, Conversations.Key> anyAddress =
        key -> key.to(new Target("", key.target().protocol(), key.target().port()));
    var failed =
        refused.stream()
            .map(Conversations.Key::of)
            .distinct()
            .collect(Collectors.groupingBy(anyAddress, Collectors.counting()));
    Stream.concat(
            lines.keySet().stream().collect(Collectors.groupingBy(anyPort)).values().stream(),
            lines.keySet().stream()
                .filter(
                    key -> failed.getOrDefault(anyAddress.apply(key), 0L) >= ObservationLimits.SCAN)
                .collect(Collectors.groupingBy(anyAddress))
                .values()
                .stream())
        .filter(keys -> keys.size() >= ObservationLimits.SCAN)
        .forEach(keys -> add(keys.stream().map(lines::get).toList(), scans));
    return scans;
  }

  /** Leaves out the lines that stand out by their count, or began at another time. */
  private static void add(List<ObservedConnection> lines, Set<Conversations.Key> scans) {
    long usual =
        lines.stream()
            .mapToLong(ObservedConnection::getPackets)
            .sorted()
            .toArray()[lines.size() / 2];
    var starts = new TreeMap<Long, Integer>();
    lines.forEach(line -> starts.merge(line.getFirst().getSeconds(), 1, Integer::sum));
    for (var line : lines) {
      long first = line.getFirst().getSeconds();
      int near =
          starts.subMap(first - BURST, first + BURST).values().stream().reduce(0, Integer::sum);
      if (line.getPackets() <= FREQUENT * usual && near >= ObservationLimits.SCAN / 2) {
        scans.add(Conversations.Key.of(line));
      }
    }
  }
}
