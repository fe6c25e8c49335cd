package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two real hosts, a real controller, and the network as a tenant's VMs see it. */
@Timeout(300)
class TwoHostsIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  static Operation port(String name, String... addresses) {
    return Edit.put(
        LogicalSwitchPort.newBuilder()
            .setName(name)
            .setLogicalSwitch("blue")
            .addAllAddresses(List.of(addresses))
            .build());
  }

  static Operation[] network(int ports) {
    var operations = new ArrayList<Operation>();
    operations.add(Edit.put(LogicalSwitch.newBuilder().setName("blue").build()));
    for (int i = 1; i <= ports; i++) {
      operations.add(port("p" + i, mac(i) + " " + ip(i)));
    }
    return operations.toArray(Operation[]::new);
  }

  static String ip(int number) {
    return "10.0.0." + number;
  }

  private Vm vm(int number, Host host) {
    return vm(number, host, ip(number) + "/24");
  }

  @Test
  void aPingCrossesGeneve() throws Exception {
    var vm1 = vm(1, hv1);
    vm(2, hv2);
    northbound.commit(network(2));
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches(ip(2));
    try (var capture = hv1.capture("udp port 6081")) {
      assertTrue(vm1.pingAnswered(ip(2), 20, Duration.ofMillis(20)).lossless());
      capture.await("Geneve", PATIENCE);
    }
    var tunnels = hv1.vsctl("--bare", "--columns=options", "find", "Interface", "type=geneve");
    assertEquals(1, tunnels.strip().lines().count(), tunnels);
    assertTrue(tunnels.contains("remote_ip=flow"), tunnels);

    // Changed inside the VM, where its host does not notice.
    vm1.run("ip", "link", "set", "eth0", "address", "0a:00:00:00:00:99");
    awaitOtherMac(vm1, true);
    vm1.run("ip", "link", "set", "eth0", "address", mac(1));
    awaitOtherMac(vm1, false);
  }

  private void awaitOtherMac(Vm vm, boolean reported) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (reported
        != northbound.problems().stream()
            .anyMatch(
                p -> p.getMessage().contains("sends from the MAC address 0a:00:00:00:00:99"))) {
      assertTrue(System.nanoTime() < end, () -> "" + northbound.problems());
      vm.reaches(ip(2));
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  @Test
  void tcpFlowsOverGeneveAndVxlan() {
    shared.encapsulation(List.of("geneve,vxlan", "geneve", "vxlan"));
    var vm1 = vm(1, hv1);
    var vm2 = vm(2, hv2);
    var vm3 = vm(3, hv3);
    northbound.commit(network(3));
    northbound.awaitUp("p1", "p2", "p3");
    assertTrue(vm1.throughput(vm2, ip(2)) > 0, "over Geneve");
    try (var capture = hv1.capture("udp port 4789")) {
      assertTrue(vm1.throughput(vm3, ip(3)) > 0, "over VXLAN");
      capture.await("VXLAN", PATIENCE);
    }
    vm3.assertReaches(ip(1));
    Northbound.await(
        "a problem, because hv2 and hv3 have no encapsulation in common",
        PATIENCE,
        () -> northbound.problems().stream().anyMatch(p -> p.getMessage().contains("in common")));
  }

  @Test
  void tenantsDoNotMeet() {
    var vm1 = vm(1, hv1);
    vm(2, hv2);
    northbound.commit(network(1));
    northbound.commit(
        Edit.put(LogicalSwitch.newBuilder().setName("red").build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("p2")
                .setLogicalSwitch("red")
                .addAddresses(mac(2) + " " + ip(2))
                .build()));
    northbound.awaitUp("p1", "p2");
    assertEquals(0, vm1.ping(ip(2), 5, Duration.ofMillis(20)).received());
    northbound.install(port("p2", mac(2) + " " + ip(2)));
    vm1.assertReaches(ip(2));
  }

  @Test
  void portsMayComeBeforeHostsAndVms() {
    northbound.commit(network(2));
    assertFalse(northbound.up("p1"));
    var vm1 = vm(1, hv1);
    vm(2, host());
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches(ip(2));
  }

  @Test
  void anInterfaceThatMovesTakesItsPortAlong() {
    var vm1 = vm(1, hv1);
    var vm2 = vm(2, hv1);
    northbound.commit(network(2));
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches(ip(2));
    vm2.moveTo(hv2);
    vm1.awaitReaches(ip(2), PATIENCE);
    northbound.awaitUp("p2");
  }

  @Test
  void aHostIsWholeAgainAfterItsDaemonsDied() {
    var vm1 = vm(1, hv1);
    vm(2, hv2);
    northbound.commit(network(2));
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches(ip(2));

    hv2.killVswitchd();
    assertFalse(vm1.reaches(ip(2)), "who answers for a dead switch?");
    hv2.startVswitchd();
    vm1.awaitReaches(ip(2), PATIENCE);

    // A new interface can cost the userspace datapath a packet, also without a controller. So it
    // exists before the ping, and gets its port during it.
    vm(3, hv2);
    hv2.vsctl("remove", "Interface", "tap-vm3", "external_ids", "iface-id");

    // The userspace datapath forwards nothing until ovs-vswitchd has its database again. Its
    // socket holds some 200 packets meanwhile.
    try (var ping = vm1.startPing(ip(2), Duration.ofMillis(50))) {
      hv2.killOvsdb();
      hv2.startOvsdb();
      northbound.commit(port("p3", mac(3) + " " + ip(3)));
      hv2.vsctl("set", "Interface", "tap-vm3", "external_ids:iface-id=p3");
      northbound.awaitUp("p3");
      var result = ping.stop();
      assertTrue(result.lossless(), () -> result + ", without " + result.missing());
    }
    vm1.assertReaches(ip(3));
  }
}
