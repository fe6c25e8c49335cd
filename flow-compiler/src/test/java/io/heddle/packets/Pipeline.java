package io.heddle.packets;

import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The distinct {@linkplain FlowShape shapes} of a switch's flows, by table and priority.
 *
 * @param shapes the shapes in each table, one set for each priority, highest first
 */
record Pipeline(Map<Table, List<Set<FlowShape>>> shapes) {
  static Pipeline of(Collection<Flow> flows, Function<Flow, FlowShape> shape) {
    var byPriority = new TreeMap<Table, TreeMap<Integer, Set<FlowShape>>>();
    for (var flow : flows) {
      byPriority
          .computeIfAbsent(flow.table(), t -> new TreeMap<>())
          .computeIfAbsent(-flow.priority(), p -> new LinkedHashSet<>())
          .add(shape.apply(flow));
    }
    var shapes = new TreeMap<Table, List<Set<FlowShape>>>();
    byPriority.forEach((table, priorities) -> shapes.put(table, different(priorities.values())));
    return new Pipeline(shapes);
  }

  /** Leaves out shapes that also occur at a higher priority, because they have no new effect. */
  private static List<Set<FlowShape>> different(Collection<Set<FlowShape>> priorities) {
    var higher = new HashSet<FlowShape>();
    var different = new ArrayList<Set<FlowShape>>();
    for (var shapes : priorities) {
      shapes.removeIf(shape -> !higher.add(shape));
      if (!shapes.isEmpty()) {
        different.add(shapes);
      }
    }
    return different;
  }

  List<Set<FlowShape>> in(Table table) {
    return shapes.getOrDefault(table, List.of());
  }

  /**
   * Returns for each table the registers whose value matters when a packet reaches it ({@link
   * FlowShape#reads}). Repeats the calculation until nothing changes, because the result of one
   * table depends on others.
   */
  long[] reads() {
    var reads = new long[Table.all().size()];
    for (var table : Table.all()) {
      reads[table.ordinal()] =
          table.learned()
              ? table.matches().stream()
                  .mapToLong(field -> RegisterState.places(Register.in(field)))
                  .reduce(0, (a, b) -> a | b)
              : 0;
    }
    boolean more = true;
    while (more) {
      more = false;
      for (int i = Table.all().size() - 1; i >= 0; i--) {
        var table = Table.all().get(i);
        long before = reads[i];
        long after = before;
        for (var priority : in(table)) {
          for (var shape : priority) {
            after |= shape.reads(reads);
          }
        }
        reads[i] = after;
        more |= after != before;
      }
    }
    return reads;
  }
}
