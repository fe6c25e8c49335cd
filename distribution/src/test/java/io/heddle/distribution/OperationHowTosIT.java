package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The how-tos for operators work as they are printed, with the Debian package and real hosts. */
@Tag("long")
class OperationHowTosIT {
  private Site site;

  @BeforeEach
  void createSite(@TempDir Path directory) throws Exception {
    site = new Site(directory);
  }

  @AfterEach
  void removeSite() throws Exception {
    site.close();
  }

  @Test
  void afterGettingStarted() throws Exception {
    site.controller("192.0.2.10");
    site.host("hv1", "192.0.2.1");
    site.host("hv2", "192.0.2.2");
    site.follow(
        "getting-started.md",
        "make demo",
        "ip netns pids",
        "ovs-vsctl del-manager",
        "ovs-vsctl del-manager");

    site.follow("find-lost-packets.md");
    site.follow("find-drops.md");
    site.follow("find-top-talkers.md");

    site.follow("change-tunnels.md");
    site.follow("host-interface.md");
    site.follow("set-mtu.md");
  }

  @Test
  void inACreatedCluster() throws Exception {
    site.controller("m1", "192.0.2.11");
    site.host("hv1", "192.0.2.21");
    site.on("m1").succeed("cd /tmp; heddle create 192.0.2.11");
    site.on("hv1").succeed("mkdir -p /etc/prometheus");
    site.join("m1", "hv1");
    // With the lab's OVS_SYSCONFDIR, a join creates no link in /usr/local/sbin.
    site.on("hv1").succeed("PATH=$PATH:$OVS_SYSCONFDIR/openvswitch/heddle");

    var ca = "cat /var/lib/heddle/cluster/ca.pem";
    var former = site.on("m1").succeed(ca);
    site.follow("rotate-ca.md");
    assertNotEquals(former, site.on("m1").succeed(ca));

    site.on("hv1")
        .succeed(
            site.invitation("m1", "client prometheus --role read")
                + " --folder /etc/prometheus/heddle");
    var rules = Instance.HOME.resolve("monitoring/heddle-alerts.yml");
    site.on("hv1").succeed("cp " + rules + " /etc/prometheus/");
    site.on("hv1").succeed("PATH=$PATH:" + Path.of("../.run/packages/usr/bin").toAbsolutePath());
    site.follow("monitor.md");
  }

  @Test
  void withACaOfItsOwn() throws Exception {
    site.controller("192.0.2.10");
    site.host("hv1", "192.0.2.1");
    // The lab's Open vSwitch does not see this machine's /etc.
    site.on("hv1")
        .succeed(
            """
            mkdir -p "$OVS_SYSCONFDIR/openvswitch"; rm -rf /etc/openvswitch
            ln -s "$OVS_SYSCONFDIR/openvswitch" /etc/; set -o physical
            """);
    site.follow("own-ca.md");
  }
}
