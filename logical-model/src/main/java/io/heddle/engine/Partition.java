package io.heddle.engine;

import java.util.List;

/**
 * The connected parts of a graph. Two nodes are in one part if links lead from one to the other; a
 * part is identified by the least of its members. A change of links affects only the nodes that are
 * in another part afterwards.
 *
 * @param links relations whose pairs are the links, in either direction
 */
public record Partition<N extends Comparable<N>>(String name, List<Relation<N, N>> links) {
  public Partition {
    links = List.copyOf(links);
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(this);
  }

  @Override
  public String toString() {
    return name;
  }
}
