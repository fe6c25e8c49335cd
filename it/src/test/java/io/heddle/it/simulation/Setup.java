package io.heddle.it.simulation;

import io.heddle.runtime.Threshold;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * What a seed chooses before its run.
 *
 * @param moves whether the hosts move from OVN; then there are no features or events
 */
record Setup(
    long seed,
    int members,
    int hosts,
    boolean moves,
    Set<Threshold> lowered,
    Set<Workload.Kind> features,
    Set<Event> events) {
  /** Rare things in the life of a cluster. */
  enum Event {
    VARIED_COMMITS,
    UPGRADE,
    RECOVERY
  }

  /** One seed in so many may have events. */
  private static final int EVENTFUL = 4;

  /** One seed in so many moves hosts from OVN. */
  private static final int MOVES = 5;

  static Setup of(long seed) {
    var random = new SplittableRandom(seed).split();
    boolean moves = seed % MOVES == 0;
    return new Setup(
        seed,
        random.nextInt(4) == 0 ? 5 : 3,
        random.nextInt(4) == 0 ? random.nextInt(4, 7) : 3,
        moves,
        some(Threshold.class, random::nextBoolean),
        some(Workload.Kind.class, () -> !moves && random.nextInt(3) == 0),
        some(
            Event.class, () -> !moves && seed % EVENTFUL == EVENTFUL - 1 && random.nextInt(4) > 0));
  }

  boolean has(Event event) {
    return events.contains(event);
  }

  private static <E extends Enum<E>> Set<E> some(Class<E> type, BooleanSupplier chosen) {
    var all = EnumSet.allOf(type);
    all.removeIf(one -> !chosen.getAsBoolean());
    return all;
  }
}
