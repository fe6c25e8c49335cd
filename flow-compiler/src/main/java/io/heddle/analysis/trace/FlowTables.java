package io.heddle.analysis.trace;

import static io.heddle.framework.flow.Field.CONJUNCTION;
import static java.util.stream.Collectors.groupingBy;

import com.google.common.base.Suppliers;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.BackendZones;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The flows of one host by table, highest priority first. */
final class FlowTables {
  /** State of the packets that pass the flow for a connection's replies. */
  private static final Bits REPLY =
      Bits.of(
          ConnectionState.TRACKED.bit()
              | ConnectionState.ESTABLISHED.bit()
              | ConnectionState.REPLY.bit());

  /** A flow, its origin and what it decides. */
  record Rule(Flow flow, UnitKey origin, Optional<Decision> decision) {}

  private final Collection<Unit> units;
  private final Map<Table, List<Rule>> unsorted = new TreeMap<>();

  /** The tables that packets have reached. Packets of a large network pass few tables of a host. */
  private final Map<Table, List<Rule>> sorted = new ConcurrentHashMap<>();

  // Each change of the network compares these with those of the former tables.
  private final Supplier<Set<Action.ZoneOwner>> zones =
      Suppliers.memoize(() -> declared(Action.ZoneOwner.class));
  private final Supplier<Set<Action.BackendUse>> backends =
      Suppliers.memoize(() -> declared(Action.BackendUse.class));

  FlowTables(Collection<Unit> units) {
    this.units = List.copyOf(units);
    for (var unit : units) {
      for (var flow : unit.flows()) {
        unsorted
            .computeIfAbsent(flow.table(), t -> new ArrayList<>())
            .add(new Rule(flow, unit.key(), unit.decision(flow)));
      }
    }
  }

  private List<Rule> rules(Table table) {
    return sorted.computeIfAbsent(
        table,
        t -> {
          var rules = new ArrayList<>(unsorted.getOrDefault(t, List.of()));
          rules.sort((one, other) -> other.flow().priority() - one.flow().priority());
          return rules;
        });
  }

  private Stream<Flow> flows() {
    return units.stream().flatMap(unit -> unit.flows().stream());
  }

  /**
   * Returns the matching flows of the highest priority; more than one is a bug of the compiler. If
   * the best match is a complete conjunction, the switch searches again with the conjunction's ID
   * and without clauses. At equal priority plain flows win (Open vSwitch's lib/classifier).
   */
  List<Rule> matching(Table table, Function<Field, Optional<Bits>> fields) {
    var rules = rules(table);
    var clauses = new ArrayList<Action.Conjunction>();
    for (int i = 0; i < rules.size(); ) {
      int priority = rules.get(i).flow().priority();
      var found = new ArrayList<Rule>();
      clauses.clear();
      for (; i < rules.size() && rules.get(i).flow().priority() == priority; i++) {
        var rule = rules.get(i);
        if (rule.flow().match().matches(fields)) {
          var parts = clauses(rule.flow());
          clauses.addAll(parts);
          if (parts.isEmpty()) {
            found.add(rule);
          }
        }
      }
      if (found.isEmpty() && !clauses.isEmpty()) {
        for (int id : complete(clauses)) {
          found.addAll(plain(rules, field -> field == CONJUNCTION ? id(id) : fields.apply(field)));
        }
      }
      if (!found.isEmpty()) {
        return found;
      }
    }
    return List.of();
  }

  /**
   * What a matching flow decides about a packet. For a packet about any connection, such as an ICMP
   * error, the result contains the row that accepted this one.
   */
  Optional<Decision> decision(Rule rule, Function<Field, Optional<Bits>> fields) {
    if (rule.decision().filter(d -> d.answer() && d.row().isEmpty()).isEmpty()) {
      return rule.decision();
    }
    var reason = rule.decision().get().reason();
    Function<Field, Optional<Bits>> reply =
        field -> field == Field.CT_STATE ? Optional.of(REPLY) : fields.apply(field);
    return matching(rule.flow().table(), reply).stream()
        .flatMap(passing -> passing.decision().stream())
        .filter(Decision::answer)
        .flatMap(passing -> passing.row().stream())
        .findFirst()
        .map(row -> Decision.answer(row, reason))
        .or(rule::decision);
  }

  private static Optional<Bits> id(int id) {
    return Optional.of(Bits.of(Integer.toUnsignedLong(id)));
  }

  private static List<Action.Conjunction> clauses(Flow flow) {
    return flow.actions().stream()
        .filter(Action.Conjunction.class::isInstance)
        .map(Action.Conjunction.class::cast)
        .toList();
  }

  /** IDs of the conjunctions whose clauses are all present. */
  private static List<Integer> complete(List<Action.Conjunction> clauses) {
    return clauses.stream().collect(groupingBy(Action.Conjunction::id)).entrySet().stream()
        .filter(
            e ->
                e.getValue().stream().map(Action.Conjunction::clause).distinct().count()
                    == e.getValue().get(0).clauses())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private static List<Rule> plain(List<Rule> rules, Function<Field, Optional<Bits>> fields) {
    var found = new ArrayList<Rule>();
    for (var rule : rules) {
      if (!found.isEmpty() && found.get(0).flow().priority() > rule.flow().priority()) {
        break;
      }
      if (clauses(rule.flow()).isEmpty() && rule.flow().match().matches(fields)) {
        found.add(rule);
      }
    }
    return found;
  }

  boolean has(long cookie) {
    return flows().anyMatch(flow -> flow.cookie() == cookie);
  }

  /** The connection tracking zones that the flows use, with their owners. */
  Set<Action.ZoneOwner> zones() {
    return zones.get();
  }

  /** The back ends whose connections end with the flows. */
  Set<Action.BackendUse> backends() {
    return backends.get();
  }

  private <T extends Action> Set<T> declared(Class<T> type) {
    var found = new HashSet<T>();
    for (var unit : units) {
      for (var flow : unit.flows()) {
        for (var action : flow.actions()) {
          if (type.isInstance(action)) {
            found.add(type.cast(action));
          }
        }
      }
    }
    return Collections.unmodifiableSet(found);
  }

  /** Adds the zones that connections to back ends can be in. */
  void addTo(BackendZones zones) {
    flows().forEach(zones::add);
  }
}
