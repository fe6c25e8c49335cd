package io.heddle.northbound.wiring;

import io.heddle.model.activity.ActivityReader;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.store.RestorePoints;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.model.wiring.Replication;
import io.heddle.northbound.bgp.PeerSockets;
import io.heddle.northbound.bgp.RouteLearner;
import io.heddle.northbound.bgp.Speaker;
import io.heddle.northbound.collector.ClusterActivity;
import io.heddle.northbound.collector.ClusterConnections;
import io.heddle.northbound.collector.ClusterCounters;
import io.heddle.northbound.collector.ClusterProblems;
import io.heddle.northbound.collector.ClusterTotals;
import io.heddle.northbound.collector.ProgressReports;
import io.heddle.northbound.collector.SilentMembers;
import io.heddle.northbound.collector.StoreWatch;
import io.heddle.northbound.division.ChassisDivider;
import io.heddle.northbound.guard.GuardedStore;
import io.heddle.northbound.guard.TrafficKeepingStore;
import io.heddle.northbound.writer.ChassisNumbers;
import io.heddle.northbound.writer.ChassisSwitches;
import io.heddle.northbound.writer.ConfigurationNumbers;
import io.heddle.northbound.writer.EditedResources;
import io.heddle.northbound.writer.HostDrains;
import io.heddle.northbound.writer.HostingChassis;
import io.heddle.northbound.writer.OutdatedResources;
import io.heddle.northbound.writer.OverdueCommits;
import io.heddle.northbound.writer.RollingUpgrade;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.MemberActivity;
import java.util.function.Supplier;

/**
 * The parts of this bundle that work with the store and the other members: guards, the division of
 * chassis, the writers on the leader, the collectors over members, and BGP. They also run in
 * virtual time.
 */
public final class MemberParts implements AutoCloseable {
  private final Assembly parts = new Assembly();
  private final Store clients;
  private final Speaker speaker;
  private final ClusterCounters counters;
  private final ClusterActivity activity;
  private final ClusterConnections connections;

  /**
   * Starts the parts; after a failure, none is left running.
   *
   * @param own describes this member
   * @param peers called when there is a first BGP peer
   */
  public MemberParts(
      Boards boards,
      Replication log,
      RestorePoints restorePoints,
      ChassisDivider.Pace pace,
      Supplier<MemberActivity> own,
      Supplier<PeerSockets> peers,
      Scheduler scheduler) {
    var store = log.store();
    var membership = log.membership();
    var messenger = log.messenger();
    var problems = boards.problems();
    var progress = boards.progress();
    try {
      var guarded = parts.add(new GuardedStore(store, boards.analysis(), messenger, scheduler));
      parts.add(new RollingUpgrade(store, membership, log.cluster(), restorePoints, scheduler));
      parts.add(new ConfigurationNumbers(store, membership, progress, problems, scheduler));
      parts.add(new ChassisNumbers(store, progress, scheduler));
      parts.add(new HostingChassis(store, membership, problems, scheduler));
      parts.add(new ChassisSwitches(guarded, membership, problems, scheduler));
      parts.add(new OutdatedResources(guarded, membership, problems, scheduler));
      parts.add(new EditedResources(guarded, membership, problems, scheduler));
      parts.add(new ChassisDivider(store, membership, progress, messenger, pace, scheduler));
      var silent = parts.add(new SilentMembers(log.cluster(), problems, scheduler));
      parts.add(membership.subscribe(view -> silent.viewChanged()));
      parts.add(new OverdueCommits(store, membership, problems, scheduler));
      parts.add(new StoreWatch(membership.view().self(), log.fault(), problems, scheduler));
      parts.add(new ClusterProblems(problems, membership, messenger, scheduler));
      parts.add(new ProgressReports(progress, messenger, scheduler));
      counters =
          parts.add(new ClusterCounters(boards.counters(), membership, messenger, scheduler));
      connections =
          parts.add(
              new ClusterConnections(
                  boards.observations(), store, membership, messenger, scheduler));
      clients =
          parts.add(
              new TrafficKeepingStore(guarded, boards.reachability(), connections, scheduler));
      speaker =
          parts.add(
              new Speaker(store, membership, boards.announcements(), problems, peers, scheduler));
      parts.add(new ClusterTotals(boards.traffic(), store, membership, messenger, scheduler));
      activity =
          parts.add(
              new ClusterActivity(
                  own, speaker, boards.traffic(), membership, messenger, scheduler));
      parts.add(new HostDrains(store, membership, progress, activity, problems, scheduler));
      parts.add(new RouteLearner(store, membership, speaker, problems, messenger));
    } catch (RuntimeException fault) {
      parts.close();
      throw fault;
    }
  }

  /** The store for all other bundles and for clients. */
  public Store guarded() {
    return clients;
  }

  public Speaker speaker() {
    return speaker;
  }

  public CounterReader counters() {
    return counters;
  }

  public ActivityReader activity() {
    return activity;
  }

  public ConnectionReader connections() {
    return connections;
  }

  @Override
  public void close() {
    parts.close();
  }
}
