package io.heddle.northbound.raft;

import static io.heddle.model.Eventually.eventually;
import static io.heddle.northbound.raft.RaftStoreTest.committed;
import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.writer.RollingUpgrade;
import io.heddle.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members of two versions run one cluster while they are replaced one by one. */
@Timeout(120)
class UpgradeIT {
  private static final int OLD = FormatVersion.VERSION;
  private static final int NEW = OLD + 1;

  @TempDir Path data;
  private final Map<String, RollingUpgrade> upgrades = new TreeMap<>();

  private void open(TestCluster members, int version, String... names) throws Exception {
    for (var name : names) {
      members.formatVersion(name, new FormatVersion(version, "schema " + version));
    }
    members.open(names);
    for (var name : names) {
      var store = members.store(name);
      upgrades.put(
          name, new RollingUpgrade(store, store.membership(), store.cluster(), Scheduler.system()));
    }
  }

  private void close(TestCluster members, String name) {
    upgrades.remove(name).close();
    members.close(name);
  }

  private static void awaitVersion(TestCluster members, int version) throws Exception {
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (members.stores.values().stream()
        .anyMatch(s -> FormatVersion.of(s.snapshot()) != version)) {
      assertTrue(System.nanoTime() < end, "not all are at version " + version);
      Thread.sleep(20);
    }
  }

  private String folder(String member) {
    try {
      return Files.readString(data.resolve(member).resolve("version"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String refusal(TestCluster members, String member) {
    var failed = assertThrows(ExecutionException.class, () -> members.open(member));
    var refused = (StoreOpenException) failed.getCause();
    assertEquals(Reason.OTHER_FORMAT, refused.reason());
    return refused.getMessage();
  }

  @Test
  void firstClientOfNewClusterCanUseEverything() throws Exception {
    try (var store = RaftStore.open(StoreSettings.alone(data));
        var upgrade =
            new RollingUpgrade(store, store.membership(), store.cluster(), Scheduler.system())) {
      assertEquals(FormatVersion.VERSION, FormatVersion.of(store.snapshot()));
    }
  }

  @Test
  void newFormatVersionIsUsedOnceAllMembersSupportIt() throws Exception {
    try (var members = new TestCluster(data)) {
      open(members, OLD, "m1", "m2", "m3");
      committed(members.store("m1").commit(put("old")));
      for (var member : new String[] {"m3", "m1"}) {
        close(members, member);
        open(members, NEW, member);
        members.await(v -> v.live().size() == 3 && v.leader().isPresent());
        long revision =
            committed(members.store(member).commit(put("by " + member))).receipt().getRevision();
        members.awaitRevision(revision);
        // Longer than it takes to detect that all members are live.
        Thread.sleep(1_500);
        for (var store : members.stores.values()) {
          assertEquals(OLD, FormatVersion.of(store.snapshot()));
        }
        assertTrue(folder(member).contains("format=" + OLD), folder(member));
      }
      // An unreleased build can have the version of a release, but a different schema.
      close(members, "m2");
      members.formatVersion("m2", new FormatVersion(NEW, "another"));
      var refused = refusal(members, "m2");
      assertTrue(refused.contains("although both have format version " + NEW), refused);

      open(members, NEW, "m2");
      awaitVersion(members, NEW);
      for (var member : members.stores.keySet()) {
        // Written just after the members' data shows the version.
        eventually(member + " notes it", () -> folder(member).contains("format=" + NEW));
      }
      var cluster = members.store("m1").cluster().members();
      assertEquals(
          Map.of("m1", NEW, "m2", NEW, "m3", NEW),
          cluster.stream().collect(Collectors.toMap(m -> m.name(), m -> m.told().get().version())));

      // A downgraded member is refused, with its data and without.
      close(members, "m2");
      members.formatVersion("m2", new FormatVersion(OLD, "schema " + OLD));
      var back = refusal(members, "m2");
      assertTrue(
          back.contains("supports only versions up to " + OLD + ": install a newer release"), back);
      members.wipe("m2");
      var empty = refusal(members, "m2");
      assertTrue(empty.contains("cannot join the cluster of m"), empty);
    } finally {
      upgrades.values().forEach(RollingUpgrade::close);
    }
  }
}
