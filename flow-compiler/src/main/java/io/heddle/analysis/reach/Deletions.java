package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.Cause;
import io.heddle.framework.topology.Routing;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import java.util.List;

/** Checks guards that limit how many rows a commit deletes. They need no model of the network. */
final class Deletions {
  private Deletions() {}

  /**
   * @param changes those of the commit, with the rows that it deletes together with their owners
   */
  static GuardResult judge(Guard guard, List<Change> changes) {
    var result = GuardText.result(guard);
    var kinds =
        Schema.rows().kinds().stream()
            .filter(
                kind ->
                    !kind.observed()
                        && kind.type() != Guard.class
                        && isNamed(kind, guard.getRows()))
            .toList();
    if (kinds.isEmpty()) {
      return result
          .setVerdict(Verdict.NOT_DECIDED)
          .setReason("rows is no kind of row that can be counted; set one such as Acl")
          .build();
    }
    if (!(guard.getFrom() + guard.getTo() + guard.getMatch()).isEmpty()
        || guard.getViaCount() > 0) {
      return result
          .setVerdict(Verdict.NOT_DECIDED)
          .setReason("from, to, match and via are only for guards about packets; remove them")
          .build();
    }
    var deleted =
        changes.stream()
            .filter(change -> change.after().isEmpty() && kinds.contains(change.kind()))
            .toList();
    if (deleted.size() <= Integer.toUnsignedLong(guard.getLimit())) {
      return result.setVerdict(Verdict.HOLDS).build();
    }
    var first =
        deleted.stream()
            .map(change -> change.before().orElseThrow())
            .min(Routing.FIRST)
            .orElseThrow();
    return result
        .setVerdict(Verdict.BROKEN)
        .setReason("the commit deletes " + deleted.size() + ", such as " + Cause.name(first))
        .setRow(Cause.id(new RowIdentity(first.kind(), first.uuid())))
        .build();
  }

  private static boolean isNamed(Kind kind, String name) {
    return name.isEmpty()
        || kind.name().equalsIgnoreCase(name)
        || kind.options().getOvnTable().equalsIgnoreCase(name);
  }
}
