package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SourceTree;
import io.heddle.model.apply.Restoration;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.upkeep.BackupSchedule;
import io.heddle.northbound.upkeep.SafetyBackups;
import io.heddle.northbound.writer.RollingUpgrade;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real store saves its rows before the steps that no rollback undoes. */
@Timeout(180)
class RestorePointsTest {
  private static final int PORTS = 20;

  @TempDir Path top;
  private final Problems problems = new Problems();
  private Path data;
  private Path folder;
  private SafetyBackups backups;

  @BeforeEach
  void start() {
    data = top.resolve("store");
    folder = top.resolve("backups");
    var schedule = new BackupSchedule(Duration.ofDays(1), folder, 7);
    backups = new SafetyBackups(schedule, "heddle", problems, Scheduler.system());
  }

  @AfterEach
  void stop() {
    backups.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 10})
  void anUpgradeLeavesTheRowsInTheOldFormat(int format) throws IOException {
    var old = release(format);
    try (var store = open()) {
      assertEquals(FormatVersion.VERSION, FormatVersion.of(store.snapshot()));
    }
    var saved = read(only("-r" + old.revision() + "-format" + format + ".backup"));
    assertEquals(format, FormatVersion.of(saved));
    assertEquals(old.allRows(), saved.allRows());
  }

  @Test
  void theFormatVersionWaitsForItsBackup() throws Exception {
    release(FormatVersion.OLDEST);
    Files.createFile(folder);
    try (var store = open();
        var _ =
            new RollingUpgrade(
                store, store.membership(), store.cluster(), backups, Scheduler.system())) {
      commit(store, Edit.observation(Edit.put(LogicalSwitch.newBuilder().setName("new").build())));
      assertEquals(FormatVersion.OLDEST, FormatVersion.of(store.snapshot()));
      assertProblem("the format version stays 10");

      Files.delete(folder);
      await(() -> FormatVersion.of(store.snapshot()) == FormatVersion.VERSION);
      await(() -> problems.list().isEmpty());
    }
    assertTrue(read(only("-format10.backup")).byName(LogicalSwitch.class, "new").isPresent());
  }

  @Test
  void anOlderStoreDoesNotOpenWithoutItsBackup() throws IOException {
    release(9);
    Files.createFile(folder);
    var refusal = assertThrows(StoreOpenException.class, this::open).getMessage();
    assertTrue(refusal.contains("stays 9") && refusal.contains(folder + " is no folder"), refusal);
    assertEquals(9, FormatVersion.of(StoppedStore.read(data)));
  }

  @Test
  void aDeletionThatEmptiesTheHistoryCanBeUndone() throws Exception {
    try (var store = open()) {
      long before = fill(store);
      assertTrue(Files.notExists(folder), "a new store and small commits need no backup");
      commit(store, Edit.transaction(Edit.delete(LogicalSwitch.class, "large")));
      assertTrue(store.snapshot().history.commit(before + 1).isEmpty());

      var file = only("-r" + before + "-before-large-commit.backup");
      commit(store, Restoration.of(Files.readAllBytes(file)));
      assertEquals(PORTS, store.snapshot().rows(LogicalSwitchPort.class).size());
    }
  }

  @Test
  void theRowsBeforeALargeCommitWaitForTheDisk() throws Exception {
    Files.createFile(folder);
    try (var store = open()) {
      long before = fill(store);
      commit(store, Edit.transaction(Edit.delete(LogicalSwitch.class, "large")));
      assertProblem("no rollback leads back to revision " + before);

      Files.delete(folder);
      await(() -> problems.list().isEmpty());
      var saved = read(only("-before-large-commit.backup"));
      assertEquals(PORTS, saved.rows(LogicalSwitchPort.class).size());
    }
  }

  private RaftStore open() {
    return RaftStore.open(PatientSettings.alone(data).withRestorePoints(backups));
  }

  private Snapshot release(int format) throws IOException {
    ReleasedStore.unpack(
        SourceTree.path("northbound/store/src/test/resources/released/" + format + ".zip"), data);
    return StoppedStore.read(data);
  }

  /** Adds a switch whose ports do not fit into the history together, and returns the revision. */
  private static long fill(RaftStore store) {
    commit(store, Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName("large").build())));
    for (int i = 0; i < PORTS; i++) {
      var port =
          LogicalSwitchPort.newBuilder()
              .setName("p" + i)
              .setLogicalSwitch("large")
              .putExternalIds("note", "x".repeat(900_000));
      commit(store, Edit.transaction(Edit.put(port.build())));
    }
    return store.snapshot().revision();
  }

  private static void commit(RaftStore store, Transaction transaction) {
    var outcome = store.commit(transaction).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }

  private Path only(String ending) {
    var names = List.of(folder.toFile().list());
    assertTrue(names.size() == 1 && names.getFirst().endsWith(ending), names::toString);
    return folder.resolve(names.getFirst());
  }

  private static Snapshot read(Path file) throws IOException {
    try (var in = Files.newInputStream(file)) {
      return SnapshotFile.read(in);
    }
  }

  private void assertProblem(String text) {
    assertTrue(problems.list().toString().contains(text), problems.list()::toString);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(50);
    }
  }
}
