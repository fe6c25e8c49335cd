package io.heddle.openflow.message;

import io.heddle.plan.Unit;
import java.util.Arrays;

/**
 * Caches encoded units for a short time, so that a unit sent to many switches is encoded once. Each
 * unit has one slot, which the next unit with that slot takes over. Most units go to few switches,
 * so a cache that tracks their use costs more than encoding them. Thread-safe.
 */
public final class UnitEncoder {
  /** Several times the units that all switches share in a network of 10,000 hosts. */
  private static final int SLOTS = 1 << 16;

  /** After so many calls of {@link #forgetOld}, each slot has been cleared once. */
  private static final int ROUNDS = 128;

  private record Entry(Unit unit, UnitBytes bytes) {}

  /** Needs no lock: entries have only final fields, and a lost one is encoded again. */
  private final Entry[] slots = new Entry[SLOTS];

  private final boolean limited;
  private int round;

  /**
   * @param limited whether the switches have meters for the flows
   */
  public UnitEncoder(boolean limited) {
    this.limited = limited;
  }

  @SuppressWarnings("ReferenceEquality") // A unit is one object.
  public UnitBytes encode(Unit unit) {
    int slot = unit.key().hashCode() & (SLOTS - 1);
    var entry = slots[slot];
    if (entry == null || entry.unit() != unit) {
      entry = new Entry(unit, UnitBytes.of(unit, limited));
      slots[slot] = entry;
    }
    return entry.bytes();
  }

  /** Clears some slots. To be called several times a second. */
  public synchronized void forgetOld() {
    round = (round + 1) % ROUNDS;
    Arrays.fill(slots, round * SLOTS / ROUNDS, (round + 1) * SLOTS / ROUNDS, null);
  }
}
