package io.heddle.it.simulation;

import io.heddle.runtime.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Chooses and causes faults. */
final class Faults {
  /** All but the last seven concern one member. */
  enum Kind {
    KILL,
    /** The others see no end of its connections. */
    POWER_OFF,
    RESTART,
    SLOW_START,
    PAUSE,
    SLOW,
    CLOCK,
    PARTITION,
    DEAF,
    MUTE,
    BAD_LINK,
    LOST_ANSWERS,
    LEAVE,
    NO_HOST,
    NO_PEER,
    JOIN,
    /** Only its owner cannot reach a host, until the host must have another one. */
    NO_OWNER,
    HOST_RESTART,
    HOST_AWAY,
    PEER_AWAY,
    RESTART_ALL,
    /** One member after the other, and switches need several attempts to reach each. */
    ROLLING_RESTART
  }

  private static final int MOST_MEMBERS = 5;
  private static final Duration SLOW_START = Duration.ofSeconds(12);
  private static final Duration DOWN = Duration.ofSeconds(8);
  private static final Duration BUSY = Duration.ofSeconds(18);
  private static final Duration SLOW_TASK = Duration.ofMillis(40);

  private final SimulatedCluster cluster;
  private final Wires wires;
  private final RandomGenerator random;

  Faults(SimulatedCluster cluster, RandomGenerator random) {
    this.cluster = cluster;
    this.wires = cluster.wires();
    this.random = random;
  }

  /** Causes one more fault. The leader and the owners of hosts are hit more often than others. */
  void cause() {
    var kind = any(List.of(Kind.values()));
    var host = any(cluster.hosts());
    var peer = any(cluster.peers());

    var member =
        any(List.of(
                leader(),
                cluster.owner(host).filter(cluster.members()::contains),
                Optional.<SimulatedMember>empty()))
            .orElseGet(() -> any(cluster.members()));
    cluster
        .story()
        .fault(
            kind
                + switch (kind) {
                  case NO_HOST -> " " + member.name() + " " + host.name();
                  case NO_PEER -> " " + member.name() + " " + peer.name();
                  case NO_OWNER, HOST_RESTART, HOST_AWAY -> " " + host.name();
                  case PEER_AWAY -> " " + peer.name();
                  case JOIN, RESTART_ALL, ROLLING_RESTART -> "";
                  default -> " " + member.name();
                });
    cause(kind, member, host, peer);
  }

  /** Ends all faults. A slow start takes its time. */
  void heal() {
    cluster.story().fault("all faults end");
    wires.mend();
    for (var member : cluster.members()) {
      member.replica().ifPresent(replica -> replica.loseAnswers(false));
      member
          .life()
          .ifPresent(
              life -> {
                life.scheduler.resume();
                life.scheduler.slowDown(VirtualScheduler.QUICK);
                life.scheduler.skew(Duration.ZERO);
              });
    }
    cluster.start();
  }

  private void cause(Kind kind, SimulatedMember member, SimulatedHost host, SimulatedPeer peer) {
    var own = member.address();
    var members = cluster.members().stream().map(SimulatedMember::address).toList();
    var process = member.life().map(life -> life.scheduler);
    switch (kind) {
      case KILL -> member.kill();
      case POWER_OFF -> {
        separate(own, members);
        separate(own, cluster.hosts().stream().map(SimulatedHost::address).toList());
        separate(own, cluster.peers().stream().map(SimulatedPeer::address).toList());
        member.kill();
      }
      case RESTART -> {
        member.stop();
        member.start(SimulatedCluster.QUICK_START);
      }
      case SLOW_START -> {
        member.kill();
        member.start(SLOW_START);
      }
      case PAUSE -> process.ifPresent(VirtualScheduler::pause);
      case SLOW -> process.ifPresent(running -> running.slowDown(SLOW_TASK));
      case CLOCK ->
          process.ifPresent(
              running -> running.skew(Duration.ofHours(random.nextInt(-1_000, 1_000))));
      case PARTITION -> separate(own, members);
      case DEAF -> members.forEach(other -> wires.cut(other, own));
      case MUTE -> members.forEach(other -> wires.cut(own, other));
      case BAD_LINK -> wires.spoil(own);
      case LOST_ANSWERS -> member.replica().ifPresent(replica -> replica.loseAnswers(true));
      case NO_HOST -> separate(own, List.of(host.address()));
      case NO_PEER -> separate(own, List.of(peer.address()));
      case NO_OWNER -> {
        separate(cluster.owner(host).orElse(member).address(), List.of(host.address()));
        cluster.time().runFor(OwnerInvariant.LIMIT.plusSeconds(1));
      }
      case JOIN -> {
        if (members.size() < MOST_MEMBERS && leader().isPresent()) {
          cluster.join();
          // A host that reaches no member cannot learn the address of the new one.
          var added =
              cluster.members().stream()
                  .map(SimulatedMember::address)
                  .filter(one -> !members.contains(one))
                  .toList();
          cluster.hosts().stream()
              .map(SimulatedHost::address)
              .filter(away -> members.stream().noneMatch(one -> wires.isGood(away, one)))
              .forEach(away -> separate(away, added));
        }
      }
      case LEAVE -> {
        if (members.size() > 2 && leader().isPresent()) {
          cluster.remove(member);
        }
      }
      case HOST_RESTART -> host.stop();
      case HOST_AWAY -> separate(host.address(), members);
      case PEER_AWAY -> separate(peer.address(), members);
      case RESTART_ALL -> {
        cluster.members().forEach(SimulatedMember::kill);
        cluster.members().forEach(one -> one.start(SimulatedCluster.QUICK_START));
      }
      case ROLLING_RESTART -> cluster.members().forEach(this::replace);
    }
  }

  /** The next member may stop while switches have not reached this one yet. */
  void replace(SimulatedMember member) {
    cluster.story().fault("restart of " + member.name());
    member.stop();
    cluster.time().runFor(Duration.ofMillis(random.nextLong(DOWN.toMillis())));
    member.beBusy(BUSY);
    member.start(SimulatedCluster.QUICK_START);
    cluster.time().runFor(Duration.ofMillis(random.nextLong(BUSY.toMillis())));
  }

  private Optional<SimulatedMember> leader() {
    return cluster.members().stream()
        .filter(one -> one.replica().filter(SimulatedReplica::leads).isPresent())
        .findFirst();
  }

  private void separate(String machine, List<String> others) {
    for (var other : others) {
      wires.cut(machine, other);
      wires.cut(other, machine);
    }
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
