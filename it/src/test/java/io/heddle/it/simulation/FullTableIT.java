package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.heddle.compiler.TestNetwork;
import io.heddle.model.Work;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LearnedRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three members learn 100,000 routes from a peer and install them, while a client adds ports for
 * the same switch. Tasks take no virtual time, so the test also counts what a port waits for.
 */
@Tag("long")
class FullTableIT {

  private static final int ROUTES = 100_000;
  private static final int ROUTES_PER_UPDATE = 800;
  private static final int SAMPLE = 30;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** A simulated thread sometimes stalls for up to 5 ms, and more ports meet more stalls. */
  private static final Duration STALLS = Duration.ofMillis(10);

  /** No multiple of the pause between batches of routes, so that ports meet all their phases. */
  private static final Duration BETWEEN_PORTS = Duration.ofMillis(293);

  private final SimulatedCluster cluster = new SimulatedCluster(1, 3, 2);
  private final SimulatedSwitch gateway = cluster.hosts().get(0).bridge();
  private int ports;

  /**
   * What happens between the commit of a port and its installation.
   *
   * @param flows those that the gateway gets
   * @param bytes the {@link Work} of all members and hosts
   * @param bytesPerRoute their work for each route that they have learned since the last port
   */
  private record Wait(long nanos, long flows, long bytes, long bytesPerRoute) {}

  @Test
  void learningDelaysNoOtherChange() {
    start();
    var quiet = IntStream.range(0, SAMPLE).mapToObj(n -> addPort()).toList();
    int flowsBefore = gateway.flows();

    // The router has the default route already.
    var networks =
        IntStream.range(1, ROUTES)
            .mapToObj(n -> "18" + Integer.toHexString(0x20_0000 + n))
            .toList();
    Lists.partition(networks, ROUTES_PER_UPDATE).forEach(cluster.peers().get(0)::announce);
    var busy = new ArrayList<Wait>();
    var end = cluster.time().elapsed().plus(PATIENCE);
    while (learned() < ROUTES && cluster.time().elapsed().compareTo(end) < 0) {
      busy.add(addPort());
    }
    var full = IntStream.range(0, SAMPLE).mapToObj(n -> addPort()).toList();

    assertEquals(ROUTES, learned());
    long ofPort = median(quiet, Wait::flows);
    assertTrue(ofPort > 0);
    assertTrue(gateway.flows() - flowsBefore >= networks.size() + ofPort * (ports - SAMPLE));
    assertAtMost(1.4 * median(quiet, Wait::nanos), median(busy, Wait::nanos), "ns, usually");
    assertAtMost(
        (double) most(quiet, Wait::nanos) + STALLS.toNanos(), most(busy, Wait::nanos), "ns");
    assertAtMost(ofPort + 2.0 * BgpLimits.ROUTES_AT_ONCE, most(busy, Wait::flows), "flows");
    assertAtMost(2.0 * median(quiet, Wait::bytes), median(full, Wait::bytes), "bytes afterwards");
    // With a nearly full table, neither a port nor the batch that it may wait for costs more.
    var early = busy.subList(0, busy.size() / 3);
    var late = busy.subList(busy.size() - early.size(), busy.size());
    long alone = late.stream().mapToLong(Wait::bytes).min().orElseThrow();
    assertAtMost(2.0 * median(quiet, Wait::bytes), alone, "bytes of a port");
    assertAtMost(
        1.5 * median(early, Wait::bytesPerRoute),
        median(late, Wait::bytesPerRoute),
        "bytes of a route");
  }

  private void start() {
    cluster.hosts().forEach(host -> host.addManager(cluster.members().get(0)));
    cluster.start();
    cluster.time().becomes(2, () -> cluster.log().newest().rows(Chassis.class).size(), PATIENCE);
    var built = new Tenant(cluster, (member, revision) -> {}).build(List.of());
    cluster.time().runFor(PATIENCE);
    assertInstanceOf(Outcome.Committed.class, built.getNow(null));
    assertEquals(1, learned());
  }

  private int learned() {
    return cluster.log().newest().rows(LearnedRoute.class).size();
  }

  private Wait addPort() {
    var time = cluster.time();
    var work = new Work();
    int known = learned();
    work.run(() -> time.runFor(BETWEEN_PORTS));
    long bytesPerRoute = work.take() / Math.max(1, learned() - known);
    var member = cluster.members().get(ports++ % cluster.members().size()).life().orElseThrow();
    var mac = "0a:01:00:00:%02x:%02x".formatted(ports >> 8, ports & 255);
    var port = Edit.transaction(List.of(TestNetwork.port("new" + ports, Tenant.SWITCH, mac)));
    var begun = time.elapsed();
    int flows = gateway.flows();
    work.run(
        () -> {
          var outcome = member.store().commit(port);
          time.eventually("committed", outcome::isDone);
          long revision =
              assertInstanceOf(Outcome.Committed.class, outcome.join()).receipt().getRevision();
          time.eventually("installed", member.boards.progress().whenInstalled(revision)::isDone);
        });
    long nanos = time.elapsed().minus(begun).toNanos();
    return new Wait(nanos, gateway.flows() - flows, work.take(), bytesPerRoute);
  }

  private static long median(List<Wait> waits, ToLongFunction<Wait> count) {
    return waits.stream().mapToLong(count).sorted().toArray()[waits.size() / 2];
  }

  private static long most(List<Wait> waits, ToLongFunction<Wait> count) {
    return waits.stream().mapToLong(count).max().orElseThrow();
  }

  private static void assertAtMost(double limit, long counted, String unit) {
    assertTrue(counted <= limit, counted + " instead of at most " + (long) limit + " " + unit);
  }
}
