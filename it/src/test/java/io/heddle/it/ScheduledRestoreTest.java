package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.store.Edit;
import io.heddle.model.wiring.Boards;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.division.ChassisDivider;
import io.heddle.northbound.grpc.ApiLimits;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.upkeep.BackupSchedule;
import io.heddle.northbound.upkeep.Upkeep;
import io.heddle.northbound.wiring.NorthboundParts;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Installation;
import io.heddle.v1.LogicalSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member with a schedule writes a backup that doctor sees and that restores its rows. */
class ScheduledRestoreTest {
  @TempDir Path data;
  private final LabMember.Ports ports = LabMember.Ports.free();
  private final Commands heddlectl = new Commands(ports.grpc());

  private NorthboundParts start(String interval) throws Exception {
    var plain = Installation.Listener.newBuilder().setName("ovsdb").setAddress("0.0.0.0").build();
    var settings =
        new NorthboundParts.Settings(
            PatientSettings.alone(data.resolve("store")),
            new GrpcSettings(
                "127.0.0.1",
                ports.grpc(),
                Optional.empty(),
                AccessControl.withoutFile(),
                ApiLimits.DEFAULT),
            new OvsdbServerSettings("127.0.0.1", ports.northbound()),
            new OvsdbServerSettings("127.0.0.1", ports.southbound()),
            Optional.empty(),
            ChassisDivider.Pace.DEFAULT,
            new Upkeep.Setup(List.of(plain), BackupSchedule.parse(interval, "", "7", data)),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    var scheduler = Scheduler.system();
    return new NorthboundParts(
        Boards.empty(new MemberBundles(), scheduler), settings, List::of, scheduler);
  }

  @Test
  void theFirstBackupRestoresADeletedSwitch() throws Exception {
    var folder = data.resolve("backups").toFile();
    try (var member = start("off")) {
      member
          .store()
          .commit(Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName("blue").build())))
          .join();
      heddlectl.prints(8, "doctor", "FAIL  backups", "without TLS to ovsdb");
      assertFalse(folder.exists());
    }
    try (var member = start("")) {
      Northbound.await(
          "a backup",
          Duration.ofSeconds(60),
          () -> heddlectl.run(8, "doctor").contains("ok    backups   the newest is from"));
      heddlectl.run(0, "delete LogicalSwitch blue");
      heddlectl.run(0, "restore " + folder.listFiles()[0]);
      heddlectl.run(0, "get LogicalSwitch blue");
    }
  }
}
