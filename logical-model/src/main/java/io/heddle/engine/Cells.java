package io.heddle.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import java.util.function.Function;

/**
 * Cells by key, in a hash table without an object per entry, because there are very many.
 *
 * <p>Several threads may find and add cells at once. Additions take the lock and publish the cell
 * with a release store, so searches need no lock. A removal needs exclusive access.
 */
final class Cells {
  private static final int SMALLEST = 8;
  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Cell[].class);

  /** Never changed again once a larger table has replaced it. */
  private static final class Table {
    /**
     * The length is a power of two, and at least a quarter is empty. A cell is at its home slot or
     * soon after it.
     */
    final Cell[] slots;

    /** Part of each cell's hash, so that a search seldom has to read other cells on its way. */
    final byte[] marks;

    Table(int length) {
      slots = new Cell[length];
      marks = new byte[length];
    }

    /** Returns null if the key has no cell. */
    Cell find(Object key, int hash) {
      byte mark = mark(hash);
      for (int slot = home(hash); ; slot = next(slot)) {
        // SLOT.getAcquire would cast, and so read each cell on the way in spite of the marks.
        var cell = slots[slot];
        VarHandle.acquireFence();
        if (cell == null || (marks[slot] == mark && cell.hash() == hash && cell.isFor(key))) {
          return cell;
        }
      }
    }

    void add(Cell cell) {
      int slot = home(cell.hash());
      while (slots[slot] != null) {
        slot = next(slot);
      }
      marks[slot] = mark(cell.hash());
      SLOT.setRelease(slots, slot, cell);
    }

    /** Moves cells back that the free slot would separate from their home slot. */
    @SuppressWarnings("ReferenceEquality") // Cells are equal only to themselves.
    void remove(Cell cell) {
      int hole = home(cell.hash());
      while (slots[hole] != cell) {
        hole = next(hole);
      }
      slots[hole] = null;
      for (int i = next(hole); slots[i] != null; i = next(i)) {
        int fromHome = i - home(slots[i].hash()) & slots.length - 1;
        int fromHole = i - hole & slots.length - 1;
        if (fromHome >= fromHole) {
          slots[hole] = slots[i];
          marks[hole] = marks[i];
          slots[i] = null;
          hole = i;
        }
      }
    }

    /** The high bits, which do not determine the home slot. */
    private static byte mark(int hash) {
      return (byte) (hash >>> 23);
    }

    private int home(int hash) {
      return hash & slots.length - 1;
    }

    private int next(int slot) {
      return slot + 1 & slots.length - 1;
    }
  }

  private volatile Table table = new Table(SMALLEST);
  private int size;

  synchronized int size() {
    return size;
  }

  /** Makes room for the given number of cells. */
  synchronized void expect(int cells) {
    int length = table.slots.length;
    while (4L * cells > 3L * length) {
      length *= 2;
    }
    if (length > table.slots.length) {
      grow(length);
    }
  }

  Optional<Cell> find(Object key) {
    return find(key, Cell.hash(key));
  }

  Optional<Cell> find(Object key, int hash) {
    return Optional.ofNullable(table.find(key, hash));
  }

  /** Returns the key's cell, which is created if it does not exist. */
  <K> Cell get(K key, Function<K, Cell> make) {
    return get(key, Cell.hash(key), make);
  }

  <K> Cell get(K key, int hash, Function<K, Cell> make) {
    var found = table.find(key, hash);
    return found == null ? add(make.apply(key)) : found;
  }

  synchronized void remove(Object key) {
    var cell = table.find(key, Cell.hash(key));
    if (cell != null) {
      table.remove(cell);
      size--;
    }
  }

  /** Returns the cell of another thread if that was faster. */
  private synchronized Cell add(Cell made) {
    var found = table.find(made.key(), made.hash());
    if (found != null) {
      return found;
    }
    table.add(made);
    if (4 * ++size > 3 * table.slots.length) {
      grow(2 * table.slots.length);
    }
    return made;
  }

  private void grow(int length) {
    var larger = new Table(length);
    for (var cell : table.slots) {
      if (cell != null) {
        larger.add(cell);
      }
    }
    table = larger;
  }
}
