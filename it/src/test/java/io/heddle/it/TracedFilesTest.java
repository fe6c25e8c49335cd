package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.Seeds;
import io.heddle.model.apply.GuardAdmission;
import io.heddle.model.state.Outcome;
import io.heddle.northbound.resource.RandomFile;
import io.heddle.northbound.resource.RandomFile.Probe;
import io.heddle.northbound.resource.RandomFilesTest;
import io.heddle.packets.TestScene;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;

/** The stories of {@link RandomFilesTest}, judged by packets in the compiled flows of two hosts. */
class TracedFilesTest {
  private final Map<String, LogicalSwitchPort> ports = new TreeMap<>();
  private TestScene scene;

  /** Each probe is a new connection. */
  private int sourcePort = 10_000;

  @ParameterizedTest
  @Seeds(5)
  void theFlowsGiveTheAccessOfTheFile(long seed) {
    RandomFilesTest.play(seed, this::judge);
  }

  private void judge(RandomFile file, List<Transaction> log) {
    build(log);
    for (var probe : file.probes(scene.snapshot())) {
      var output = String.join("\n", scene.perform(command(probe)));
      var verdict =
          output.contains(" " + probe.to() + ": eth")
              ? "allow"
              : output.contains("REJECTED") || output.contains(" " + probe.from() + ": ")
                  ? "reject"
                  : "deny";
      Supplier<String> story = () -> probe + "\n" + output + "\n" + file.text();
      if (file.expected(probe).equals("apart")) {
        assertNotEquals("allow", verdict, story);
      } else {
        assertEquals(file.expected(probe), verdict, story);
      }
    }
  }

  private void build(List<Transaction> log) {
    var store = new MemoryStore();
    scene = new TestScene(store, new OverlappingRules());
    scene.perform("host hv1 geneve 192.0.2.1");
    scene.perform("host hv2 geneve 192.0.2.2");
    for (var transaction : log) {
      var checked = GuardAdmission.checkedIn(store.snapshot(), transaction);
      var outcome =
          store
              .commit(transaction.toBuilder().clearPreconditions().setChecked(checked).build())
              .join();
      assertInstanceOf(Outcome.Committed.class, outcome);
    }
    scene.perform("bind public-localnet at hv1");
    ports.clear();
    scene
        .snapshot()
        .values(LogicalSwitchPort.class)
        .filter(port -> port.containsExternalIds("heddle-port"))
        .forEach(port -> ports.put(port.getExternalIdsOrThrow("heddle-port"), port));
    int bound = 0;
    for (var port : ports.entrySet()) {
      // Between hosts, the frames of a VLAN would leave for the physical network.
      boolean inVlan =
          scene
              .snapshot()
              .values(LogicalSwitchPort.class, "logical_switch", port.getValue().getLogicalSwitch())
              .anyMatch(LogicalSwitchPort::hasTag);
      scene.perform(
          "bind %s at hv%d as %s"
              .formatted(port.getValue().getName(), inVlan ? 1 : 1 + bound++ % 2, port.getKey()));
    }
  }

  private String command(Probe probe) {
    var from = ports.get(probe.from());
    var to = ports.get(probe.to());
    var gateway = from.getExternalIdsOrThrow("heddle-network") + "-gateway";
    return "send %s eth %s > %s %s %s > %s %s"
        .formatted(
            probe.from(),
            mac(from),
            from.getLogicalSwitch().equals(to.getLogicalSwitch())
                ? mac(to)
                : scene
                    .snapshot()
                    .byName(LogicalRouterPort.class, gateway)
                    .map(LogicalRouterPort::getMac)
                    .orElse(mac(to)),
            probe.source().isIpv6() ? "ip6" : "ip",
            probe.source(),
            probe.destination(),
            probe.protocol().equals("icmp")
                ? "icmp echo"
                : probe.protocol().equals("gre")
                    ? "proto 47 data 00"
                    : probe.protocol() + " " + sourcePort++ + " > " + probe.number());
  }

  private static String mac(LogicalSwitchPort port) {
    return port.getAddresses(0).split(" ", 2)[0];
  }
}
