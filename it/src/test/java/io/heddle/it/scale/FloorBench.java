package io.heddle.it.scale;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.collect.Sets;
import com.google.gson.JsonObject;
import io.heddle.it.lab.Command;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import io.heddle.northbound.ovsdb.cloud.Shape;
import io.heddle.northbound.ovsdb.cloud.Tenants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The time that Open vSwitch alone needs for a new port, beside the time of the whole change.
 * Heddle installs the ports first. Then it is stopped, and Open vSwitch's own tools repeat the last
 * port's bundle and database update. The time of a tool's run that changes nothing is subtracted.
 */
class FloorBench {
  private static final int HOSTS = Shape.GATEWAYS + 1;
  private static final int TENANTS = 25;
  private static final int REPETITIONS = 101;

  private final Tenants shape = new Tenants(HOSTS, TENANTS, 5);

  @TempDir Path folder;

  @Test
  @Timeout(600)
  void aNewPort() throws Exception {
    var plans = HostPlan.of(shape, HOSTS, REPETITIONS + 1);
    try (var pool = new SwitchPool(HOSTS)) {
      var hosts = plans.stream().map(plan -> plan.build(pool)).toList();
      var host = hosts.get(HOSTS - 1);
      Set<String> before;
      try (var members = new Members(folder, 1, Map.of());
          var client = members.client()) {
        hosts.forEach(members::adopt);
        members.awaitHosts(HOSTS);
        client.load(shape);
        var port = shape.changes().get(Shape.NEW_PORT);
        print("no change: %.1f ms", median(client.repeat(n -> List.of(), REPETITIONS)));
        printSteps(client, port);
        before = flows(host);
        client.install(port.apply(REPETITIONS));
      }
      var after = flows(host);
      bundle(host, before, after);
      assertEquals(after, flows(host));
      var name = plans.get(HOSTS - 1).ports().get(0);
      double update =
          extra(
              n -> host.configure("--no-wait", "set", "Interface", name, "external_ids:n=" + n),
              n -> host.configure("--no-wait", "get", "Interface", name, "name"),
              n -> {});
      print("Open vSwitch alone, the update of an interface: %.1f ms", update);
    }
  }

  private static void printSteps(NorthboundClient client, IntFunction<List<JsonObject>> port)
      throws IOException {
    client.watch("NB_Global", "sb_cfg");
    client.watch("Logical_Switch_Port", "up");
    var runs = new ArrayList<Map<String, Double>>();
    for (int n = 0; n < REPETITIONS; n++) {
      runs.add(client.steps(port.apply(n)));
    }
    for (var step : List.of(NorthboundClient.COMMITTED, "sb_cfg", "hv_cfg", "up")) {
      print(
          "a new port, %s: %.1f ms",
          step, median(runs.stream().mapToDouble(run -> run.get(step)).toArray()));
    }
  }

  private void bundle(DummySwitch host, Set<String> before, Set<String> after) throws IOException {
    var forth = changes("forth", before, after);
    var back = changes("back", after, before);
    var none = changes("none", after, after);
    assertFalse(Files.readString(forth).isEmpty());
    print(
        "Open vSwitch alone, a bundle of %d changes among %,d flows: %.1f ms",
        Sets.symmetricDifference(before, after).size(),
        after.size(),
        extra(n -> send(host, forth), n -> send(host, none), n -> send(host, back)));
  }

  /** The median milliseconds that a run takes longer than one without a change. */
  private static double extra(IntConsumer change, IntConsumer nothing, IntConsumer preparation) {
    var differences = new double[REPETITIONS];
    for (int n = 0; n < REPETITIONS; n++) {
      preparation.accept(n);
      long start = System.nanoTime();
      nothing.accept(n);
      long middle = System.nanoTime();
      change.accept(n);
      differences[n] = (System.nanoTime() - middle - (middle - start)) / 1e6;
    }
    return median(differences);
  }

  /** Deletes flows by table and cookie, as Heddle does. */
  private Path changes(String name, Set<String> from, Set<String> to) throws IOException {
    var deleted =
        Sets.difference(from, to).stream()
            .map(
                flow -> flow.replaceAll("cookie=(\\w+), (table=\\d+).*", "delete cookie=$1/-1,$2"));
    var added = Sets.difference(to, from).stream().map(flow -> "add " + flow);
    return Files.write(folder.resolve(name), Stream.concat(deleted, added).toList());
  }

  private static void send(DummySwitch host, Path changes) {
    var bridge = host.folder().resolve("br-int.mgmt").toString();
    Command.run(
        List.of(
            "ovs-ofctl",
            "-OOpenFlow13",
            "--no-names",
            "--bundle",
            "add-flows",
            bridge,
            "" + changes),
        Map.of(),
        Members.PATIENCE);
  }

  private static Set<String> flows(DummySwitch host) {
    var flows = new HashSet<String>();
    host.forEachFlow(
        flow -> flows.add(flow.strip().replaceAll("(duration|n_packets|n_bytes)=[^ ]+ ", "")));
    return flows;
  }
}
