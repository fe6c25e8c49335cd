package io.heddle.northbound.ovsdb;

import static io.heddle.northbound.ovsdb.MonitorResumeTest.NOTHING;
import static io.heddle.northbound.ovsdb.MonitorResumeTest.addSwitch;
import static io.heddle.northbound.ovsdb.MonitorResumeTest.assertResumed;
import static io.heddle.northbound.ovsdb.MonitorResumeTest.peer;
import static io.heddle.northbound.ovsdb.MonitorResumeTest.serve;
import static io.heddle.northbound.ovsdb.MonitorResumeTest.since;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.heddle.northbound.raft.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client resumes its monitor with another member. The members elect their leader in real time.
 */
@Timeout(300)
class MonitorResumeIT {
  private static final String SERVER =
      "[\"_Server\",\"s\",{\"Database\":[{\"where\":[[\"name\",\"==\",\"OVN_Northbound\"]]}]}]";

  @TempDir Path data;

  /** The row of the northbound database in {@code _Server}. */
  private static JsonObject server(JsonClient peer) throws IOException {
    var tables = peer.result("monitor_cond", SERVER).getAsJsonObject();
    var rows = tables.getAsJsonObject("Database").entrySet();
    return rows.iterator().next().getValue().getAsJsonObject().getAsJsonObject("initial");
  }

  private static boolean leads(JsonObject row) {
    return row.has("leader") && row.get("leader").getAsBoolean();
  }

  /** Reads messages until one contains a matching change of that row. */
  private static JsonObject await(JsonClient peer, Predicate<JsonObject> expected)
      throws IOException {
    while (true) {
      var message = peer.read();
      if (message.has("method") && message.get("method").getAsString().equals("update2")) {
        var table =
            message.getAsJsonArray("params").get(1).getAsJsonObject().getAsJsonObject("Database");
        var row = table.entrySet().iterator().next().getValue().getAsJsonObject();
        if (expected.test(row.getAsJsonObject("modify"))) {
          return row.getAsJsonObject("modify");
        }
      }
    }
  }

  @Test
  void monitorResumesAtAnotherMember() throws Exception {
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      members.await(view -> view.leader().isPresent() && view.live().size() == 3);
      var leader = members.view("m1").leader().orElseThrow();
      var staying = new ArrayList<>(List.of("m1", "m2", "m3"));
      staying.remove(leader);
      var led = serve(members.store(leader));
      try (var one = serve(members.store(staying.get(0)));
          var two = serve(members.store(staying.get(1)));
          var toLeader = peer(led);
          var toOne = peer(one);
          var toTwo = peer(two)) {
        // A follower executes transactions too, and applies them before it answers.
        addSwitch(toOne, "a");
        var last = since(toOne, NOTHING).get(1).getAsString();
        addSwitch(toTwo, "b");
        try (var again = peer(led)) {
          assertResumed(since(again, last), "b");
        }
        members.awaitRevision(3);
        var rows = List.of(server(toLeader), server(toOne), server(toTwo));
        assertEquals(
            List.of(true, false, false), rows.stream().map(MonitorResumeIT::leads).toList());
        for (var row : rows) {
          assertEquals("clustered", row.get("model").getAsString());
          assertTrue(row.get("connected").getAsBoolean());
          assertEquals(rows.get(0).get("cid"), row.get("cid"));
          assertTrue(row.get("index").getAsLong() >= 2, row.toString());
        }
        assertEquals(3, rows.stream().map(row -> row.get("sid")).distinct().count());

        led.close();
        members.close(leader);
        members.await(view -> view.leader().filter(l -> !l.equals(leader)).isPresent());
        var next = members.view(staying.get(0)).leader().orElseThrow();
        boolean first = next.equals(staying.get(0));
        await(
            first ? toOne : toTwo,
            change -> {
              assertFalse(change.has("connected"), "an election is no reason to leave");
              return leads(change);
            });
        addSwitch(first ? toTwo : toOne, "c");
        try (var again = peer(first ? two : one)) {
          assertResumed(since(again, last), "b", "c");
        }

        // The last remaining member reports that it is not connected.
        members.close(staying.get(1));
        await(toOne, change -> change.has("connected") && !change.get("connected").getAsBoolean());
      }
    }
  }
}
