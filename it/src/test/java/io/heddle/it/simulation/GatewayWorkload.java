package io.heddle.it.simulation;

import io.heddle.model.gateway.DrainStage;
import io.heddle.model.net.WatchPort;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouterPort;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A standby or active gateway falls silent, which the BFD sessions of the other hosts report. */
final class GatewayWorkload implements Workload {
  private final SimulatedCluster cluster;
  private final Guest guest;
  private String failed = "";

  GatewayWorkload(SimulatedCluster cluster, Guest guest) {
    this.cluster = cluster;
    this.guest = guest;
  }

  @Override
  public void change(RandomGenerator random) {
    if (random.nextBoolean()) {
      guest.move(random);
    } else {
      fail(failed.isEmpty() ? "hv" + random.nextInt(2, 4) : "");
    }
  }

  @Override
  public void heal() {
    fail("");
  }

  private void fail(String gateway) {
    failed = gateway;
    cluster.story().tell("the failed gateway is now " + (gateway.isEmpty() ? "none" : gateway));
    var session =
        cluster
            .log()
            .newest()
            .byName(Chassis.class, gateway)
            .map(row -> WatchPort.session(row.getChassisKey()))
            .orElse(-1);
    cluster.hosts().forEach(host -> host.loseSessions(port -> port == session));
  }

  /** The highest priority wins, and drained hosts come last. */
  @Override
  public List<String> lacking(Snapshot rows) {
    var expected =
        rows.values(GatewayChassis.class)
            .filter(row -> row.getName().startsWith("ha"))
            .max(
                Comparator.comparing((GatewayChassis row) -> !isDrained(row.getChassisName(), rows))
                    .thenComparing(GatewayChassis::getPriority))
            .orElseThrow()
            .getChassisName();
    var port = rows.byName(LogicalRouterPort.class, "ha-public").orElseThrow();
    var unfinished = rows.values(Chassis.class).filter(host -> !isAtRest(host)).toList();
    return Stream.of(
            Workload.expect(
                "the gateway", expected, port.getStatusOrDefault("hosting-chassis", "")),
            Workload.expect("the unfinished drains", List.of(), unfinished))
        .flatMap(List::stream)
        .toList();
  }

  /** Whether the leader has given the verdict that the row asks for. */
  private static boolean isAtRest(Chassis host) {
    return host.getDrainAnswered() == host.getDrainRequest()
        && (host.getDrain() ? DrainStage.of(host).isVerdict() : !host.hasDrainStage());
  }

  private static boolean isDrained(String host, Snapshot rows) {
    var row = rows.byName(Chassis.class, host).orElseThrow();
    return row.getDrain() && (row.getForceDrain() || DrainStage.of(row) != DrainStage.BLOCKED);
  }
}
