package io.heddle.it;

import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.compiler.LargeNetworks;
import io.heddle.it.lab.Host;
import io.heddle.model.store.Edit;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How long a VM's pings get no replies while one gateway replaces another one and returns. */
@Timeout(600)
class GatewayFailoverBench extends TwoGateways {
  private static final int MILLIS = 10;
  private static final int ROUTERS = Integer.getInteger("heddle.bench.routers", 5_000);
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @Test
  void outages() throws InterruptedException {
    measure("the gateway's switch is killed", gw1::killVswitchd);
    measure("it returns", gw1::startVswitchd);
    awaitSessions(hv1, gw1, gw2);
    measure("the gateway's tunnels are cut off", () -> gw1.unplug(Host.Cable.UNDERLAY));
    measure("they return", () -> gw1.plug(Host.Cable.UNDERLAY));
    awaitSessions(hv1, gw1, gw2);
    measure("the gateway's link to the physical network is cut off", () -> link("down"));
    measure("it returns", () -> link("up"));
    awaitSessions(hv1, gw1, gw2);
    controller.freeze();
    try {
      measure("the gateway's switch is killed, without a controller", gw1::killVswitchd);
    } finally {
      controller.thaw();
    }
  }

  /** A router has failed over when the physical network has learned its new place. */
  @Test
  void manyRouters() throws InterruptedException {
    addRouters();
    awaitRouters(gw1);
    awaitSessions(hv1, gw1, gw2);
    inside.awaitReaches(OUTSIDE, PATIENCE);
    measure(
        "the VM behind one of them",
        () -> {
          long start = System.nanoTime();
          gw1.killVswitchd();
          awaitRouters(gw2);
          print(
              "the gateway of %,d routers is killed: all have moved after %.1f s",
              ROUTERS, (System.nanoTime() - start) / 1e9);
        });
  }

  private void addRouters() {
    var rows = LargeNetworks.routersIn("outside", ROUTERS);
    var ports = IntStream.range(0, ROUTERS).mapToObj(r -> "x" + r + "-outside").toList();
    for (var gateway : List.of(gw1, gw2)) {
      var row = GatewayChassis.newBuilder().setName(gateway.name()).setChassisName(gateway.name());
      rows.add(
          Edit.put(row.addAllRouterPorts(ports).setPriority(gateway.equals(gw1) ? 2 : 1).build()));
    }
    northbound.install(rows.toArray(Operation[]::new));
  }

  private void awaitRouters(Host gateway) {
    Northbound.await(
        "all routers at " + gateway.name(),
        PATIENCE,
        () ->
            wires
                    .run("bridge", "fdb", "show", "br", "phys", "brport", "to-" + gateway.name())
                    .lines()
                    .filter(line -> line.startsWith("0e:00:00:00:"))
                    .count()
                == ROUTERS);
  }

  private void measure(String what, Runnable step) throws InterruptedException {
    try (var ping = inside.startPing(OUTSIDE, Duration.ofMillis(MILLIS))) {
      TimeUnit.SECONDS.sleep(1);
      step.run();
      TimeUnit.SECONDS.sleep(5);
      print("%s: %d ms without replies", what, ping.stop().silence().toMillis());
    }
  }
}
