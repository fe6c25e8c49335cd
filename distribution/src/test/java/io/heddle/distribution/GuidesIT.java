package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guides of the manual work as they are printed, with the Debian package and real hosts. */
class GuidesIT {
  private static final Path NEUTRON_CLIENT =
      Path.of("src/test/resources/neutron-client").toAbsolutePath();

  @TempDir Path folder;
  private Site site;

  @BeforeEach
  void createSite() throws Exception {
    site = new Site(folder);
    site.controller("192.0.2.10");
    site.host("hv1", "192.0.2.1");
  }

  @AfterEach
  void removeSite() throws Exception {
    site.close();
  }

  /** {@link PackageIT} covers the first step. */
  @Test
  void gettingStarted() throws Exception {
    site.host("hv2", "192.0.2.2");
    site.follow("getting-started.md", "make demo");
  }

  @Test
  void openStack() throws Exception {
    site.machine("neutron", "192.0.2.20");
    var packages = "mkdir -p /etc/neutron/plugins/ml2; id neutron || useradd -r -l neutron";
    site.on("neutron").succeed(packages);
    site.on("hv1").succeed(packages);
    site.on("hv1").succeed("ip link add eth1 type veth peer name provider");

    site.follow("openstack.md", "openstack ");

    assertEquals(
        """
        nb: reads, changes networks
        sb: reads, writes heartbeats
        """,
        site.on("neutron").succeed(NEUTRON_CLIENT + " /etc/neutron/plugins/ml2/ml2_conf.ini"));
    assertEquals(
        """
        nb: reads
        sb: reads, writes heartbeats
        """,
        site.on("hv1").succeed(NEUTRON_CLIENT + " /etc/neutron/neutron_ovn_metadata_agent.ini"));
  }

  @Test
  void incus() throws Exception {
    site.follow("incus.md", "incus ");
  }

  @Test
  void ovnKubernetes() throws Exception {
    site.follow("ovn-kubernetes.md");
  }
}
