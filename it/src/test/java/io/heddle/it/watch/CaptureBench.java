package io.heddle.it.watch;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.it.lab.Vm;
import java.nio.file.Path;
import java.util.List;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a capture costs a TCP stream between two hosts. Each round measures with and without it,
 * because the machine's speed varies. OVN has no captures.
 */
class CaptureBench {
  private static final int ROUNDS = Integer.getInteger("heddle.bench.repetitions", 7);

  @Test
  @Timeout(1_800)
  void withAndWithout(@TempDir Path folder) {
    try (var cloud = new WatchedCloud(folder, List.of("hv1", "hv2"))) {
      List.of("hv1", "hv2").forEach(cloud::start);
      cloud.awaitHosts();
      cloud.commit("{kind: LogicalSwitch, name: blue}");
      var one = vm(cloud, 1);
      var two = vm(cloud, 2);
      one.awaitReaches("10.0.0.2", WatchedCloud.PATIENCE);
      DoubleSupplier stream = () -> one.iperf(two, "10.0.0.2", "-t", "3") / 1e6;
      compare(cloud, "of other packets between its VMs", "vm1 vm2 udp 53", stream);
      compare(cloud, "of the stream at one port", "vm1 tcp", stream);
      compare(cloud, "of the stream along its way", "vm1 vm2 tcp", stream);
    }
  }

  private static Vm vm(WatchedCloud cloud, int n) {
    var mac = "02:00:00:00:00:0" + n;
    cloud.commit(
        "{kind: LogicalSwitchPort, name: vm%d, logical_switch: blue, addresses: [\"%s 10.0.0.%d\"]}"
            .formatted(n, mac, n));
    return cloud.lab.vm("vm" + n, cloud.host("hv" + n), "vm" + n, mac, "10.0.0." + n + "/24");
  }

  private static void compare(
      WatchedCloud cloud, String what, String words, DoubleSupplier stream) {
    var results = new double[3][ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      results[0][i] = stream.getAsDouble();
      var capture = cloud.capture("m1", words + " -q");
      results[1][i] = stream.getAsDouble();
      capture.interrupt();
      results[2][i] = results[1][i] / results[0][i];
    }
    print(
        "one TCP stream: %.0f Mbit/s, and %.0f beside a capture %s; ratio %.2f",
        median(results[0]), median(results[1]), what, median(results[2]));
  }
}
