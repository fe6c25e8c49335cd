package io.heddle.northbound.raft.simulation;

import java.time.Duration;

/** An operation of the store whose writes {@link CrashAtEveryWriteTest} interrupts. */
enum CrashScenario {
  FIRST_START_ALONE(1, "rename cluster.new"),
  FIRST_START(3, "rename heddle.conf.new"),
  RESTART(3, "rename heddle.bounds.new"),
  LOG_ALONE(1, "delete heddle-N.snapshot"),
  LOG_OF_A_LEADER(3, "delete heddle-N.log"),
  LOG_OF_A_FOLLOWER(3, "rename checkpoint.new"),
  VOTE(3, "flush heddle.meta"),
  CANDIDACY(3, "flush heddle.meta"),
  TRUNCATION(3, "delete heddle-N.log"),
  INSTALLATION(3, "delete heddle-N.log"),
  CHANGE_AT_A_LEADER(3, "rename heddle.conf.new"),
  CHANGE_AT_A_FOLLOWER(3, "rename heddle.conf.new"),
  JOIN(1, "rename cluster.new");

  final int members;

  /** A change of the disk that proves that the scenario reaches its subject. */
  final String reaches;

  CrashScenario(int members, String reaches) {
    this.members = members;
    this.reaches = reaches;
  }

  /** Prepares the operation and begins it. Returns the member to interrupt. */
  String begin(SimulatedCluster cluster) {
    cluster.snapshotPause = Duration.ofMillis(200);
    if (this == FIRST_START || this == FIRST_START_ALONE) {
      cluster.names.forEach(cluster::start);
      return "m1";
    }
    var leader = cluster.found().leader();
    cluster.commit(leader, 2);
    var follower = members == 1 ? leader : cluster.follower(0);
    return switch (this) {
      case RESTART -> {
        cluster.crash(follower.name, Disk.Crash.KEPT);
        yield cluster.start(follower.name).name;
      }
      case LOG_ALONE, LOG_OF_A_LEADER, LOG_OF_A_FOLLOWER -> {
        for (int i = 0; i < 50; i++) {
          cluster.loop.after(
              Duration.ofMillis(30L * i),
              () -> {
                var unused = cluster.clients.commit(leader);
              });
        }
        yield this == LOG_OF_A_FOLLOWER ? follower.name : leader.name;
      }
      case VOTE, CANDIDACY -> {
        (this == VOTE ? cluster.follower(1) : follower).campaign();
        yield follower.name;
      }
      case TRUNCATION -> {
        var mend = cluster.network.isolate(leader.name);
        cluster.snapshotPause = Duration.ofHours(1);
        leader.appendUnused(40);
        follower.campaign();
        cluster.commit(follower, 2);
        mend.run();
        yield leader.name;
      }
      case INSTALLATION -> {
        cluster.leaveBehind(follower.name);
        yield cluster.start(follower.name).name;
      }
      case CHANGE_AT_A_LEADER, CHANGE_AT_A_FOLLOWER -> {
        var replaced = cluster.follower(1).name;
        cluster.wipe(replaced);
        cluster.start(replaced);
        yield this == CHANGE_AT_A_LEADER ? leader.name : follower.name;
      }
      default -> {
        cluster.names.add("m2");
        yield cluster.start("m2").name;
      }
    };
  }
}
