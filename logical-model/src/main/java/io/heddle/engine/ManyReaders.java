package io.heddle.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The readers of a cell that has many, in the order of their arrival. Removals are collected, so
 * that they need no search, and a reader needs no entry in a hash table.
 */
final class ManyReaders {
  private final List<Memo> memos;
  private Set<Memo> removed = Set.of();

  ManyReaders(Memo[] first) {
    memos = new ArrayList<>(Arrays.asList(first));
  }

  /** Adds a memo that is not a reader yet. */
  void add(Memo memo) {
    if (removed.isEmpty() || !removed.remove(memo)) {
      memos.add(memo);
    }
  }

  /** Removes a memo that is a reader. */
  void remove(Memo memo) {
    if (removed.isEmpty()) {
      removed = new HashSet<>();
    }
    removed.add(memo);
    if (4 * removed.size() > memos.size()) {
      compact();
    }
  }

  boolean isEmpty() {
    return memos.size() == removed.size();
  }

  List<Memo> all() {
    compact();
    return memos;
  }

  private void compact() {
    if (!removed.isEmpty()) {
      memos.removeAll(removed);
      removed = Set.of();
    }
  }
}
