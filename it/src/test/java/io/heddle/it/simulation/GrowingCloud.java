package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.compiler.Tenants;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/** Simulated members without faults, whose cloud gets more hosts and {@link Tenants}. */
final class GrowingCloud {
  private static final int MOST_HOSTS = 70;
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration STEP = Duration.ofMillis(100);

  private final SimulatedCluster cluster;
  private int hosts;
  private int tenants;
  private long commits;
  private long bundles;

  /**
   * What has happened since the start.
   *
   * @param transactions in the databases of hosts
   * @param messages between members, apart from those of the log
   * @param bytes their size
   */
  record Counts(
      long commits, long bundles, long transactions, long probes, long messages, long bytes) {
    Counts minus(Counts other) {
      return new Counts(
          commits - other.commits,
          bundles - other.bundles,
          transactions - other.transactions,
          probes - other.probes,
          messages - other.messages,
          bytes - other.bytes);
    }
  }

  GrowingCloud() {
    this(3);
  }

  GrowingCloud(int members) {
    this(members, MOST_HOSTS);
  }

  /** Starts with the gateways. */
  GrowingCloud(int members, int mostHosts) {
    cluster = new SimulatedCluster(1, members, mostHosts);
    cluster.log().observe(entry -> commits++);
    cluster.hosts().forEach(host -> host.bridge().onChange(member -> bundles++));
    cluster.members().forEach(member -> member.start(SimulatedCluster.QUICK_START));
    until(() -> cluster.members().stream().allMatch(SimulatedMember::isReady));
    until(() -> FormatVersion.of(cluster.log().newest()) == FormatVersion.VERSION);
    commit(Tenants.shared());
    for (int gateway = 0; gateway < Tenants.GATEWAYS; gateway++) {
      cluster.hosts().get(gateway).setKey("system-id", "gw" + gateway);
    }
    join(Tenants.GATEWAYS);
    rest(Duration.ofSeconds(30));
  }

  SimulatedCluster cluster() {
    return cluster;
  }

  /** Starts hosts at the same time, and waits until all hosts have their flows. */
  void join(int count) {
    start(count);
    awaitChassis();
    awaitFlows();
  }

  void start(int count) {
    for (var host : cluster.hosts().subList(hosts, hosts + count)) {
      host.addManager(cluster.members().get(host.number() % cluster.members().size()));
      host.start();
    }
    hosts += count;
  }

  void awaitChassis() {
    until(() -> cluster.log().newest().rows(Chassis.class).size() == hosts);
  }

  void awaitFlows() {
    until(
        () ->
            cluster.hosts().stream().limit(hosts).noneMatch(host -> host.bridge().flows() == 0)
                && isInstalled());
  }

  /** Adds tenants with one VM each, and waits until the hosts have them. */
  void addTenants(int count) {
    var rows = new ArrayList<Operation>();
    for (int end = tenants + count; tenants < end; tenants++) {
      rows.addAll(Tenants.unbound(tenants, false, 1));
      int host = Tenants.GATEWAYS + tenants % (hosts - Tenants.GATEWAYS);
      cluster.hosts().get(host).plug("p" + tenants + "-0");
    }
    commit(rows);
    until(() -> isUp("p" + (tenants - 1) + "-0") && isInstalled());
  }

  SimulatedMember leader() {
    return members().stream()
        .filter(one -> one.replica().filter(SimulatedReplica::leads).isPresent())
        .findFirst()
        .orElseThrow();
  }

  /** Kills a member, and waits until the others have taken over its hosts. */
  void lose(SimulatedMember member) {
    member.kill();
    until(
        () ->
            !RowInvariants.shares(cluster.log().newest()).containsKey(member.name())
                && isInstalled());
  }

  private SimulatedMember.Life running() {
    return members().stream().flatMap(member -> member.life().stream()).findFirst().orElseThrow();
  }

  /** Counts what happens during a change. */
  Counts during(Runnable change) {
    var before = counts();
    change.run();
    return counts().minus(before);
  }

  /** The number of flows on a gateway. */
  int flows() {
    return cluster.hosts().get(0).bridge().flows();
  }

  private Counts counts() {
    var links =
        cluster.members().stream()
            .flatMap(m -> m.replica().stream())
            .map(SimulatedReplica::links)
            .toList();
    return new Counts(
        commits,
        bundles,
        cluster.hosts().stream().mapToLong(SimulatedHost::transactions).sum(),
        cluster.hosts().stream().mapToLong(host -> host.bridge().probes()).sum(),
        links.stream().mapToLong(SimulatedMessenger::messages).sum(),
        links.stream().mapToLong(SimulatedMessenger::bytes).sum());
  }

  void rest(Duration time) {
    cluster.time().runFor(time);
  }

  List<SimulatedMember> members() {
    return cluster.members();
  }

  /** The scheduler of a further process. */
  Scheduler process() {
    return cluster.time().process();
  }

  String peerAddress() {
    return cluster.peers().get(0).address();
  }

  UUID uuid(Class<? extends Message> type, String name) {
    return cluster.log().newest().index(type, "name", name).iterator().next();
  }

  void commit(List<Operation> rows) {
    var store = running().store();
    var outcome = store.commit(Edit.transaction(rows));
    until(outcome::isDone);
    assertInstanceOf(Outcome.Committed.class, outcome.join(), () -> outcome.join().toString());
  }

  private boolean isUp(String port) {
    var snapshot = cluster.log().newest();
    return snapshot.index(LogicalSwitchPort.class, "name", port).stream()
        .anyMatch(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).orElseThrow().getUp());
  }

  private boolean isInstalled() {
    var progress = running().boards.progress();
    return !progress.whenInstalled(cluster.log().newest().revision()).cancel(false);
  }

  void until(BooleanSupplier holds) {
    var end = cluster.time().elapsed().plus(PATIENCE);
    while (!holds.getAsBoolean()) {
      assertTrue(cluster.time().elapsed().compareTo(end) < 0, cluster.story()::summary);
      rest(STEP);
    }
  }
}
