package io.heddle.feature.acl;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.RejectedPackets;
import io.heddle.framework.rule.RuleSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads from a flow what it does in the name of access rules. */
public final class Verdicts {
  /** What happens to the packets of a flow. */
  public enum Effect {
    ACCEPTS,
    DROPS,
    REJECTS
  }

  private static final Set<Table> TIERS =
      Stream.of(RuleSet.values())
          .flatMap(set -> Tables.tiers(set).stream())
          .collect(Collectors.toUnmodifiableSet());

  private Verdicts() {}

  /** Whether the table evaluates rules. */
  public static boolean decides(Table table) {
    return TIERS.contains(table);
  }

  /**
   * The effect of a flow in such a table. Empty if it is no verdict of a rule or for lack of one:
   * the flow passes packets to the next tier, or decides by their connection.
   */
  public static Optional<Effect> of(Flow flow, boolean leaving) {
    for (var action : flow.actions()) {
      if (action instanceof Action.Load load
          && load.field() == Tables.rule(leaving)
          && !load.value().isZero()) {
        return Optional.of(
            load.value().low() != Tables.REFUSED
                ? Effect.ACCEPTS
                : flow.actions().contains(RejectedPackets.copy(leaving))
                    ? Effect.REJECTS
                    : Effect.DROPS);
      }
    }
    return Optional.empty();
  }
}
