package io.heddle.northbound.raft.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.apply.Restoration;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.RaftStoreTest;
import io.heddle.northbound.raft.TestCluster;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members take transactions that need several log entries. */
@Timeout(300)
class LargeTransactionIT {
  @TempDir Path data;

  /** About 10 MB. */
  private static Transaction large() {
    var row = LogicalSwitch.newBuilder();
    IntStream.range(0, 1000).forEach(i -> row.putExternalIds("key" + i, "x".repeat(250)));
    return Edit.transaction(
        IntStream.range(0, 40).mapToObj(i -> Edit.put(row.setName("s" + i).build())).toList());
  }

  @Test
  void largeTransactionSurvivesARestartAndReachesOtherMembers() throws Exception {
    assertTrue(large().getSerializedSize() > 2 * RaftLimits.PART_BYTES);
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      var outcomes = new ArrayList<Outcome>();
      var committing = members.store("m1").commit(large());
      var beside = members.store("m2").commit(RaftStoreTest.put("beside"));
      outcomes.add(committing.get());
      outcomes.add(beside.get());
      outcomes.forEach(outcome -> assertInstanceOf(Outcome.Committed.class, outcome));
      members.awaitRevision(3);
      var rows = members.store("m1").snapshot().rows(LogicalSwitch.class);
      assertEquals(41, rows.size());
      assertEquals(rows, members.store("m2").snapshot().rows(LogicalSwitch.class));
      var backup = incompressible();
      var restoration = Restoration.of(file(backup));
      assertTrue(restoration.getSerializedSize() > RaftLimits.PART_BYTES);
      assertInstanceOf(Outcome.Committed.class, members.store("m2").commit(restoration).get());
      members.awaitRevision(4);
      var restored = backup.rows(LogicalSwitch.class);
      members.close("m3");
      members.open("m3");
      members.awaitRevision(4);
      for (var store : members.stores.values()) {
        assertEquals(restored, store.snapshot().rows(LogicalSwitch.class));
      }
    }
  }

  /** A snapshot that exceeds the size of one part even when compressed. */
  private static Snapshot incompressible() {
    var random = new Random(1);
    var row = LogicalSwitch.newBuilder();
    var snapshot = FirstRows.NEW_STORE;
    for (int i = 0; i < 60; i++) {
      row.setName("restored" + i);
      for (int key = 0; key < 1_000; key++) {
        var value = new byte[75];
        random.nextBytes(value);
        row.putExternalIds("key" + key, Base64.getEncoder().encodeToString(value));
      }
      var put = Edit.transaction(Edit.put(row.build()));
      snapshot = StateMachine.apply(snapshot, put).snapshot();
    }
    return snapshot;
  }

  private static byte[] file(Snapshot snapshot) throws IOException {
    var file = new ByteArrayOutputStream();
    SnapshotFile.write(snapshot, file);
    return file.toByteArray();
  }
}
