package io.heddle.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Something that queries read (a row, a member of an index, an answer) and the memos that read it.
 */
class Cell {
  /** Up to this number of readers, a removal searches them. */
  private static final int FEW = 64;

  private static final int MARK = Integer.MIN_VALUE;

  private static final Memo[] NO_READERS = {};

  private final Object key;

  /** Hash of the key, and the bit of {@link #mark}. */
  private int hash;

  /**
   * One memo, an array of several that may have free space at its end, or {@link ManyReaders}.
   * There are very many cells, and most have few readers, for which a collection would be larger
   * than the cell.
   */
  private Object readers = NO_READERS;

  Cell(Object key) {
    this.key = key;
    this.hash = hash(key);
  }

  /**
   * Includes the type of a record, because queries of different types about one row have the same
   * hash code. Other keys, such as lists, may be equal in spite of their types.
   */
  static int hash(Object key) {
    int type = key instanceof Record ? key.getClass().hashCode() : 0;
    int hash = (31 * type + key.hashCode()) * 0x9e37_79b9;
    return (hash ^ hash >>> 16) & ~MARK;
  }

  Object key() {
    return key;
  }

  /** Hash of the key. */
  int hash() {
    return hash & ~MARK;
  }

  /**
   * Sets or clears a mark, by which lists of cells are compared without a hash table. Returns
   * whether it was set. No cell has it while a query runs.
   */
  boolean mark(boolean set) {
    boolean before = (hash & MARK) != 0;
    hash = set ? hash | MARK : hash();
    return before;
  }

  /** Removes an unread cell from its table, which by default is the graph's. */
  void drop(StripedCells ofGraph) {
    ofGraph.remove(key);
  }

  boolean isFor(Object other) {
    return key.equals(other);
  }

  private Collection<Memo> readers() {
    if (readers instanceof Memo one) {
      return List.of(one);
    }
    if (readers instanceof Memo[] several) {
      return Arrays.asList(several).subList(0, count(several));
    }
    return ((ManyReaders) readers).all();
  }

  private static int count(Memo[] several) {
    int count = several.length;
    while (count > 0 && several[count - 1] == null) {
      count--;
    }
    return count;
  }

  /** Adds a memo that is not a reader yet. */
  void addReader(Memo memo) {
    if (readers == NO_READERS) {
      readers = memo;
    } else if (readers instanceof Memo one) {
      readers = new Memo[] {one, memo};
    } else if (readers instanceof Memo[] several) {
      add(several, memo);
    } else {
      ((ManyReaders) readers).add(memo);
    }
  }

  /** The same while other threads add readers. */
  synchronized void addSharedReader(Memo memo) {
    addReader(memo);
  }

  private void add(Memo[] several, Memo memo) {
    int count = count(several);
    if (count >= FEW && count == several.length) {
      var many = new ManyReaders(several);
      many.add(memo);
      readers = many;
      return;
    }
    var roomy = count < several.length ? several : Arrays.copyOf(several, 2 * count);
    roomy[count] = memo;
    readers = roomy;
  }

  void removeReader(Memo memo) {
    if (readers == memo) {
      readers = NO_READERS;
    } else if (readers instanceof Memo[] several) {
      remove(several, memo);
    } else if (readers instanceof ManyReaders many) {
      many.remove(memo);
      readers = many.isEmpty() ? NO_READERS : many;
    }
  }

  private void remove(Memo[] several, Memo memo) {
    int place = Arrays.asList(several).indexOf(memo);
    if (place < 0) {
      return;
    }
    int left = count(several) - 1;
    System.arraycopy(several, place + 1, several, place, left - place);
    several[left] = null;
    if (left == 1) {
      readers = several[0];
    } else if (3 * left < several.length) {
      readers = Arrays.copyOf(several, left);
    }
  }

  boolean unread() {
    return readers == NO_READERS;
  }

  /** Marks the readers as dirty and all memos that depend on them as suspect. */
  void touch() {
    if (readers instanceof Memo one) {
      one.dirty();
    } else if (!unread()) {
      readers().forEach(Memo::dirty);
    }
  }

  void suspectReaders() {
    if (unread()) {
      return;
    }
    var pending = new ArrayList<Cell>(List.of(this));
    while (!pending.isEmpty()) {
      for (var reader : pending.remove(pending.size() - 1).readers()) {
        if (reader.suspect()) {
          pending.add(reader);
        }
      }
    }
  }
}
