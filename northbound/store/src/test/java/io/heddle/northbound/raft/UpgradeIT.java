package io.heddle.northbound.raft;

import static io.heddle.model.Eventually.eventually;
import static io.heddle.northbound.raft.RaftStoreTest.committed;
import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SourceTree;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
import io.heddle.model.store.RestorePoints;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.transport.Transport;
import io.heddle.northbound.writer.RollingUpgrade;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.NbGlobal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members of two versions run one cluster while they are replaced one by one. */
@Timeout(120)
class UpgradeIT {
  private static final int OLD = FormatVersion.OLDEST;
  private static final int NEW = FormatVersion.VERSION;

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
          name,
          new RollingUpgrade(
              store, store.membership(), store.cluster(), RestorePoints.NONE, Scheduler.system()));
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

  /** A member of release 0.4.0 answers the heartbeats. */
  @Test
  void aRunningClusterBelowTheOldestFormatIsRefused() throws Exception {
    ReleasedStore.unpack(
        SourceTree.path("northbound/store/src/test/resources/released/9-cluster.zip"), data);
    try (var members = new TestCluster(data)) {
      members.formatVersion("m1", new FormatVersion(9, "schema 9"));
      var old = members.settings("m1");
      try (var links = new MemberLinks(old, Transport.of(old), Scheduler.system())) {
        links.failureDetector().setReport(() -> links.report().setClusterVersion(9).build());
        links.messaging().start().join();
        var why = refusal(members, "m2");
        assertTrue(
            why.contains("beside m1") && why.contains("upgrade all members to release 0.5.0"), why);
        assertTrue(folder("m2").contains("format=9"), folder("m2"));
      }
      members.open("m2", "m3");
      assertEquals(OLD, FormatVersion.of(members.store("m2").snapshot()));
    }
  }

  @Test
  void aRollingUpgradeWaitsForStrictFilters() throws Exception {
    try (var members = new TestCluster(data)) {
      open(members, OLD, "m1", "m2", "m3");
      filters(members, "false");
      close(members, "m3");
      members.formatVersion("m3", FormatVersion.OWN);
      var why = refusal(members, "m3");
      assertTrue(why.contains("options:strict_filters=true"), why);
      filters(members, "true");
      members.open("m3");
    } finally {
      upgrades.values().forEach(RollingUpgrade::close);
    }
  }

  private static void filters(TestCluster members, String strict) throws Exception {
    var row = NbGlobal.newBuilder().putOptions("strict_filters", strict).build();
    committed(members.store("m1").commit(Edit.transaction(Edit.put(new UUID(1, 1), row))));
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
