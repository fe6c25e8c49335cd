package io.heddle.engine;

import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** The current parts of a partition. */
final class PartitionState<N extends Comparable<N>> {
  private final Partition<N> partition;
  private final Graph graph;
  private final ConnectedParts<N> parts = new ConnectedParts<>();

  PartitionState(Partition<N> partition, Graph graph) {
    this.partition = partition;
    this.graph = graph;
  }

  N of(N node) {
    return parts.least(node);
  }

  Set<N> members(N node) {
    return parts.members(node);
  }

  /** Applies the changes of the links' relations, which must all be complete in this update. */
  void settle(Map<Relation<?, ?>, RelationState> relations) {
    // New links come first, so that a replaced link splits no part.
    forEachLink(relations, true, parts::link);
    forEachLink(relations, false, parts::unlink);
    parts.report(
        node -> graph.touch(new Graph.PartKey(partition, node)),
        least -> graph.touch(new Graph.MembersKey(partition, least)));
  }

  private void forEachLink(
      Map<Relation<?, ?>, RelationState> relations, boolean added, BiConsumer<N, N> each) {
    for (var relation : partition.links()) {
      for (var moved : relations.get(relation).moved()) {
        if (moved.added() == added) {
          @SuppressWarnings("unchecked")
          var link = (Relation.Pair<N, N>) moved.pair();
          each.accept(link.key(), link.value());
        }
      }
    }
  }
}
