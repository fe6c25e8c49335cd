package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.packets.Megaflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * With hw-offload, the packets of established connections pass TC on both hosts, also with
 * conntrack and NAT.
 */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
@Timeout(3600)
class KernelOffloadIT extends LabTest {
  private static final int DATAGRAMS = 100;
  private static final Pattern PACKETS = Pattern.compile("packets:(\\d+)");

  @TestFactory
  Stream<DynamicTest> establishedConnections() {
    Command.run(List.of(lab.program("emulated/prepare-offload")), Map.of(), Duration.ofMinutes(45));
    var second = CompletableFuture.supplyAsync(this::offloadingHost);
    var hosts = List.of(offloadingHost(), second.join());
    var network = new TrafficNetwork(this, hosts.get(0), hosts.get(1));
    // The gateway router has dnat_force_snat_ip, which the manual lists as not offloaded.
    return EnumSet.complementOf(EnumSet.of(TrafficPath.GATEWAY_ROUTER)).stream()
        .map(path -> dynamicTest(path.toString(), () -> check(network, hosts, path)))
        .onClose(network::close);
  }

  private Host offloadingHost() {
    var host =
        host(
            Stream.concat(Stream.of("--kernel", "--offload"), TrafficNetwork.HOST.stream())
                .toArray(String[]::new));
    enableOffload(host);
    return host;
  }

  /**
   * Also keeps idle flows until a test has read them. Open vSwitch deletes them instead of
   * revalidating them if its last dump took half of max-revalidator.
   */
  static void enableOffload(Host host) {
    host.vsctl(
        "set",
        "Open_vSwitch",
        ".",
        "other_config:hw-offload=true",
        "other_config:max-idle=300000",
        "other_config:max-revalidator=60000");
  }

  private static void check(TrafficNetwork network, List<Host> hosts, TrafficPath path) {
    network.use(path);
    var connections = new ArrayList<>(path.connections);
    connections.add(TrafficPath.NEIGHBOUR);
    for (var connection : connections) {
      for (int version : List.of(4, 6)) {
        hosts.forEach(host -> host.appctl("revalidator/purge"));
        network.run("steady", connection, version, DATAGRAMS);
        var used =
            hosts.stream()
                .flatMap(
                    host -> Megaflow.ofTransport(host.appctl("dpctl/dump-flows", "-m")).stream())
                .filter(KernelOffloadIT::isUsed)
                .toList();
        assertTrue(used.stream().anyMatch(flow -> flow.actions().contains("ct(")), used::toString);
        assertEquals(
            List.of(),
            used.stream().filter(flow -> !flow.match().contains("dp:tc")).toList(),
            connection + ", IPv" + version);
      }
    }
  }

  private static boolean isUsed(Megaflow flow) {
    return PACKETS
        .matcher(flow.match())
        .results()
        .anyMatch(count -> Long.parseLong(count.group(1)) > DATAGRAMS / 2);
  }
}
