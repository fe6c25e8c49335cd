package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * VMs that find each other, their router and their own addresses by IPv6 neighbour discovery alone.
 */
@Timeout(300)
class Ipv6IT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration FAST = Duration.ofMillis(20);

  private static final String NETWORKS =
      """
      - {kind: LogicalSwitch, name: s1}
      - {kind: LogicalSwitch, name: s2, other_config: {ipv6_prefix: "fd00:2::/64"}}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s1, addresses: ["02:00:00:00:00:01 fd00:1::11"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s1, addresses: ["02:00:00:00:00:02 fd00:1::12"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s2, addresses: ["02:00:00:00:00:03 dynamic"]}
      - {kind: LogicalRouterPort, name: r-s1, logical_router: r, mac: "0e:00:00:00:00:01", networks: ["fd00:1::1/64"]}
      - {kind: LogicalRouterPort, name: r-s2, logical_router: r, mac: "0e:00:00:00:00:02", networks: ["fd00:2::1/64"], ipv6_ra_configs: {%s}}
      - {kind: LogicalSwitchPort, name: s1-r, logical_switch: s1, type: router, addresses: [router], options: {router-port: r-s1}}
      - {kind: LogicalSwitchPort, name: s2-r, logical_switch: s2, type: router, addresses: [router], options: {router-port: r-s2}}
      """;

  private static final String ASKED = "address_mode: slaac, mtu: \"1400\"";
  private static final String UNASKED =
      ASKED + ", send_periodic: \"true\", max_interval: \"4\", min_interval: \"3\"";

  /**
   * The address that the third VM forms from the advertised prefix and its MAC address (RFC 4291,
   * appendix A).
   */
  private static final String OWN = "fd00:2::ff:fe00:3";

  private Vm vm(int number, Host host) {
    return vm(number, host, "fd00:1::1" + number + "/64", "fd00:1::1");
  }

  /** A VM without an address, which it can get only from router advertisements. */
  private Vm vmWithoutAddress(int number, Host host) {
    return vm(number, host, "-");
  }

  /** Enables IPv6; the VM then sends router solicitations, as any host does. */
  private static void useIpv6(Vm vm) {
    vm.run("sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/eth0/accept_ra");
    for (var name : new String[] {"all", "default", "eth0"}) {
      vm.run("sh", "-c", "echo 0 >/proc/sys/net/ipv6/conf/" + name + "/disable_ipv6");
    }
  }

  private static void awaitAddress(Vm vm) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!addresses(vm).contains(OWN + "/64") || addresses(vm).contains("tentative")) {
      assertTrue(System.nanoTime() < end, () -> addresses(vm) + lab(vm));
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }

  private static String addresses(Vm vm) {
    return vm.run("ip", "-6", "address", "show", "dev", "eth0");
  }

  private static String lab(Vm vm) {
    return vm.run("ip", "-6", "route") + vm.run("cat", "/proc/net/snmp6");
  }

  @Test
  void aHostAsksForItsAddressAndReachesAllOthers() throws InterruptedException {
    northbound.commit(NETWORKS.formatted(ASKED));
    var vm1 = vm(1, hv1);
    vm(2, hv2);
    var vm3 = vmWithoutAddress(3, hv2);
    northbound.awaitUp("p1", "p2", "p3");

    // Within one network, over a tunnel.
    vm1.assertReaches("fd00:1::12");
    assertTrue(vm1.pingAnswered("fd00:1::12", 20, FAST).lossless());
    vm1.assertReaches("fd00:1::1");

    useIpv6(vm3);
    awaitAddress(vm3);
    var routes = vm3.run("ip", "-6", "route");
    assertTrue(routes.contains("default via fe80::c00:ff:fe00:2"), routes);
    assertTrue(vm3.run("cat", "/proc/sys/net/ipv6/conf/eth0/mtu").strip().equals("1400"));
    vm1.assertReaches(OWN);
    assertTrue(vm3.pingAnswered("fd00:1::11", 20, FAST).lossless());
    assertTrue(vm3.pingAnswered("fd00:1::12", 20, FAST).lossless());
    // The router sets the router flag and answers with either of its MAC addresses.
    var neighbours = vm3.run("ip", "-6", "neighbour", "show", "fe80::c00:ff:fe00:2", "dev", "eth0");
    assertTrue(neighbours.matches("(?s).*lladdr 0e:[08]0:00:00:00:02 router.*"), neighbours);

    withoutController(
        () -> {
          vm1.run("ip", "-6", "neighbour", "flush", "dev", "eth0");
          assertTrue(vm3.pingAnswered("fd00:1::11", 20, FAST).lossless());
          assertTrue(vm1.pingAnswered("fd00:1::12", 20, FAST).lossless());
        });
  }

  @Test
  void routersAreHeardUnasked() throws InterruptedException {
    var earlier = solicited();
    northbound.commit(NETWORKS.formatted(UNASKED));
    var vm1 = vm(1, hv1);
    var vm3 = vmWithoutAddress(3, hv2);
    northbound.awaitUp("p1", "p3");
    vm3.run("sh", "-c", "echo 0 >/proc/sys/net/ipv6/conf/eth0/router_solicitations");
    useIpv6(vm3);
    awaitAddress(vm3);
    vm1.assertReaches(OWN);
    assertEquals(List.of(), solicited().stream().filter(flow -> !earlier.contains(flow)).toList());
  }

  /** With their counters. Flows that all switches share keep those of earlier tests. */
  private List<String> solicited() {
    return hv2.flows("br-int").stream()
        .filter(Ipv6IT::punted)
        .map(flow -> flow.replaceAll("(duration|idle_age|hard_age)=[^,]*,", ""))
        .toList();
  }

  /** Whether this flow has sent a router solicitation to the controller. */
  private static boolean punted(String flow) {
    return flow.contains("icmp_type=133") && !flow.contains("n_packets=0,");
  }

  /**
   * The kernel's datapath, whose features the hosts have, cannot make neighbour advertisements. No
   * answer confirms these packets, so the sender probes its router again and again.
   */
  @Test
  void theRouterStaysKnownOnTheKernelsDatapath() {
    northbound.commit(NETWORKS.formatted(ASKED));
    var vm1 = vm(1, hv1);
    var vm3 = vm(3, hv2, OWN + "/64", "fd00:2::1");
    northbound.awaitUp("p1", "p3");
    vm1.assertReaches(OWN);
    withoutController(
        () -> {
          vm1.run("ip", "-6", "neighbour", "flush", "dev", "eth0");
          vm1.run("sh", "-c", FORGETFUL);
          long before = unwanted(vm3);
          vm1.run(
              "bash",
              "-c",
              "for i in {1..100}; do echo >/dev/udp/" + OWN + "/9 || exit; sleep 0.05; done");
          assertEquals(100, unwanted(vm3) - before, () -> lab(vm1));
        });
  }

  /** A neighbour entry is probed after one second of use, and fails half a second later. */
  private static final String FORGETFUL =
      "cd /proc/sys/net/ipv6/neigh/eth0; echo 1 >delay_first_probe_time; echo 200 >retrans_time_ms";

  /** Datagrams received for a port on which no program listens. */
  private static long unwanted(Vm vm) {
    var counted = vm.run("sh", "-c", "grep Udp6NoPorts /proc/net/snmp6").strip().split("\\s+", -1);
    return Long.parseLong(counted[1]);
  }

  @Test
  void anAddressThatSomebodyHasIsNotTaken() {
    northbound.commit(NETWORKS.formatted(ASKED));
    vm(1, hv1);
    var vm2 = vm(2, hv2);
    northbound.awaitUp("p1", "p2");
    vm2.assertReaches("fd00:1::11");
    vm2.run("ip", "address", "add", "fd00:1::11/64", "dev", "eth0");
    vm2.run("ip", "address", "add", "fd00:1::1/64", "dev", "eth0");
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (addresses(vm2).lines().filter(line -> line.contains("dadfailed")).count() < 2) {
      assertTrue(System.nanoTime() < end, () -> addresses(vm2));
    }
  }
}
