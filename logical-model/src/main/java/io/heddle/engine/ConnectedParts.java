package io.heddle.engine;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The connected parts of a graph whose links change. Joining or splitting two parts costs the size
 * of the smaller one. A node without links is not stored: it is a part by itself.
 */
final class ConnectedParts<N extends Comparable<N>> {
  private final class Part {
    final NavigableSet<N> nodes = new TreeSet<>();
  }

  /** A part at the last {@link #report}. */
  private record Former<N>(N least, int size) {}

  /** The number of links between two nodes. */
  private final Map<N, Map<N, Integer>> neighbours = new HashMap<>();

  private final Map<N, Part> parts = new HashMap<>();

  /** The parts that have gained or lost nodes since the last report. */
  private Map<Part, Former<N>> changed = new LinkedHashMap<>();

  /** The nodes that have left a part since then, each with the least node of its former part. */
  private Map<N, N> moved = new LinkedHashMap<>();

  /** The least node of a node's part. */
  N least(N node) {
    var part = parts.get(node);
    return part == null ? node : part.nodes.first();
  }

  /** A view that is valid until the next change. */
  Set<N> members(N node) {
    var part = parts.get(node);
    return part == null ? Set.of(node) : Collections.unmodifiableSet(part.nodes);
  }

  /** Adds a link, which may exist already. */
  void link(N one, N other) {
    count(one, other, 1);
    count(other, one, 1);
    if (!least(one).equals(least(other))) {
      boolean smaller = members(one).size() < members(other).size();
      var from = changing(smaller ? one : other);
      move(List.copyOf(from.nodes), from, changing(smaller ? other : one));
    }
  }

  /** Removes a link. Searches from both ends in turns, until they meet or one finds no more. */
  void unlink(N one, N other) {
    count(one, other, -1);
    count(other, one, -1);
    if (one.equals(other) || neighbours.getOrDefault(one, Map.of()).containsKey(other)) {
      return;
    }
    var searches = List.of(new Search(one), new Search(other));
    int turn = 0;
    for (; searches.get(turn).hasNext(); turn = 1 - turn) {
      if (searches.get(1 - turn).found.contains(searches.get(turn).next())) {
        return;
      }
    }
    move(searches.get(turn).found, changing(one), new Part());
  }

  /**
   * Reports the differences from the last report.
   *
   * @param renamed gets the nodes with another {@link #least} node, some of them twice
   * @param regrouped gets the former least node of each part that has other members now
   */
  void report(Consumer<N> renamed, Consumer<N> regrouped) {
    var candidates = new ArrayDeque<>(moved.keySet());
    changed.forEach(
        (part, former) -> {
          if (!part.nodes.isEmpty() && !part.nodes.first().equals(former.least())) {
            candidates.addAll(part.nodes);
          }
          var now = members(former.least());
          if (now.size() != former.size()
              || !now.stream().map(this::formerLeast).allMatch(former.least()::equals)) {
            regrouped.accept(former.least());
          }
        });
    candidates.stream().filter(node -> !formerLeast(node).equals(least(node))).forEach(renamed);
    changed.values().forEach(former -> candidates.add(former.least()));
    candidates.stream().filter(node -> members(node).size() == 1).forEach(parts::remove);
    changed = new LinkedHashMap<>();
    moved = new LinkedHashMap<>();
  }

  private N formerLeast(N node) {
    return moved.containsKey(node) ? moved.get(node) : changed.get(parts.get(node)).least();
  }

  /** Returns the part of a node, and notes its state unless it is newer than the last report. */
  private Part changing(N node) {
    var part = parts.computeIfAbsent(node, alone -> new Part());
    part.nodes.add(node);
    if (!moved.containsKey(node)) {
      changed.putIfAbsent(part, new Former<>(part.nodes.first(), part.nodes.size()));
    }
    return part;
  }

  private void move(Iterable<N> nodes, Part from, Part to) {
    for (var node : nodes) {
      moved.put(node, formerLeast(node));
      from.nodes.remove(node);
      to.nodes.add(node);
      parts.put(node, to);
    }
  }

  private void count(N from, N to, int step) {
    var of = neighbours.computeIfAbsent(from, n -> new LinkedHashMap<>());
    of.merge(to, step, (a, b) -> a + b == 0 ? null : a + b);
    if (of.isEmpty()) {
      neighbours.remove(from);
    }
  }

  /** A breadth-first search that follows one link at a time, because a node may have thousands. */
  private final class Search {
    final Set<N> found = new HashSet<>();
    private final Queue<N> pending = new ArrayDeque<>();
    private Iterator<N> links = Collections.emptyIterator();

    Search(N start) {
      found.add(start);
      pending.add(start);
    }

    boolean hasNext() {
      while (!links.hasNext() && !pending.isEmpty()) {
        links = neighbours.getOrDefault(pending.remove(), Map.of()).keySet().iterator();
      }
      return links.hasNext();
    }

    /** Returns the node at the end of the next link. */
    N next() {
      var node = links.next();
      if (found.add(node)) {
        pending.add(node);
      }
      return node;
    }
  }
}
