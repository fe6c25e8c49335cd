package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Lab;
import io.heddle.kubernetes.Manifests;
import io.heddle.kubernetes.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The time of CNI ADD with heddle-cni, until the pod's flows and policy are installed, beside the
 * reference plugins bridge and host-local. The pod's port exists already, because the watcher adds
 * it when the pod is scheduled.
 */
class CniBench {
  private static final int PODS = 30;

  /** The rounds before the last one warm up the controller. */
  private static final int ROUNDS = Integer.getInteger("heddle.bench.rounds", 5);

  @TempDir Path folder;

  @Test
  void besideTheBridgePlugin() throws Exception {
    var ports = Ports.free();
    try (var controller = new LabMember(folder.resolve("data"), ports);
        var northbound = new Northbound(ports.grpc());
        var lab = Lab.up(ports.ovsdb());
        var cluster = new TestCluster(controller.store())) {
      var build = lab.program("../../distribution/cni/build");
      Command.run(
          List.of(build, folder.toString(), "heddle-cni"), Map.of(), Duration.ofMinutes(10));
      var node = lab.host("n1", "198.51.100.1");
      cluster.apply(objects());
      northbound.awaitUp("k8s.node/n1");
      var script = lab.program("node/time-add");
      var output = "";
      for (int round = 0; round < ROUNDS; round++) {
        output = node.run("unshare", "--mount", script, folder.toString(), "" + PODS);
      }
      var ours = millis(output, "heddle-cni");
      var reference = millis(output, "bridge");
      print(
          "CNI ADD: heddle-cni %.1f / %.1f ms, bridge %.1f / %.1f ms, ratio %.2f",
          median(ours),
          percentile(ours, 95),
          median(reference),
          percentile(reference, 95),
          median(ours) / median(reference));
    }
  }

  private static String objects() {
    return Manifests.namespace("shop", "")
        + Manifests.object("Node", "n1", "", "spec: {podCIDRs: [10.244.1.0/24]}")
        + Manifests.policy("shop/own", "podSelector: {}, ingress: [{from: [{podSelector: {}}]}]")
        + IntStream.range(0, PODS)
            .mapToObj(number -> Manifests.pod("shop/p" + number, "n1", ""))
            .collect(Collectors.joining());
  }

  private static double[] millis(String output, String plugin) {
    var times =
        output
            .lines()
            .filter(line -> line.startsWith(plugin + " "))
            .mapToDouble(line -> Long.parseLong(line.substring(plugin.length() + 1)) / 1000.0)
            .toArray();
    assertEquals(PODS, times.length, output);
    return times;
  }
}
