package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.Capture;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.model.ManualPages;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.authority.JoinedHost;
import io.heddle.v1.Encap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows ipsec.md and wireguard.md on two hosts with a real Linux kernel, strongSwan and
 * WireGuard, and looks at the packets between them. Each step builds on the one before.
 */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
class KernelEncryptionIT {
  private static final Duration PATIENCE = Duration.ofSeconds(240);
  private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);
  private static final String IKE = "(udp port 500 or (udp port 4500 and udp[8:4] = 0))";
  private static final String MONITOR =
      "/usr/share/openvswitch/scripts/ovs-monitor-ipsec unix:/run/openvswitch/db.sock"
          + " --ike-daemon=strongswan --pidfile >/tmp/monitor.log 2>&1 &";

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  @TempDir Path folder;
  private Ports ports;
  private Northbound northbound;
  private List<Host> hosts;
  private Vm one;
  private Vm other;

  /** The tunnel packets in clear text since IPsec is required. */
  private Capture clearText;

  @TestFactory
  Stream<DynamicTest> encryption() throws Exception {
    start();
    return Stream.of(
        dynamicTest("clear text at first", () -> assertOnly("udp port 6081", 1442)),
        dynamicTest("hosts without a certificate send nothing", this::withoutCertificates),
        dynamicTest("the guard drops packets until IPsec runs", this::withoutMonitor),
        dynamicTest("only ESP", this::withMonitor),
        dynamicTest(
            "the certificates of joined hosts",
            () -> withCluster("first", "ipsec restart >/dev/null 2>&1 </dev/null")),
        dynamicTest("their successors, without a restart", () -> withCluster("second", "")),
        dynamicTest("ESP inside UDP", this::insideUdp),
        dynamicTest("clear text again", this::withoutIpsec),
        dynamicTest("only WireGuard", this::withWireGuard),
        dynamicTest("nothing while WireGuard is down", this::withoutWireGuard));
  }

  @AfterEach
  void stop() throws Exception {
    for (var part : parts) {
      part.close();
    }
  }

  private <T extends AutoCloseable> T part(T part) {
    parts.push(part);
    return part;
  }

  private void start() throws Exception {
    ports = Ports.free();
    var lab = part(Lab.up(ports.ovsdb()));
    var booting =
        Stream.of(1, 2)
            .map(
                n ->
                    CompletableFuture.supplyAsync(
                        () ->
                            lab.host(
                                "hv" + n, "192.0.2." + n, "--kernel", "--disk", "--mtu", "1500"),
                        task -> new Thread(task).start()))
            .toList();
    part(new LabMember(folder.resolve("data"), ports));
    northbound = part(new Northbound(ports.grpc()));
    northbound.commit(
        """
        - {kind: LogicalSwitch, name: s1}
        - {kind: LogicalSwitchPort, name: p1, logical_switch: s1, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
        - {kind: LogicalSwitchPort, name: p2, logical_switch: s1, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
        """);
    hosts = booting.stream().map(CompletableFuture::join).toList();
    one = lab.vm("vm1", hosts.get(0), "p1", "02:00:00:00:00:01", "10.0.0.1/24");
    other = lab.vm("vm2", hosts.get(1), "p2", "02:00:00:00:00:02", "10.0.0.2/24");
    northbound.awaitUp("p1", "p2");
  }

  private void withoutCertificates() {
    global("ipsec=true");
    awaitProblems(2, "it has no certificate");
    assertSilence();
    clearText = part(hosts.get(0).capture("udp port 6081"));
  }

  private void withoutMonitor() throws IOException {
    var pki = "ovs-pki() { command ovs-pki --dir=pki --log=log \"$@\"; }; cd " + folder + "\n";
    Command.run(List.of("bash", "-ec", pki + block("ovs-pki init")), Map.of(), PATIENCE);
    for (var host : hosts) {
      var script = new StringBuilder("HOST=" + host.name() + "\n");
      for (var file :
          List.of(
              host.name() + "-cert.pem", host.name() + "-privkey.pem", "pki/switchca/cacert.pem")) {
        var path = folder.resolve(file);
        script.append(
            "cat >%s <<END%n%sEND%n".formatted(path.getFileName(), Files.readString(path)));
      }
      host.onDisk(script + block("ipsec_only") + block("other_config:certificate"));
    }
    awaitProblems(1, "that ovs-monitor-ipsec runs on both");
    assertSilence();
  }

  private void withMonitor() {
    onEach(host -> host.onDisk(MONITOR));
    assertOnly("esp", 1396);
    awaitProblems(0, "");
  }

  /** Each call brings a new authority, so the hosts can negotiate only with their new files. */
  private void withCluster(String name, String restart) throws Exception {
    var cluster = ClusterFolder.in(folder.resolve(name));
    cluster.createAuthority();
    for (var host : hosts) {
      var script =
          new StringBuilder(
              "rm -f /etc/ipsec.d/cacerts/cacert.pem; mkdir -p /etc/openvswitch/heddle; cd /etc/openvswitch/heddle\n");
      JoinedHost.files(cluster, host.name())
          .forEach(
              (file, text) -> script.append("cat >%s <<'FILE'%n%sFILE%n".formatted(file, text)));
      host.onDisk(script + "chmod +x heddle-join\n" + block("heddle-join ipsec") + restart);
    }
    onEach(
        host ->
            Northbound.await(
                "the new settings",
                PATIENCE,
                () -> host.onDisk("ipsec statusall || true").contains("OU=enrolled host")));
    hosts.forEach(
        host ->
            host.onDisk(
                "for n in $(ipsec status | grep -o '\\[[0-9]*]:' | tr -d :); do ipsec down \"$n\" || true; done"));
    assertOnly("esp", 1396);
  }

  private void insideUdp() {
    global("options:ipsec_forceencaps=true");
    assertOnly("udp port 4500", 1396);
    assertEmpty(clearText);
  }

  private void withoutIpsec() {
    global("ipsec=false");
    onEach(host -> host.onDisk("nft delete table inet ipsec_only"));
    // These hosts have no systemd.
    onEach(host -> host.onDisk("/etc/openvswitch/heddle/heddle-join guard-tunnels --once"));
    assertOnly("udp port 6081", 1442);
  }

  private void withWireGuard() throws IOException {
    var keygen = "mkdir -p /etc/wireguard\n" + block("wg genkey");
    var keys = hosts.stream().map(host -> host.onDisk(keygen).strip()).toList();
    for (int n : List.of(1, 2)) {
      var variables = "N=%d PEER_N=%d PEER_KEY=%s%n".formatted(n, 3 - n, keys.get(2 - n));
      hosts.get(n - 1).onDisk(variables + block("wg-quick up"));
    }
    Northbound.await(
        "the new addresses",
        PATIENCE,
        () -> northbound.rows(Encap.class).stream().allMatch(e -> e.getIp().startsWith("10.99.")));
    northbound.awaitInstalled();
    assertOnly("udp port 51820", 1362);
  }

  private void withoutWireGuard() {
    // The route would otherwise lead the tunnel's packets into the underlay.
    hosts.get(0).onDisk("wg-quick down wg0; ip route add default via 192.0.2.2");
    assertSilence("udp port 51820 or icmp");
  }

  /**
   * Asserts that the VMs exchange packets of up to this size, and that the underlay has only these.
   */
  private void assertOnly(String packets, int mtu) {
    try {
      Northbound.await("only " + packets, PATIENCE, () -> obstacle(packets, mtu).isEmpty());
    } catch (AssertionError e) {
      var state = hosts.get(0).onDisk("set +e; cat /tmp/monitor.log; ipsec status; wg show");
      throw new AssertionError(obstacle(packets, mtu) + state, e);
    }
    try (var others = others(packets);
        var expected = hosts.get(0).capture(packets)) {
      var replies = ping(mtu);
      assertTrue(replies.contains(" 3 received"), replies);
      var error = ping(mtu + 1);
      assertTrue(error.contains("mtu = " + mtu), error);
      assertTrue(one.iperf(other, "10.0.0.2", "-n", "500K") > 0);
      expected.await("192.0.2.2", PATIENCE);
      assertEmpty(others);
    }
  }

  /** Empty once the daemons of both hosts have followed a change, which takes them some seconds. */
  private String obstacle(String packets, int mtu) {
    List.of(one, other).forEach(vm -> vm.run("ip", "route", "flush", "cache"));
    try (var others = others(packets)) {
      var replies = ping(mtu);
      boolean changed = replies.contains(" 3 received") && !others.output().contains("ethertype");
      return changed ? "" : replies + others.output();
    }
  }

  private String ping(int size) {
    return one.tryRun("ping", "-c3", "-i0.5", "-W5", "-Mdo", "-s" + (size - 28), "10.0.0.2");
  }

  private void assertSilence() {
    assertSilence(IKE);
  }

  private void assertSilence(String except) {
    try (var others = others(except)) {
      var output = ping(100);
      assertTrue(output.contains(" 0 received"), output);
      assertEmpty(others);
    }
  }

  /** Captures IP packets other than these and those of the key exchange. Fragments count too. */
  private Capture others(String packets) {
    return hosts.get(0).capture("ip and not %s and not (%s)".formatted(IKE, packets));
  }

  private static void assertEmpty(Capture capture) {
    assertFalse(capture.output().contains("ethertype"), capture::output);
  }

  private void awaitProblems(int count, String text) {
    Northbound.await(
        count + " problems with '" + text + "'",
        PATIENCE,
        () -> {
          var all = northbound.problems();
          return all.size() == count && all.stream().allMatch(p -> p.getMessage().contains(text));
        });
  }

  private void global(String setting) {
    var database = "--db=tcp:127.0.0.1:" + ports.northbound();
    var line = List.of("ovn-nbctl", database, "--wait=hv", "set", "NB_Global", ".", setting);
    Command.run(line, Map.of(), PATIENCE);
  }

  private void onEach(Consumer<Host> action) {
    hosts.parallelStream().forEach(action);
  }

  /** The pages' shell block that contains a text. */
  private static String block(String text) throws IOException {
    var pages =
        Files.readString(ManualPages.named("ipsec.md"))
            + Files.readString(ManualPages.named("wireguard.md"));
    return BLOCK
        .matcher(pages)
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains(text))
        .findFirst()
        .orElseThrow();
  }
}
