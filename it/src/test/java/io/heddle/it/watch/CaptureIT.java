package io.heddle.it.watch;

import static io.heddle.it.watch.WatchedCloud.OUTSIDE;
import static io.heddle.it.watch.WatchedCloud.PATIENCE;
import static io.heddle.it.watch.WatchedCloud.await;
import static io.heddle.it.watch.WatchedCloud.exchange;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.NorthboundGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The packaged heddlectl captures real packets through three members with TLS. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(900)
class CaptureIT {
  private static final String ROWS =
      """
      - {kind: LoadBalancer, name: echo, protocol: tcp, vips: {"10.96.0.1:77": "10.0.1.2:7,10.0.1.3:7"}}
      - {kind: LogicalSwitch, name: blue, load_balancer: [echo]}
      - {kind: LogicalSwitch, name: red}
      - {kind: LogicalSwitch, name: public}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalRouterPort, name: r-blue, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24]}
      - {kind: LogicalRouterPort, name: r-red, logical_router: r, mac: "0e:00:00:00:00:02", networks: [10.0.1.254/24]}
      - {kind: LogicalRouterPort, name: r-public, logical_router: r, mac: "0e:00:00:00:00:03", networks: [198.51.100.1/24]}
      - {kind: LogicalSwitchPort, name: blue-r, logical_switch: blue, type: router, addresses: [router], options: {router-port: r-blue}}
      - {kind: LogicalSwitchPort, name: red-r, logical_switch: red, type: router, addresses: [router], options: {router-port: r-red}}
      - {kind: LogicalSwitchPort, name: public-r, logical_switch: public, type: router, addresses: [router], options: {router-port: r-public}}
      - {kind: LogicalSwitchPort, name: wire, logical_switch: public, type: localnet, addresses: [unknown], options: {network_name: phys}}
      - {kind: LogicalSwitchPort, name: vm1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: vm2, logical_switch: red, addresses: ["02:00:00:00:00:02 10.0.1.2"]}
      - {kind: LogicalSwitchPort, name: vm3, logical_switch: red, addresses: ["02:00:00:00:00:03 10.0.1.3"], dhcpv4_options: 00000000-0000-4000-8000-000000000004}
      - {kind: DhcpOptions, uuid: 00000000-0000-4000-8000-000000000004, cidr: 10.0.1.0/24,
         options: {server_id: 10.0.1.254, server_mac: "0e:00:00:00:00:02", lease_time: "3600"}}
      - {kind: Acl, name: out, switches: [blue, red], direction: from-lport, priority: 1000, match: ip, action: allow-related}
      - {kind: GatewayChassis, name: first, router_ports: [r-public], chassis_name: hv2, priority: 20}
      - {kind: Nat, routers: [r], type: snat, external_ip: 198.51.100.1, logical_ip: 10.0.0.0/16}
      - {kind: Nat, routers: [r], type: dnat_and_snat, external_ip: 198.51.100.2, logical_ip: 10.0.1.2}
      """;

  WatchedCloud cloud;
  private Path folder;
  private Vm vm1;
  private final List<RunningProgram> servers = new ArrayList<>();

  boolean onKernel() {
    return false;
  }

  @BeforeAll
  void start(@TempDir Path temporary) {
    folder = temporary;
    cloud = new WatchedCloud(folder, List.of("hv1", "hv2"), onKernel());
    var hv1 = cloud.start("hv1");
    var hv2 = cloud.start("hv2");
    cloud.awaitHosts();
    cloud.commit(ROWS);
    vm1 = vm(1, hv1, 0);
    List.of(vm(2, hv2, 1), vm(3, hv1, 1), cloud.outside)
        .forEach(vm -> servers.add(WatchedCloud.serve(vm)));
    cloud.awaitUp("vm1", "vm2", "vm3");
    List.of("10.0.1.2", "10.0.1.3", OUTSIDE)
        .forEach(address -> vm1.awaitReaches(address, PATIENCE));
  }

  private Vm vm(int n, Host host, int subnet) {
    var prefix = "10.0." + subnet + ".";
    return cloud.lab.vm(
        "vm" + n,
        host,
        "vm" + n,
        "02:00:00:00:00:0" + n,
        prefix + n + "/24",
        "--gateway",
        prefix + 254);
  }

  @AfterEach
  void endCaptures() {
    cloud.killCaptures();
    await(
        "the end of all captures",
        () ->
            cloud
                .cluster
                .tryAsk("m1", api -> api.list(ListRequest.newBuilder().setKind("Capture").build()))
                .filter(rows -> rows.getRowsCount() == 0)
                .isPresent());
    cloud.awaitInstalled();
  }

  @AfterAll
  void stop() {
    servers.forEach(RunningProgram::close);
    cloud.close();
  }

  @Test
  void tsharkReadsTheFramesThatTcpdumpSeesInTheVms() {
    var file = folder.resolve("way.pcapng");
    try (var one = tcpdump(vm1);
        var two = tcpdump(new Vm(cloud.lab, "vm2"))) {
      var capture = cloud.capture("m2", "vm1 vm2 udp 7 --payload -w " + file);
      exchange(vm1, "udp", "10.0.1.2", 10, 333);
      var output = capture.interrupt().replaceAll(" +", " ");
      // The host on which a packet leaves the router depends on the other VMs.
      var routerPorts = Pattern.compile("hv. (reply )?(from|to) router port r-(blue|red) 10\n");
      assertEquals(4, routerPorts.matcher(output).results().count(), output);
      assertEquals(
          """
          capturing vm1 to vm2, udp 7, with payload
          host point packets
          hv1 from vm1 10
          hv1 into the tunnel to hv2 10
          hv2 out of the tunnel from hv1 10
          hv2 to vm2 10
          hv2 reply from vm2 10
          hv2 reply into the tunnel to hv1 10
          hv1 reply out of the tunnel from hv2 10
          hv1 reply to vm1 10
          10 packets left vm1, and all reached vm2; 10 replies came back
          """,
          routerPorts.matcher(output).replaceAll(""));
      for (var vm : List.of("vm1", "vm2")) {
        var seen = frames(folder.resolve(vm + ".pcap"), "udp");
        assertEquals(20, seen.size());
        assertEquals(
            seen, frames(file, "frame.interface_name matches \": (from|to) " + vm + "$\""));
      }
    }
  }

  private RunningProgram tcpdump(Vm vm) {
    var file = folder.resolve(vm.name() + ".pcap").toString();
    var tcpdump = vm.start("tcpdump", "-Z", "root", "-U", "-i", "eth0", "-w", file, "udp port 7");
    tcpdump.await(output -> output.contains("listening on"), PATIENCE);
    return tcpdump;
  }

  /** The hashes of the frames. */
  private static List<String> frames(Path file, String filter) {
    return tshark(file, filter, "frame.md5_hash").stream().sorted().toList();
  }

  private static List<String> tshark(Path file, String filter, String... fields) {
    var line =
        new ArrayList<>(
            List.of(
                "sh", "-c", "\"$@\" 2>/dev/null", "sh", "tshark", "-r", "" + file, "-Y", filter));
    line.addAll(List.of("-o", "frame.generate_md5_hash:TRUE", "-T", "fields"));
    Stream.of(fields).forEach(field -> line.addAll(List.of("-e", field)));
    return Command.run(line, Map.of(), PATIENCE).lines().toList();
  }

  @Test
  void aPipeGetsOnlyHeadersAndOnlyTheSelectedPackets() throws Exception {
    var file = folder.resolve("piped.pcapng");
    var log = folder.resolve("piped.log");
    var builder =
        new ProcessBuilder(cloud.line("m3", "capture vm1 UDP 7 -c 4 -w -"))
            .redirectError(log.toFile());
    builder.environment().putAll(cloud.environment());
    var capture = new WatchedCloud.Running(builder.start(), log);
    await("the capture", () -> capture.output().contains("capturing vm1, udp 7"));
    exchange(vm1, "tcp", "10.0.1.2", 1, 100);
    exchange(vm1, "udp", "10.0.1.2", 2, 100);
    Files.copy(capture.process().getInputStream(), file);
    assertTrue(capture.end().endsWith("4 packets captured\n"), capture::output);
    assertEquals(
        List.of(
            "hv1: from vm1\t42\t142",
            "hv1: from vm1\t42\t142",
            "hv1: to vm1\t42\t242",
            "hv1: to vm1\t42\t242"),
        tshark(file, "", "frame.interface_name", "frame.cap_len", "frame.len").stream()
            .sorted()
            .toList());
  }

  @Test
  void anUplinkShowsTranslatedAddresses() {
    var capture = cloud.capture("m1", "r icmp --address " + OUTSIDE);
    vm1.assertReaches(OUTSIDE);
    await("the reply", () -> capture.output().contains("reply"));
    var output = capture.interrupt();
    assertTrue(
        output.contains(
            "hv2, from router port r-public: 198.51.100.1 > " + OUTSIDE + " icmp echo request 1,"),
        output);
    assertTrue(
        output.contains(
            "hv2, to router port r-public: " + OUTSIDE + " > 198.51.100.1 icmp echo reply 1,"),
        output);
  }

  /** Linux sends large TCP packets, which its meters count once. */
  @Test
  void streamsAreFollowedThroughAServiceAndThroughNat() {
    var capture = cloud.capture("m1", "vm1 echo tcp 77 -q");
    assertEquals(20, WatchedCloud.send(vm1, "tcp", "10.96.0.1", 77, 20, 100, 30));
    var output = capture.interrupt();
    assertTrue(
        output.matches("(?s).*packets left vm1, and all reached echo; \\d+ replies came back\n"),
        output);
    assertTrue(output.contains(" to vm2 ") && output.contains(" to vm3 "), output);

    capture = cloud.capture("m1", "vm1 " + OUTSIDE + " -q");
    exchange(vm1, "tcp", OUTSIDE, 1, 20_000);
    output = capture.interrupt();
    assertTrue(
        output.matches(
            "(?s).*, and all left hv2 into the physical network phys; \\d+ replies came back\n"),
        output);
  }

  /** Linux defers only ten actions of a packet, and each copy may be one. */
  @Test
  void aLongWayOnOneHostLosesNothing() {
    var vm2 = new Vm(cloud.lab, "vm2");
    var capture = cloud.capture("m1", "vm2 198.51.100.2 tcp 7 -q");
    exchange(vm2, "tcp", "198.51.100.2", 3, 100);
    assertFalse(capture.interrupt().contains("lost"), capture::output);

    capture = cloud.capture("m1", "vm1 198.51.100.2 tcp 7 -q");
    exchange(vm1, "tcp", "198.51.100.2", 3, 100);
    assertTrue(capture.interrupt().contains("and all reached 198.51.100.2;"), capture::output);
  }

  @Test
  void aFloodPassesWholeAndItsVerdictIsUnknown() {
    var capture = cloud.capture("m2", "vm1 vm2 tcp 7 -q");
    exchange(vm1, "tcp", "10.0.1.2", 60, 100_000);
    var output = capture.interrupt();
    assertTrue(
        output.contains("or more (unknown)") && output.contains("\nunknown: copies from hv"),
        output);
  }

  @ParameterizedTest
  @ValueSource(strings = {"20", "1300"})
  void dhcpKeepsItsShareBesideAFloodOfCopies(String bytes) {
    var capture = cloud.capture("m2", "vm1 vm2 icmp --payload -q");
    try (var flood = vm1.start("ping", "-f", "-l", "8", "-s", bytes, "10.0.1.2")) {
      var vm3 = new Vm(cloud.lab, "vm3");
      // Each request is sent once.
      var line = "busybox udhcpc -i eth0 -f -q -n -t 1 -T 30 -s /bin/true";
      for (int i = 0; i < 20; i++) {
        var output = vm3.run("sh", "-c", line + " 2>&1");
        assertEquals(2, output.split("broadcasting ", -1).length - 1, output);
        assertTrue(output.contains("lease of 10.0.1.3"), output);
      }
    }
    assertTrue(capture.interrupt().contains("\nunknown: copies from hv1"), capture::output);
  }

  /** The other VM uses the same router, the same tunnel and the same UDP port. */
  @Test
  void otherVmsKeepTheirMegaflows() {
    long without = megaflowsOfManyConnections();
    assertTrue(without > 3, "" + without);
    cloud.capture("m1", "vm1 " + OUTSIDE + " udp 7 -q");
    assertEquals(without, megaflowsOfManyConnections());
  }

  /** Counts the megaflows that take all of 40 connections but the first, which creates them. */
  private long megaflowsOfManyConnections() {
    var hosts = List.of(cloud.host("hv1"), cloud.host("hv2"));
    for (var host : hosts) {
      // A connection with the port of an earlier one would not be new.
      host.appctl("dpctl/flush-conntrack");
      host.appctl("revalidator/purge");
    }
    exchange(new Vm(cloud.lab, "vm3"), "udp", OUTSIDE, 40, 100);
    return hosts.stream()
        .flatMap(host -> host.appctl("dpctl/dump-flows").lines())
        .filter(flow -> flow.contains(" packets:39,") && !flow.contains("tnl_pop"))
        .count();
  }

  @Test
  void onlyAdministratorsCaptureAndTheAuditLogNamesThem() {
    var channel = cloud.cluster.connect("m1", "writer");
    var request = CaptureRequest.newBuilder().setFrom("vm1").build();
    var refused =
        assertThrows(
            StatusRuntimeException.class,
            () -> NorthboundGrpc.newBlockingStub(channel).capture(request).next());
    channel.shutdownNow();
    assertEquals(Status.Code.PERMISSION_DENIED, refused.getStatus().getCode());

    var result = cloud.heddlectl("m1", "capture vm3 sctp 99 --payload --seconds 1");
    assertTrue(result.endsWith("0 packets captured\n"), result);
    var audit = cloud.heddlectl("m2", "audit");
    assertTrue(audit.matches("(?s).*operator[^\n]*captured vm3, sctp 99, with payload.*"), audit);
  }

  @Test
  void noFlowOutlivesAKilledClient() {
    var before = flows();
    cloud.capture("m3", "vm1 vm2");
    assertFalse(before.equals(flows()));
    var second =
        Command.runToAnyEnd(cloud.line("m1", "capture vm2"), cloud.environment(), PATIENCE);
    assertTrue(
        second.output().contains("vm2 is a part of another capture (vm1 to vm2, on member m3)"),
        second::output);
    endCaptures();
    assertEquals(before, flows());
  }

  /** The cookies of the tables that ports and tunnels enter and leave by, and of the mirrors. */
  private Set<String> flows() {
    return Stream.of("hv1", "hv2")
        .flatMap(
            host -> cloud.host(host).ofctl("dump-flows", "br-int").lines().map(flow -> host + flow))
        .filter(flow -> flow.matches(".*(table=(0|246|248|250),|resubmit\\(,24[68]\\)).*"))
        .map(flow -> flow.substring(0, flow.indexOf(',')))
        .collect(Collectors.toSet());
  }

  @Test
  @Order(Order.DEFAULT + 1)
  void aCaptureFollowsAMigration() {
    var capture = cloud.capture("m1", "vm1 udp 7");
    exchange(vm1, "udp", "10.0.1.3", 3, 100);
    vm1.migrateTo(cloud.host("hv2"));
    await(
        "the move",
        () ->
            cloud.rows("m1", PortBinding.class).stream()
                    .filter(row -> row.getLogicalPort().equals("vm1"))
                    .count()
                == 1);
    cloud.awaitUp("vm1");
    exchange(vm1, "udp", "10.0.1.3", 2, 100);
    var output = capture.interrupt().replaceAll(" +", " ");
    assertTrue(
        output.endsWith(
            "hv1 from vm1 3\nhv1 to vm1 3\nhv2 from vm1 2\nhv2 to vm1 2\n10 packets captured\n"),
        output);
  }

  @Test
  @Order(Order.DEFAULT + 2)
  void theLeaderEndsTheCapturesOfALostMember() {
    var capture = cloud.capture("m3", "vm2");
    cloud.cluster.end("m3", "KILL");
    capture.end();
    endCaptures();
    assertTrue(
        cloud.rows("m1", LogicalSwitchPort.class).stream()
            .noneMatch(LogicalSwitchPort::hasCapture));
  }
}
