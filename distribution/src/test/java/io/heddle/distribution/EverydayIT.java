package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Guide.Step;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The everyday commands with real packets, on the site that "Getting started" leaves behind. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EverydayIT {
  private static final Path LIBVIRT = Path.of("src/test/resources/libvirt/host").toAbsolutePath();

  private Path folder;
  private Site site;

  @BeforeAll
  void createSite(@TempDir Path temporary) throws Exception {
    folder = temporary;
    site = new Site(folder);
    site.controller("192.0.2.10");
    site.host("hv1", "192.0.2.1");
    site.host("hv2", "192.0.2.2");
    site.follow(
        "getting-started.md",
        "make demo",
        "ip netns pids",
        "ovs-vsctl del-manager",
        "ovs-vsctl del-manager");
  }

  @AfterAll
  void removeSite() throws Exception {
    site.close();
  }

  private void await(String machine, String commands, String output) throws Exception {
    site.awaitOutput(new Step(machine, commands, Optional.of(output)));
  }

  @Test
  void aLibvirtVmGetsItsLease() throws Exception {
    // Only this folder of the controller is visible to other machines.
    site.on("controller").succeed("cd /etc/heddle");
    site.on("hv1")
        .succeed(
            "cd /srv; scp() { cp %s/controller/etc/heddle/${1#*:} $2; }; %s"
                .formatted(folder, LIBVIRT));
    site.follow("libvirt.md");
    await(
        "hv1",
        "tr -d '\\r' </srv/console",
        "lease: 10.0.5.2/24, MTU 1442, router 10.0.5.1 answers.");
    site.on("controller").succeed("heddlectl trace guest1 10.0.5.1");
  }

  /** The host hv2 plays the external router, and a server behind it. */
  @Test
  void bothIpVersionsPassAnUplink() throws Exception {
    site.on("hv2")
        .succeed(
            """
            ovs-vsctl set Open_vSwitch . external_ids:ovn-bridge-mappings=dual:br-ex
            ip link set br-ex up
            echo 0 >/proc/sys/net/ipv6/conf/br-ex/disable_ipv6
            for own in 203.0.113.1/25 203.0.113.200/32 2001:db8::1/64 2001:db8:f::1/128; do ip address add $own dev br-ex nodad; done
            busybox httpd -p 80 -h /srv/vm2
            """);
    site.on("controller")
        .succeed(
            """
            heddlectl uplink add dual 203.0.113.1/25 2001:db8::1/64 --hosts hv2 --pool 203.0.113.10-203.0.113.19,2001:db8::10-2001:db8::19
            heddlectl network add web 10.0.3.0/24 fd00:3::/64 --uplink dual --dns 2001:db8:f::53
            heddlectl port add web vm3 --mac 0a:00:00:00:03:10
            heddlectl rule add web deny --to any
            heddlectl rule add web allow tcp 80 --to any
            heddlectl service add four 81 vm3:80
            heddlectl service add six 81 vm3:80 --ipv6
            """);
    site.on("hv2")
        .succeed(
            """
            vm vm3 0a:00:00:00:03:10
            inside() { ip netns exec vm3 "$@"; }
            inside busybox httpd -p 80 -h /srv/vm2
            """);
    await("hv2", "inside ip -6 route show default", "default via fe80::…");
    await("hv2", "inside ip -6 address show tentative", "");
    var lease =
        site.on("hv2")
            .succeed(
                "inside dhclient -6 -1 -sf /bin/true -lf /srv/leases -pf /srv/pid vm3; cat /srv/leases");
    assertTrue(lease.contains("iaaddr fd00:3::2 ") && lease.contains("2001:db8:f::53"), lease);
    site.on("hv2").succeed("inside ip address add fd00:3::2 dev vm3 nodad");

    await("hv2", "inside curl -sS -m 5 http://203.0.113.200/", "… greets [::ffff:203.0.113.10]");
    await("hv2", "inside curl -sS -m 5 http://[2001:db8:f::1]/", "… greets [2001:db8::10]");
    await("hv2", "curl -sS -m 5 http://203.0.113.11:81/", "… greets [::ffff:203.0.113.1]");
    await("hv2", "curl -sS -m 5 http://[2001:db8::11]:81/", "… greets [2001:db8::1]");
    site.on("controller").succeed("heddlectl floating add vm3 --ipv6");
    await("hv2", "curl -sS -m 5 http://[2001:db8::12]/", "… greets [2001:db8::1]");
    await("controller", "heddlectl doctor --skip tls,backups,disk", "No findings.");
  }
}
