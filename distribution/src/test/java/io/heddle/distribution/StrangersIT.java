package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Guide.Step;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** With the tutorial's network and the package's defaults, strangers learn and reach nothing. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StrangersIT {
  /** Counters show what arrives at a VM, even if no reply returns. */
  private static final String FUNCTIONS =
      """
      inside() { ip netns exec "$@"; }
      echoes() { inside "$1" awk '/^Icmp:/ {if (!n) {while ($++n != "InEchos");} else print $n}' /proc/net/snmp; }
      """;

  private Site site;

  @BeforeAll
  void followTheTutorial(@TempDir Path folder) throws Exception {
    site = new Site(folder);
    site.controller("192.0.2.10");
    site.host("hv1", "192.0.2.1");
    site.host("hv2", "192.0.2.2");
    site.host("stranger", "192.0.2.3");
    // The machine's /etc is read-only, and the HTTP API is off by default.
    on(
        "controller",
        """
        cp /etc/group /run/group && mount --bind /run/group /etc/group
        echo HEDDLE_HTTP_PORT=9655 >>/etc/default/heddle
        nobody() { setpriv --reuid nobody --regid nogroup --clear-groups env HOME=/tmp "$@"; }
        """);
    site.follow(
        "getting-started.md",
        "make demo",
        "ip netns pids",
        "ovs-vsctl del-manager",
        "ovs-vsctl del-manager");
    on("hv1", FUNCTIONS);
    on("hv2", FUNCTIONS);
  }

  @AfterAll
  void removeSite() throws Exception {
    site.close();
  }

  @Test
  void aMachineThatIsNotAdmitted() throws Exception {
    var history = on("controller", "heddlectl history");
    on(
        "stranger",
        """
        ovs-vsctl add-br br-int -- set Bridge br-int datapath_type=netdev fail_mode=secure protocols=OpenFlow13 \\
          -- set-controller br-int tcp:192.0.2.10:6653 \\
          -- add-port br-int vm2 -- set Interface vm2 type=internal external_ids:iface-id=vm2
        ovs-vsctl set-manager tcp:192.0.2.10:6640 -- set Open_vSwitch . external_ids:system-id=hv3 \\
          external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip=192.0.2.3
        """);
    await("controller", "heddlectl problems", "…heddlectl admit hv3…");
    for (var port : List.of(6641, 6642, 8101, 9653, 9654, 9655, 50051)) {
      refused("stranger", "bash -c '</dev/tcp/192.0.2.10/" + port + "'", "Connection refused");
    }
    assertEquals("vm2 greets 10.0.1.10\n", on("hv1", "inside vm1 curl -sS -m 30 10.0.2.10"));
    assertEquals("", on("stranger", "ovs-ofctl -O OpenFlow13 --no-stats dump-flows br-int"));
    assertEquals("vm2\n", on("stranger", "ovs-vsctl list-ports br-int"));
    assertFalse(on("controller", "heddlectl list Chassis").contains("hv3"));
    assertEquals(history, on("controller", "heddlectl history"));
  }

  @Test
  void aLocalUser() throws Exception {
    var history = on("controller", "heddlectl history");
    var curl = "curl -sS --fail-with-body 127.0.0.1:";
    for (var command :
        List.of(
            "heddlectl port list",
            "heddlectl floating remove vm2",
            "heddlectl backup /tmp/backup",
            curl + "9654/data/topology",
            curl + "9655/v1/Northbound/List -d '{}'",
            "ovsdb-client dump tcp:127.0.0.1:6641",
            "ovsdb-client dump tcp:127.0.0.1:6642")) {
      refused("controller", "nobody " + command, "usermod -aG heddle nobody");
    }
    var nbctl = "ovn-nbctl --timeout=30 --db=tcp:127.0.0.1:6641 ";
    refused("controller", "nobody " + nbctl + "lr-del blue", "database connection failed");
    refused("controller", "nobody ls /var/lib/heddle", "Permission denied");
    var metrics = on("controller", "nobody " + curl + "9653/metrics");
    assertTrue(metrics.contains("heddle_compile_lag_revisions"), metrics);
    assertEquals(history, on("controller", "heddlectl history"));
    assertTrue(on("controller", nbctl + "lr-list").contains("(blue)"));

    on("controller", "groups=$(</etc/group); sed '/^heddle:/s/$/nobody/' <<<$groups >/etc/group");
    await("controller", "nobody " + nbctl + "lr-list", "… (blue)");
    on("controller", "nobody " + nbctl + "ls-add own -- set NB_Global . external_ids:by=nobody");
    await("controller", "heddlectl audit --limit 1", "… user nobody ovsdb 127.0.0.1:…");
    on("controller", "echo \"$groups\" >/etc/group");
    await("controller", "nobody " + curl + "9654/data/topology; echo", "…has no role…");
  }

  /** The tutorial's machine outside is hv1 itself. */
  @Test
  void aMachineInTheUplink() throws Exception {
    var before = on("hv1", "echoes vm1") + on("hv2", "echoes vm2");
    on("hv1", "ip route add 10.0.0.0/16 via 198.51.100.9");
    for (var address : List.of("10.0.1.10", "10.0.2.10", "198.51.100.10")) {
      refused("hv1", "ping -c 2 -i 0.2 -W 1 " + address, " 0 received");
    }
    refused("hv1", "curl -sS -m 2 10.0.2.10", "timed out");
    assertEquals("vm2 greets 198.51.100.254\n", on("hv1", "curl -sS -m 30 198.51.100.10"));
    assertEquals(before, on("hv1", "echoes vm1") + on("hv2", "echoes vm2"));
  }

  @Test
  void aCarelessNeighbour() throws Exception {
    on(
        "controller",
        """
        heddlectl network add red 10.0.3.0/24 fd00:3::/64 --router blue
        heddlectl port add red careless 10.0.3.10 --mac 0a:00:00:00:03:10
        heddlectl port add red victim 10.0.3.11 --mac 0a:00:00:00:03:11
        """);
    on("hv1", "vm careless 0a:00:00:00:03:10");
    on("hv2", "vm victim 0a:00:00:00:03:11");
    await("hv2", "inside victim ip -6 route show default", "default via fe80::…");
    var ping = "inside careless ping -c 1 -W 1 fe80::800:ff:fe00:311%careless";
    await("hv1", ping, "1 packets transmitted, 1 received…");

    var before = on("hv1", "echoes vm1") + on("hv2", "echoes victim");
    on(
        "hv1",
        """
        inside careless python3 -c '
        import socket
        s = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
        s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
        s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_UNICAST_HOPS, 255)
        for to in "ff02::1", "fe80::800:ff:fe00:311":
            s.sendto(bytes([134, 0, 0, 0, 64, 8, 7, 8]) + bytes(8), (to, 0, 0, socket.if_nametoindex("careless")))'
        inside careless ip address add 10.0.3.1/32 dev careless
        inside careless busybox arping -q -U -c 1 -I careless 10.0.3.1
        """);
    refused("hv1", "inside careless ping -c 1 -W 1 -I 10.0.3.1 10.0.3.11", " 0 received");
    on(
        "hv1",
        """
        inside careless ip address del 10.0.3.1/32 dev careless
        inside careless ip address add 10.0.3.11/32 dev careless
        """);
    refused("hv1", "inside careless ping -c 1 -W 1 -I 10.0.3.11 10.0.1.10", " 0 received");
    await("hv1", ping, "1 packets transmitted, 1 received…");

    assertEquals(before, on("hv1", "echoes vm1") + on("hv2", "echoes victim"));
    var routes = on("hv2", "inside victim ip -6 route; inside victim ip -4 neighbour");
    assertFalse(routes.contains("fe00:310") || routes.contains("00:03:10"), routes);
    on("hv2", "inside victim ping -c 1 -w 30 10.0.1.10");
    assertNotEquals(before, on("hv1", "echoes vm1") + on("hv2", "echoes victim"));
  }

  private String on(String machine, String commands) throws Exception {
    return site.on(machine).succeed(commands);
  }

  private void refused(String machine, String command, String reason) throws Exception {
    var answer = site.on(machine).run(command);
    assertTrue(
        answer.status() != 0 && answer.output().contains(reason), command + "\n" + answer.output());
  }

  private void await(String machine, String commands, String output) throws Exception {
    site.awaitOutput(new Step(machine, commands, Optional.of(output)));
  }
}
