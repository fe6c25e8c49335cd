package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.atomix.protocols.raft.RaftServer;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.runtime.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One run under the faults that a seed chooses. Each seed uses only some kinds, so that none hides
 * the others.
 */
final class RandomFaults {
  private static final Duration LENGTH = Duration.ofSeconds(25);
  private static final Duration RECOVERED_LENGTH = Duration.ofSeconds(8);

  /** Beginnings of the changes of a disk at which, or soon after which, a process may crash. */
  private static final List<String> MOMENTS =
      List.of(
          "",
          "create heddle-",
          "resize heddle-",
          "delete heddle-",
          "flush heddle.bounds",
          "write heddle.meta",
          "rename");

  private final SimulatedCluster cluster;
  private final SplittableRandom random;
  private final List<Runnable> faults = new ArrayList<>();

  /** The time until which a member stays down. */
  private final Map<String, Duration> downUntil = new HashMap<>();

  private final Map<String, Integer> removedFor = new HashMap<>();
  private boolean changed;
  private boolean diskLost;
  private boolean over;

  RandomFaults(long seed, Optional<Repair> undone) {
    this(seed, List.of(3, 3, 5, 3, 1, 3, 4, 2).get((int) (seed % 8)), undone);
  }

  private RandomFaults(long seed, int size, Optional<Repair> undone) {
    this.cluster = new SimulatedCluster(seed, size);
    this.random = cluster.random;
    cluster.undone = undone;
    var stale = Optional.of(StoreSettings.STALE_AFTER).filter(after -> random.nextBoolean());
    var session = Duration.ofSeconds(random.nextBoolean() ? 30 : 2);
    cluster.settings = settings -> settings.withStaleAfter(stale).withSessionTimeout(session);
    List<Runnable> kinds =
        List.of(
            this::crash,
            this::crashAtWrite,
            this::powerCut,
            this::partition,
            this::dropKind,
            this::pause,
            this::fillDisk,
            this::election,
            this::clock,
            this::changeMembers,
            this::changeMembers);
    faults.add(this::crashAtWrite);
    kinds.stream().filter(kind -> random.nextBoolean()).forEach(faults::add);
  }

  SimulatedCluster run() {
    cluster.found();
    disturb(this::request, LENGTH);
    cluster.verify();
    return cluster;
  }

  /**
   * The same faults under {@link MixedCommits}, during a rolling upgrade. Then the cluster is lost
   * up to two times, and recovered from the same backup.
   */
  void runMixed() {
    var memory = new ClientMemory();
    var commits = new MixedCommits(cluster, memory);
    var releases = new Releases(cluster, FormatVersion.VERSION - random.nextInt(2));
    releases.found();
    commits.begin();
    disturb(commits::request, LENGTH);
    releases.finish();
    commits.verify();
    var backup = commits.backup();
    var now = cluster.time.elapsed();
    for (int left = random.nextInt(3); left > 0; left--) {
      var next = new RandomFaults(random.nextLong(), 1, cluster.undone);
      next.cluster.time.runFor(now);
      next.runRecovered(backup, memory);
      now = next.cluster.time.elapsed();
    }
  }

  /** A single member commits the rows, also across a crash. Then others join it. */
  private void runRecovered(Snapshot backup, ClientMemory memory) {
    var releases = new Releases(cluster, FormatVersion.of(backup));
    releases.upgradeAll();
    cluster.settle();
    crashAtWrite();
    while (!seed(cluster.member("m1"), backup)) {
      cluster.settle();
    }
    cluster.disk("m1").beforeChange = change -> {};
    releases.watch();
    var commits = new MixedCommits(cluster, memory);
    commits.begin();
    repeat(1_000, this::grow);
    disturb(commits::request, RECOVERED_LENGTH);
    releases.finish();
    commits.verify();
  }

  /** Returns whether the member has survived it. */
  private boolean seed(MemberProcess member, Snapshot backup) {
    var seeded =
        member
            .scheduler
            .loop("main")
            .supply(
                () -> {
                  assertDoesNotThrow(
                      () -> StoreSeed.commit(backup, member.store(), member.scheduler));
                  return true;
                });
    cluster.until("the rows are committed", () -> seeded.isDone() || !member.isAlive());
    return member.isAlive() && seeded.join();
  }

  private void disturb(Runnable request, Duration length) {
    cluster.network.lost = any(List.of(0.0, 0.0, 0.005, 0.03));
    cluster.network.late = any(List.of(0.0, 0.01, 0.05, 0.1));
    cluster.network.repeated = any(List.of(0.0, 0.05, 0.3));
    cluster.loop.every(Duration.ofMillis(500), this::operate);
    repeat(any(List.of(100, 200, 1_500)), request);
    repeat(any(List.of(1_500, 4_000)), () -> any(faults).run());
    cluster.time.runFor(length);
    cluster.tell("the faults end");
    over = true;
    cluster.network.heal();
    // Pauses, full disks and late messages end within this time.
    cluster.pass(5_000);
    cluster.until("the cluster recovers", cluster::isSettled);
    cluster.snapshotPause = Duration.ofSeconds(10);
    cluster.pass(2_000);
  }

  private void repeat(int longestMillis, Runnable task) {
    within(
        longestMillis,
        () -> {
          if (!over) {
            task.run();
            repeat(longestMillis, task);
          }
        });
  }

  private void within(int millis, Runnable task) {
    cluster.loop.after(Duration.ofMillis(random.nextInt(millis)), task);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Prefers the leader. */
  private String victim() {
    return cluster
        .leading()
        .filter(leader -> random.nextInt(3) == 0)
        .map(leader -> leader.name)
        .orElseGet(() -> any(cluster.names));
  }

  private void request() {
    cluster
        .running(any(cluster.names))
        .filter(MemberProcess::isOpen)
        .ifPresent(
            member -> {
              var unused =
                  random.nextInt(3) == 0
                      ? cluster.clients.read(member)
                      : cluster.clients.commit(member);
            });
  }

  /** Restarts members, and gives a removed one an empty disk. */
  private void operate() {
    for (var name : cluster.names) {
      if (downUntil.getOrDefault(name, Duration.ZERO).compareTo(cluster.time.elapsed()) > 0) {
        continue;
      }
      removedFor.put(
          name, cluster.safety.isRemoved(name) ? removedFor.getOrDefault(name, 0) + 1 : 0);
      if (removedFor.get(name) % 20 == 4) {
        cluster.wipe(name);
      }
      if (cluster.running(name).isEmpty()) {
        restart(name);
      }
    }
  }

  /** Some members meet a stale candidate before they hear a leader. */
  private void restart(String name) {
    var member = cluster.start(name);
    if (!over && random.nextInt(3) == 0) {
      var mend = cluster.network.cut(message -> message.touches(name) && message.isRaft());
      cluster.loop.after(
          Duration.ofMillis(400),
          () -> {
            if (member.has(RaftServer.Role.FOLLOWER)) {
              var unused = cluster.safety.tempt(member);
            }
            mend.run();
          });
    }
  }

  private void crash() {
    crash(victim());
  }

  private void crash(String name) {
    cluster.crash(name, any(List.of(Disk.Crash.values())));
    downUntil.put(
        name,
        cluster.time.elapsed().plusMillis(random.nextInt(random.nextInt(3) == 0 ? 5_000 : 500)));
  }

  private void powerCut() {
    if (random.nextInt(3) == 0) {
      cluster.names.forEach(this::crash);
    }
  }

  private void crashAtWrite() {
    var name = victim();
    var moment = any(MOMENTS);
    var begun = new AtomicBoolean();
    var remaining = new AtomicInteger(random.nextInt(6));
    cluster.disk(name).beforeChange =
        change -> {
          begun.compareAndSet(false, change.startsWith(moment));
          if (!over && begun.get() && remaining.getAndDecrement() == 0) {
            cluster.tell(name + " is about to " + change);
            crash(name);
          }
        };
  }

  private void partition() {
    var side = new TreeSet<>(List.of(victim(), random.nextBoolean() ? "" : victim()));
    int directions = random.nextInt(4);
    cluster.tell("cut off " + side + ", directions " + directions);
    within(
        8_000,
        cluster.network.cut(
            message ->
                side.contains(message.from())
                    ? !side.contains(message.to()) && directions != 0
                    : side.contains(message.to()) && directions != 1));
  }

  private void dropKind() {
    var type = any(List.of("append", "append", "vote", "install", "configure", "command"));
    boolean replies = random.nextBoolean();
    cluster.tell("drop " + type + (replies ? " replies" : " requests"));
    within(2_000, cluster.network.cut(message -> message.is(type) && message.reply() == replies));
  }

  private void pause() {
    cluster
        .running(victim())
        .ifPresent(
            member -> {
              member.tell("paused or slow");
              if (random.nextBoolean()) {
                member.scheduler.pause();
              } else {
                member.scheduler.slowDown(Duration.ofMillis(20));
              }
              within(
                  5_000,
                  () -> {
                    member.scheduler.slowDown(VirtualScheduler.QUICK);
                    member.scheduler.resume();
                  });
            });
  }

  private void fillDisk() {
    var name = victim();
    cluster.fill(name, true);
    within(3_000, () -> cluster.fill(name, false));
  }

  private void election() {
    cluster.running(any(cluster.names)).ifPresent(MemberProcess::campaign);
  }

  private void clock() {
    cluster
        .running(victim())
        .ifPresent(
            member -> member.scheduler.skew(Duration.ofMillis(random.nextInt(-60_000, 60_000))));
  }

  /** Like an operator, this destroys no disk while another member is being replaced. */
  private void changeMembers() {
    if (cluster.names.size() < 3) {
      grow();
    } else if (random.nextInt(3) > 0) {
      remove();
    } else if (!changed && cluster.isSettled()) {
      changed = true;
      diskLost = true;
      cluster.wipe(victim());
    }
  }

  private void grow() {
    if (cluster.names.size() < 3 && cluster.isSettled()) {
      cluster.names.add("m" + (cluster.names.size() + 1));
    }
  }

  /** Asks for removals of any members, and often cuts the leader off meanwhile. */
  private void remove() {
    cluster
        .leading()
        .filter(leader -> !diskLost)
        .ifPresent(
            leader -> {
              changed = true;
              for (int left = any(List.of(1, 1, 1, 2)); left > 0; left--) {
                var unused = leader.remove(any(cluster.names));
              }
              switch (random.nextInt(4)) {
                case 0 -> within(10, () -> crash(leader.name));
                case 1 -> {
                  within(500, cluster.network.cut(message -> message.to().equals(leader.name)));
                  election();
                }
                case 2 -> {
                  within(4_000, cluster.network.isolate(leader.name));
                  election();
                }
                default -> {}
              }
            });
  }
}
