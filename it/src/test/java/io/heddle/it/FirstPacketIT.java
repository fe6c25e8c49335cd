package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Vm;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a port is up or a change is installed, the hosts have all that its first packet needs. */
@Timeout(300)
class FirstPacketIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
      """;

  /** Without ARP, which repeats its requests and so would hide a loss. */
  private static void introduce(Vm vm, int other) {
    vm.run("ip", "neighbour", "replace", "10.0.0." + other, "lladdr", mac(other), "dev", "eth0");
  }

  private void nb(String command) {
    nbctl(("--wait=hv " + command).split(" "));
  }

  /** Starts a host whose VM exists before it joins. */
  private Vm onNewHost(int number, int other, String type) {
    var host = host("--encap", type, "--no-join", "--bridge");
    var vm = vm(number, host, "10.0.0." + number + "/24");
    introduce(vm, other);
    host.join();
    return vm;
  }

  @Test
  void tunnelsOfANewHost() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.0.1/24");
    introduce(vm1, 2);
    onNewHost(2, 1, "geneve");
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches("10.0.0.2");
  }

  @Test
  void portsThatLeadToAllHosts() {
    northbound.commit(NETWORK);
    var vm1 = onNewHost(1, 2, "gre");
    onNewHost(2, 1, "gre");
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches("10.0.0.2");
  }

  @Test
  void patchPortsQueuesMirrorsAndNames() {
    northbound.commit(NETWORK);
    var host = host();
    connect(host);
    var vm1 = vm(1, host, "10.0.0.1/24");
    introduce(vm1, 9);
    introduce(outside(host, "10.0.0.9/24"), 1);
    host.vsctl("remove", "Interface", "tap-vm9", "external_ids", "iface-id");
    northbound.awaitUp("p1");

    nb(
        "lsp-add s out -- lsp-set-type out localnet -- lsp-set-addresses out unknown"
            + " -- lsp-set-options out network_name=phys");
    vm1.assertReaches("10.0.0.9");

    nb("set Logical_Switch_Port p1 options:qos_max_rate=8000000");
    var classes = host.run("tc", "class", "show", "dev", "tap-vm9");
    assertTrue(classes.contains("ceil 8Mbit"), classes);

    try (var wire = host.capture("proto gre or arp host 192.0.2.2")) {
      nb("mirror-add m gre 7 from-lport 192.0.2.2 -- lsp-attach-mirror p1 m");
      vm1.assertReaches("10.0.0.9");
      wire.await("192.0.2.2", PATIENCE);
    }

    nb(
        "--id=@d create DNS records={a.example.org=10.0.0.7} -- set Logical_Switch s dns_records=@d");
    assertEquals(
        "10.0.0.7",
        vm1.tryRun("dig", "+short", "+time=20", "+tries=1", "@10.0.0.9", "a.example.org").strip());
  }
}
