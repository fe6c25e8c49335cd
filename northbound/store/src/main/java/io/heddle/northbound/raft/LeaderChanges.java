package io.heddle.northbound.raft;

import io.heddle.model.cluster.Membership;
import io.heddle.northbound.raft.server.RaftNode;
import java.util.Optional;

/**
 * Fails pending operations when this member loses the majority or another leader is elected. The
 * previous leader may never reply, so callers would wait for the commit timeout. Their transactions
 * may still be committed.
 */
final class LeaderChanges {
  private final RaftNode node;

  /** The last view that had a leader. */
  private Optional<Membership.View> lastLed = Optional.empty();

  LeaderChanges(RaftNode node) {
    this.node = node;
  }

  synchronized void follow() {
    lastLed =
        Optional.of(node.members().subscribe(this::viewChanged).from())
            .filter(view -> view.leader().isPresent());
  }

  private synchronized void viewChanged(Membership.View view) {
    if (!view.majority()) {
      node.abandon(node.members().lacking().orElse("the majority of the members is lost"));
    } else if (view.leader().isPresent()) {
      lastLed
          .filter(before -> hasNewLeader(before, view))
          .ifPresent(before -> node.abandon(view.leader().get() + " is the leader now"));
      lastLed = Optional.of(view);
    }
  }

  /**
   * Whether there was an election. If a leader was only silent for a moment, its pending requests
   * continue.
   */
  private static boolean hasNewLeader(Membership.View before, Membership.View now) {
    return before.term() != now.term() || !before.leader().equals(now.leader());
  }
}
