package io.heddle.it.simulation;

import io.heddle.compiler.Tenants;
import io.heddle.it.bench.BenchFigures;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * What many hosts cost real members in the simulation, as counts. The properties {@code
 * heddle.bench.hosts}, {@code .members} and {@code .tenants} set the size.
 */
class ManyHostsBench {
  private static final int HOSTS = Integer.getInteger("heddle.bench.hosts", 1_000);
  private static final int MEMBERS = Integer.getInteger("heddle.bench.members", 3);
  private static final int TENANTS = Integer.getInteger("heddle.bench.tenants", 20);

  /** The hosts that run before the measurements, and have the VMs. */
  private static final int FIRST = 10;

  /** The time until new addresses are announced for the last time. */
  private static final Duration SETTLING = Duration.ofSeconds(40);

  /** Two rounds of the probes on quiet connections. */
  private static final Duration QUIET = Duration.ofSeconds(10);

  private static final double MEGABYTE = 1e6;

  private final GrowingCloud cloud = new GrowingCloud(MEMBERS, HOSTS);
  private final SimulatedCluster cluster = cloud.cluster();
  private final MemberCosts costs = new MemberCosts(cluster);

  @Test
  void hostsJoinAndRest() {
    try (var unused = new LogCapture(cluster.story())) {
      BenchFigures.print("%,d hosts, %d members, %,d tenants", HOSTS, MEMBERS, TENANTS);
      cloud.join(FIRST);
      cloud.addTenants(TENANTS);
      cloud.rest(SETTLING);
      long empty = liveHeap();
      print("hosts register", costs.of(() -> register(HOSTS - Tenants.GATEWAYS - FIRST - 1)), 1);
      print("switches connect", costs.of(this::connectSwitches), 1);
      cloud.rest(QUIET);
      print("a quiet second", costs.of(() -> cloud.rest(QUIET)), (int) QUIET.toSeconds());
      print("one more host", costs.of(() -> cloud.join(1)), 1);
      print("one more tenant", costs.of(() -> cloud.addTenants(1)), 1);
      printState(empty);
    }
  }

  /**
   * Members refuse the switches meanwhile, so each gets all its flows in one bundle. Otherwise all
   * would get the flows for the later hosts at once, which the simulated wires would have to hold.
   */
  private void register(int count) {
    cluster.members().forEach(member -> member.beBusy(Duration.ofHours(1)));
    cloud.start(count);
    cloud.awaitChassis();
    cloud.rest(Duration.ofSeconds(1));
  }

  private void connectSwitches() {
    cluster.members().forEach(member -> member.beBusy(Duration.ZERO));
    cloud.awaitFlows();
  }

  private static void print(String what, MemberCosts.Cost cost, int parts) {
    double each = (double) parts * MEMBERS;
    BenchFigures.print(
        "%-16s %6.1f s, %,.1f commits; per member %,.0f messages, %,.0f bundles, %,.0f tasks, %,.1f MB allocated",
        what,
        cost.time().dividedBy(parts).toMillis() / 1e3,
        cost.commits() / (double) parts,
        cost.messages() / each,
        cost.bundles() / each,
        cost.tasks() / each,
        cost.bytes() / each / MEGABYTE);
  }

  /** Empties the switches, so that their flows do not count as the members' memory. */
  private void printState(long emptyHeap) {
    var flows = cluster.hosts().stream().mapToInt(host -> host.bridge().flows()).sorted().toArray();
    BenchFigures.print("flows of a host: median %,d, most %,d", flows[HOSTS / 2], flows[HOSTS - 1]);
    cluster.hosts().forEach(host -> host.bridge().clear());
    cluster.flows().clear();
    BenchFigures.print(
        "per member %,d connections, %,.0f MB more live heap than before",
        cluster.wires().connectionsOf(cluster.members().get(0).address()),
        (liveHeap() - emptyHeap) / MEGABYTE / MEMBERS);
  }

  private long liveHeap() {
    cluster.story().forget();
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
