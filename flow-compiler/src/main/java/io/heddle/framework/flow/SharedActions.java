package io.heddle.framework.flow;

/**
 * Shares equal actions to save memory: of several hundred thousand actions that set a register,
 * only a few thousand are different. Recent actions are kept in a table with one slot per hash. A
 * new action may replace another one, which is then created again. Thread-safe without locks: if a
 * thread misses another thread's entry, it only uses its own object.
 */
final class SharedActions {
  /** Number of slots, a power of two. */
  private static final int PLACES = 8192;

  private static final Action[] RECENT = new Action[PLACES];

  private SharedActions() {}

  /** Returns an equal action, an earlier object if possible. */
  static Action shared(Action made) {
    int hash = made.hashCode() * 0x9e37_79b9;
    int place = (hash ^ hash >>> 16) & PLACES - 1;
    var known = RECENT[place];
    if (made.equals(known)) {
      return known;
    }
    RECENT[place] = made;
    return made;
  }
}
