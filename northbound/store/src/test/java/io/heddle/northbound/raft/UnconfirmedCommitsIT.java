package io.heddle.northbound.raft;

import static io.heddle.model.Eventually.eventually;
import static io.heddle.northbound.raft.ReplicatedHistoryTest.commit;
import static io.heddle.northbound.raft.ReplicatedHistoryTest.has;
import static io.heddle.northbound.raft.ReplicatedHistoryTest.history;
import static io.heddle.northbound.raft.ReplicatedHistoryTest.overdue;
import static io.heddle.northbound.raft.ReplicatedHistoryTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.problem.Problems;
import io.heddle.northbound.writer.OverdueCommits;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Transaction;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Unconfirmed commits outlast the loss of the leader. */
@Timeout(180)
class UnconfirmedCommitsIT {
  @TempDir Path data;

  @Test
  void nextLeaderRollsBackWhatWasNotConfirmed() throws Exception {
    var timers = new ArrayList<OverdueCommits>();
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      var leader = members.await("m1", view -> view.leader().isPresent()).leader().orElseThrow();
      var first = members.store(leader);
      long kept = commit(first, overdue("kept")).getRevision();
      long lost = commit(first, overdue("lost")).getRevision();
      commit(
          first, put("later", "").toBuilder().setConfirmWithinSeconds(Integer.MAX_VALUE).build());
      members.awaitRevision(
          commit(first, Transaction.newBuilder().setConfirm(kept).build()).getRevision());
      var before = history(first);
      members.stores.values().forEach(store -> assertEquals(before, history(store)));

      members.close(leader);
      members
          .stores
          .values()
          .forEach(
              store ->
                  timers.add(
                      new OverdueCommits(
                          store, store.membership(), new Problems(), Scheduler.system())));
      for (var store : members.stores.values()) {
        eventually("the rollback", () -> !has(store, "lost"));
        assertTrue(has(store, "kept") && has(store, "later"));
        assertEquals(lost, history(store).get(0).getUndoes());
        assertEquals("timer", history(store).get(0).getOrigin().getDoor());
      }
    } finally {
      timers.forEach(OverdueCommits::close);
    }
  }
}
