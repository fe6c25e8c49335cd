package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Rotation;
import io.heddle.model.Thorough;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Acknowledged commits survive kill -9 at any moment, and a repeated request is not applied twice.
 * {@code -Dheddle.kills=N} sets the number of kills.
 */
class KillTest {
  private static final int KILLS = Integer.getInteger("heddle.kills", 3);
  private static final long SEED = Rotation.seed("KillTest");
  private static final int IN_FLIGHT = 16;

  @TempDir Path data;

  private final Random random = new Random(SEED);
  private final Map<String, Long> acknowledged = new TreeMap<>();

  @Test
  @Thorough
  void acknowledgedCommitsAreAppliedExactlyOnce() throws Exception {
    for (int kill = 0; kill < KILLS; kill++) {
      int before = acknowledged.size();
      // One kill hits the process during its start, the others under load.
      commitUntilKilled("k" + kill, kill == 1 ? 0 : 1 + random.nextInt(500));
      assertTrue(kill == 1 || acknowledged.size() > before, "it was killed before it did anything");
    }
    try (var store = RaftStore.open(PatientSettings.alone(data))) {
      assertAllThereOnce(store.snapshot());
      long newest = store.snapshot().revision();
      long seen = newest - newest / 3;
      var since = store.lastCommits().between(seen, newest).orElseThrow();
      assertEquals(newest - seen, since.size());
      var again = new TreeMap<String, CompletableFuture<Outcome>>();
      acknowledged.keySet().forEach(r -> again.put(r, store.commit(CommitLoop.transaction(r))));
      for (var request : again.entrySet()) {
        long revision = RaftStoreTest.committed(request.getValue()).receipt().getRevision();
        assertEquals(acknowledged.get(request.getKey()), revision, request.getKey());
      }
      assertAllThereOnce(store.snapshot());
    }
  }

  private void commitUntilKilled(String prefix, int afterAcknowledgements) throws Exception {
    var process = CommitLoop.start(List.of(), data, prefix, IN_FLIGHT, Integer.MAX_VALUE);
    try (var lines =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      if (afterAcknowledgements == 0) {
        Thread.sleep(300 + random.nextInt(700));
      }
      int enough = acknowledged.size() + afterAcknowledgements;
      while (acknowledged.size() < enough) {
        assertTrue(take(lines), "it ended by itself");
      }
      // Killed through its handle, which keeps the output readable: acknowledgements printed before
      // the kill count too.
      process.toHandle().destroyForcibly();
      while (take(lines)) {}
    } finally {
      // After a failure, it would keep the output of the test run open for ever.
      process.destroyForcibly();
    }
    process.waitFor();
  }

  private boolean take(BufferedReader lines) throws IOException {
    var line = lines.readLine();
    if (line == null) {
      return false;
    }
    var words = line.split(" ", -1);
    assertFalse(words[0].equals("failed"), line);
    if (words[0].equals("ack") && words.length == 3) {
      acknowledged.put(words[1], Long.parseLong(words[2]));
    }
    return true;
  }

  private void assertAllThereOnce(Snapshot snapshot) {
    var count =
        snapshot.rows(LogicalSwitch.class).values().stream()
            .map(row -> row.as(LogicalSwitch.class).getExternalIdsOrThrow("request"))
            .collect(Collectors.groupingBy(request -> request, Collectors.counting()));
    count.forEach((request, times) -> assertEquals(1, times, request));
    var lost = acknowledged.keySet().stream().filter(r -> !count.containsKey(r)).toList();
    assertEquals(List.of(), lost);
  }
}
