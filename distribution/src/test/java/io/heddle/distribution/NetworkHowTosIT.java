package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.heddle.distribution.Guide.Step;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * The how-tos about networks work as they are printed. They run one after the other on the networks
 * of "Getting started", in a created cluster with TLS and without ovn-nbctl. The test provides
 * their prerequisites, and checks some further claims.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NetworkHowTosIT {
  private static final Path FILES = Path.of("src/test/resources/how-to").toAbsolutePath();

  /** The host of each VM. */
  private static final Map<String, String> HOSTS =
      Map.of(
          "vm1", "hv1", "vm2", "hv2", "fw1", "hv1", "fw2", "hv2", "lb1", "hv1", "lb2", "hv2", "vm3",
          "gw1");

  private Site site;

  @BeforeAll
  void createSite(@TempDir Path folder) throws Exception {
    site = new Site(folder);
    site.controller("192.0.2.10");
    site.host("hv1", "192.0.2.1");
    site.host("hv2", "192.0.2.2");
    site.host("gw1", "192.0.2.3");
    site.host("gw2", "192.0.2.4");
    run("controller", "cd /tmp; heddle create 192.0.2.10; ovn-nbctl() { false; }");
    site.join("controller", "hv1", "hv2", "gw1", "gw2");
    var tutorial =
        Guide.steps("getting-started.md").stream()
            .dropWhile(step -> !step.commands().startsWith("heddlectl network add"))
            .takeWhile(step -> !step.commands().startsWith("heddlectl rule add"));
    for (var step : tutorial.toList()) {
      run(step);
    }
    addProviderNetwork();
    addVms();
  }

  /** The machine "outside" is the physical switch, the router and the DNS server. */
  private void addProviderNetwork() throws Exception {
    site.machine("outside", "192.0.2.20");
    run(
        "outside",
        """
        ip link add name lan up type bridge
        echo 0 >/proc/sys/net/ipv6/conf/lan/disable_ipv6
        for own in 198.51.100.{254,53,201,202}/24 2001:db8::fe/64; do ip address add $own dev lan nodad; done
        python3 %s/name-server.py 198.51.100.53 www.example.org=198.51.100.201 www.example.net=198.51.100.202 &
        """
            .formatted(FILES));
    for (int n = 1; n <= 2; n++) {
      site.lab().call("wire", "gw" + n, "outside");
      run("outside", "ip link set to-gw%d master lan".formatted(n));
      run("gw" + n, "ip link set to-outside down; ip link set to-outside name eth1 up");
    }
  }

  private void addVms() throws Exception {
    run(
        "controller",
        """
        heddlectl declare --wait installed - <<END
        - port: {name: fw1, network: green, mac: "0a:00:00:00:02:21", addresses: [10.0.2.21], port_security: false}
        - port: {name: fw2, network: green, mac: "0a:00:00:00:02:22", addresses: [10.0.2.22], port_security: false}
        - port: {name: lb1, network: green, mac: "0a:00:00:00:02:31", addresses: [10.0.2.31]}
        - port: {name: lb2, network: green, mac: "0a:00:00:00:02:32", addresses: [10.0.2.32]}
        END""");
    for (int n = 1; n <= 2; n++) {
      run("hv" + n, "vm fwN 0a:00:00:00:02:2N; vm lbN 0a:00:00:00:02:3N".replace("N", "" + n));
      run("fw" + n, "ip link set lo up; ip address add 172.16.0.1/32 dev lo");
    }
  }

  @AfterAll
  void removeSite() throws Exception {
    site.close();
  }

  @TestFactory
  Stream<DynamicTest> howTos() {
    return Stream.of(
        page("provider-network.md"),
        page("floating-ip.md"),
        page("port-forwarding.md"),
        page("gateway-failover.md"),
        dynamicTest("the standby replaces a failed gateway", this::failGateway),
        page("balance-load.md"),
        page("dns-records.md"),
        dynamicTest("the lease has the DNS server", this::renewLease),
        page("ipv6.md", this::confineDhclient),
        page("static-routes.md"),
        page("virtual-ip.md"),
        dynamicTest("the virtual IP moves", this::moveVirtualIp),
        page("vms-in-vlan.md", this::addVlan),
        page("vlan-trunk.md", this::addPhysicalSwitch),
        page("limit-bandwidth.md"),
        page("port-mirror.md", () -> run("vm1", "ping 10.0.2.10 >/dev/null 2>&1 &")),
        dynamicTest(
            "the capture ends",
            () ->
                run(
                    "controller",
                    "heddlectl declare --absent mirror.yaml; ! heddlectl list Mirror | grep capture")),
        page(
            "connect-zones.md",
            () ->
                run(
                    "controller",
                    site.invitation("controller", "client zones --role write")
                        + " --folder client")),
        page("peer-routers.md"),
        page("security-groups.md"),
        page("log-dropped-packets.md"),
        page("add-a-guard.md"),
        page("allow-domain-names.md"),
        page("declare-networks.md"),
        page("plan-and-roll-back.md"),
        dynamicTest("the controller's steps for BGP, EVPN and IPsec", this::withoutPeers));
  }

  /** Other tests give these pages their routers and kernels, and send packets. */
  private void withoutPeers() throws Exception {
    // No guard can decide what a fabric sends by EVPN.
    run(
        "controller",
        "heddlectl port remove vm9; heddlectl network remove red; heddlectl guard remove no-sql");
    run(
        "controller",
        "heddlectl apply " + Path.of("../docs/examples/bgp/tenant.yaml").toAbsolutePath());
    for (var page :
        List.of("bgp-floating-ips.md", "bgp-routed-links.md", "evpn-layer-2.md", "evpn-vrf.md")) {
      for (var step : Guide.steps(page)) {
        if (step.machine().equals("controller")) {
          run(step);
        }
      }
    }
    run(Guide.steps("ipsec.md", "Turn encryption on").getFirst());
  }

  /** An interface of gw2 with the tag plays the server, because kernels may lack VLAN devices. */
  private void addVlan() throws Exception {
    run("gw1", Guide.steps("getting-started.md", "5. Plug in two VMs").getFirst().commands());
    run(
        "gw2",
"""
ovs-vsctl add-port br-ex server tag=30 -- set Interface server type=internal
ip address add 10.30.0.9/24 dev server; ip link set server up
""");
  }

  private DynamicTest page(String name) {
    return page(name, () -> {});
  }

  private DynamicTest page(String name, Executable prerequisites) {
    return dynamicTest(
        name,
        () -> {
          prerequisites.execute();
          var check = Guide.steps(name, "Check");
          assertTrue(check.stream().anyMatch(step -> step.excerpt().isPresent()), "no output");
          for (var step : Guide.steps(name)) {
            run(step);
          }
        });
  }

  private void failGateway() throws Exception {
    site.lab().call("link", "gw1", "underlay", "down");
    run("gw1", "ip link set eth1 down");
    awaitPing("vm1", "198.51.100.254");
    run("gw1", "ip link set eth1 up");
    site.lab().call("link", "gw1", "underlay", "up");
  }

  /** The script also writes the VM's resolv.conf, which a later page needs. */
  private void renewLease() throws Exception {
    run(
        "hv1",
        """
        mkdir -p /etc/netns/vm1
        printf '#!/bin/sh\\necho nameserver $dns >/etc/netns/vm1/resolv.conf\\n' >/srv/resolver
        chmod +x /srv/resolver
        ip netns exec vm1 busybox udhcpc -i vm1 -s /srv/resolver -T 1 -t 60 -n -q
        """);
    run(new Step("vm1", "cat /etc/resolv.conf", Optional.of("nameserver 198.51.100.53")));
  }

  /** Keeps dhclient from the files of the real machine. It needs a link-local address. */
  private void confineDhclient() throws Exception {
    run(
        "hv1",
        """
        printf '#!/bin/sh\\n[ $reason != BOUND6 ] || ip address add $new_ip6_address dev $interface\\n' >/srv/lease6
        chmod +x /srv/lease6
        dhclient() { command dhclient -sf /srv/lease6 -lf /srv/leases -pf /srv/pid "$@"; }
        export -f dhclient
        """);
    run(new Step("vm1", "ip -6 address show tentative", Optional.of("")));
  }

  private void moveVirtualIp() throws Exception {
    run("lb1", "ip address del 10.0.2.99/24 dev lb1");
    run("lb2", "ip address add 10.0.2.99/24 dev lb2; busybox arping -U -c 1 -I lb2 10.0.2.99");
    awaitPing("vm1", "10.0.2.99");
    awaitPing("outside", "198.51.100.29");
  }

  /** A plain bridge on hv2 plays the physical switch, because kernels may lack VLAN devices. */
  private void addPhysicalSwitch() throws Exception {
    run(
        "hv2",
        """
        ip link add name eth2 up type veth peer name swp1; ip link set swp1 up
        ovs-vsctl add-br physical -- set Bridge physical datapath_type=netdev -- add-port physical swp1 \\
          -- add-port physical server tag=10 -- set Interface server type=internal
        ip netns add server; ip link set server netns server
        ip -n server address add 10.0.1.200/24 dev server; ip -n server link set server up
        """);
  }

  private void awaitPing(String vm, String address) throws Exception {
    run(new Step(vm, "ping -c 1 -W 1 " + address, Optional.of("64 bytes from …")));
  }

  private void run(String machine, String commands) throws Exception {
    run(new Step(machine, commands, Optional.empty()));
  }

  /** Runs a step as {@link Site#follow} does. Its machine can also be a VM. */
  private void run(Step step) throws Exception {
    var vm = step.machine();
    if (HOSTS.containsKey(vm)) {
      var options = step.excerpt().isEmpty() ? "-e" : "";
      var commands =
          "ip netns exec %s bash %s <<'VM'\n%s\nVM".formatted(vm, options, step.commands());
      run(new Step(HOSTS.get(vm), commands, step.excerpt()));
    } else if (step.excerpt().isEmpty()) {
      site.on(step.machine()).succeed(step.commands());
    } else {
      site.awaitOutput(step);
    }
  }
}
