package io.heddle.it.scale;

import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ascii;
import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import io.heddle.it.Northbound;
import io.heddle.it.bench.Distribution;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Declares one file with many networks on one uplink, with the packaged heddlectl and controller.
 * Another client adds and deletes a port meanwhile. The gateways are {@link StandIn}s, and each has
 * the VMs of one network.
 *
 * <p>Properties: {@code heddle.bench.networks}, {@code heddle.bench.members}, and {@code
 * heddle.bench.repetitions} for the tenth.
 */
class DeclareBench {
  private static final int NETWORKS = Integer.getInteger("heddle.bench.networks", 1_000);
  private static final int MEMBERS = Integer.getInteger("heddle.bench.members", 1);
  private static final int TENTHS = Integer.getInteger("heddle.bench.repetitions", 2);
  private static final int PORTS_EACH = 10;
  private static final int HOSTS = 3;
  private static final int PAUSE_MILLIS = 200;
  private static final String ALL = "--wait installed --timeout 600";
  private static final String PLAN = "--plan --timeout 600";

  @TempDir Path folder;
  private Distribution controller;
  private Northbound writer;
  private ProcessorTimes times;

  @Test
  @Timeout(3_600)
  void aLargeFileBesideAWriter() throws Exception {
    var hosts =
        IntStream.rangeClosed(1, HOSTS).mapToObj(n -> new HostPlan(n, ports(n), true)).toList();
    try (var members = new Members(folder, MEMBERS, Map.of());
        var client = new Northbound(members.first().grpc);
        var standIns = new StandIns()) {
      controller = members.first();
      writer = client;
      times = new ProcessorTimes(members);
      standIns.start(hosts, members);
      members.awaitHosts(HOSTS);
      client.commit(Edit.put(LogicalSwitch.newBuilder().setName("other").build()));
      times.report("the start");
      var none = file(0);
      var tenth = file(NETWORKS / 10);
      var whole = file(NETWORKS);
      // The first round includes the loading and compiling of classes.
      for (int i = 0; i < TENTHS; i++) {
        measure("a tenth", 0, "declare %s %s", tenth, ALL);
        measure("its removal", 0, "declare %s %s", none, ALL);
      }

      measure("the whole file", 0, "declare %s %s", whole, ALL);
      hosts.forEach(host -> host.ports().forEach(port -> assertTrue(client.up(port), port)));
      assertEquals(List.of(), client.problems());
      var again = measure("a repetition", 0, "declare %s %s", whole, ALL);
      assertTrue(again.contains(": no changes"), again);
      var ruled = folder.resolve("rule.yaml");
      Files.writeString(
          ruled, Files.readString(whole) + "- rule: {name: closed, target: n1, verdict: deny}\n");
      var plan = measure("the plan of one more rule", 7, "declare %s %s", ruled, PLAN);
      assertTrue(plan.contains("1 to add, 0 to change, 0 to delete"), plan);
      var all = measure("the export", 0, "resources");
      assertEquals(1 + NETWORKS * (1 + PORTS_EACH), all.lines().count());
      var export = Files.writeString(folder.resolve("all"), all);
      measure("the plan of the export", 0, "declare %s %s", export, PLAN);
      measure("its removal", 0, "declare %s %s", none, ALL);
      assertEquals(2, client.rows(LogicalSwitch.class).size());
      measure("the plan of the whole file", 7, "declare %s %s", whole, PLAN);
    }
  }

  private static List<String> ports(int network) {
    return IntStream.range(0, PORTS_EACH).mapToObj(p -> "p" + network + "-" + p).toList();
  }

  private Path file(int networks) throws IOException {
    var lines = new ArrayList<>(List.of("owner: bench", "prune: true", "resources:"));
    lines.add(
        "- uplink: {name: public, physical: phys, next_hops: [198.18.0.1/16], pool: [198.18.0.2-198.18.200.0]}");
    for (int n = 0; n < networks; n++) {
      lines.add(
          "- network: {name: n%d, subnets: [10.%d.%d.0/24], uplink: public}"
              .formatted(n, n / 256, n % 256));
      for (var port : ports(n)) {
        lines.add("- port: {name: %s, network: n%d}".formatted(port, n));
      }
    }
    return Files.write(folder.resolve(networks + ".yaml"), lines);
  }

  /** Runs heddlectl beside the writer, and returns its output. */
  @FormatMethod
  private String measure(String what, int exitCode, @FormatString String line, Object... values)
      throws Exception {
    var words = new ArrayList<>(controller.heddlectl());
    words.addAll(List.of(line.formatted(values).split(" ", -1)));
    var output = folder.resolve("output");
    long start = System.nanoTime();
    var process =
        new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    var commits = new LongSummaryStatistics();
    long ownMillis = 0;
    try {
      while (!process.waitFor(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
        ownMillis = process.info().totalCpuDuration().map(Duration::toMillis).orElse(ownMillis);
        long begun = System.nanoTime();
        writer.commitWithin(
            Members.PATIENCE,
            Edit.put(
                LogicalSwitchPort.newBuilder().setName("x").setLogicalSwitch("other").build()));
        writer.commitWithin(Members.PATIENCE, Edit.delete(LogicalSwitchPort.class, "x"));
        commits.accept((System.nanoTime() - begun) / 1_000_000);
      }
    } finally {
      process.destroyForcibly();
    }
    var printed = Files.readString(output);
    assertEquals(
        exitCode, process.exitValue(), () -> what + ": " + Ascii.truncate(printed, 2_000, "…"));
    print(
        "%s: %.1f s; heddlectl's processor time %.1f s; %d ports of the writer, the slowest in %d ms",
        what,
        (System.nanoTime() - start) / 1e9,
        ownMillis / 1e3,
        commits.getCount(),
        commits.getMax());
    times.report(what);
    return printed;
  }
}
