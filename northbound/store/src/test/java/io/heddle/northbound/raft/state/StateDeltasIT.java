package io.heddle.northbound.raft.state;

import static io.heddle.northbound.raft.RaftStoreTest.committed;
import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.TestCluster;
import io.heddle.v1.LogicalSwitch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members apply the results that another one has computed. */
@Timeout(300)
class StateDeltasIT {
  @TempDir Path folder;

  /** In the leader's log each name appears a second time, in the state delta. */
  @Test
  void stateDeltasGiveEqualMembers() throws Exception {
    try (var members = new TestCluster(folder)) {
      members.open("m1", "m2", "m3");
      var leader = members.view("m1").leader().orElseThrow();
      committed(members.store(leader).commit(put("by-the-leader")));
      var follower = members.store(leader.equals("m1") ? "m2" : "m1");
      committed(follower.commit(put("by-a-follower")));
      committed(follower.commit(put("a-fact").toBuilder().setObservation(true).build()));
      var outcomes = new ArrayList<CompletableFuture<Outcome>>();
      for (int i = 0; i < 200; i++) {
        for (var member : members.stores.entrySet()) {
          var name = member.getKey() + "-" + i % 50;
          var edit =
              i % 4 == 3
                  ? Edit.transaction(Edit.delete(LogicalSwitch.class, name))
                  : put(name).toBuilder().setRequestId(name + "/" + i).build();
          outcomes.add(member.getValue().commit(edit));
        }
      }
      for (var outcome : outcomes) {
        outcome.get();
      }
      var last = committed(members.store(leader).commit(put("last"))).receipt().getRevision();
      members.awaitRevision(last);
      var all = new TreeMap<String, String>();
      members.stores.forEach((name, store) -> all.put(name, rows(store)));
      assertEquals(1, all.values().stream().distinct().count(), () -> "" + all);
      assertEquals(1, count(folder.resolve(leader), "a-fact"));
      assertEquals(2, count(folder.resolve(leader), "by-a-follower"));
      assertEquals(2, count(folder.resolve(leader), "by-the-leader"));
    }
  }

  private static String rows(RaftStore store) {
    return store.snapshot().rows(LogicalSwitch.class).values().stream()
        .map(row -> row.name() + row.uuid() + row.version() + row.created() + row.value())
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  private static long count(Path member, String name) throws IOException {
    long count = 0;
    try (var files = Files.walk(member)) {
      for (var log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
        var text = new String(Files.readAllBytes(log), StandardCharsets.ISO_8859_1);
        count += Pattern.compile(name, Pattern.LITERAL).matcher(text).results().count();
      }
    }
    return count;
  }
}
