package io.heddle.it;

import static io.heddle.it.EvpnPage.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Frr;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.EvpnRoute;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows evpn-layer-2.md: a VM and a server behind FRR's Linux bridge. */
@Timeout(400)
class EvpnIT extends LabTest {
  private static final String SERVER = "10.0.1.200";

  private Vm leaf;
  private Vm server;
  private EvpnPage page;

  @Test
  void aVmAndAServerShareANetwork() throws IOException {
    build();
    var vm1 = vm(1, hv1, "10.0.1.1/24");
    var vm2 = vm(2, hv2, "10.0.2.2/24", "10.0.2.254");
    northbound.commit(EvpnPage.NETWORK);
    try (var frr = new Frr(leaf, page.block("bgp listen"))) {
      northbound.commit(page.block("kind: BgpPeer"));
      page.run("evpn.yaml");
      awaitVm1At("192.0.2.1");
      vm1.awaitReaches(SERVER, PATIENCE);
      server.assertReaches("10.0.1.1");
      var routes = frr.vtysh("show bgp l2vpn evpn route");
      assertTrue(routes.contains("[2]:[0]:[48]:[02:00:00:00:00:01]:[32]:[10.0.1.1]"), routes);

      page.awaitLine(
          "bgp announced 10.0.1.1",
          "type 2 02:00:00:00:00:01 10.0.1.1 vni 100 rd 192.0.2.1:100 +192.0.2.1 .*target:65000:100 +port p1");
      page.awaitLine("bgp learned", "type 2 0c:00:00:00:00:01 vni 100 .* 192.0.2.200 .* blue");
      page.awaitLine("trace p1 " + SERVER, "by EVPN, to VTEP 192.0.2.200 from 192.0.2.1, VNI 100");
      assertEquals(List.of(), northbound.problems());

      // The router has to ask the fabric for the server, from a host without VMs of the switch.
      vm2.awaitReaches(SERVER, PATIENCE);
      assertTrue(server.iperf(vm2, "10.0.2.2", "-n", "200K") > 0);

      var other = host("--id", "ovn-evpn-local-ip=100-192.0.2.201");
      other.run("ip", "address", "add", "192.0.2.201/24", "dev", "br-phys");
      vm1.moveTo(other);
      awaitVm1At("192.0.2.201");
      server.awaitReaches("10.0.1.1", PATIENCE);
      routes = frr.vtysh("show bgp l2vpn evpn route type macip");
      assertTrue(routes.contains("MM:1"), routes);

      northbound.commit(Edit.delete(BgpPeer.class, "leaf"));
      Northbound.await("no routes", PATIENCE, () -> northbound.rows(EvpnRoute.class).isEmpty());
      Northbound.await(
          "no port", PATIENCE, () -> !hv1.vsctl("list-ports", "br-int").contains("heddle-evpn"));
    }
  }

  private void build() throws IOException {
    leaf = lab.outside("evpnleaf");
    server = lab.outside("evpnserver");
    lab.vtep(leaf, "192.0.2.200");
    lab.wire(leaf.name(), server);
    var management =
        leaf.run("ip", "-4", "-brief", "address", "show", "mgmt0")
            .replaceFirst("(?s).* ([0-9.]+)/.*", "$1");
    page = new EvpnPage(controller, management, "192.0.2.200");
    leaf.run("sh", "-ec", page.block("vni100").replace("swp1", "to-evpnserver"));
    server.run(
        "sh",
        "-ec",
        "ip link set $0 address 0c:00:00:00:00:01 mtu 1442; ip address add $1/24 dev $0; ip route replace default via 10.0.1.254",
        "to-evpnleaf",
        SERVER);
  }

  private void awaitVm1At(String vtep) {
    EvpnPage.await(
        "02:00:00:00:00:01 dst " + vtep + " ",
        () -> leaf.run("bridge", "fdb", "show", "dev", "vni100"));
  }
}
