package io.heddle.northbound.raft.simulation;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.RestorePoints;
import io.heddle.northbound.writer.RollingUpgrade;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * Members of two releases, which differ in their format version. A restart may upgrade a member,
 * and the real {@link RollingUpgrade} raises the cluster. The later release may be a future one.
 */
final class Releases {
  private static final Path STORE = Path.of("/store");

  private final SimulatedCluster cluster;
  private final int older;
  private final int newer;
  private final Set<String> upgraded = new HashSet<>();
  private boolean upgrading;
  private boolean raised;

  Releases(SimulatedCluster cluster, int older) {
    this.cluster = cluster;
    this.older = older;
    this.newer = Math.min(older, FormatVersion.VERSION) + 1;
    var usual = cluster.settings;
    cluster.settings =
        settings -> usual.apply(settings).withFormatVersion(install(settings.member()));
    // Its commits have no numbers for Clients.
    cluster.watcher = member -> {};
  }

  /** Starts the cluster with the older release. */
  void found() {
    cluster.settle();
    watch();
    awaitVersion(older);
    upgrading = true;
  }

  /** Gives all members the newer release from their next start on. */
  void upgradeAll() {
    upgrading = true;
    upgraded.addAll(cluster.names);
  }

  /** Lets the members raise the cluster. */
  void watch() {
    cluster.watcher = cluster.watcher.andThen(this::follow);
    cluster.running().forEach(this::follow);
  }

  /** Upgrades the remaining members, some of them after a crash. */
  void finish() {
    upgradeAll();
    for (var member : cluster.running()) {
      if (member.formatVersion < newer) {
        if (cluster.random.nextBoolean()) {
          cluster.stop(member.name);
        }
        cluster.crash(member.name, Disk.Crash.LOST);
        cluster.until("it returns", cluster::isSettled);
      }
    }
    awaitVersion(newer);
  }

  private FormatVersion install(String name) {
    if (upgrading
        && (raised || cluster.disk(name).list(STORE).isEmpty() || cluster.random.nextInt(3) == 0)) {
      upgraded.add(name);
    }
    int version = upgraded.contains(name) ? newer : older;
    return new FormatVersion(version, "schema " + version);
  }

  private void follow(MemberProcess member) {
    member.store().subscribe((after, changes) -> check(FormatVersion.of(after)));
    raiseThrough(member);
  }

  static void raiseThrough(MemberProcess member) {
    var store = member.store();
    var unused =
        store
            .opened()
            .thenRunAsync(
                () ->
                    new RollingUpgrade(
                        store,
                        store.membership(),
                        store.cluster(),
                        RestorePoints.NONE,
                        member.scheduler),
                member.scheduler.loop("main"));
  }

  private void check(int version) {
    if (version > older && !raised) {
      raised = true;
      for (var name : cluster.names) {
        cluster.check(
            upgraded.contains(name)
                || cluster.safety.isRemoved(name)
                || cluster.disk(name).list(STORE).isEmpty(),
            "Format version",
            () -> "the cluster is raised before " + name + " is upgraded");
      }
    }
  }

  private void awaitVersion(int version) {
    cluster.until(
        "all have format version " + version,
        () ->
            cluster.isSettled()
                && cluster.running().stream()
                    .allMatch(member -> FormatVersion.of(member.store().snapshot()) == version));
  }
}
