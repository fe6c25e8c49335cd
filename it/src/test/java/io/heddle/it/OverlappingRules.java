package io.heddle.it;

import io.heddle.analysis.trace.Trace;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.packets.TestScene;
import java.util.List;
import java.util.Set;

/**
 * Platforms write rules that are equally specific and allow the same packet. Their flows then
 * differ only in the number of the rule, and either may win.
 */
public final class OverlappingRules implements TestScene.Witness {
  private static final Set<Punt> LOGS = Set.of(Punt.LOGGED_ENTERING, Punt.LOGGED_LEAVING);
  private static final Bits REFUSED = Bits.ones(Integer.SIZE);

  @Override
  public boolean isHarmless(Trace.Looked ambiguous) {
    var hit = ambiguous.hit().orElseThrow();
    return allows(hit.actions())
        && ambiguous.conflicts().stream()
            .allMatch(flow -> allows(flow.actions()) && flow.next().equals(hit.next()));
  }

  /** Either rule may be the one that logs. */
  private static boolean allows(List<Action> all) {
    var actions =
        all.stream()
            .filter(action -> !(action instanceof Action.Punt punt && LOGS.contains(punt.reason())))
            .toList();
    return actions.size() == 1
        && actions.get(0) instanceof Action.Load rule
        && (rule.field() == Field.RULE || rule.field() == Field.RULE_OUT)
        && !rule.value().equals(REFUSED);
  }
}
