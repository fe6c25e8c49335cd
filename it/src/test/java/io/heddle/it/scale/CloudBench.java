package io.heddle.it.scale;

import static io.heddle.it.Northbound.await;
import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import com.google.common.base.Splitter;
import com.google.common.math.IntMath;
import com.google.gson.JsonObject;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import io.heddle.model.host.TunnelPlan;
import io.heddle.northbound.ovsdb.cloud.OneNetwork;
import io.heddle.northbound.ovsdb.cloud.OvnRows;
import io.heddle.northbound.ovsdb.cloud.Shape;
import io.heddle.northbound.ovsdb.cloud.Tenants;
import io.heddle.v1.SharedTunnel;
import java.io.IOException;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cloud of many hosts, most of them {@link StandIn}s, with Neutron's rows and a cluster of Heddle
 * as distributed. The gateways are stand-ins, and the last hosts are real.
 *
 * <p>Properties, all beginning with {@code heddle.bench.}: {@code hosts}; {@code real} hosts among
 * them; {@code tenants}; {@code vms} per tenant; the ports of one {@code network} that replaces the
 * tenants; those that another client's {@code load} adds; {@code members}; {@code plain} to do
 * without TLS; the {@code heap} of each, and further options for its {@code java}; {@code
 * repetitions} of each change; the VMs that {@code boot} together; {@code idle} for the seconds of
 * measuring the quiet network, after twice as many of rest; {@code busy} for VMs whose traffic
 * counters grow meanwhile; {@code audit} for further quiet seconds, which contain the periodic
 * check of all flows; the number of {@code failovers}; an {@code encapsulation} for the whole
 * network; the {@code phases} that follow the join, separated by commas; and the {@code home} of
 * another distribution.
 */
class CloudBench {
  private static final int HOSTS = Integer.getInteger("heddle.bench.hosts", 1_000);
  private static final int REAL = Integer.getInteger("heddle.bench.real", 10);
  private static final int TENANTS = Integer.getInteger("heddle.bench.tenants", 5_000);
  private static final int VMS = Integer.getInteger("heddle.bench.vms", 10);
  private static final int NETWORK = Integer.getInteger("heddle.bench.network", 0);
  private static final int LOAD = Integer.getInteger("heddle.bench.load", 10_000);
  private static final int MEMBERS = Integer.getInteger("heddle.bench.members", 3);
  private static final boolean TLS = !Boolean.getBoolean("heddle.bench.plain");
  private static final int REPETITIONS = Integer.getInteger("heddle.bench.repetitions", 100);
  private static final int BOOTING = Integer.getInteger("heddle.bench.boot", 5_000);
  private static final Duration IDLE =
      Duration.ofSeconds(Integer.getInteger("heddle.bench.idle", 30));
  private static final Duration AUDIT =
      Duration.ofSeconds(Integer.getInteger("heddle.bench.audit", 600));
  private static final int FAILOVERS = Integer.getInteger("heddle.bench.failovers", 3);
  private static final String HEAP = System.getProperty("heddle.bench.heap", "6g");
  private static final String ENCAPSULATION = System.getProperty("heddle.bench.encapsulation", "");

  /**
   * The optional parts of a run, in their order. Each run writes the rows and joins the hosts. The
   * last runs only on request.
   */
  private enum Phase {
    RECONNECT,
    QUIET,
    CHANGES,
    BOOT,
    AUDIT,
    FAILOVER,
    RESTART,
    HEAP,
    LOAD
  }

  private static final List<Phase> PHASES =
      Optional.ofNullable(System.getProperty("heddle.bench.phases"))
          .map(
              names ->
                  Splitter.on(',')
                      .omitEmptyStrings()
                      .splitToStream(names.toUpperCase(Locale.ROOT))
                      .map(Phase::valueOf)
                      .toList())
          .orElse(List.copyOf(EnumSet.range(Phase.RECONNECT, Phase.HEAP)));

  private static final Map<String, String> SETTINGS =
      Map.of("HEDDLE_HEAP", HEAP, "HEDDLE_JAVA_OPTS", System.getProperty("heddle.bench.java", ""));

  private final Shape shape =
      NETWORK > 0 ? new OneNetwork(0, HOSTS, NETWORK, 500) : new Tenants(HOSTS, TENANTS, VMS);

  /** What other clients load: in transactions of 100 ports, and in a single one. */
  private final List<OneNetwork> loads =
      runs(Phase.LOAD)
          ? List.of(new OneNetwork(1, HOSTS, LOAD, 100), new OneNetwork(2, HOSTS, LOAD, LOAD))
          : List.of();

  private final List<HostPlan> plans = HostPlan.of(shape, HOSTS, REPETITIONS, loads);

  private ProcessorTimes processors;

  @TempDir Path folder;

  @Test
  @Timeout(14_400)
  void cloud() throws Exception {
    print(
        "%,d hosts, %d of them real; %,d tenants, %,d ports; %d members %s TLS",
        HOSTS,
        REAL,
        NETWORK > 0 ? 1 : TENANTS,
        shape.ports().size(),
        MEMBERS,
        TLS ? "with" : "without");
    // Real hosts have OpenSSL, and processors of their own.
    AmazonCorrettoCryptoProvider.install();
    long begun = System.nanoTime();
    try (var pool = new SwitchPool(REAL);
        var members = new Members(folder, MEMBERS, SETTINGS, TLS ? plans : List.of());
        var standIns = new StandIns()) {
      members.yieldToHosts();
      processors = new ProcessorTimes(members);
      processors.report("the start");
      write(members);
      processors.report("that");
      join(members, standIns, pool);
      processors.report("that");
      describeHosts(standIns);
      long rewritten = 0;
      if (runs(Phase.RECONNECT)) {
        rest();
        rewritten =
            compareAll(
                "all stand-ins reconnect at once",
                () -> standIns.all().forEach(StandIn::interrupt),
                members,
                standIns);
      }
      double background = 0;
      if (runs(Phase.QUIET) || runs(Phase.CHANGES)) {
        rest();
        background = quiet(IDLE, members, standIns);
        print("resident memory of a member: %,d MB", members.megabytes() / MEMBERS);
      }
      if (runs(Phase.CHANGES)) {
        try (var client = members.client()) {
          change(members, client, standIns, background);
        }
        processors.report("the changes");
      }
      if (runs(Phase.BOOT)) {
        boot(standIns);
      }
      if (runs(Phase.AUDIT) && !AUDIT.isZero()) {
        rest();
        quiet(AUDIT, members, standIns);
      }
      for (int i = 0; runs(Phase.FAILOVER) && MEMBERS > 1 && i < FAILOVERS; i++) {
        if (i > 0) {
          bringBack(members, standIns);
        } else {
          settle(members, standIns);
        }
        loseLeader(members, standIns);
      }
      if (runs(Phase.RESTART)) {
        compareAll("all members are killed and start again", members::restart, members, standIns);
      }
      if (runs(Phase.HEAP)) {
        // Late, because it stops each member for seconds.
        print("live heap of a member: %,d MB", members.liveMegabytes());
      }
      var neighbour =
          new NeighbourLoad(members, shape.changes().get(Tenants.NEW_RULE), REPETITIONS);
      for (var load : loads) {
        neighbour.measure(load);
        processors.report("that");
      }
      assertEquals(0, rewritten, "flows and meters that the reconnect changed");
    }
    print("the whole run: %.0f s", (System.nanoTime() - begun) / 1e9);
  }

  private static boolean runs(Phase phase) {
    return PHASES.contains(phase);
  }

  /** Outlasts the work that follows a burst, such as G1's two periodic collections. */
  private void rest() throws IOException, InterruptedException {
    Thread.sleep(2 * IDLE.toMillis());
    processors.report(2 * IDLE.toSeconds() + " s of rest");
  }

  /** Returns the processors that all members use together while nothing changes. */
  private double quiet(Duration time, Members members, StandIns standIns)
      throws IOException, InterruptedException {
    long dumps = standIns.sum(StandInSwitch::dumps);
    double percent = members.idlePercent(time);
    print(
        "quiet for %d s, with %,d dumps of a host's flows: %.2f %% of a processor for each member",
        time.toSeconds(), standIns.sum(StandInSwitch::dumps) - dumps, percent / MEMBERS);
    processors.report("that");
    return percent / 100;
  }

  /** Returns the number of flows and meters that have changed after the event. */
  private long compareAll(String name, Runnable event, Members members, StandIns standIns)
      throws IOException, InterruptedException {
    long before = standIns.sum(StandInSwitch::changes);
    long moves = standIns.sum(StandInSwitch::moves);
    double seconds = standIns.untilCompared(members, event);
    long changes = standIns.sum(StandInSwitch::changes) - before;
    print(
        "%s: in sync after %.1f s, %,d flows and meters changed, %,d changes of owner",
        name, seconds, changes, standIns.sum(StandInSwitch::moves) - moves);
    processors.report("that");
    return changes;
  }

  private void boot(StandIns standIns) throws IOException {
    var leases =
        standIns.boot(IntMath.divide(BOOTING, HOSTS - REAL - Shape.GATEWAYS, RoundingMode.UP));
    print(
        "DHCP for %,d VMs that boot together: median %.0f ms, the last after %.0f ms",
        leases.length, median(leases), percentile(leases, 100));
    processors.report("that");
  }

  private void write(Members members) throws IOException {
    long start = System.nanoTime();
    try (var client = members.client()) {
      client.write(List.of(OvnRows.global("options", Map.of(TunnelPlan.OPTION, ENCAPSULATION))));
      for (var transaction : (Iterable<List<JsonObject>>) shape.network()::iterator) {
        client.write(transaction);
      }
      client.install(List.of());
    }
    print("all tenants are written and compiled after %.1f s", (System.nanoTime() - start) / 1e9);
  }

  /**
   * The first host joins alone. The others then use its encapsulation without a trial, which the
   * real hosts would not pass, because their tunnels lead nowhere.
   */
  private void join(Members members, StandIns standIns, SwitchPool pool) throws Exception {
    var real = new ArrayList<DummySwitch>();
    for (var plan : plans.subList(HOSTS - REAL, HOSTS)) {
      var host = plan.build(pool);
      members.secure(plan, host);
      real.add(host);
    }
    standIns.start(plans.subList(0, 1), members);
    awaitTunnels(members, 1);
    long start = System.nanoTime();
    standIns.start(plans.subList(1, HOSTS - REAL), members);
    real.forEach(members::adopt);
    members.awaitHosts(HOSTS);
    awaitTunnels(members, HOSTS);
    members.persist(NorthboundClient::awaitPorts);
    print(
        "all hosts join at once: all ports are up after %.1f s, %,d changes of owner",
        (System.nanoTime() - start) / 1e9, standIns.sum(StandInSwitch::moves));
  }

  private static void awaitTunnels(Members members, int hosts) throws InterruptedException {
    long start = System.nanoTime();
    try (var api = members.api()) {
      while (!ENCAPSULATION.isEmpty()
          && api.rows(SharedTunnel.class).stream()
                  .filter(row -> row.getUse().equals("settled"))
                  .count()
              < hosts) {
        assertTrue(
            System.nanoTime() - start < Members.PATIENCE.toNanos(), "the tunnels do not settle");
        Thread.sleep(100 + 5L * hosts);
      }
    }
  }

  private static void describeHosts(StandIns standIns) {
    var last = standIns.all().get(standIns.all().size() - 1);
    long tunnels = last.interfaces().stream().filter(one -> one.contains(" geneve ")).count();
    print(
        "a host has %,d tunnel ports and %,d flows, a gateway %,d flows",
        tunnels,
        last.ask(bridge -> bridge.flows().size()),
        standIns.all().get(0).ask(bridge -> bridge.flows().size()));
  }

  private void change(
      Members members, NorthboundClient client, StandIns standIns, double background)
      throws IOException {
    for (var change : shape.changes().entrySet()) {
      // A tenant takes as long as ten other changes.
      int repetitions =
          change.getKey().equals(Tenants.NEW_TENANT) ? 1 + REPETITIONS / 10 : REPETITIONS;
      long bundles = standIns.sum(StandInSwitch::bundles);
      double before = members.processorSeconds();
      var times = client.repeat(change.getValue(), repetitions);
      print(
          "%s: median %.1f ms, p99 %.1f ms; processor time %.1f ms above the background, bundles for %.1f hosts",
          change.getKey(),
          median(times),
          percentile(times, 99),
          (1e3 * (members.processorSeconds() - before) - background * Arrays.stream(times).sum())
              / repetitions,
          (standIns.sum(StandInSwitch::bundles) - bundles) / (double) repetitions);
    }
  }

  /** Another member must have taken over each host before a change counts as installed. */
  private void loseLeader(Members members, StandIns standIns)
      throws IOException, InterruptedException {
    try (var api = members.api()) {
      await("a leader", Members.PATIENCE, () -> members.leader(api).isPresent());
      var leader = members.leader(api).orElseThrow();
      long masters = standIns.sum(StandInSwitch::masters);
      long start = System.nanoTime();
      members.kill(leader);
      await("a new leader", Members.PATIENCE, () -> members.leader(api).isPresent());
      double elected = (System.nanoTime() - start) / 1e9;
      members.persist(client -> client.install(List.of()));
      print(
          "the leader is killed: a commit is installed everywhere after %.1f s; a new leader after %.1f s; %,d stand-ins moved",
          (System.nanoTime() - start) / 1e9,
          elected,
          standIns.sum(StandInSwitch::masters) - masters);
    }
    processors.report("that");
    print(
        "  stand-ins without a master: %d",
        standIns.sum(bridge -> bridge.masterPort().isEmpty() ? 1 : 0));
  }

  private void bringBack(Members members, StandIns standIns)
      throws IOException, InterruptedException {
    members.revive();
    settle(members, standIns);
  }

  /** Waits until each member has hosts, and no further ones move. */
  private void settle(Members members, StandIns standIns) throws IOException, InterruptedException {
    await(
        "hosts for each member",
        Members.PATIENCE,
        () ->
            standIns.all().stream()
                .flatMap(one -> one.ask(StandInSwitch::masterPort).stream())
                .toList()
                .containsAll(members.openflowPorts()));
    long masters;
    do {
      masters = standIns.sum(StandInSwitch::masters);
      members.persist(client -> client.install(List.of()));
      Thread.sleep(2 * IDLE.toMillis());
    } while (masters != standIns.sum(StandInSwitch::masters));
    processors.report("the wait for settled owners");
  }
}
