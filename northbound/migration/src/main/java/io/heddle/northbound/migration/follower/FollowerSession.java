package io.heddle.northbound.migration.follower;

import io.heddle.model.migration.Migrations;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.Migration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Follows OVN while one pair of connections lasts. It begins with a comparison of all rows. */
final class FollowerSession implements AutoCloseable {
  private final Target target;
  private final OvnConnections ovn;
  private final OvnNetwork network;
  private final long follower;
  private final Queue<Change> changes = new ConcurrentLinkedQueue<>();
  private final Store.Subscription subscription;
  private final NorthboundImport rows;

  /** Each step needs the results of those before it. */
  private final List<Step> steps;

  private Optional<Map<String, String>> hosts = Optional.empty();
  private boolean chassisChanged;
  private Optional<List<Problem>> obstacles = Optional.empty();

  /**
   * @param news called after each commit
   */
  FollowerSession(
      Store store, OvnConnections ovn, long follower, FollowerMemory memory, Runnable news) {
    this.target = Target.of(store);
    this.ovn = ovn;
    this.network = ovn.network();
    this.follower = follower;
    this.subscription =
        store.subscribe(
            (after, committed) -> {
              changes.addAll(committed);
              news.run();
            });
    this.rows = new NorthboundImport(network, subscription.from());
    this.steps =
        List.of(
            new RemoteHosts(network),
            new RemoteBindings(network),
            new OtherZonesPorts(network),
            new VirtualParents(network, memory.virtualParents()),
            new OwnHosts(network),
            new OwnBindings(network),
            new MacBindings(network, memory.macBindings()),
            new ProbeResults(network),
            new MulticastGroups(network),
            new RouterZones(network));
  }

  /** Waits until the next {@link #catchUp} has all changes that the connected servers have. */
  void awaitOvn() throws IOException {
    ovn.northbound().transact(List.of());
    ovn.southbound().transact(List.of());
  }

  /** The same for all changes that OVN has acknowledged, at any of its servers. */
  void awaitAllWrites() throws IOException {
    WriteBarrier.pass(ovn.northbound(), "NB_Global");
    WriteBarrier.pass(ovn.southbound(), "SB_Global");
  }

  /**
   * Brings both sides up to date.
   *
   * @return the first refusal of either side; the next call tries again
   * @throws IOException if a connection or the store fails
   */
  Optional<String> catchUp() throws IOException {
    takeOvn();
    var refusal = rows.run(target, follower).map(why -> "Heddle refuses OVN's rows: " + why);
    for (var step : steps) {
      var failed = run(step);
      refusal = refusal.or(() -> failed);
    }
    return refusal;
  }

  /** Returns the settings of OVN that do not work with Heddle's hosts. */
  List<Problem> obstacles() {
    obstacles = obstacles.or(() -> Optional.of(Obstacles.of(network)));
    return obstacles.get();
  }

  private void takeOvn() throws IOException {
    for (var change : ovn.northbound().poll()) {
      rows.northboundChanged(change);
      if (change.table().equals("NB_Global") && change.touches("ipsec")) {
        obstacles = Optional.empty();
      }
    }
    var southbound = ovn.southbound().poll();
    southbound.forEach(network::follow);
    for (var change : southbound) {
      rows.southboundChanged(change);
      steps.forEach(step -> step.southboundChanged(change));
      if (List.of(OvnNetwork.CHASSIS, OvnNetwork.ENCAP).contains(change.table())) {
        obstacles = Optional.empty();
        chassisChanged |= change.table().equals(OvnNetwork.CHASSIS) && change.touches("name");
      }
    }
  }

  /** Returns a snapshot that contains at least the changes that the steps have been given. */
  private Snapshot takeHeddle() {
    var taken = new ArrayList<Change>();
    for (var change = changes.poll(); change != null; change = changes.poll()) {
      taken.add(change);
    }
    var snapshot = target.snapshot();
    taken.forEach(change -> steps.forEach(step -> step.heddleChanged(snapshot, change)));
    var now = Migrations.of(snapshot).map(Migration::getHostsMap);
    if (chassisChanged || !now.equals(hosts)) {
      hosts = now;
      chassisChanged = false;
      steps.forEach(step -> step.hostsChanged(snapshot));
    }
    return snapshot;
  }

  private Optional<String> run(Step step) throws IOException {
    while (true) {
      var snapshot = takeHeddle();
      var migration = Migrations.row(snapshot).filter(this::isOwn);
      if (migration.isEmpty()) {
        return Optional.of("this member does not follow OVN");
      }
      var round = new Round(snapshot, migration.get(), network.southbound().schema());
      step.compare(round);
      var refusal = commit(round);
      if (refusal.isEmpty()) {
        step.done();
        return refusal;
      } else if (Migrations.row(target.snapshot()).equals(migration)) {
        return refusal;
      }
    }
  }

  private boolean isOwn(Row migration) {
    return migration.as(Migration.class).getFollower() == follower;
  }

  private Optional<String> commit(Round round) throws IOException {
    for (var transaction : round.transactions()) {
      var refusal = target.refusal(transaction);
      if (refusal.isPresent()) {
        return refusal.map(why -> "Heddle refuses a fact from OVN: " + why);
      }
    }
    return round.writes().isEmpty()
        ? Optional.empty()
        : ovn.southbound()
            .transact(round.writes())
            .map(why -> "OVN's southbound database refuses a change: " + why);
  }

  @Override
  public void close() {
    subscription.close();
  }
}
