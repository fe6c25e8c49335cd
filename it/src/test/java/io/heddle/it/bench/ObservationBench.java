package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.store.Edit;
import io.heddle.v1.NbGlobal;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What observation costs hosts. Each round measures with and without it, on the same hosts, and
 * only these two results are compared, because the machine's speed varies.
 */
class ObservationBench {
  private static final int ROUNDS = Integer.getInteger("heddle.bench.repetitions", 7);

  private static final String RULES =
      """
      - {kind: Acl, switches: [near, far], direction: to-lport, priority: 2, action: allow-related, match: ip4}
      - {kind: Acl, switches: [near, far], direction: from-lport, priority: 2, action: drop, match: udp.dst == 9}
      """;

  /** Sends datagrams that a rule drops, from another port than the measured client's. */
  private static final String FLOOD =
      """
      import socket, time
      sender = socket.socket(type=socket.SOCK_DGRAM)
      while True:
          for i in range(200):
              sender.sendto(b'', ('10.0.1.1', 9))
          time.sleep(0.01)
      """;

  @TempDir Path folder;

  @Test
  @Timeout(1_200)
  void withAndWithout() throws Exception {
    var ports = Ports.free();
    try (var controller = new LabMember(folder.resolve("data"), ports);
        var lab = Lab.up(ports.ovsdb());
        var northbound = new Northbound(ports.grpc())) {
      var near = lab.host("hv1", "192.0.2.1");
      var database = "tcp:127.0.0.1:" + ports.northbound();
      var client =
          ConnectionBench.Client.connect(lab, database, near, lab.host("hv2", "192.0.2.2"));
      northbound.commit(RULES);
      northbound.commit(
          "{kind: LogicalSwitchPort, name: p4, logical_switch: near, addresses: [02:00:00:00:00:04]}");
      var flooder = lab.vm("vm4", near, "p4", "02:00:00:00:00:04", "10.0.1.4/24");
      var stream = new Throughput.Path(new Vm(lab, "vm1"), new Vm(lab, "vm2"), "10.0.2.2");
      BiConsumer<String, DoubleSupplier> compare =
          (what, measure) -> compare(what, measure, on -> observe(controller, northbound, on));

      compare.accept("one TCP stream, Mbit/s", stream::measure);
      compare.accept("new connections a second", client::rate);
      try (var flood = flooder.start("/usr/bin/python3", "-c", FLOOD)) {
        compare.accept("one TCP stream beside a flood of refused packets, Mbit/s", stream::measure);
      }
    }
  }

  private static void observe(LabMember controller, Northbound northbound, boolean on) {
    var global = controller.store().snapshot().rows(NbGlobal.class).keySet().iterator().next();
    var options = NbGlobal.newBuilder().putOptions(ObservationOptions.OBSERVE, "" + on).build();
    northbound.install(Edit.update(global, options, "options"));
  }

  private static void compare(String what, DoubleSupplier measure, Consumer<Boolean> observing) {
    var results = new double[3][ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      for (boolean on : List.of(i % 2 == 0, i % 2 != 0)) {
        observing.accept(on);
        results[on ? 1 : 0][i] = measure.getAsDouble();
      }
      results[2][i] = results[1][i] / results[0][i];
    }
    print(
        "%s: %.0f without observation, %.0f with it, ratio %.2f (half of all: %.2f to %.2f)",
        what,
        median(results[0]),
        median(results[1]),
        median(results[2]),
        percentile(results[2], 25),
        percentile(results[2], 75));
  }
}
