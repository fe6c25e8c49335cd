package io.heddle.it.scale;

import static io.heddle.it.Northbound.await;
import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.print;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.heddle.it.oracle.OracleFiles;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import io.heddle.northbound.ovsdb.cloud.Pods;
import io.heddle.northbound.ovsdb.cloud.Shape;
import io.heddle.northbound.ovsdb.cloud.Tenants;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same OVSDB transactions for OVN 25.03 and for Heddle as distributed, one after the other, on
 * real switches with dummy interfaces. Heddle is measured right after its start, without a warm-up.
 * A change is done when {@code hv_cfg} has reached its {@code nb_cfg}.
 *
 * <p>Properties: {@code heddle.bench.members}, which is also the number of servers of each of OVN's
 * databases, {@code heddle.bench.hosts}, {@code heddle.bench.tenants}, {@code heddle.bench.pods}
 * per host, {@code heddle.bench.repetitions} of each change, {@code heddle.bench.idle} for the
 * seconds of rest and then of measuring the quiet network, {@code heddle.bench.via} for the member
 * of the client ("leader" or "follower"), and {@code heddle.bench.only} for "OVN" or "Heddle".
 */
class RaceBench {
  private static final int HOSTS = Integer.getInteger("heddle.bench.hosts", 20);
  private static final int TENANTS = Integer.getInteger("heddle.bench.tenants", 200);
  private static final int PODS = Integer.getInteger("heddle.bench.pods", 50);
  private static final int REPETITIONS = Integer.getInteger("heddle.bench.repetitions", 15);
  private static final Duration IDLE =
      Duration.ofSeconds(Integer.getInteger("heddle.bench.idle", 30));
  private static final int MEMBERS = Integer.getInteger("heddle.bench.members", 1);
  private static final String ONLY = System.getProperty("heddle.bench.only", "");

  @TempDir Path folder;

  /** By what is measured and by control plane. */
  private final Table<String, String, Double> figures = HashBasedTable.create();

  private final Set<String> order = new LinkedHashSet<>();

  @Test
  @Timeout(7_200)
  void tenants() throws Exception {
    race("%,d tenants on %d hosts".formatted(TENANTS, HOSTS), new Tenants(HOSTS, TENANTS, 5));
  }

  @Test
  @Timeout(7_200)
  void pods() throws Exception {
    race("%d hosts with %d pods each".formatted(HOSTS, PODS), new Pods(HOSTS, PODS));
  }

  private void race(String title, Shape shape) throws Exception {
    if (!ONLY.equals("Heddle")) {
      run("OVN", shape, () -> new Ovn(MEMBERS));
    }
    if (!ONLY.equals("OVN")) {
      run("Heddle", shape, () -> new Members(folder, MEMBERS, Map.of()));
    }
    print("| %s | OVN 25.03 | Heddle | OVN / Heddle |", title);
    for (var what : order) {
      double ovn = figures.row(what).getOrDefault("OVN", Double.NaN);
      double heddle = figures.row(what).getOrDefault("Heddle", Double.NaN);
      print("| %s | %,.1f | %,.1f | %.1f |", what, ovn, heddle, ovn / heddle);
    }
  }

  private void run(String name, Shape shape, Callable<ControlPlane> start) throws Exception {
    BiConsumer<String, Number> note =
        (what, figure) -> {
          order.add(what);
          figures.put(what, name, figure.doubleValue());
          print("%s, %s: %,.1f", name, what, figure.doubleValue());
        };
    var version =
        new DummySwitch.Version(
            List.of(), OracleFiles.program("ovs-vswitchd"), Path.of(OracleFiles.schema("vswitch")));
    try (var pool = new SwitchPool(HOSTS, version)) {
      var hosts =
          HostPlan.of(shape, HOSTS, REPETITIONS).stream().map(plan -> plan.build(pool)).toList();
      long started = System.nanoTime();
      try (var plane = start.call();
          var client = plane.client()) {
        hosts.forEach(plane::adopt);
        await(
            "flows on all hosts",
            Members.PATIENCE,
            () -> hosts.stream().allMatch(host -> host.flowCount() > 1));
        client.install(List.of());
        double joined = plane.processorSeconds();
        note.accept("processor time of the start, s", joined);
        note.accept("from an empty network until all ports are up, s", client.load(shape));
        double loaded = plane.processorSeconds();
        note.accept("processor time of that, s", loaded - joined);
        note.accept("flows of the first host", hosts.get(0).flowCount());
        note.accept("flows of the last host", hosts.get(HOSTS - 1).flowCount());
        for (var change : shape.changes().entrySet()) {
          long flows = hosts.get(HOSTS - 1).flowCount();
          note.accept(
              change.getKey() + ", ms", median(client.repeat(change.getValue(), REPETITIONS)));
          if (change.getKey().equals(Tenants.NEW_TENANT)) {
            long added = hosts.get(HOSTS - 1).flowCount() - flows;
            note.accept(
                "flows of a tenant on a host without its VMs", (double) added / REPETITIONS);
          }
        }
        note.accept("processor time of the changes, s", plane.processorSeconds() - loaded);
        note.accept(
            "time from the start to the last change, s", (System.nanoTime() - started) / 1e9);
        note.accept("memory after the changes, MB", plane.megabytes());
        double changed = plane.processorSeconds();
        Thread.sleep(IDLE.toMillis());
        note.accept(
            "processor time of the %d s after the changes, s".formatted(IDLE.toSeconds()),
            plane.processorSeconds() - changed);
        note.accept("quiet network, % of a processor", plane.idlePercent(IDLE));
        note.accept("memory of the quiet network, MB", plane.megabytes());
      }
    }
  }
}
