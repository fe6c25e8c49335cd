package io.heddle.framework.budget;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.budget.Bill.Charge;
import io.heddle.framework.expression.CheapSuperset;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;

/**
 * Bounds the flows that are the product of two inputs, such as a list and the switches of a rule.
 * Features write a {@link Bill} for each costly row before anything is compiled for it. Rows are
 * admitted from the oldest on, each if the rest of the budget suffices. The others fail closed.
 *
 * <p>The result follows from the snapshot alone. Within the budget, a change costs only its own
 * bills; beyond it, each changed bill sorts all of them again.
 */
public final class Budget {
  /** The flows of a network without ports. They take about half of the smallest advised heap. */
  static final int FLOWS = 1_000_000;

  /** Further flows for each port, as the advised heap grows with the ports. */
  static final int FLOWS_PER_PORT = 100;

  /** Further flows for each host, on which Kubernetes' services have flows of their own. */
  static final int FLOWS_PER_HOST = 10_000;

  /** The part of the budget from which a problem warns of its end. */
  private static final double NEARLY_ALL = 0.8;

  /** The option of NbGlobal that replaces these sizes. */
  public static final String OPTION = "flow_budget";

  private static final int PARTS = 64;

  private static final Domain.Once ALL = new Domain.Once();

  private static final Relation<Domain.Once, Bill> BILLS = Relation.union("BILLS");

  private static final Relation<Charge, Charge> CHARGES =
      Relation.derived(
          "CHARGES",
          Derivation.each(
              BILLS, (all, bill) -> Lists.transform(bill.charges(), one -> new Pair<>(one, one))));

  /** The number of charges with each price, from which their sum follows quickly. */
  private static final Relation<Domain.Once, Long> PRICES =
      new Relation<>(
          "PRICES",
          Domain.keys(CHARGES),
          (charge, network) -> List.of(new Pair<>(ALL, charge.price(network))));

  /** The rows beyond the budget. A relation, so that a new bill makes no other row suspect. */
  public static final Relation<UUID, Excess> BEYOND =
      new Relation<>("BEYOND_BUDGET", ALL, (all, network) -> beyond(network));

  /**
   * The parts of all UUIDs that have such rows. Queries ask this first, so that a row within the
   * budget needs no cell.
   */
  private static final Relation<Long, UUID> PARTS_BEYOND =
      Relation.derived(
          "PARTS_BEYOND_BUDGET",
          Derivation.each(BEYOND, (row, excess) -> List.of(new Pair<>(part(row), row))));

  /** What a rule beyond the budget still matches, if it restricts packets. */
  public enum Fallback {
    /** The conditions of its match that need no further flows. */
    CONDITIONS,
    /** All packets of its ports. */
    PORTS,
    /** Nothing, because another such rule drops these packets first. */
    NOTHING
  }

  /**
   * @param flows those that the row would add
   */
  public record Excess(Kind kind, long flows, Fallback fallback) {}

  private Budget() {}

  /** Creates a relation for {@link Feature#bills}. */
  public static Relation<?, ?> bills(
      String name, Domain<UUID> rows, BiFunction<UUID, Reads, Optional<Bill>> bill) {
    return BILLS.part(
        new Relation<>(
            name,
            rows,
            (row, network) ->
                bill.apply(row, network)
                    .map(one -> List.of(new Pair<>(ALL, one)))
                    .orElse(List.of())));
  }

  /** The relations that follow those of the topology, and precede all others. */
  public static List<Relation<?, ?>> relations(List<Feature> features) {
    var all = new ArrayList<>(AddressSets.RELATIONS);
    features.forEach(feature -> all.addAll(feature.bills()));
    all.addAll(List.of(BILLS, CHARGES, PRICES, BEYOND, PARTS_BEYOND));
    return all;
  }

  public static boolean admits(UUID row, Reads network) {
    return !network.related(PARTS_BEYOND, part(row)).contains(row);
  }

  private static long part(UUID row) {
    return row.getLeastSignificantBits() & (PARTS - 1);
  }

  /** As {@link WrittenMatch#of}. The match of a rule beyond the budget is not valid. */
  public static WrittenMatch match(UUID rule, String text, Optional<UUID> chassis, Reads network) {
    if (admits(rule, network)) {
      return WrittenMatch.of(text, chassis, network);
    }
    var meant = MatchCost.meant(text, network);
    var packets =
        switch (network.related(BEYOND, rule).iterator().next().fallback()) {
          case CONDITIONS -> Optional.of(CheapSuperset.ofConditions(meant));
          case PORTS -> Optional.of(CheapSuperset.ofPorts(meant));
          case NOTHING -> Optional.<Expression>empty();
        };
    return new WrittenMatch(Optional.empty(), packets, List.of());
  }

  /** As {@link WrittenMatch#places}. A rule beyond the budget is the same on all chassis. */
  public static List<Optional<UUID>> places(
      UUID rule, String text, boolean restricts, Layer layer, Reads network) {
    if (admits(rule, network)) {
      return WrittenMatch.places(text, restricts, layer, network);
    }
    return match(rule, text, Optional.empty(), network).packets(restricts).isPresent()
        ? List.of(Optional.empty())
        : List.of();
  }

  /** The flows of all bills, also of those beyond the budget. */
  private static long needed(Reads network) {
    long sum = 0;
    for (var price : network.counts(PRICES, ALL).entrySet()) {
      sum += price.getKey() * price.getValue();
    }
    return sum;
  }

  private static long limit(Reads network) {
    return configured(network)
        .orElseGet(
            () ->
                FLOWS
                    + (long) FLOWS_PER_PORT * network.all(LogicalSwitchPort.class).size()
                    + (long) FLOWS_PER_HOST * network.all(Chassis.class).size());
  }

  /** The value of {@link #OPTION}, if it is valid. */
  public static Optional<Long> configured(Reads network) {
    return network.related(GlobalOptions.OPTIONS, OPTION).stream()
        .findFirst()
        .map(Longs::tryParse)
        .filter(flows -> flows > 0);
  }

  /** Whether the bills exceed a part of the budget. Most networks need not count their ports. */
  private static boolean exceed(double part, Reads network) {
    long needed = needed(network);
    return needed > part * configured(network).orElse((long) FLOWS)
        && needed > part * limit(network);
  }

  /** Whether all rows have their flows, but little of the budget is left. */
  public static boolean isNearlySpent(Reads network) {
    return exceed(NEARLY_ALL, network) && !(exceed(1, network) && isEnforced(network));
  }

  /** Members of the last release compile all rows, and the owner of a host must not matter. */
  private static boolean isEnforced(Reads network) {
    return FormatVersion.of(network) >= FormatVersion.VERSION;
  }

  private static List<Pair<UUID, Excess>> beyond(Reads network) {
    if (!exceed(1, network) || !isEnforced(network)) {
      return List.of();
    }
    var bills = new TreeMap<Row, Bill>(Row.OLDEST_FIRST);
    for (var bill : network.related(BILLS, ALL)) {
      bills.put(network.row(bill.row().kind(), bill.row().uuid()).orElseThrow(), bill);
    }
    long left = limit(network);
    var paid = new HashSet<Charge>();
    var refused = new LinkedHashMap<Bill, Long>();
    for (var bill : bills.values()) {
      long price =
          bill.charges().stream()
              .filter(charge -> !paid.contains(charge))
              .mapToLong(charge -> charge.price(network))
              .sum();
      if (price <= left) {
        left -= price;
        paid.addAll(bill.charges());
      } else {
        refused.put(bill, price);
      }
    }
    return excesses(refused);
  }

  private static List<Pair<UUID, Excess>> excesses(Map<Bill, Long> refused) {
    var first = new HashMap<Object, Bill>();
    var higher = Comparator.comparingInt((Bill bill) -> bill.cover().orElseThrow().priority());
    for (var bill : refused.keySet()) {
      bill.cover()
          .ifPresent(cover -> first.merge(cover.packets(), bill, BinaryOperator.maxBy(higher)));
    }
    var pairs = new ArrayList<Pair<UUID, Excess>>();
    refused.forEach(
        (bill, price) -> {
          var fallback =
              bill.cover()
                  .map(cover -> first.get(cover.packets()))
                  .map(decider -> decider.equals(bill) ? Fallback.PORTS : Fallback.NOTHING)
                  .orElse(Fallback.CONDITIONS);
          pairs.add(new Pair<>(bill.row().uuid(), new Excess(bill.row().kind(), price, fallback)));
        });
    return pairs;
  }
}
