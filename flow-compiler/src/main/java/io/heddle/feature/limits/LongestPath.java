package io.heddle.feature.limits;

import io.heddle.framework.topology.Nodes.Node;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The longest path through connected routers and switches that visits none of them twice. The
 * result is exact where only one path connects any two nodes. Among nodes that several paths
 * connect (the blocks of the graph, after Hopcroft and Tarjan, Algorithm 447) an exact search takes
 * too long. There the result is an upper bound: all routers of the block, or one more than its
 * switches and its links between routers, whichever is less.
 */
final class LongestPath {
  /**
   * @param steps counted routers and links on the path, at most
   * @param from the older end
   * @param to the newer end
   */
  record Path(int steps, Node from, Node to) {}

  /**
   * A path from a node downwards in the search tree.
   *
   * @param routers counted routers on it, without the node itself
   * @param end the last router; the node itself if there is none
   */
  private record Way(int routers, Node end) {
    /**
     * Orders paths by length. Of equal ones, a path that ends at a router is preferred, since
     * messages can name the router.
     */
    private static final Comparator<Way> ORDER =
        Comparator.comparingInt(Way::routers)
            .thenComparing(way -> !way.end().isSwitch())
            .thenComparing(Way::end);
  }

  /** A node on the path from the first node to the current one. */
  private static final class Visited {
    final Node node;
    final int number;
    final Iterator<Node> neighbours;
    int low;

    Visited(Node node, int number, Set<Node> neighbours) {
      this.node = node;
      this.number = number;
      this.low = number;
      // Sorted, so that of several paths of equal length the same one is always found.
      this.neighbours = new TreeSet<>(neighbours).iterator();
    }
  }

  private final Map<Node, Set<Node>> graph;
  private final ToIntFunction<Node> weights;
  private final Map<Node, Integer> numbers = new HashMap<>();
  private final Deque<Visited> path = new ArrayDeque<>();
  private final Deque<Node> open = new ArrayDeque<>();
  private final Map<Node, Way> longest = new HashMap<>();
  private Path best;

  private LongestPath(Map<Node, Set<Node>> graph, Node first, ToIntFunction<Node> weights) {
    this.graph = graph;
    this.weights = weights;
    this.best = new Path(weight(first), first, first);
  }

  /**
   * @param graph each node with its neighbours; all nodes are connected with {@code first}
   */
  static Path in(Map<Node, Set<Node>> graph, Node first) {
    return in(graph, first, node -> 1);
  }

  /**
   * The path with the greatest sum of weights.
   *
   * @param weights how often a router or link counts
   */
  static Path in(Map<Node, Set<Node>> graph, Node first, ToIntFunction<Node> weights) {
    var search = new LongestPath(graph, first, weights);
    search.run(first);
    return search.best;
  }

  private void run(Node first) {
    visit(first);
    while (!path.isEmpty()) {
      var here = path.peek();
      if (here.neighbours.hasNext()) {
        var next = here.neighbours.next();
        if (numbers.containsKey(next)) {
          here.low = Math.min(here.low, numbers.get(next));
        } else {
          visit(next);
        }
      } else {
        path.pop();
        if (!path.isEmpty()) {
          leave(here, path.peek());
        }
      }
    }
  }

  private void visit(Node node) {
    int number = numbers.size();
    numbers.put(node, number);
    longest.put(node, new Way(0, node));
    open.push(node);
    path.push(new Visited(node, number, graph.getOrDefault(node, Set.of())));
  }

  private void leave(Visited child, Visited parent) {
    parent.low = Math.min(parent.low, child.low);
    if (child.low >= parent.number) {
      var block = new HashSet<Node>();
      Node last;
      do {
        last = open.pop();
        block.add(last);
      } while (!last.equals(child.node));
      close(block, parent.node);
    }
  }

  /** Adds a complete block. Each node of {@code below} already has its longest path downwards. */
  private void close(Set<Node> below, Node top) {
    int within = routersOnTheWay(below, top);
    var one = below.stream().map(longest::get).max(Way.ORDER).orElseThrow();
    var two =
        Stream.concat(below.stream().map(longest::get), Stream.of(new Way(0, top)))
            .filter(way -> !way.equals(one))
            .max(Way.ORDER)
            .orElseThrow();
    offer(one.routers() + within + two.routers(), one.end(), two.end());
    var down = new Way(within - weight(top) + one.routers(), one.end());
    var before = longest.get(top);
    offer(before.routers() + weight(top) + down.routers(), before.end(), down.end());
    if (Way.ORDER.compare(down, before) > 0) {
      longest.put(top, down);
    }
  }

  private int routersOnTheWay(Set<Node> below, Node top) {
    var block = new HashSet<>(below);
    block.add(top);
    int routers = block.stream().mapToInt(this::weight).sum();
    long switches = block.stream().filter(Node::isSwitch).count();
    long links =
        block.stream()
            .filter(n -> !n.isSwitch())
            .flatMap(n -> graph.get(n).stream().filter(m -> m.compareTo(n) > 0))
            .filter(m -> !m.isSwitch() && block.contains(m))
            .count();
    int most = block.stream().mapToInt(this::weight).max().orElse(0);
    return (int) Math.min(routers, most * (switches + links + 1));
  }

  private void offer(int routers, Node one, Node other) {
    if (routers > best.steps()) {
      best =
          one.compareTo(other) < 0 ? new Path(routers, one, other) : new Path(routers, other, one);
    }
  }

  private int weight(Node node) {
    return node.isSwitch() ? 0 : weights.applyAsInt(node);
  }
}
