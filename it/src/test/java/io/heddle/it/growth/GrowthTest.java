package io.heddle.it.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.budget.Budget;
import io.heddle.it.growth.Inputs.Input;
import io.heddle.it.growth.Inputs.Product;
import io.heddle.model.Thorough;
import io.heddle.model.store.Edit;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Grows each of two {@link Inputs} tenfold, and judges the costs at the four sizes. It counts
 * {@link Work} and {@link Retained} memory, never time. {@code -Dgrowth.inputs=REGEX} selects pairs
 * and prints their costs.
 */
@Thorough
class GrowthTest {
  private static final int GROWTH = 10;

  /** Larger trees are deeper, and a change copies a path. */
  private static final int DEPTH = 2;

  /** The share of a cost in the largest network that may come from the product of the inputs. */
  private static final double PRODUCT = 0.3;

  /** Bytes of work that no judgement depends on, such as those of a table that grows. */
  private static final long NOISE = 100_000;

  /** The same for one change in the sessions, which cost far less than the other parts. */
  private static final long SESSION_NOISE = 2_000;

  /** Bytes of work for each element of a row that the store parses and checks. */
  private static final long PARSED = 4_000;

  /** The most memory for a flow that the budget counts. */
  private static final long BYTES_OF_FLOW = 1_000;

  /** A known product: the model of plans lists the VIPs of a group for each of its routers. */
  private static final String KNOWN = "VIPs and routers with their group: plan, the first bytes";

  private static final String BILLED = "billed";

  private static final String SELECTED = System.getProperty("growth.inputs", "");

  /** One cost with few of both inputs, with many of the first, of the second, and of both. */
  private record Cost(String name, long few, long first, long second, long both) {
    /** The part of the last cost that is no sum of costs for each input. */
    long product() {
      return both - first - second + few;
    }

    Cost turned() {
      return new Cost(name, few, /* first= */ second, /* second= */ first, both);
    }
  }

  private final List<String> faults = new ArrayList<>();

  static Stream<Inputs> pairs() {
    return Inputs.ALL.stream().filter(one -> one.toString().matches(".*(" + SELECTED + ").*"));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void noCostGrowsWithAProductThatSwitchesDoNotNeed(Inputs inputs) {
    int first = inputs.first().few();
    int second = inputs.second().few();
    // The first run loads classes.
    measure(inputs, first, second);
    var few = measure(inputs, first, second);
    var manyFirst = measure(inputs, GROWTH * first, second);
    var manySecond = measure(inputs, first, GROWTH * second);
    var both = measure(inputs, GROWTH * first, GROWTH * second);
    for (var name : few.keySet()) {
      var cost =
          new Cost(name, few.get(name), manyFirst.get(name), manySecond.get(name), both.get(name));
      if (!SELECTED.isEmpty()) {
        System.out.println(inputs + ": " + cost);
      }
      judge(inputs, cost, both.get(BILLED));
    }
    assertEquals("", String.join("\n", faults), inputs::toString);
  }

  private static Map<String, Long> measure(Inputs inputs, int first, int second) {
    var costs = new TreeMap<String, Long>();
    BiConsumer<String, Map<?, Long>> least =
        (name, parts) ->
            parts.forEach((part, cost) -> costs.merge(name + " " + part, cost, Math::min));
    var rows = inputs.rows().of(first, second);
    // Any thread may have to grow a table of the JVM, which all tests share. That happens once.
    least.accept("load", new GrownNetwork().become(rows));
    var network = new GrownNetwork();
    long memory = network.memory();
    long flows = network.flows();
    least.accept("load", network.become(rows));
    assertEquals(List.of(), network.problems());
    costs.put("memory", network.memory() - memory);
    costs.put("flows", network.flows() - flows);
    // The first time, a table may have to grow.
    for (int round = 0; round < 2; round++) {
      least.accept("first added", network.become(inputs.rows().of(first + 1, second)));
      least.accept("first deleted", network.become(rows));
      least.accept("second added", network.become(inputs.rows().of(first, second + 1)));
      least.accept("second deleted", network.become(rows));
    }
    least.accept("plan, the first", network.plan(5_000));
    least.accept("plan, a later", network.plan(5_001));
    costs.put(BILLED, inputs.product() == Product.MEMORY ? billed(network, rows) : 0);
    return costs;
  }

  /** The flows that the budget counts, as the problems of a network without any tell. */
  private static long billed(GrownNetwork network, List<Operation> rows) {
    var none = Edit.put(NbGlobal.newBuilder().putOptions(Budget.OPTION, "1").build());
    network.become(Stream.concat(rows.stream(), Stream.of(none)).toList());
    return network.problems().stream()
        .mapToLong(one -> Long.parseLong(one.message().replaceAll("needs about (\\d+) .*", "$1")))
        .sum();
  }

  private void judge(Inputs inputs, Cost cost, long billed) {
    var name = cost.name();
    boolean needed =
        inputs.product() != Product.NOTHING
            && name.matches(".*(COMPILER|SESSIONS)|plan, the first.*");
    if (name.equals("flows")) {
      boolean multiplies = cost.product() > PRODUCT * cost.both();
      check(multiplies == (inputs.product() != Product.NOTHING), "differ from the table", cost);
    } else if (name.equals("memory") && inputs.product() == Product.MEMORY) {
      check(cost.product() <= BYTES_OF_FLOW * billed, "exceeds " + billed + " billed flows", cost);
    } else if (KNOWN.equals(inputs + ": " + name)) {
      check(cost.product() > PRODUCT * cost.both(), "is no longer a known product", cost);
    } else if (name.startsWith("first")) {
      judgeChange(cost, inputs.first(), needed);
    } else if (name.startsWith("second")) {
      judgeChange(cost.turned(), inputs.second(), needed);
    } else if (!name.equals(BILLED)) {
      judgeWhole(cost, needed);
    }
  }

  /** A cost of the whole network is at most the sum of linear ones. */
  private void judgeWhole(Cost cost, boolean productNeeded) {
    long linear = DEPTH * GROWTH * cost.few() + NOISE;
    check(Math.max(cost.first(), cost.second()) <= linear, "grows faster than an input", cost);
    check(productNeeded || cost.product() <= PRODUCT * cost.both() + NOISE, "is a product", cost);
  }

  /** One element of the cost's first input costs the same among many. */
  private void judgeChange(Cost cost, Input changed, boolean productNeeded) {
    boolean parsed = cost.name().endsWith("STORE") && changed.carried() > 0;
    long row = (parsed ? PARSED : changed.carried()) * GROWTH * changed.few();
    long noise = cost.name().endsWith("SESSIONS") ? SESSION_NOISE : NOISE;
    long constant = DEPTH * cost.few() + noise + row;
    check(cost.first() <= constant, "grows with the other " + changed.name(), cost);
    long factor = productNeeded ? GROWTH : 1;
    check(
        Math.max(cost.second(), cost.both()) <= factor * constant,
        "grows with the other input",
        cost);
  }

  private void check(boolean holds, String fault, Cost cost) {
    if (!holds) {
      faults.add(cost + " " + fault);
    }
  }
}
