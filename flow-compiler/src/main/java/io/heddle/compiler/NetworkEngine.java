package io.heddle.compiler;

import io.heddle.engine.Engine;
import io.heddle.engine.Relation;
import io.heddle.engine.RelationOrder;
import io.heddle.engine.Roots;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.EmissionQuery;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Relations;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Assembles the relations and roots of a {@link Network}. */
final class NetworkEngine {
  private NetworkEngine() {}

  static Engine of(List<Feature> features) {
    var roots = new ArrayList<Roots<?, ?>>();
    var finishers = features.stream().flatMap(feature -> feature.finishers().stream()).toList();
    for (var feature : features) {
      int number = 0;
      for (var rule : feature.rules()) {
        roots.add(EmissionQuery.roots(feature.name(), number++, rule.finishedBy(finishers)));
      }
    }
    roots.addAll(Placement.ROOTS);
    roots.addAll(PacketOrigins.ROOTS);
    return new Engine(relations(features), Relations.PARTITIONS, roots);
  }

  /** All relations, each after those that it reads. Features may share relations. */
  private static List<Relation<?, ?>> relations(List<Feature> features) {
    var exported =
        new ArrayList<>(
            List.of(Relations.ALL, Budget.relations(features), ProviderAddresses.RELATIONS));
    features.forEach(feature -> exported.add(feature.exports()));
    Relations.UNIONS.forEach(union -> exported.add(List.of(union)));
    exported.add(Relation.all(Presence.RELATIONS, TunnelPeers.RELATIONS));
    var own = features.stream().<Relation<?, ?>>flatMap(feature -> feature.relations().stream());
    var all = Stream.concat(RelationOrder.of(exported).stream(), own).distinct().toList();
    // Adds the unions of the features' own relations.
    return RelationOrder.of(List.of(all));
  }
}
