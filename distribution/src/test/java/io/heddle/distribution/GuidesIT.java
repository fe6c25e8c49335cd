package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guides of the manual work as they are printed, with the Debian package and real hosts. */
class GuidesIT {
  private static final Path NEUTRON_CLIENT = Path.of("src/test/resources/neutron-client");

  @TempDir Path folder;
  private Site site;

  @BeforeEach
  void createSite() throws Exception {
    site = new Site(folder);
  }

  private void addControllerAndHost() throws Exception {
    site.controller("192.0.2.10");
    site.host("hv1", "192.0.2.1");
  }

  /** Does what the guides leave to production.md or to the playbook. */
  private void createClusterWithHost(String member, String address) throws Exception {
    site.on(member).succeed("cd /tmp; heddle create " + address);
    site.on("hv1").succeed("mkdir -p \"$OVS_SYSCONFDIR/openvswitch\"");
    site.on("hv1").succeed(invitation(member, "host hv1"));
  }

  private String invitation(String member, String arguments) throws Exception {
    return site.on(member).succeed("heddlectl invite " + arguments + " 2>/dev/null").strip()
        + " --timer no";
  }

  private void joinNeutron(String machine, String role, String files) throws Exception {
    site.on(machine)
        .succeed(
            "mkdir -p /etc/neutron/{plugins/ml2,agent.conf.d} /etc/octavia; id neutron || useradd -r -l neutron");
    site.on(machine).succeed("install -d -o neutron " + files);
    site.on(machine)
        .succeed(invitation("m1", "client " + role + " --role " + role) + " --folder " + files);
  }

  @AfterEach
  void removeSite() throws Exception {
    site.close();
  }

  /** {@link PackageIT} covers the first step. */
  @Test
  void gettingStarted() throws Exception {
    addControllerAndHost();
    site.host("hv2", "192.0.2.2");
    site.follow("getting-started.md", "make demo");
  }

  @Test
  @Tag("long")
  void openStack() throws Exception {
    site.machine("neutron", "192.0.2.20");
    site.controller("m1", "192.0.2.11");
    site.host("hv1", "192.0.2.21");
    createClusterWithHost("m1", "192.0.2.11");
    joinNeutron("neutron", "write", "/etc/neutron/heddle");
    joinNeutron("hv1", "agent", "/etc/neutron/heddle-agent");
    site.on("hv1").succeed("ip link add eth1 type veth peer name provider");

    site.follow("openstack.md", "openstack ");

    // The machines have a /srv of their own, which can hide the source tree.
    var client = Files.copy(NEUTRON_CLIENT, folder.resolve("neutron-client"));
    assertEquals(
        """
        nb: reads, changes networks
        sb: reads, writes heartbeats
        """,
        site.on("neutron").succeed(client + " /etc/neutron/plugins/ml2/ml2_conf.ini"));
    assertEquals(
        """
        nb: reads
        sb: reads, writes heartbeats
        """,
        site.on("hv1").succeed(client + " /etc/neutron/agent.conf.d/heddle.conf"));
  }

  /** Also checks the timers of the created member, which saves the start of another one. */
  @Test
  @Tag("long")
  void incus() throws Exception {
    addControllerAndHost();
    createClusterWithHost("controller", "192.0.2.10");
    site.on("hv1")
        .succeed(
            invitation("controller", "client incus --role write") + " --folder /etc/ovn/heddle");
    site.follow("incus.md", "incus ");
    var metrics =
        "cd /etc/ovn/heddle; curl -fsS --cacert ca.pem --cert certificate.pem --key key.pem"
            + " https://192.0.2.10:9653/metrics";
    QuietLoops.await(() -> site.on("hv1").succeed(metrics));
  }

  @Test
  @Tag("long")
  void databasesForATrial() throws Exception {
    addControllerAndHost();
    site.follow("remote-databases.md");
  }

  @Test
  @Tag("long")
  void ovnKubernetes() throws Exception {
    addControllerAndHost();
    for (var step : Guide.steps("ovn-kubernetes.md", "1. Open the databases to the nodes")) {
      site.on(step.machine()).succeed("cd /tmp\n" + step.commands());
    }
    site.on("hv1")
        .succeed(
            invitation("controller", "client ovnkube-hv1 --role write")
                + " --folder /etc/ovn/heddle");
    site.follow("ovn-kubernetes.md", "printf ");
    site.awaitOutput(
        new Guide.Step(
            "hv1",
            "ovs-vsctl --columns=is_connected list Controller",
            Optional.of("is_connected : true")));
  }
}
