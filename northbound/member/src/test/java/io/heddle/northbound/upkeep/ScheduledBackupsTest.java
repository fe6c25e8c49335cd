package io.heddle.northbound.upkeep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.MemoryStore;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.state.RevisionJump;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.runtime.VirtualScheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups on a real disk, in virtual time. */
class ScheduledBackupsTest {
  @TempDir Path data;
  private final VirtualTime time = new VirtualTime(1);
  private final VirtualScheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();
  private final Problems problems = new Problems();

  private ScheduledBackups start(String keep) {
    var schedule = BackupSchedule.parse("1h", "", keep, data).orElseThrow();
    var backups = new ScheduledBackups(schedule, "m1", store, problems, scheduler);
    time.runFor(Duration.ofSeconds(1));
    return backups;
  }

  /** The names up to the hour. */
  private List<String> files() {
    return Stream.of(data.resolve("backups").toFile().list())
        .map(name -> name.replaceFirst("\\d{4}Z.*", ""))
        .sorted()
        .toList();
  }

  @Test
  void firstBackupIsPrivateAndHasTheRows() throws IOException {
    store
        .commit(Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName("blue").build())))
        .join();
    assertEquals(VirtualScheduler.START.getEpochSecond(), start("7").state().getNewest());
    var file =
        data.resolve("backups/m1-20260101T000000Z-r" + store.snapshot().revision() + ".backup");
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    try (var in = Files.newInputStream(file)) {
      assertEquals(
          List.of("blue"),
          SnapshotFile.read(in).rows(LogicalSwitch.class).values().stream()
              .map(Row::name)
              .toList());
    }
  }

  @Test
  void onlyOwnOldAndAbandonedFilesAreDeleted() throws IOException {
    var folder = Files.createDirectory(data.resolve("backups"));
    for (var name : List.of("m2-20250101T000000Z-r1.backup", "m1-by-hand.backup", ".heddle1.new")) {
      Files.setLastModifiedTime(Files.createFile(folder.resolve(name)), FileTime.fromMillis(1));
    }
    start("2");
    time.runFor(Duration.ofMinutes(210));
    assertEquals(
        List.of("m1-20260101T02", "m1-20260101T03", "m1-by-hand.backup", "m2-20250101T00"),
        files());
  }

  private void addSwitches(int count) {
    for (int i = 0; i < count; i++) {
      store
          .commit(
              Edit.transaction(
                  Edit.put(
                      LogicalSwitch.newBuilder()
                          .setName("s" + store.snapshot().revision())
                          .build())))
          .join();
      time.runFor(Duration.ofSeconds(2));
    }
  }

  @Test
  void aGrowingNetworkGetsEarlyBackupsThatReplaceOnlyEachOther() throws IOException {
    try (var backups = start("1")) {
      addSwitches(10);
      assertEquals(8, backups.state().getRevision());
      assertEquals(3, backups.state().getMissingCommits());
      assertEquals(2, files().size());
    }
    var restarted = start("1");
    assertEquals(8, restarted.state().getRevision());
    assertFalse(restarted.state().getLacksMost());
    Files.move(data.resolve("backups"), data.resolve("moved"));
    Files.createFile(data.resolve("backups"));
    addSwitches(5);
    assertTrue(restarted.state().getLacksMost());
  }

  @Test
  void anEmptyStoreDeletesNoBackupOfTheLostOne() throws IOException {
    Files.createFile(
        Files.createDirectory(data.resolve("backups")).resolve("m1-20250101T000000Z-r900.backup"));
    start("1");
    time.runFor(Duration.ofMinutes(90));
    assertEquals(List.of("m1-20250101T00", "m1-20260101T01"), files());
  }

  /** Recovers an empty store, and runs it for a while. */
  private void recoverAndRun(Duration duration) throws IOException {
    var recovered = new MemoryStore();
    var seed = new StoreSeed(data);
    seed.write(FirstRows.NEW_STORE.at(10));
    seed.commitTo(recovered, scheduler);
    var schedule = BackupSchedule.parse("1h", "", "1", data).orElseThrow();
    try (var backups = new ScheduledBackups(schedule, "m1", recovered, problems, scheduler)) {
      time.runFor(duration);
      assertEquals(recovered.snapshot().revision(), backups.state().getRevision());
    }
  }

  @Test
  void aRecoveredStoreDeletesNoBackupOfTheLostOnes() throws IOException {
    var folder = Files.createDirectory(data.resolve("backups"));
    Files.createFile(folder.resolve("m1-20250101T000000Z-r900.backup"));
    Files.createFile(folder.resolve("m1-20250102T000000Z-r950.backup"));
    recoverAndRun(Duration.ofMinutes(150));
    assertEquals(List.of("m1-20250101T00", "m1-20250102T00", "m1-20260101T02"), files());
    recoverAndRun(Duration.ofMinutes(120));
    assertEquals(
        List.of("m1-20250101T00", "m1-20250102T00", "m1-20260101T02", "m1-20260101T04"), files());
  }

  @Test
  void manyCommitsAreNoRecovery() throws IOException {
    var folder = new BackupFolder(data.resolve("backups"), "m1", "");
    var now = VirtualScheduler.START;
    for (long first : List.of(1L, RevisionJump.from(1, now.plus(Duration.ofHours(3))))) {
      for (int i = 0; i < 3; i++) {
        now = now.plus(Duration.ofHours(1));
        folder.prune(folder.write(Snapshot.empty().at(first + i * 50_000_000L), now), 1);
      }
    }
    assertEquals(List.of("m1-20260101T03", "m1-20260101T06"), files());
  }

  @Test
  void restartsNeitherAddNorDelayBackups() {
    for (int i = 0; i < 4; i++) {
      try (var backups = start("7")) {
        time.runFor(Duration.ofMinutes(25));
      }
    }
    assertEquals(List.of("m1-20260101T00", "m1-20260101T01"), files());
  }

  @Test
  void backupsContinueWhenTheClockGoesBack() {
    start("1");
    scheduler.skew(Duration.ofDays(-1));
    time.runFor(Duration.ofMinutes(1));
    assertEquals(List.of("m1-20251231T00"), files());
  }

  @Test
  void failureIsAProblemUntilItsCauseIsGone() throws IOException {
    var obstacle = Files.createFile(data.resolve("backups"));
    assertTrue(start("7").state().getFailing());
    assertTrue(problems.list().get(0).message().contains(obstacle + " is no folder; "));
    Files.delete(obstacle);
    time.runFor(Duration.ofMinutes(1));
    assertEquals(List.of(), problems.list());
    assertEquals(List.of("m1-20260101T00"), files());
  }

  @Test
  void settings() {
    assertEquals(
        Duration.ofHours(24),
        BackupSchedule.parse("", "backups", "7", data).orElseThrow().interval());
    assertEquals(Optional.empty(), BackupSchedule.parse("off", "backups", "7", data));
    assertEquals(
        Optional.of(new BackupSchedule(Duration.ofHours(48), Path.of("/srv/b"), 3)),
        BackupSchedule.parse("2d", "/srv/b", "3", data));
    for (var interval : List.of("24", "0h", "daily", "-1h")) {
      assertThrows(
          IllegalArgumentException.class, () -> BackupSchedule.parse(interval, "", "7", data));
    }
    assertThrows(IllegalArgumentException.class, () -> BackupSchedule.parse("1h", "", "0", data));
  }
}
