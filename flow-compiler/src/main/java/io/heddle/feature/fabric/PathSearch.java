package io.heddle.feature.fabric;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Searches the largest packet that one path of a tunnel returns, in rounds of probes. The result is
 * at least the size at which the search begins. Lost probes only delay it, unless the one that is a
 * byte larger than the result is lost {@link TunnelCheckLimits#LOST} times. Not thread-safe.
 */
final class PathSearch {
  /** Parts into which a round divides the sizes that are in doubt. */
  private static final int PARTS = 4;

  private final int largest;
  private final Collection<Integer> likely;
  private final int jumbo;

  /** The largest size that has returned, or is taken for granted. */
  private int passes;

  /** The smallest larger size that has not returned. */
  private int fails;

  private int losses;
  private List<Integer> sent = List.of();

  /**
   * @param likely probable results, which one round confirms
   * @param jumbo the probable result if the tunnel carries more than these
   */
  PathSearch(int granted, int largest, Collection<Integer> likely, int jumbo) {
    this.passes = granted;
    this.largest = largest;
    this.fails = largest + 1;
    this.likely = likely;
    this.jumbo = jumbo;
  }

  void returned(int size) {
    if (size > passes && size <= largest) {
      passes = size;
      losses = 0;
      fails = fails > size ? fails : largest + 1;
    }
  }

  /** Takes the last round as ended. Returns the sizes of the next one; none at the end. */
  List<Integer> nextRound() {
    sent.stream().filter(size -> size > passes).forEach(size -> fails = Math.min(fails, size));
    losses += sent.contains(passes + 1) ? 1 : 0;
    if (passes >= largest || losses >= TunnelCheckLimits.LOST) {
      sent = List.of();
      return sent;
    }
    var sizes = new TreeSet<>(List.of(passes + 1));
    if (sent.isEmpty()) {
      likely.forEach(size -> sizes.addAll(List.of(size, size + 1)));
    } else if (passes < jumbo && jumbo < fails) {
      sizes.addAll(List.of(jumbo, jumbo + 1));
    } else {
      IntStream.range(1, PARTS).forEach(i -> sizes.add(passes + (fails - passes) * i / PARTS));
    }
    sent = List.copyOf(sizes.subSet(passes + 1, Math.max(fails, passes + 2)));
    return sent;
  }

  /** Whether the next larger size than the {@link #result} has been lost, so it may be final. */
  boolean hasBound() {
    return losses > 0 || passes >= largest;
  }

  int result() {
    return passes;
  }
}
