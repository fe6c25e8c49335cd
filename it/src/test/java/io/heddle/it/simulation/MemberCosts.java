package io.heddle.it.simulation;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;

/** Counts what the members of a cluster without faults do. */
final class MemberCosts {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /**
   * The sums of all members.
   *
   * @param time virtual time, in which tasks take none
   * @param messages sent to hosts and other members
   * @param bytes allocated by their tasks
   */
  record Cost(Duration time, long commits, long messages, long bundles, long tasks, long bytes) {}

  private final SimulatedCluster cluster;
  private final List<SimulatedMember.Life> lives;
  private long bundles;
  private long tasks;
  private long allocated;
  private long bytes;

  /** The members must run. */
  MemberCosts(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.lives = cluster.members().stream().map(member -> member.life().orElseThrow()).toList();
    cluster.hosts().forEach(host -> host.bridge().onChange(member -> bundles++));
    cluster.time().afterEachTask(this::count);
  }

  Cost of(Runnable change) {
    count();
    var before = soFar();
    change.run();
    var after = soFar();
    return new Cost(
        after.time().minus(before.time()),
        after.commits() - before.commits(),
        after.messages() - before.messages(),
        after.bundles() - before.bundles(),
        after.tasks() - before.tasks(),
        after.bytes() - before.bytes());
  }

  private Cost soFar() {
    return new Cost(
        cluster.time().elapsed(),
        cluster.log().size(),
        cluster.members().stream().mapToLong(one -> cluster.wires().sentBy(one.address())).sum(),
        bundles,
        tasks,
        bytes);
  }

  /** Charges the bytes since the last task to the members if this task was theirs. */
  private void count() {
    long begun = 0;
    for (int i = 0; i < lives.size(); i++) {
      begun += lives.get(i).scheduler.tasks();
    }
    long now = THREADS.getCurrentThreadAllocatedBytes();
    bytes += begun == tasks ? 0 : now - allocated;
    tasks = begun;
    allocated = now;
  }
}
