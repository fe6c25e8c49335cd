package io.heddle.engine;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/** {@link Cells} in several tables, so that threads seldom wait for the same lock. */
final class StripedCells {
  private static final int STRIPE_BITS = 5;

  private final Cells[] stripes;

  /**
   * @param large whether several threads will add cells. Otherwise one table is enough
   */
  StripedCells(boolean large) {
    stripes = new Cells[large ? 1 << STRIPE_BITS : 1];
    Arrays.setAll(stripes, _ -> new Cells());
  }

  int size() {
    return Arrays.stream(stripes).mapToInt(Cells::size).sum();
  }

  void expect(int cells) {
    for (var stripe : stripes) {
      stripe.expect(cells / stripes.length);
    }
  }

  Optional<Cell> find(Object key) {
    int hash = Cell.hash(key);
    return stripe(hash).find(key, hash);
  }

  <K> Cell get(K key, Function<K, Cell> make) {
    int hash = Cell.hash(key);
    return stripe(hash).get(key, hash, make);
  }

  void remove(Object key) {
    stripe(Cell.hash(key)).remove(key);
  }

  /** Mixes the hash again, because a table uses both its low and its high bits. */
  private Cells stripe(int hash) {
    return stripes[((hash * 0x85eb_ca6b) >>> (Integer.SIZE - STRIPE_BITS)) & (stripes.length - 1)];
  }
}
