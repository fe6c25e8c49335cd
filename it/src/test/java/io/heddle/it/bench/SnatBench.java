package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * TCP throughput between a VM and a machine in the physical network, through SNAT at a gateway on
 * another host. OVN and Heddle control the same kind of hosts, with the same ovn-nbctl commands.
 */
class SnatBench {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String OUTSIDE = "198.51.100.9";

  /** Commands of ovn-nbctl; a comma is a space within a word. */
  private static final String NETWORK =
      """
      ls-add inside
      lsp-add inside p1
      lsp-set-addresses p1 02:00:00:00:00:01,10.0.0.1
      ls-add outside
      lsp-add outside wire
      lsp-set-type wire localnet
      lsp-set-addresses wire unknown
      lsp-set-options wire network_name=phys
      lr-add r
      lrp-add r r-in 02:00:00:00:01:01 10.0.0.254/24
      lrp-add r r-out 02:00:00:00:01:02 198.51.100.1/24
      lrp-set-gateway-chassis r-out gw 1
      lsp-add inside in-r
      lsp-set-type in-r router
      lsp-set-addresses in-r router
      lsp-set-options in-r router-port=r-in
      lsp-add outside out-r
      lsp-set-type out-r router
      lsp-set-addresses out-r router
      lsp-set-options out-r router-port=r-out
      lr-nat-add r snat 198.51.100.1 10.0.0.0/24
      """;

  @TempDir Path folder;

  /** Connects a VM and a machine outside that reach each other through one implementation. */
  private static Throughput.Path connect(Lab lab, String northbound, Host gateway, Host host) {
    var words = new ArrayList<>(List.of("ovn-nbctl", "--db=" + northbound, "init"));
    for (var command : NETWORK.lines().toList()) {
      words.add("--");
      List.of(command.split(" ")).forEach(word -> words.add(word.replace(',', ' ')));
    }
    NbctlCluster.run(words.toArray(String[]::new));
    gateway.vsctl("add-br", "br-ex", "--", "set", "Bridge", "br-ex", "datapath_type=netdev");
    gateway.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=phys:br-ex");
    var outside = lab.vm("outside", gateway, "outside", "02:00:00:00:00:09", OUTSIDE + "/24");
    gateway.vsctl("del-port", "tap-outside", "--", "add-port", "br-ex", "tap-outside");
    var mac = "02:00:00:00:00:01";
    var vm = lab.vm("vm1", host, "p1", mac, "10.0.0.1/24", "--gateway", "10.0.0.254");
    vm.awaitReaches(OUTSIDE, PATIENCE);
    return new Throughput.Path(vm, outside, OUTSIDE);
  }

  @Test
  @Timeout(1_200)
  void besideOvn() throws Exception {
    var ports = Ports.free();
    try (var controller = new LabMember(folder.resolve("data"), ports);
        var lab = Lab.up(ports.ovsdb())) {
      var northbound = "tcp:127.0.0.1:" + ports.northbound();
      var gateway = lab.host("gw", "192.0.2.1");
      var heddle = connect(lab, northbound, gateway, lab.host("hv", "192.0.2.2"));
      if (!OvnCentral.isInstalled()) {
        print("OVN is not installed here (ovn-central, ovn-host), so nothing stands beside it");
        return;
      }
      try (var theirs = new OvnLab()) {
        var chassis = theirs.host("gw", "192.0.2.1");
        var host = theirs.host("hv", "192.0.2.2");
        var ovn = connect(theirs.lab(), theirs.northbound(), chassis, host);
        Throughput.compare("upload through SNAT", heddle, "OVN", ovn);
        Throughput.compare("download through SNAT", heddle, "OVN", ovn, "-R");
      }
    }
  }
}
