package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.state.Outcome;
import io.heddle.northbound.ChassisDivider;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitchPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The life of one cluster: it starts, suffers the faults of a seed, and must then come to rest. */
final class Simulation {
  /** The times and threads of all tasks, and what has happened. */
  record Trace(long tasks, long fingerprint, List<String> story) {}

  private static final int HOSTS = 3;
  private static final int EPISODES = 4;
  private static final Duration WATCHING = Duration.ofMillis(200);
  private static final Duration LONGEST_FAULT = Duration.ofSeconds(40);

  /** The time from the last fault until hosts, ports and routes are right. */
  private static final Duration RECOVERY = Duration.ofSeconds(75);

  /** The time from then until each member has its whole share, and old problems have expired. */
  private static final Duration SETTLING = ChassisDivider.Pace.DEFAULT.longest().plusSeconds(30);

  private static final Duration QUIET = Duration.ofSeconds(15);

  private final long seed;
  private final RandomGenerator random;
  private final SimulatedCluster cluster;
  private final VirtualTime time;
  private final FlowInvariant flows;
  private final RouteInvariant routes;
  private final List<Runnable> watches = new ArrayList<>();

  private Simulation(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(~seed);
    this.cluster = new SimulatedCluster(seed, random.nextInt(4) == 0 ? 5 : 3, HOSTS);
    this.time = cluster.time();
    this.flows = new FlowInvariant(cluster);
    this.routes = new RouteInvariant(cluster);
    watches.addAll(List.of(flows::watch, routes::watch, new RowInvariants(cluster)::watch));
    time.process().loop("watch").every(WATCHING, this::watch);
  }

  /**
   * @throws AssertionError with the seed and the story if an invariant fails
   */
  static Trace run(long seed) {
    return new Simulation(seed).run();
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
    var tenant = new Tenant(cluster, flows::await);
    var built = tenant.build();
    time.runUntil(built::isDone, RECOVERY);
    assertInstanceOf(Outcome.Committed.class, built.getNow(null), () -> "" + built.getNow(null));
    within(RECOVERY, () -> concat(unserved(), routes.lacking()));
    var dhcp = new DhcpInvariant(cluster);
    watches.add(dhcp::watch);
    tenant.work();
    suffer(new Faults(cluster, random));
    tenant.stop();
    within(
        RECOVERY,
        () ->
            concat(
                concat(unserved(), routes.lacking()),
                dhcp.areServed() ? List.of() : List.of("DHCP")));
    within(SETTLING, () -> concat(unserved(), unsettled()));
    rest();
  }

  /** Faults overlap, and the next ones often begin before the cluster has recovered. */
  private void suffer(Faults faults) {
    for (int episode = 0; episode < EPISODES; episode++) {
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

  /** Short times are as likely as long ones, because races need them. */
  private Duration someTime() {
    return Duration.ofNanos((long) (LONGEST_FAULT.toNanos() * Math.pow(random.nextDouble(), 3)));
  }

  private void watch() {
    watches.forEach(Runnable::run);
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

  private List<String> unserved() {
    var lacking = new ArrayList<String>();
    var rows = cluster.log().newest();
    for (var member : cluster.members()) {
      if (!member.isReady() || !isInstalled(member, rows.revision())) {
        lacking.add(
            member.name() + " does not report revision " + rows.revision() + " as installed");
      }
    }
    for (var host : cluster.hosts()) {
      if (flows.revision(host) != rows.revision()) {
        lacking.add(host.name() + " has the flows of revision " + flows.revision(host));
      }
    }
    var plugged =
        cluster.hosts().stream().flatMap(host -> host.vms().stream()).collect(Collectors.toSet());
    for (var row : rows.rows(LogicalSwitchPort.class).values()) {
      var port = row.as(LogicalSwitchPort.class);
      if (port.getUp() != (plugged.contains(port.getName()) || !port.getType().isEmpty())) {
        lacking.add("port " + port.getName() + " is " + (port.getUp() ? "up" : "down"));
      }
    }
    return lacking;
  }

  private static boolean isInstalled(SimulatedMember member, long revision) {
    return !member.life().orElseThrow().boards.progress().whenInstalled(revision).cancel(false);
  }

  /** Interfaces without a port are the tenant's own doing. */
  private List<String> unsettled() {
    var lacking = new ArrayList<String>();
    for (var member : cluster.members()) {
      if (RowInvariants.shares(cluster.log().newest()).getOrDefault(member.name(), 0) != 100) {
        lacking.add(member.name() + " lacks its share");
      }
      member.life().orElseThrow().boards.problems().list().stream()
          .filter(problem -> !problem.message().contains("iface-id"))
          .forEach(problem -> lacking.add(member.name() + " reports " + problem));
    }
    return lacking;
  }

  /** Also a transaction that changes nothing is too much. */
  private void rest() {
    time.runFor(Duration.ofSeconds(2));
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
