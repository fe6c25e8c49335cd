package io.heddle.runtime;

import java.util.Set;

/**
 * The sizes beyond which Heddle does the same work in another way. Tests lower them, so that small
 * networks take both ways. The classes that use them have their usual values and reasons.
 */
public enum Threshold {
  /** The lookup of a switch with a single router is in another layer, which is never divided. */
  KNOWN_ROUTERS(1),
  SMALL_DOMAIN(1),
  SMALL_ADDRESS_SET(0),
  SHORT_VALUE_SET(1),
  FEW_SCOPES(0),
  SCOPES_OF_SET(0),
  FEW_ROUTERS_IN_VLAN(1),
  DIRECT_COPIES(1),
  ANNOUNCED_AT_ONCE(0),
  MOVED_HOSTS(1),
  JOINING_HOSTS(1),
  ROWS_IN_BATCH(2);

  private static final ThreadLocal<Set<Threshold>> LOWERED = ThreadLocal.withInitial(Set::of);

  private final int lowest;

  Threshold(int lowest) {
    this.lowest = lowest;
  }

  public int of(int usual) {
    return LOWERED.get().contains(this) ? Math.min(lowest, usual) : usual;
  }

  /**
   * Lowers exactly these for the calling thread. Packet tests and the simulation need no other
   * thread.
   */
  public static void lower(Set<Threshold> some) {
    LOWERED.set(Set.copyOf(some));
  }
}
