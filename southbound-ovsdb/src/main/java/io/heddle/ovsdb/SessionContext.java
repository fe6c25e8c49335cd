package io.heddle.ovsdb;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.Moves;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.ovsdb.ipfix.Collector;
import io.heddle.runtime.JoinQueue;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Objects that all sessions share.
 *
 * @param joining the addresses of the sessions whose hosts have not joined yet
 * @param waiting the sessions whose hosts are not admitted
 */
record SessionContext(
    Store store,
    UUID cluster,
    Problems problems,
    Function<Snapshot, Ownership> ownership,
    OvsdbSettings settings,
    Scheduler scheduler,
    Loop timer,
    HostAssignment assignment,
    DroppedConnections drops,
    Progress progress,
    PendingHosts pending,
    StoreChanges changes,
    Moves moves,
    Collector collector,
    JoinQueue joins,
    JoinQueue standbyReads,
    JoinQueue largeCommits,
    Multiset<InetAddress> joining,
    Set<HostSession> sessions,
    Set<HostSession> waiting,
    Map<UUID, HostSession> byChassis) {
  static SessionContext of(
      Store store,
      UUID cluster,
      Progress progress,
      PendingHosts pending,
      Problems problems,
      Function<Snapshot, Ownership> ownership,
      OvsdbSettings settings,
      Observations observations,
      Scheduler scheduler,
      Loop timer) {
    return new SessionContext(
        store,
        cluster,
        problems,
        ownership,
        settings,
        scheduler,
        timer,
        new HostAssignment(),
        new DroppedConnections(scheduler),
        progress,
        pending,
        new StoreChanges(),
        new Moves(scheduler::nanos),
        new Collector(
            new InetSocketAddress(settings.listen().getAddress(), settings.ipfixPort()),
            store,
            problems,
            observations),
        new JoinQueue(),
        new JoinQueue(1),
        new JoinQueue(FactWriter.LARGE_AT_ONCE),
        ConcurrentHashMultiset.create(),
        ConcurrentHashMap.newKeySet(),
        ConcurrentHashMap.newKeySet(),
        new ConcurrentHashMap<>());
  }

  void later(Duration delay, Runnable task) {
    timer.after(delay, task);
  }

  /** See {@link Scheduler#nanos}. */
  long nanos() {
    return scheduler.nanos();
  }
}
