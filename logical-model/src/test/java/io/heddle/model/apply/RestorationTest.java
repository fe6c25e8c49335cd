package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.heddle.model.FirstRows;
import io.heddle.model.TestRows;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.Capture;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Controller;
import io.heddle.v1.Division;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup replaces all rows except those that describe the running cluster. */
class RestorationTest {
  private static final List<Class<? extends Message>> OF_THE_CLUSTER =
      List.of(Controller.class, Division.class, ClusterVersion.class);

  private final TestRows backup = new TestRows();
  private final TestRows running = new TestRows();

  /** Writes the rows that members write when they start. */
  private static void run(TestRows cluster, int version, Map<String, String> members) {
    members.forEach(
        (name, incarnation) ->
            cluster.observe(
                Edit.put(
                    Controller.newBuilder().setName(name).setIncarnation(incarnation).build())));
    var shares = members.keySet().stream().collect(Collectors.toMap(name -> name, name -> 100));
    cluster.observe(Edit.put(Division.newBuilder().putAllShares(shares).build()));
    cluster.observe(FirstRows.format(version));
  }

  private static byte[] file(Snapshot snapshot) throws IOException {
    var file = new ByteArrayOutputStream();
    SnapshotFile.write(snapshot, file);
    return file.toByteArray();
  }

  private static long restore(TestRows store, byte[] file) {
    var origin = Origin.newBuilder().setTime(Timestamp.newBuilder().setSeconds(1_800_000_000));
    return store.commit(Restoration.of(file).toBuilder().setOrigin(origin).build()).getRevision();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void theRevisionJumpsOnlyInAnotherCluster(int commits) throws IOException {
    run(backup, FormatVersion.VERSION, Map.of());
    run(running, FormatVersion.VERSION, Map.of());
    backup.commit(Edit.put(TestRows.sw("blue")));
    var file = file(backup.snapshot);
    for (int i = 0; i < commits; i++) {
      running.commit(Edit.put(TestRows.sw("other" + i)));
    }
    long lost = backup.commit(Edit.put(TestRows.sw("lost"))).getRevision();

    assertEquals(lost + 1, restore(backup, file));
    assertEquals(1_800_000_000_000_000L, restore(running, file));
    assertEquals(1_800_000_000_000_001L, restore(running, file));
  }

  @Test
  void aNewClusterDoesNotInheritACapture() throws IOException {
    run(backup, FormatVersion.VERSION, Map.of());
    run(running, FormatVersion.VERSION, Map.of());
    var port = new UUID(1, 1);
    var capture = new UUID(2, 2);
    var row = LogicalSwitchPort.newBuilder().setName("vm").setLogicalSwitch("blue");
    backup.commit(Edit.put(TestRows.sw("blue")), Edit.put(port, row.build()));
    backup.observe(
        Edit.put(capture, Capture.newBuilder().setCaptureKey(1).build()),
        Edit.update(port, row.setCapture(capture.toString()).build(), "capture"));

    restore(running, file(backup.snapshot));

    assertEquals(Set.of(), values(running.snapshot, Capture.class));
    assertEquals(
        "", running.snapshot.get(LogicalSwitchPort.class, port).orElseThrow().getCapture());
  }

  private static Set<Message> values(Snapshot snapshot, Class<? extends Message> type) {
    return snapshot.rows(type).values().stream().map(Row::value).collect(Collectors.toSet());
  }

  /** The backup is older than the running cluster, or has a later revision. */
  @ParameterizedTest
  @ValueSource(ints = {0, 50})
  void restoresRowsExceptThoseOfTheRunningCluster(int farther) throws IOException {
    run(backup, FormatVersion.OLDEST, Map.of("m1", "before", "gone", "before"));
    IntStream.range(0, farther)
        .forEach(
            i ->
                backup.commit(
                    Edit.put(TestRows.sw("s").toBuilder().putExternalIds("n", "" + i).build())));
    backup.commit(Edit.put(TestRows.sw("saved")));
    run(running, FormatVersion.VERSION, Map.of("m1", "now", "m2", "now", "m3", "now"));
    running.commit(Edit.put(TestRows.sw("later")));
    var before = running.snapshot;

    running.commit(Restoration.of(file(backup.snapshot)));

    var after = running.snapshot;
    assertEquals(values(backup.snapshot, LogicalSwitch.class), values(after, LogicalSwitch.class));
    assertTrue(after.revision() > Math.max(before.revision(), backup.snapshot.revision()));
    for (var type : OF_THE_CLUSTER) {
      assertEquals(values(before, type), values(after, type));
      assertEquals(before.rows(type).keySet(), after.rows(type).keySet());
    }
    assertEquals(FormatVersion.VERSION, FormatVersion.of(after));
    var gone = Schema.rows().kind(Controller.class);
    assertTrue(after.named(gone, "gone").isEmpty());
    // Switches refuse old epochs, and the backup's switches may have seen a later one than this
    // cluster.
    long seen = Ownership.of(backup.snapshot, "m1", false).epoch();
    assertTrue(Ownership.of(after, "m1", false).epoch() > seen);
    assertTrue(
        Ownership.of(after, "m1", false).epoch() > Ownership.of(before, "m1", false).epoch());
    var loaded = SnapshotFile.read(new ByteArrayInputStream(file(after)));
    assertEquals(loaded.allIndexes(), after.allIndexes());
  }

  /**
   * Request IDs belong to one cluster. In another, the same ID may have been used for another
   * request.
   */
  @Test
  void keepsReceiptsOfThisClusterAndDropsThoseOfTheBackup() throws IOException {
    backup.commit(once("elsewhere", "saved"));
    backup.commit(once("both", "saved too"));
    running.commit(once("both", "gone"));
    var here = running.commit(once("here", "gone too"));

    running.commit(Restoration.of(file(backup.snapshot)));

    var restored = running.snapshot;
    assertEquals(here, running.commit(once("here", "gone too")));
    assertEquals(2, running.commit(once("both", "gone")).getRevision());
    assertSame(restored, running.snapshot, "nothing was done twice");
    long next = restored.revision() + 1;
    assertEquals(next, running.commit(once("elsewhere", "new")).getRevision());
    var loaded = SnapshotFile.read(new ByteArrayInputStream(file(running.snapshot)));
    assertEquals(running.snapshot.receipts.byRequest(), loaded.receipts.byRequest());
  }

  private static Transaction once(String request, String sw) {
    return Edit.transaction(Edit.put(TestRows.sw(sw))).toBuilder().setRequestId(request).build();
  }
}
