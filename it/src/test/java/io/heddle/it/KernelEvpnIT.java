package io.heddle.it;

import static io.heddle.it.EvpnPage.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.v1.LearnedRoute;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Follows evpn-vrf.md: VMs and a server in a VRF of FRR, by routes of type 5. The leaf is an
 * emulated machine, because VRFs need a whole Linux kernel.
 */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
@Timeout(1200)
class KernelEvpnIT extends LabTest {
  private static final String SERVER = "172.16.0.5";

  /** FRR 9 and later also need mgmtd. */
  private static final String START_FRR =
      """
      mkdir -p /run/frr && chown frr:frr /run/frr /var/lib/frr
      for daemon in mgmtd zebra bgpd; do
        [ ! -x /usr/lib/frr/$daemon ] || /usr/lib/frr/$daemon --daemon >/tmp/$daemon.log 2>&1
      done
      cat >/tmp/frr.conf <<END
      %s%sEND
      vtysh -f /tmp/frr.conf
      """;

  @Test
  void aRouterExchangesRoutesWithAVrf() throws IOException {
    var leaf = host("--kernel", "--disk", "--no-join");
    var address =
        leaf.run("ip", "-4", "-brief", "address", "show", "phys0")
            .replaceFirst("(?s).* ([0-9.]+)/.*", "$1");
    var page = new EvpnPage(controller, leaf.managementAddress(), address);
    var server = lab.outside("vrfserver");
    lab.wire(leaf.name(), server);
    var ipv6 =
        "for all in /proc/sys/net/ipv6/conf/*; do echo 0 >$all/accept_dad; echo 0 >$all/disable_ipv6; done\n";
    leaf.onDisk(
        ipv6
            + "echo 1 >/proc/sys/net/ipv4/ip_forward; echo 1 >/proc/sys/net/ipv6/conf/all/forwarding\n"
            + page.block("type vrf").replace("swp1", "to-vrfserver")
            + START_FRR.formatted(page.block("bgp listen"), page.block("exit-vrf")));
    server.run(
        "sh",
        "-ec",
        ipv6
            + "ip address add 172.16.0.5/24 dev $0; ip route replace default via 172.16.0.1\n"
            + "ip address add fd00:16::5/64 dev $0; ip route replace default via fd00:16::1",
        "to-" + leaf.name());
    var vm1 = vm(1, hv1, "10.0.1.1/24,fd00:1::1/64", "10.0.1.254", "fd00:1::fe");
    var vm2 = vm(2, hv2, "10.0.2.2/24", "10.0.2.254");
    northbound.commit(EvpnPage.NETWORK + page.block("kind: BgpPeer"));
    page.run("vrf.yaml");

    Supplier<String> routes = () -> leaf.run("ip", "route", "show", "vrf", "red");
    EvpnPage.await("(?s)10.0.1.0/24 .*via 192.0.2.1 dev br5000", routes);
    page.awaitLine("bgp learned " + SERVER, "type 5 172.16.0.0/24 vni 5000 .*router-mac:.* r\\b");
    vm1.awaitReaches(SERVER, PATIENCE);
    vm2.awaitReaches(SERVER, PATIENCE);
    vm1.awaitReaches("fd00:16::5", PATIENCE);
    assertTrue(server.iperf(vm1, "10.0.1.1", "-n", "200K") > 0);
    assertEquals(List.of(), northbound.problems());

    nbctl("set", "Logical_Router", "r", "options:dynamic-routing-redistribute=connected-as-host");
    EvpnPage.await("10.0.2.2 .*via 192.0.2.2 dev br5000", routes);
    vm2.moveTo(hv1);
    EvpnPage.await("10.0.2.2 .*via 192.0.2.1 dev br5000", routes);
    server.awaitReaches("10.0.2.2", PATIENCE);

    nbctl("set", "Logical_Router", "r", "options:dynamic-routing-redistribute=nat");
    nbctl(
        "lrp-set-gateway-chassis",
        "r-red",
        "hv3",
        "--",
        "lr-nat-add",
        "r",
        "dnat_and_snat",
        "203.0.113.1",
        "10.0.1.1");
    EvpnPage.await("203.0.113.1 .*via 192.0.2.3 dev br5000", routes);
    server.awaitReaches("203.0.113.1", PATIENCE);

    // The hosts' port for each other then gets the packets of the leaf too.
    nbctl("set", "NB_Global", ".", "options:encapsulation=vxlan");
    try {
      var port = "ofport=" + TunnelProtocol.of(TunnelType.VXLAN).ofport();
      EvpnPage.await("heddle-tun", () -> hv3.vsctl("--columns=name", "find", "Interface", port));
      northbound.awaitInstalled();
      hv3.appctl("revalidator/purge");
      server.awaitReaches("203.0.113.1", PATIENCE);
    } finally {
      nbctl("remove", "NB_Global", ".", "options", "encapsulation");
    }

    leaf.run("ip", "address", "del", "172.16.0.1/24", "dev", "to-vrfserver");
    Northbound.await(
        "only the IPv6 route",
        PATIENCE,
        () ->
            northbound.rows(LearnedRoute.class).stream()
                .map(LearnedRoute::getIpPrefix)
                .toList()
                .equals(List.of("fd00:16::/64")));
  }
}
