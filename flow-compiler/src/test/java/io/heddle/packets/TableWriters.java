package io.heddle.packets;

import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Unit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The topics that write each table, in all networks that it is shown. Thread-safe. */
final class TableWriters {
  private static final Map<String, String> TOPICS =
      Features.ALL.stream()
          .collect(Collectors.toMap(Feature::name, feature -> feature.getClass().getPackageName()));

  private final Map<Table, Set<String>> writers = new ConcurrentHashMap<>();

  void add(Network network) {
    network.chassis().stream().flatMap(network::plan).forEach(this::add);
  }

  private void add(Unit unit) {
    var topic = TOPICS.get(unit.key().feature());
    for (var flow : unit.flows()) {
      // One feature emits the miss flows of all tables.
      if (flow.priority() > 0 || !flow.match().equals(Match.ALL)) {
        writers.computeIfAbsent(flow.table(), table -> ConcurrentHashMap.newKeySet()).add(topic);
      }
    }
  }

  /** The tables that several topics write and that have no bands, with these topics. */
  List<String> sharedWithoutBands() {
    return writers.entrySet().stream()
        .filter(table -> table.getValue().size() > 1 && !table.getKey().hasBands())
        .map(Object::toString)
        .toList();
  }
}
