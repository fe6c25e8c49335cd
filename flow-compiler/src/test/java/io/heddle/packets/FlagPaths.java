package io.heddle.packets;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReleasedNumbers;
import io.heddle.framework.flow.Table;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Checks that no flag is set when a packet enters the lifetime of another flag on the same bit. It
 * also checks that only flags with a released number outlive a pass, because the flows of another
 * release may get the packet then.
 *
 * <p>It follows gotos, resubmits and their returns, clones, groups and conntrack. Packets may begin
 * in any table, as those of the controller do. It ignores all fields except the shared bits, so it
 * follows more paths than packets take.
 */
final class FlagPaths {
  private static final List<Flag> SHARED =
      Arrays.stream(Flag.values()).filter(Flag::isShared).toList();

  private static final Set<String> RELEASED = ReleasedNumbers.of("flag").keySet();

  /**
   * @param set the shared flags that are set
   */
  private record Visit(Table table, Set<Flag> set) {}

  /** The flows of each table, from the highest priority. */
  private final Map<Table, List<Flow>> tables;

  /** The flags with which the packets of each visit may return. */
  private final Map<Visit, Set<Set<Flag>>> results = new HashMap<>();

  private final Set<Visit> visited = new HashSet<>();
  private final Deque<Flow> path = new ArrayDeque<>();
  private boolean grown;

  private FlagPaths(Collection<Flow> flows) {
    tables =
        flows.stream()
            .sorted(Comparator.comparing(Flow::priority).reversed())
            .collect(groupingBy(Flow::table));
  }

  /**
   * Checks the flows of one switch.
   *
   * @throws AssertionError with the last flows of a path that breaks a rule
   */
  static void check(Collection<Flow> flows) {
    var paths = new FlagPaths(flows);
    // In a loop of tables, the results of a visit are used before they are complete.
    do {
      paths.grown = false;
      paths.visited.clear();
      Table.all().forEach(table -> paths.lookUp(table, Set.of()));
    } while (paths.grown);
  }

  private Set<Set<Flag>> lookUp(Table table, Set<Flag> set) {
    var visit = new Visit(table, set);
    var returning = results.computeIfAbsent(visit, first -> new HashSet<>());
    if (visited.add(visit)) {
      enter(table, set);
      var packets = Match.ALL;
      for (var flag : SHARED) {
        packets = flag.isAliveIn(table) ? packets.and(flag, set.contains(flag)) : packets;
      }
      int lowest = -1;
      for (var flow : tables.getOrDefault(table, List.of())) {
        if (flow.priority() >= lowest && flow.match().overlaps(packets)) {
          grown |= returning.addAll(apply(flow, set));
          lowest = matchesAll(flow, packets) ? flow.priority() : lowest;
        }
      }
      grown |= lowest < 0 && returning.add(set);
    }
    return Set.copyOf(returning);
  }

  private static boolean matchesAll(Flow flow, Match packets) {
    return packets.intersection(flow.match()).orElseThrow().equals(packets)
        && flow.actions().stream().noneMatch(Action.Conjunction.class::isInstance);
  }

  private Set<Set<Flag>> apply(Flow flow, Set<Flag> set) {
    path.push(flow);
    var after = perform(flow.actions(), set);
    if (flow.next().isPresent()) {
      after = each(after, flow.next().get(), this::lookUp);
    }
    path.pop();
    return after;
  }

  private Set<Set<Flag>> perform(List<Action> actions, Set<Flag> set) {
    var now = Set.of(set);
    for (var action : actions) {
      now = each(now, action, this::perform);
    }
    return now;
  }

  private static <T> Set<Set<Flag>> each(
      Set<Set<Flag>> states, T subject, BiFunction<T, Set<Flag>, Set<Set<Flag>>> step) {
    var after = new HashSet<Set<Flag>>();
    states.forEach(set -> after.addAll(step.apply(subject, set)));
    return after;
  }

  private Set<Set<Flag>> perform(Action action, Set<Flag> set) {
    // A resubmit may have returned with a flag.
    enter(path.element().table(), set);
    for (var flag : set) {
      if (exports(action, flag) && !RELEASED.contains(flag.name())) {
        throw fault(flag + " outlives a pass, but released-numbers.txt does not keep its number");
      }
    }
    if (action instanceof Action.Load load) {
      var ones = load.value().shiftLeft(load.offset());
      var written = flags(load.field(), load.offset(), load.width());
      var raised = Sets.filter(written, flag -> ones.overlaps(flag.bit()));
      return Set.of(Set.copyOf(Sets.union(Sets.difference(set, written), raised)));
    } else if (action instanceof Action.Move move) {
      return either(set, flags(move.to(), move.toOffset(), move.width()));
    } else if (action instanceof Action.CheckLarger check) {
      return either(set, flags(check.to().field(), check.to().number(), 1));
    } else if (action instanceof Action.Resubmit resubmit) {
      return lookUp(resubmit.table(), set);
    } else if (action instanceof Action.Clone clone) {
      perform(clone.actions(), set);
    } else if (action instanceof Action.Group group) {
      perform(group.chosen(0), set);
    } else if (action instanceof Action.Ct ct) {
      ct.next().ifPresent(table -> lookUp(table, set));
    }
    return Set.of(set);
  }

  /** The states after a write of unknown values. */
  private static Set<Set<Flag>> either(Set<Flag> set, Set<Flag> written) {
    var after = new HashSet<Set<Flag>>();
    for (var raised : Sets.powerSet(written)) {
      after.add(Set.copyOf(Sets.union(Sets.difference(set, written), raised)));
    }
    return after;
  }

  /** The shared flags that these bits are in the present table. */
  private Set<Flag> flags(Field field, int offset, int width) {
    var flags = new HashSet<Flag>();
    for (var flag : SHARED) {
      if (flag.field() == field
          && Bits.ones(width).shiftLeft(offset).overlaps(flag.bit())
          && flag.isAliveIn(path.element().table())) {
        flags.add(flag);
      }
    }
    return flags;
  }

  /** Whether the action recirculates the packet, or passes the flag on. */
  private boolean exports(Action action, Flag flag) {
    if (action instanceof Action.Ct ct) {
      return ct.next().isPresent() || ct.writes().stream().anyMatch(one -> exports(one, flag));
    }
    return action instanceof Action.Select
        || action instanceof Action.Recirculate
        || (action instanceof Action.Punt punt && punt.reason().flags().contains(flag))
        || (action instanceof Action.Move move
            && flags(move.from(), move.fromOffset(), move.width()).contains(flag));
  }

  private void enter(Table table, Set<Flag> set) {
    for (var flag : set) {
      for (var other : SHARED) {
        if (other != flag && other.number() == flag.number() && other.isAliveIn(table)) {
          throw fault(flag + " is still set in " + table + ", where its bit is " + other);
        }
      }
    }
  }

  private AssertionError fault(String what) {
    return new AssertionError(
        path.stream().limit(8).map(flow -> "\n  after " + flow).collect(joining("", what, "")));
  }
}
