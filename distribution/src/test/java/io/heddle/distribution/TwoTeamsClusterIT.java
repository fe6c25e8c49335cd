package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Guide.Step;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The example docs/examples/two-teams works with the Debian package, in a created cluster of three
 * members with TLS. TwoTeamsIT checks more of its details.
 */
@Tag("long")
class TwoTeamsClusterIT {
  private static final Path EXAMPLE = Path.of("../docs/examples/two-teams").toAbsolutePath();

  private Site site;

  @BeforeEach
  void createSite(@TempDir Path folder) throws Exception {
    site = new Site(folder);
  }

  @AfterEach
  void removeSite() throws Exception {
    site.close();
  }

  @Test
  void theDirectoryBuildsBothTeamsNetworks() throws Exception {
    createCluster();
    site.awaitOutput(new Step("m2", "heddlectl plan " + EXAMPLE, Optional.of("Resources:")));
    site.on("m2").succeed("heddlectl apply " + EXAMPLE + "; heddlectl port list >/tmp/ports");
    for (var vm : List.of("web1", "archive", "analyst")) {
      plug("hv1", vm, "");
    }
    for (var vm : List.of("web2", "db", "vpn")) {
      plug("hv2", vm, "");
    }
    plug("hv1", "node1", "192.168.0.11/24");
    plug("hv2", "node2", "192.168.0.12/24");
    site.on("hv2")
        .succeed(
            """
            ip -n db address add 10.0.2.11/24 dev db
            ip -n vpn address add 172.16.0.1/32 dev vpn
            ip -n web2 address add 10.0.1.99/24 dev web2
            ip netns exec web2 busybox arping -U -c 2 -I web2 10.0.1.99 || true
            mkdir /srv/www; echo web2 >/srv/www/index.html; ip netns exec web2 busybox httpd -p 0.0.0.0:80 -h /srv/www
            """);
    for (var address :
        List.of("10.0.2.10", "10.0.2.11", "172.16.0.1", "10.0.1.99", "198.51.100.254")) {
      prints("ip netns exec web1 ping -c 1 -W 2 " + address, "64 bytes from …");
    }
    prints("ip netns exec archive ping -c 1 -W 2 192.0.2.9", "64 bytes from …");
    prints("ip netns exec node1 ping -c 1 -W 2 192.168.0.12", "64 bytes from …");
    prints("ip netns exec analyst ping -c 1 -W 2 10.0.2.10", "64 bytes from …");
    prints(
        "ip netns exec analyst ping -c 1 -W 2 10.0.1.11", "1 packets transmitted, 0 received, …");
    prints("ip netns exec web1 dig +short +time=2 @10.0.1.1 web2.shop.internal", "10.0.1.12");
    prints("ping -c 1 -W 2 198.51.100.50", "64 bytes from …");
    prints("curl -sS -m 3 http://198.51.100.51/", "web2");
    var service = site.on("m1").succeed("heddlectl service list | grep -om1 '198[.0-9]*'").strip();
    prints("curl -sS -m 3 http://" + service + "/", "web2");
    prints("ovs-ofctl -O OpenFlow13 dump-meters br-int", "…rate=100000…");
    site.awaitOutput(
        new Step(
            "m3",
            "heddlectl trace 198.51.100.254 www tcp 80",
            Optional.of("198.51.100.254 reaches www (port web2, …")));
    site.awaitOutput(
        new Step(
            "m3",
            "heddlectl rule add db allow tcp 22",
            Optional.of("…guard no-ssh-to-db is broken…")));
    assertTrue(site.on("m3").succeed("heddlectl plan " + EXAMPLE).contains("no changes"));
  }

  private void createCluster() throws Exception {
    for (int n = 1; n <= 3; n++) {
      site.controller("m" + n, "203.0.113.1" + n);
    }
    site.on("m1").succeed("cd /tmp; heddle create 203.0.113.11");
    for (var member : List.of("m2", "m3")) {
      site.on(member)
          .succeed(
              "cd /tmp; "
                  + site.on("m1").succeed("heddlectl invite member " + member + " 2>/dev/null"));
    }
    var tutorial = Guide.steps("getting-started.md", "5. Plug in two VMs").getFirst().commands();
    for (int n = 1; n <= 2; n++) {
      site.host("hv" + n, "203.0.113." + n);
      site.on("hv" + n).succeed(tutorial);
    }
    site.join("m2", "hv1", "hv2");
    // hv1 also plays the physical router, and the server in the VLAN.
    site.on("hv1")
        .succeed(
            """
            ovs-vsctl set Open_vSwitch . external_ids:ovn-bridge-mappings=phys:br-ex \\
              -- add-port br-ex server tag=30 -- set Interface server type=internal
            ip address add 198.51.100.254/24 dev br-ex; ip link set br-ex up
            ip netns add server; ip link set server netns server
            ip -n server address add 192.0.2.9/24 dev server; ip -n server link set server up
            """);
  }

  /**
   * @param address empty to get it by DHCP
   */
  private void plug(String host, String vm, String address) throws Exception {
    var mac =
        site.on("m2").succeed("awk '$1 == \"%s\" {print $3}' /tmp/ports".formatted(vm)).strip();
    site.on(host)
        .succeed(
            address.isEmpty()
                ? "vm " + vm + " " + mac
                : "(ip() { [[ $* == *udhcpc* ]] || command ip \"$@\"; }; vm %1$s %2$s); ip -n %1$s address add %3$s dev %1$s"
                    .formatted(vm, mac, address));
  }

  private void prints(String commands, String excerpt) throws Exception {
    site.awaitOutput(new Step("hv1", commands, Optional.of(excerpt)));
  }
}
