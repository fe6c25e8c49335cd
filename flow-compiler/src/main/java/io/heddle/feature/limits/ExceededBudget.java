package io.heddle.feature.limits;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.MirrorRule;
import io.heddle.v1.Nat;
import io.heddle.v1.NbGlobal;
import java.util.List;
import java.util.UUID;

/** Reports the rows beyond the network's {@link Budget}. Their own features leave them out. */
public final class ExceededBudget implements Feature {
  private static final String BEYOND =
      "needs about %d flows, but older rows leave less of the network's budget; give it shorter"
          + " lists or fewer switches and groups, or raise HEDDLE_HEAP and options:%s of NB_Global"
          + " (see limits.md); until then it %s";

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Budget.BEYOND), ExceededBudget::reportRow),
        Rule.forEach(new Domain.Once(), ExceededBudget::warn),
        Rule.forEach(
            Domain.rows(NbGlobal.class, row -> row.containsOptions(Budget.OPTION)),
            ExceededBudget::reportOption));
  }

  private static void reportRow(UUID uuid, Reads network, Emission.Sink out) {
    var excess = network.related(Budget.BEYOND, uuid).iterator().next();
    var row = network.row(excess.kind(), uuid).orElseThrow();
    var name = row.name().isEmpty() ? uuid.toString() : row.name();
    var effect =
        switch (row.value()) {
          case LoadBalancer _ -> "offers no service";
          case Nat _ -> "translates nothing, and its logical addresses cannot leave the router";
          case MirrorRule _ -> "has no effect";
          default -> "allows nothing, and drops all packets that it could restrict";
        };
    out.problem(
        excess.kind().name(), name, BEYOND.formatted(excess.flows(), Budget.OPTION, effect));
  }

  private static void warn(Domain.Once all, Reads network, Emission.Sink out) {
    if (Budget.isNearlySpent(network)) {
      out.problem(
          Impact.NOTICE,
          "NbGlobal",
          Budget.OPTION,
          "costly rules and load balancers have used most of the budget of flows, beyond which the newest fail; raise HEDDLE_HEAP and options:%s (see sizing.md)"
              .formatted(Budget.OPTION));
    }
  }

  private static void reportOption(UUID uuid, Reads network, Emission.Sink out) {
    if (Budget.configured(network).isEmpty()) {
      out.problem(
          Impact.NOTICE,
          "NbGlobal",
          uuid.toString(),
          "options:%s has no effect; set a positive number of flows".formatted(Budget.OPTION));
    }
  }
}
