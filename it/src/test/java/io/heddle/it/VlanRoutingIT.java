package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each host routes between its VMs and a network that a VLAN connects with other hosts. */
@Timeout(300)
class VlanRoutingIT extends LabTest {
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration TAKEOVER = Duration.ofSeconds(20);
  private static final String MACHINE = "10.0.1.9";

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: tenant}
      - {kind: LogicalSwitch, name: other}
      - {kind: LogicalSwitchPort, name: vlan, logical_switch: tenant, type: localnet, tag: 100, addresses: [unknown], options: {network_name: phys}}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: tenant, addresses: ["02:00:00:00:00:01 10.0.1.1 fd00:1::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: tenant, addresses: ["02:00:00:00:00:02 10.0.1.2 fd00:1::2"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: other, addresses: ["02:00:00:00:00:03 10.0.2.3 fd00:2::3"]}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalRouterPort, name: r-tenant, logical_router: r, mac: "02:00:00:00:01:01", networks: [10.0.1.254/24, "fd00:1::fe/64"]}
      - {kind: LogicalRouterPort, name: r-other, logical_router: r, mac: "02:00:00:00:01:02", networks: [10.0.2.254/24, "fd00:2::fe/64"]}
      - {kind: LogicalSwitchPort, name: tenant-r, logical_switch: tenant, type: router, addresses: [router], options: {router-port: r-tenant}}
      - {kind: LogicalSwitchPort, name: other-r, logical_switch: other, type: router, addresses: [router], options: {router-port: r-other}}
      """;

  /**
   * VMs may be asked, and everything else is dropped unless it is an answer. The localnet port does
   * not know the connections of routed answers.
   */
  private static final String RULES =
      """
      - {kind: Acl, name: most, switches: [tenant], direction: to-lport, priority: 1000, action: drop, match: ip}
      - {kind: Acl, name: questions, switches: [tenant], direction: to-lport, priority: 1001, action: allow-related, match: icmp4.type == 8 || icmp6.type == 128 || nd}
      - {kind: Acl, name: routed, switches: [tenant], direction: to-lport, priority: 1002, action: allow, match: 'outport == "vlan" && (ip4.src == 10.0.2.3 || ip6.src == fd00:2::3)'}
      """;

  private static void assertLossless(Vm from, String... addresses) {
    for (var address : addresses) {
      var result = from.pingAnswered(address, 20, PAUSE);
      assertTrue(result.lossless(), () -> address + ": " + result);
    }
  }

  @Test
  void routersAreOnAllHostsOfAVlan() {
    // A star, because bridges in a ring would repeat broadcasts for ever.
    Host centre = host();
    Host left = host();
    Host right = host();
    connect(centre, left, right);
    connect(left, centre);
    connect(right, centre);
    northbound.commit(NETWORK);
    var vm1 = vm(1, left, "10.0.1.1/24,fd00:1::1/64", "10.0.1.254", "fd00:1::fe");
    var vm2 = vm(2, right, "10.0.1.2/24,fd00:1::2/64", "10.0.1.254", "fd00:1::fe");
    var vm3 = vm(3, right, "10.0.2.3/24,fd00:2::3/64", "10.0.2.254", "fd00:2::fe");
    var machine = outside(left, MACHINE + "/24", "10.0.1.254");
    left.vsctl("set", "Port", "tap-vm9", "tag=100");
    northbound.awaitUp("p1", "p2", "p3");

    machine.assertReaches("10.0.2.3");
    vm3.assertReaches(MACHINE);
    vm3.assertReaches("10.0.1.1");
    vm3.assertReaches("fd00:1::1");
    assertLossless(machine, "10.0.2.3", "10.0.1.2");

    northbound.commit(RULES);
    northbound.awaitInstalled();
    for (var client : new Vm[] {vm1, vm2}) {
      assertLossless(client, "10.0.2.3", "fd00:2::3");
    }
    assertLossless(vm1, "10.0.1.2", "fd00:1::2");
    assertLossless(vm3, "10.0.1.1", "10.0.1.2", "fd00:1::1", "fd00:1::2");
  }

  @Test
  void anotherHostRoutesForMachinesWhenTheFirstOneFails() {
    Host first = host();
    Host second = host();
    Host centre = host();
    connect(centre, first, second);
    connect(first, centre);
    connect(second, centre);
    northbound.commit(NETWORK);
    vm(3, hv1, "10.0.2.3/24,fd00:2::3/64", "10.0.2.254", "fd00:2::fe");
    var machine = outside(centre, MACHINE + "/24,fd00:1::9/64", "10.0.1.254", "fd00:1::fe");
    centre.vsctl("set", "Port", "tap-vm9", "tag=100");
    northbound.awaitUp("p3");
    machine.assertReaches("10.0.2.3");
    machine.assertReaches("fd00:2::3");
    awaitSessions(first, second, centre);

    var lowest =
        northbound.rows(Chassis.class).stream()
            .filter(
                row -> Set.of(first.name(), second.name(), centre.name()).contains(row.getName()))
            .min(Comparator.comparingInt(Chassis::getChassisKey));
    assertEquals(first.name(), lowest.orElseThrow().getName());
    first.killVswitchd();
    Northbound.await("the failover", TAKEOVER, this::isReplaced);
    machine.awaitReaches("10.0.2.3", TAKEOVER);
    machine.awaitReaches("fd00:2::3", TAKEOVER);

    first.startVswitchd();
    Northbound.await("the return", Duration.ofSeconds(60), () -> !isReplaced());
    machine.awaitReaches("10.0.2.3", TAKEOVER);
  }

  private boolean isReplaced() {
    return northbound.problems().stream()
        .anyMatch(problem -> problem.getMessage().contains("routes for its external machines"));
  }
}
