package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitchPort;
import java.time.Duration;
import java.util.List;

/** A host with the datapath of a real Linux kernel among hosts with the userspace datapath. */
record KernelAmongOthers(LabTest test, Host kernel) {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** A port in the network s2 of {@link RoutedPair}. */
  private static final String ON_ANOTHER_HOST =
      """
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s2, addresses: ["02:00:00:00:00:03 10.0.2.13 fd00:2::13"]}
      """;

  private static final String RULES =
      """
      - {kind: Acl, switches: [s2], direction: to-lport, priority: 1, action: drop, match: 'outport == "p2" && ip'}
      - {kind: Acl, switches: [s2], direction: to-lport, priority: 2, action: allow-related, match: 'outport == "p2" && (icmp4.type == 8 || icmp6.type == 128)'}
      """;

  private static final String REFUSAL =
      """
      - {kind: Acl, switches: [s2], direction: to-lport, priority: 3, action: drop, match: 'outport == "p2" && (icmp4.type == 8 || icmp6.type == 128)'}
      """;

  private static final String END =
      """
      - {kind: Acl, switches: [s2], direction: to-lport, priority: 4, action: allow-related, match: ip}
      """;

  private static final String HOST_INTERFACE =
      """
      - {kind: LogicalSwitchPort, name: own0, logical_switch: s1, addresses: ["02:00:00:00:00:99 10.0.1.99"], host: %s}
      - {kind: Acl, switches: [s1], direction: from-lport, priority: 1, action: allow-related, match: 'inport == "own0" && tcp'}
      - {kind: Acl, switches: [s1], direction: from-lport, priority: 2, action: allow-stateless, match: 'icmp4 && (ip4.src == 10.0.1.99 || ip4.dst == 10.0.1.99)'}
      - {kind: Acl, switches: [s1], direction: to-lport, priority: 2, action: allow-stateless, match: 'icmp4 && (ip4.src == 10.0.1.99 || ip4.dst == 10.0.1.99)'}
      """;

  void check() {
    var northbound = test.northbound;
    var pair = RoutedPair.start(test, kernel, kernel);
    assertEquals("system", kernel.vsctl("get", "bridge", "br-int", "datapath_type").strip());
    pair.assertStayInTouch();
    awaitSilence(pair.left());
    assertEquals(List.of(), northbound.problems());

    // Rules about datagrams in fragments, which the kernel assembles first.
    northbound.commit(RULES);
    northbound.awaitInstalled();
    for (var address : List.of("10.0.2.12", "fd00:2::12")) {
      pair.left().run("ping", "-c", "3", "-s", "4000", "-w", "60", address);
    }
    northbound.commit(REFUSAL);
    northbound.awaitInstalled();
    // Cached flows outlive a change until a whole round of revalidation has passed.
    kernel.appctl("revalidator/wait");
    kernel.appctl("revalidator/wait");
    for (var address : List.of("10.0.2.12", "fd00:2::12")) {
      var refused = pair.left().tryRun("ping", "-c", "2", "-s", "4000", address);
      assertTrue(refused.contains(" 0 received"), refused);
    }
    northbound.commit(END);
    assertHostReplies(pair.left());

    // Over tunnels of both types to a host with the userspace datapath.
    // The other tests of the kernel have one port for all hosts.
    kernel.vsctl("set", "Open_vSwitch", ".", "external_ids:heddle-tunnel-ports=per-host");
    northbound.commit(ON_ANOTHER_HOST);
    var vm3 = test.vm(3, test.hv1, "10.0.2.13/24,fd00:2::13/64", "10.0.2.1", "fd00:2::1");
    northbound.awaitUp("p3");
    for (var type : List.of("geneve", "vxlan")) {
      test.encapsulation(type);
      String[] tunnel = {
        "--bare", "--columns=type", "find", "Interface", "options:remote_ip=192.0.2.1"
      };
      Northbound.await(
          "the " + type + " tunnel", PATIENCE, () -> kernel.vsctl(tunnel).strip().equals(type));
      for (var address : List.of("10.0.2.13", "fd00:2::13")) {
        pair.left().awaitReaches(address, PATIENCE);
        var ping = pair.left().pingAnswered(address, 10, Duration.ofMillis(200));
        assertTrue(ping.lossless(), ping::output);
      }
    }
    kernel.vsctl("set", "Open_vSwitch", ".", "external_ids:heddle-tunnel-ports=shared");
    Northbound.await(
        "the port for all hosts",
        PATIENCE,
        () -> kernel.vsctl("list-ports", "br-int").contains("heddle-tun"));
    northbound.awaitInstalled();
    pair.left().awaitReaches("10.0.2.13", PATIENCE);
    new KernelConnections(test, kernel, pair.left(), vm3).check();
    new KernelAnswers(test, kernel, pair.left(), vm3).check();
  }

  /** An idle VM must stop checking its router. Otherwise it would do so each second. */
  private static void awaitSilence(Vm vm) {
    var asked = "grep Icmp6OutNeighborSolicits /proc/net/snmp6";
    Northbound.await(
        "an idle VM without solicitations",
        PATIENCE,
        () -> vm.run("sh", "-c", asked + "; sleep 3; " + asked).lines().distinct().count() == 1);
  }

  /** Packets from the host's own interface arrive with the state of the host's connections. */
  private void assertHostReplies(Vm vm) {
    test.northbound.commit(HOST_INTERFACE.formatted(kernel.name()));
    test.northbound.awaitUp("own0");
    kernel.run("sh", "-c", "ip address add 10.0.1.99/24 dev own0 && ip link set own0 up");
    vm.awaitReaches("10.0.1.99", Duration.ofSeconds(40));
    var ping = vm.pingAnswered("10.0.1.99", 3, Duration.ofMillis(200));
    assertTrue(ping.lossless(), ping::output);
    // Debian 13's kernel tracks none of the host's own connections without a firewall.
    if (kernel.run("sh", "-c", "cat /proc/sys/kernel/osrelease").startsWith("6.1.")) {
      var own = kernel.appctl("dpctl/dump-conntrack", "zone=0");
      assertTrue(own.contains("dst=10.0.1.99"), () -> "the host must track connections: " + own);
    }
    test.northbound.commit(Edit.delete(LogicalSwitchPort.class, "own0"));
  }
}
