package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A host reaches VMs by an interface that Heddle creates, in subnets from a pool. */
@Timeout(300)
class HostInterfaceIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String NETWORK =
      """
      - {kind: LogicalRouter, name: pods}
      - {kind: LogicalSwitch, name: node1, other_config: {subnet_pool: 10.244.0.0/16}}
      - {kind: LogicalSwitch, name: node2, other_config: {subnet_pool: 10.244.0.0/16}}
      - {kind: LogicalRouterPort, name: pods-node1, logical_router: pods, mac: "0e:00:00:00:00:01"}
      - {kind: LogicalRouterPort, name: pods-node2, logical_router: pods, mac: "0e:00:00:00:00:02"}
      - {kind: LogicalSwitchPort, name: node1-pods, logical_switch: node1, type: router, addresses: [router], options: {router-port: pods-node1}}
      - {kind: LogicalSwitchPort, name: node2-pods, logical_switch: node2, type: router, addresses: [router], options: {router-port: pods-node2}}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: node1, addresses: ["02:00:00:00:00:01 dynamic"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: node2, addresses: ["02:00:00:00:00:02 dynamic"]}
      - {kind: LogicalSwitchPort, name: mon0, logical_switch: node1, addresses: [dynamic]}
      """;

  private static final String COMMANDS = "run on the host: ";

  private Optional<String> commands() {
    return northbound.problems().stream()
        .map(problem -> problem.getMessage())
        .filter(message -> message.contains("\"mon0\"") && message.contains(COMMANDS))
        .map(message -> message.substring(message.indexOf(COMMANDS) + COMMANDS.length()))
        .findFirst();
  }

  private boolean pings(String address) {
    var answer = hv1.run("sh", "-c", "ping -n -c 1 -W 1 " + address + " || true");
    return answer.contains("1 received");
  }

  @Test
  void theHostReachesVmsOfOtherHosts() {
    northbound.commit(NETWORK);
    assertEquals(
        List.of("10.244.0.1/24", "10.244.1.1/24"),
        northbound.rows(LogicalRouterPort.class).stream()
            .flatMap(port -> port.getNetworksList().stream())
            .sorted()
            .toList());
    assertEquals(
        "\"10.244.1.0/24\"", nbctl("get", "Logical_Switch", "node2", "other_config:subnet"));
    nbctl("set", "Logical_Switch_Port", "mon0", "options:host=hv1");
    vm(1, hv3, "10.244.0.2/24", "10.244.0.1");
    vm(2, hv2, "10.244.1.2/24", "10.244.1.1");
    northbound.awaitUp("p1", "p2", "mon0");
    Northbound.await("the commands", PATIENCE, () -> commands().isPresent());
    var commands = commands().orElseThrow();
    assertEquals(
        "ip address add 10.244.0.3/24 dev mon0 && ip link set mon0 up"
            + " && ip route add 10.244.0.0/16 via 10.244.0.1",
        commands);
    hv1.run("sh", "-c", commands);
    try (var wire = hv1.capture("udp port 6081")) {
      Northbound.await("the VM in its network", PATIENCE, () -> pings("10.244.0.2"));
      wire.await("10.244.0.3 > 10.244.0.2", PATIENCE);
    }
    Northbound.await("the VM behind the router", PATIENCE, () -> pings("10.244.1.2"));
    Northbound.await("no more commands", PATIENCE, () -> commands().isEmpty());
    var link = hv1.run("ip", "link", "show", "mon0");
    var mtu = hv1.vsctl("get", "Interface", "mon0", "mtu_request").strip();
    assertTrue(link.contains("mtu " + mtu + " "), link);

    hv1.vsctl("add-port", "br-int", "user0", "--", "set", "Interface", "user0", "type=internal");
    northbound.commit(Edit.delete(LogicalSwitchPort.class, "mon0"));
    Northbound.await(
        "the end of the interface",
        PATIENCE,
        () -> !hv1.vsctl("list-ports", "br-int").contains("mon0"));
    assertTrue(hv1.vsctl("list-ports", "br-int").contains("user0"), "it is not Heddle's");
    hv1.vsctl("del-port", "br-int", "user0");
  }
}
