package io.heddle.it.simulation;

import com.google.common.collect.Sets;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.division.ChassisDivider;
import io.heddle.openflow.OpenflowSettings;
import io.heddle.runtime.Threshold;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The life of one cluster: it starts, suffers the faults of a seed, and must then come to rest. */
final class Simulation {
  /** The times and threads of all tasks, and what has happened. */
  record Trace(long tasks, long fingerprint, List<String> story) {}

  /** Most lives have one episode of faults, because short lives find more in the same time. */
  private static final int MOST_EPISODES = 4;

  private static final Duration WATCHING = Duration.ofMillis(200);
  private static final Duration LONGEST_FAULT = Duration.ofSeconds(40);

  /** The time from the last fault until hosts, ports and routes are right. */
  private static final Duration RECOVERY = Duration.ofSeconds(75);

  /** The time from then until each member has its share, and old problems have expired. */
  private static final Duration SETTLING = ChassisDivider.Pace.DEFAULT.longest().plusSeconds(30);

  /** The time after its last reconnect in which a host may still move. */
  private static final Duration MOVING = Duration.ofSeconds(8);

  private static final Duration QUIET = Duration.ofSeconds(15);

  /** The time in which switches reconnect, and all regular packets are sent. */
  private static final Duration OBSERVING = Duration.ofSeconds(9);

  /** Words of the problems that users have caused. */
  private static final List<String> OF_USERS =
      List.of(
          "iface-id",
          "is drained, but",
          "waits for its drain",
          "no back end of",
          "translated at the gateway",
          "set0",
          "\"no address\"");

  private final long seed;
  private final RandomGenerator random;
  private final SimulatedCluster cluster;
  private final VirtualTime time;
  private final Scenario scenario;
  private final RowInvariants rows;
  private final ClientMemory memory;
  private final Optional<Upgrade> upgrade;
  private final boolean recovers;

  private Simulation(Setup setup) {
    this.seed = setup.seed();
    this.random = new SplittableRandom(~seed);
    this.cluster = new SimulatedCluster(seed, setup.members(), setup.hosts());
    cluster.story().fault(setup.toString());
    if (setup.features().contains(Workload.Kind.KUBERNETES)) {
      cluster.addKubernetes();
    }
    this.time = cluster.time();
    var flows = new FlowInvariant(cluster);
    this.scenario =
        setup.moves()
            ? new MigrationScenario(cluster, flows)
            : new CloudScenario(cluster, flows, setup);
    this.rows = new RowInvariants(cluster);
    this.memory = new ClientMemory(cluster);
    this.upgrade =
        setup.has(Setup.Event.UPGRADE) ? Optional.of(new Upgrade(cluster)) : Optional.empty();
    this.recovers = setup.has(Setup.Event.RECOVERY);
    time.process().loop("watch").every(WATCHING, this::watch);
  }

  /**
   * @throws AssertionError with the seed and the story if an invariant fails
   */
  static Trace run(long seed) {
    return run(Setup.of(seed), cluster -> {});
  }

  /**
   * @param defect changes the cluster before its start
   */
  static Trace run(Setup setup, Consumer<SimulatedCluster> defect) {
    Threshold.lower(setup.lowered());
    try {
      var simulation = new Simulation(setup);
      defect.accept(simulation.cluster);
      return simulation.run();
    } finally {
      Threshold.lower(Set.of());
    }
  }

  private Trace run() {
    var story = cluster.story();
    try (var unused = new LogCapture(story)) {
      live();
      return new Trace(time.tasks(), time.fingerprint(), story.lines());
    } catch (AssertionError | RuntimeException fault) {
      throw new AssertionError(
          "seed " + seed + ": " + fault.getMessage() + "\n" + story.summary(), fault);
    }
  }

  private void live() {
    cluster.start();
    within(RECOVERY, this::unserved);
    scenario.prepare();
    within(RECOVERY, this::lacking);
    scenario.work();
    int built = cluster.log().size();
    var faults = new Faults(cluster, random);
    upgrade.ifPresent(rolling -> rolling.begin(random, faults::replace));
    suffer(faults);
    if (recovers) {
      recover(cluster.log().state(random.nextInt(built, cluster.log().size() + 1)), faults);
    }
    upgrade.ifPresent(rolling -> rolling.finish(faults::replace));
    scenario.stop();
    within(RECOVERY, this::lacking);
    within(SETTLING, () -> concat(lacking(), unsettled()));
    scenario.changeOnceMore();
    within(RECOVERY, this::lacking);
    rest();
    compareWithNewMembers();
  }

  /** A switch that reconnects gets all its announcements again. */
  private void compareWithNewMembers() {
    var state = new DerivedState(cluster);
    cluster.story().fault("all switches reconnect");
    cluster.wires().disconnect(OpenflowSettings.PORT);
    time.runFor(OBSERVING);
    var kept = state.take();
    cluster.story().fault("all members start anew");
    cluster.members().forEach(SimulatedMember::kill);
    cluster.start();
    within(RECOVERY, this::lacking);
    time.runFor(OBSERVING);
    var fresh = state.take();
    if (!kept.equals(fresh)) {
      throw new AssertionError(
          "only old members have "
              + Sets.difference(kept, fresh)
              + ", and only new ones "
              + Sets.difference(fresh, kept));
    }
  }

  /** Faults overlap, and the next ones often begin before the cluster has recovered. */
  private void suffer(Faults faults) {
    int episodes = random.nextInt(10) == 0 ? MOST_EPISODES : 1;
    for (int episode = 0; episode < episodes; episode++) {
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        watch();
        faults.cause();
        watch();
        time.runFor(someTime());
      }
      watch();
      faults.heal();
      time.runFor(someTime());
    }
  }

  /** A second recovery from the same backup must not repeat the numbers of the first. */
  private void recover(Snapshot backup, Faults faults) {
    for (int left = 1 + random.nextInt(2); left > 0; left--) {
      watch();
      cluster.recover(backup);
      watch();
      time.runFor(someTime());
      suffer(faults);
    }
  }

  /** Short times are as likely as long ones, because races need them. */
  private Duration someTime() {
    return Duration.ofNanos((long) (LONGEST_FAULT.toNanos() * Math.pow(random.nextDouble(), 3)));
  }

  private void watch() {
    scenario.watch();
    rows.watch();
    memory.watch();
  }

  private void within(Duration limit, Supplier<List<String>> lacking) {
    var end = time.elapsed().plus(limit);
    while (!lacking.get().isEmpty()) {
      if (time.elapsed().compareTo(end) > 0) {
        throw new AssertionError(
            "after " + limit.toSeconds() + " s: " + String.join("; ", lacking.get()));
      }
      time.runFor(Duration.ofSeconds(1));
    }
  }

  private List<String> lacking() {
    return concat(
        concat(unserved(), scenario.lacking()), upgrade.map(Upgrade::lacking).orElse(List.of()));
  }

  private List<String> unserved() {
    var lacking = new ArrayList<String>();
    long revision = cluster.log().newest().revision();
    for (var member : cluster.members()) {
      if (!member.isReady() || !isInstalled(member, revision)) {
        lacking.add(member.name() + " does not report revision " + revision + " as installed");
      }
    }
    return lacking;
  }

  private static boolean isInstalled(SimulatedMember member, long revision) {
    return !member.life().orElseThrow().boards.progress().whenInstalled(revision).cancel(false);
  }

  private List<String> unsettled() {
    var lacking = new ArrayList<String>();
    for (var member : cluster.members()) {
      if (RowInvariants.shares(cluster.log().newest()).getOrDefault(member.name(), 0) != 100) {
        lacking.add(member.name() + " lacks its share");
      }
      if (member.wasBusyLately()) {
        lacking.add("switches cannot reach " + member.name() + " yet");
      }
      // Only owners report a lost connection as a problem. A host may move when another returns.
      var hosts = member.life().orElseThrow().boards.progress().hosts();
      if (hosts.missing(cluster.log().newest()).filter(Set::isEmpty).isEmpty()) {
        lacking.add(member.name() + " lacks a connection of a host");
      }
      if (!member.replica().orElseThrow().isCalm()) {
        lacking.add(member.name() + " waits for a member or a commit");
      }
      member.life().orElseThrow().boards.problems().list().stream()
          .filter(problem -> OF_USERS.stream().noneMatch(problem.message()::contains))
          .filter(problem -> !(problem.message().startsWith("only remote") && hasOneOwnHost()))
          .forEach(problem -> lacking.add(member.name() + " reports " + problem));
    }
    return lacking;
  }

  /**
   * OVN's hosts return no probes, so the only moved host rightly reports that its MTU is a guess.
   */
  private boolean hasOneOwnHost() {
    var rows = cluster.log().newest();
    return rows.rows(Chassis.class).keySet().stream()
            .filter(chassis -> !RemoteChassis.is(chassis, rows))
            .count()
        == 1;
  }

  /** Also a transaction that changes nothing is too much. */
  private void rest() {
    int hosts = cluster.hosts().size();
    int furtherRounds = (hosts - 1) / Threshold.MOVED_HOSTS.of(hosts);
    time.runFor(MOVING.plus(ChassisDivider.Pace.DEFAULT.pause().multipliedBy(furtherRounds)));
    int entries = cluster.log().size();
    time.runFor(QUIET);
    if (cluster.log().size() > entries) {
      var last = cluster.log().entry(cluster.log().size() - 1).proposal();
      throw new AssertionError(last.member + " still commits: " + last.transaction);
    }
  }

  private static List<String> concat(List<String> some, List<String> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }
}
