package io.heddle.it;

import io.heddle.analysis.trace.Trace;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.packets.TestScene;
import java.util.List;

/**
 * Platforms write rules that are equally specific and allow the same packet. Their flows then
 * differ only in the number of the rule, and either may win.
 */
public final class OverlappingRules implements TestScene.Witness {
  private static final Bits REFUSED = Bits.ones(Integer.SIZE);

  @Override
  public boolean isHarmless(Trace.Looked ambiguous) {
    var hit = ambiguous.hit().orElseThrow();
    return allows(hit.actions())
        && ambiguous.conflicts().stream()
            .allMatch(flow -> allows(flow.actions()) && flow.next().equals(hit.next()));
  }

  private static boolean allows(List<Action> actions) {
    return actions.size() == 1
        && actions.get(0) instanceof Action.Load rule
        && (rule.field() == Field.RULE || rule.field() == Field.RULE_OUT)
        && !rule.value().equals(REFUSED);
  }
}
