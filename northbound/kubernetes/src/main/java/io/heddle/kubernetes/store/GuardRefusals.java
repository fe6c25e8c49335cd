package io.heddle.kubernetes.store;

import io.heddle.kubernetes.store.RowDifference.Step;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the steps for which guards have refused a transaction. */
final class GuardRefusals {
  private GuardRefusals() {}

  /**
   * Returns the steps to set aside, each with the reason. Empty if the batch must be split to find
   * them.
   *
   * @param pending the batch and all steps after it
   */
  static Map<Step, String> culprits(
      Outcome.Refused refusal, List<Step> batch, Collection<Step> pending, Snapshot snapshot) {
    var culprits = new HashMap<Step, String>();
    for (var guard : refusal.guards()) {
      // All deletions wait together, because smaller transactions would evade the limit.
      var steps =
          limitsDeletions(guard, snapshot)
              ? pending.stream().filter(step -> step.operation().hasDelete())
              : batch.stream()
                  .filter(step -> step.uuid().toString().equals(guard.getRow().getUuid()));
      steps.forEach(step -> culprits.put(step, reason(guard)));
    }
    return culprits.isEmpty() && batch.size() == 1
        ? Map.of(batch.get(0), reason(refusal.guards().get(0)))
        : culprits;
  }

  private static boolean limitsDeletions(GuardResult guard, Snapshot snapshot) {
    return snapshot
        .values(Guard.class)
        .anyMatch(
            row ->
                row.getName().equals(guard.getGuard()) && row.getRule().equals("deletes-at-most"));
  }

  private static String reason(GuardResult guard) {
    return "guard %s (%s) refuses the change: %s; change the object or the guard"
        .formatted(guard.getGuard(), guard.getStatement(), guard.getReason());
  }
}
