package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real DHCP clients get the addresses and settings of their ports. */
@Timeout(300)
class DhcpIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Access rules drop everything that no rule allows, but not the answers. */
  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: PortGroup, name: g}
      - kind: DhcpOptions
        uuid: 00000000-0000-4000-8000-000000000004
        cidr: 10.0.0.0/24
        options: {server_id: 10.0.0.254, server_mac: "02:00:00:00:00:ff", lease_time: "3600", router: 10.0.0.254,
                  mtu: "1400", dns_server: "{10.0.0.7, 10.0.0.8}", domain_name: '"a.org"'}
      - kind: DhcpOptions
        uuid: 00000000-0000-4000-8000-000000000006
        cidr: fd00::/64
        options: {server_id: "02:00:00:00:00:ff", dns_server: "fd00::7"}
      - kind: LogicalSwitchPort
        name: p1
        logical_switch: s
        port_groups: [g]
        addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]
        dhcpv4_options: 00000000-0000-4000-8000-000000000004
        dhcpv6_options: 00000000-0000-4000-8000-000000000006
      - kind: LogicalSwitchPort
        name: p2
        logical_switch: s
        port_groups: [g]
        addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]
        dhcpv4_options: 00000000-0000-4000-8000-000000000004
        dhcpv6_options: 00000000-0000-4000-8000-000000000006
      - {kind: Acl, port_groups: [g], direction: from-lport, priority: 1, action: allow-related, match: "inport == @g && ip"}
      - {kind: Acl, port_groups: [g], direction: to-lport, priority: 2, action: allow-related, match: "outport == @g && icmp"}
      - {kind: Acl, port_groups: [g], direction: to-lport, priority: 1, action: drop, match: "outport == @g && ip"}
      """;

  private static final String ONE_MINUTE =
      """
      - kind: DhcpOptions
        uuid: 00000000-0000-4000-8000-000000000004
        cidr: 10.0.0.0/24
        options: {server_id: 10.0.0.254, server_mac: "02:00:00:00:00:ff", lease_time: "60"}
      """;

  /** The router advertises how VMs get their IPv6 addresses. */
  private static final String ROUTER =
      """
      - {kind: LogicalRouter, name: r}
      - kind: LogicalRouterPort
        name: r-s
        logical_router: r
        mac: "02:00:00:00:00:fe"
        networks: ["fd00::ff/64"]
        ipv6_ra_configs: {address_mode: %s}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: r-s}}
      """;

  private static final String TOLD4 = "10.0.0.254 1400 10.0.0.7 10.0.0.8 a.org";

  /** Settings of systemd-networkd. */
  private static final String NETWORKD =
      """
      [Match]
      Name=eth0
      [Network]
      DHCP=yes
      IPv6AcceptRA=no
      [DHCPv4]
      UseMTU=yes
      UseDomains=yes
      [DHCPv6]
      WithoutRA=solicit
      """;

  /** These leave it to the router's advertisement whether to use DHCPv6. */
  private static final String ADVERTISED =
      """
      [Match]
      Name=eth0
      [Network]
      DHCP=no
      IPv6AcceptRA=yes
      """;

  /** Applies the address, and prints what the client was told. */
  private static final String DHCLIENT =
      """
      #!/bin/sh
      case $reason in
        BOUND) ip address add "$new_ip_address/24" dev "$interface"
               echo "told $new_ip_address $new_routers $new_interface_mtu $new_domain_name_servers $new_domain_name" ;;
        BOUND6) echo "told $new_ip6_address $new_dhcp6_name_servers" ;;
      esac
      """;

  private static final String UDHCPC =
      """
      #!/bin/sh
      case $1 in
        bound) ip address replace "$ip/$mask" dev "$interface"
               echo "told $ip $router $mtu $dns $domain" ;;
        renew) echo "renewed $ip" ;;
        deconfig) echo "no lease" ;;
      esac
      """;

  /** Sends questions as fast as it can, as long as a file exists. */
  private static final String FLOOD =
      """
      import os, socket, sys
      s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      s.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
      s.bind(("10.0.0.1", 68))
      question = bytes([1, 1, 6, 0]) + bytes(232) + bytes([99, 130, 83, 99, 53, 1, 1, 255])
      while os.path.exists(sys.argv[1]):
          s.sendto(question, ("255.255.255.255", 67))
      """;

  @TempDir Path folder;

  private String script(String name, String text) throws IOException {
    var file = Files.writeString(folder.resolve(name), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    return file.toString();
  }

  private static String told(String output) {
    return output
        .lines()
        .filter(line -> line.startsWith("told "))
        .map(line -> line.substring(5).strip())
        .findFirst()
        .orElse(output);
  }

  /** Starts the VM of a port that is to ask for its address. */
  private Vm client(int number, Host host) {
    return client(number, host, "-");
  }

  private Vm client(int number, Host host, String address) {
    var vm = vm(number, host, address);
    northbound.awaitUp("p" + number);
    northbound.awaitInstalled();
    return vm;
  }

  @BeforeEach
  void commit() {
    northbound.commit(NETWORK);
  }

  @Test
  void clientsGetTheirAddresses() throws IOException {
    var vm1 = client(1, hv1);
    var vm2 = client(2, hv2);
    assertEquals("10.0.0.1 " + TOLD4, dhclient(vm1, "-4"));
    assertEquals("10.0.0.2 " + TOLD4, udhcpc(vm2, "eth0"));
    vm1.awaitReaches("10.0.0.2", PATIENCE);
    // The client needs a link-local address at once.
    vm1.run("sysctl", "-w", "net.ipv6.conf.eth0.accept_dad=0", "net.ipv6.conf.eth0.disable_ipv6=0");
    assertEquals("fd00::1 fd00::7", dhclient(vm1, "-6"));
    assertTrue(northbound.problems().isEmpty(), northbound.problems().toString());

    // A VM that has its lease needs no controller.
    withoutController(
        () -> assertTrue(vm1.pingAnswered("10.0.0.2", 3, ofMillis(200)).received() > 0));
  }

  @Test
  void systemdGetsBothAddresses() throws IOException {
    var vm = client(1, hv1);
    var run = Files.createDirectory(folder.resolve("run"));
    try (var networkd = networkd(vm, run, NETWORKD)) {
      var links = run.resolve("systemd/netif/links");
      networkd.await(output -> text(links).contains("DNS=10.0.0.7 10.0.0.8 fd00::7\n"), PATIENCE);
      assertTrue(text(links).contains("DOMAINS=a.org\n"), text(links));
      var interfaces = vm.run("ip", "address", "show", "dev", "eth0");
      for (var part : List.of("mtu 1400 ", "inet 10.0.0.1/24 ", "inet6 fd00::1/128 ")) {
        assertTrue(interfaces.contains(part), interfaces);
      }
      assertTrue(vm.run("ip", "route").startsWith("default via 10.0.0.254 "));
    }
  }

  @ParameterizedTest
  @CsvSource({"dhcpv6_stateful, fd00::1/128", "dhcpv6_stateless, fd00::ff:fe00:1/64"})
  void systemdFollowsTheRoutersAdvertisement(String mode, String address) throws IOException {
    northbound.commit(ROUTER.formatted(mode));
    var vm = client(1, hv1);
    var run = Files.createDirectory(folder.resolve("run"));
    // systemd 252 does not write name servers from stateless DHCPv6 to its files.
    try (var capture = vm.capture("udp port 546");
        var networkd = networkd(vm, run, ADVERTISED)) {
      capture.await("(DNS-server fd00::7)", PATIENCE);
      Northbound.await(
          "the address", PATIENCE, () -> addresses(vm).equals(List.of("inet6 " + address)));
    }
  }

  /** The global IPv6 addresses of a VM. */
  private static List<String> addresses(Vm vm) {
    return vm.run("ip", "-6", "address", "show", "dev", "eth0", "scope", "global")
        .lines()
        .filter(line -> line.contains("inet6 "))
        .map(line -> line.strip().replaceAll(" scope.*", ""))
        .toList();
  }

  private static RunningProgram networkd(Vm vm, Path run, String settings) throws IOException {
    Files.writeString(
        Files.createDirectories(run.resolve("systemd/network")).resolve("0.network"), settings);
    return vm.startSystemd(run, "/lib/systemd/systemd-networkd");
  }

  /** The content of all files in a folder; empty if there is none yet. */
  private static String text(Path folder) {
    try (var files = Files.list(folder)) {
      var text = new StringBuilder();
      for (var file : files.toList()) {
        text.append(Files.readString(file));
      }
      return text.toString();
    } catch (IOException e) {
      return "";
    }
  }

  @Test
  void aClientWaitsForTheConnectionOfItsHost() throws IOException {
    var vm = client(1, hv1);
    hv1.unplug(Host.Cable.MANAGEMENT);
    try (var asking = vm.start(udhcpc("eth0", "-q", "-n", "-t", "60"))) {
      asking.await(
          output -> output.lines().filter(l -> l.contains("discover")).count() > 1, PATIENCE);
      hv1.plug(Host.Cable.MANAGEMENT);
      asking.await(output -> told(output).equals("10.0.0.1 " + TOLD4), PATIENCE);
    } finally {
      hv1.plug(Host.Cable.MANAGEMENT);
    }
  }

  /** The controller is away when the client wants to renew its lease for the first time. */
  @Test
  void aLeaseOfOneMinuteOutlastsAnAbsentController() throws IOException {
    northbound.commit(ONE_MINUTE);
    var vm = client(1, hv1);
    try (var asking = vm.start(udhcpc("eth0"))) {
      asking.await(output -> output.contains("told 10.0.0.1 "), PATIENCE);
      withoutController(() -> asking.await(output -> output.contains(" renew"), PATIENCE));
      var output = asking.await(text -> text.contains("renewed 10.0.0.1"), PATIENCE);
      assertEquals(output.indexOf("no lease"), output.lastIndexOf("no lease"), output);
    }
  }

  @Test
  void aFloodOfQuestionsCostsNoOtherPort() throws IOException {
    var vm1 = client(1, hv1, "10.0.0.1/24");
    var vm2 = client(2, hv1);
    vm1.run("ip", "route", "add", "255.255.255.255/32", "dev", "eth0");
    var file = Files.createFile(folder.resolve("flood"));
    var flood = CompletableFuture.runAsync(() -> vm1.run("python3", "-c", FLOOD, "" + file));
    for (int i = 0; i < 3; i++) {
      assertEquals("10.0.0.2 " + TOLD4, udhcpc(vm2, "eth0"));
    }
    Files.delete(file);
    flood.join();
  }

  private static Duration ofMillis(int millis) {
    return Duration.ofMillis(millis);
  }

  private String udhcpc(Vm vm, String link) throws IOException {
    return told(vm.tryRun(udhcpc(link, "-q", "-n", "-t", "20")));
  }

  /** The command that asks once a second, and then keeps the lease. */
  private String[] udhcpc(String link, String... options) throws IOException {
    var words = new ArrayList<>(List.of("busybox", "udhcpc", "-f", "-T", "1", "-O", "mtu"));
    words.addAll(List.of("-i", link, "-s", script("udhcpc", UDHCPC)));
    words.addAll(List.of(options));
    return words.toArray(String[]::new);
  }

  private String dhclient(Vm vm, String version) throws IOException {
    var script = script("dhclient" + version, DHCLIENT);
    var options = " -1 -d --no-pid -sf " + script + " -lf " + folder.resolve("lease" + version);
    // In the foreground, dhclient keeps running when it has a lease.
    try (var client = vm.start(("dhclient " + version + options + " eth0").split(" ", -1))) {
      return told(client.await(output -> output.contains("told "), PATIENCE));
    }
  }
}
