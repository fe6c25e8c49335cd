package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.heddle.model.store.Edit;
import io.heddle.v1.AddressSet;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SalvageTest extends ThreeMembers {
  @Test
  void aCommandIsNotAppliedAgainAfterItsFirstEntryWasCompacted() {
    cluster = new SimulatedCluster(1, 3);
    cluster.watcher = member -> {};
    leader = cluster.found().leader();
    put(cluster.follower(0), "a", "::1");
    long place = last(leader);
    var first = assertInstanceOf(CommandEntry.class, entry(place));
    put(leader, "a", "::2");
    while (leader.log().firstIndex() <= place) {
      put(leader, "b" + last(leader), "::3");
      cluster.pass(100);
    }
    cluster.snapshotPause = Duration.ofMinutes(1);
    cluster.pass(3_000);

    // A leader does so if a command arrives again before it is applied.
    leader.raft().getThreadContext().execute(() -> leader.raft().getLogWriter().append(first));
    cluster.pass(100);

    var rows = cluster.await(leader.loop.supply(() -> MixedCommits.salvage(leader)));
    assertEquals(
        List.of(addresses("a", "::2")),
        rows.values(AddressSet.class).filter(set -> set.getName().equals("a")).toList());
    assertEquals(revision(leader), rows.revision());
  }

  private void put(MemberProcess member, String name, String address) {
    var transaction = Edit.transaction(Edit.put(addresses(name, address)));
    cluster.await(member.ask(store -> store.commit(transaction)));
  }

  private static AddressSet addresses(String name, String address) {
    return AddressSet.newBuilder().setName(name).addAddresses(address).build();
  }

  private RaftLogEntry entry(long place) {
    return cluster.await(
        leader.loop.supply(
            () -> {
              try (var reader = leader.raft().getLog().openReader(place)) {
                return reader.next().entry();
              }
            }));
  }
}
