package io.heddle.kubernetes;

import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.IsolatingAcls;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.model.observation.PolicyIsolation;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Replaces the isolating ACLs of single policies with the shared ones, once the format version
 * allows it. The former ACLs stay until hosts have long had the new flows. A switch that changed
 * both at once would drop nothing of what it was just tracking.
 */
final class IsolationUpgrade {
  static final Duration OVERLAP = Duration.ofMinutes(1);

  private final Clock clock;
  private IsolatingAcls stage = IsolatingAcls.OWN;

  /** Since when all pods are in their groups. */
  private Optional<Instant> joined = Optional.empty();

  IsolationUpgrade(Clock clock) {
    this.clock = clock;
  }

  IsolatingAcls stage(Snapshot snapshot) {
    if (stage == IsolatingAcls.OWN && FormatVersion.of(snapshot) >= FormatVersion.VERSION) {
      boolean old = snapshot.rows(Acl.class).values().stream().anyMatch(IsolationUpgrade::isOwn);
      stage = old ? IsolatingAcls.BOTH : IsolatingAcls.SHARED;
    } else if (joined.filter(time -> time.plus(OVERLAP).isBefore(clock.instant())).isPresent()) {
      stage = IsolatingAcls.SHARED;
    }
    return stage;
  }

  /** Notes that the rows of the last {@link #stage} are written, except those that were refused. */
  void written(boolean lacksPorts) {
    joined =
        stage == IsolatingAcls.BOTH && !lacksPorts
            ? joined.or(() -> Optional.of(clock.instant()))
            : Optional.empty();
  }

  private static boolean isOwn(Row row) {
    var acl = row.as(Acl.class);
    return acl.getPriority() == Acls.ISOLATES
        && acl.getTier() == Policy.Tier.NAMESPACE.number()
        && OwnedRows.isOwned(row)
        && PolicyIsolation.of(row).isEmpty();
  }
}
