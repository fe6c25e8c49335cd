package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.model.cluster.Ownership;
import io.heddle.northbound.client.Heddlectl;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.ServiceMonitor;
import io.heddle.v1.api.MemberStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rules from observed connections, for an application of three tiers on three members with TLS. The
 * sockets of Linux judge the suggestions and the plans.
 */
class SuggestedRulesIT {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  private static final String SHOP =
      """
      owner: shop
      resources:
      - uplink: {name: public, next_hops: [198.51.100.254/24], pool: [198.51.100.10-198.51.100.20], physical: phys, hosts: [hv1]}
      - network: {name: shop, subnets: [10.0.1.0/24, "fd00:1::fe/64"], uplink: public, dns: [198.51.100.254], shared_with: [shop-rules]}
      - network: {name: data, subnets: [10.0.2.0/24, "fd00:2::fe/64"], router: shop, shared_with: [data-rules]}
      - port: {name: web1, network: shop, mac: "02:00:00:00:00:11", addresses: [10.0.1.11, "fd00:1::11"]}
      - port: {name: web2, network: shop, mac: "02:00:00:00:00:12", addresses: [10.0.1.12, "fd00:1::12"]}
      - port: {name: app1, network: shop, mac: "02:00:00:00:00:21", addresses: [10.0.1.21, "fd00:1::21"]}
      - port: {name: app2, network: shop, mac: "02:00:00:00:00:22", addresses: [10.0.1.22, "fd00:1::22"]}
      - port: {name: laptop, network: shop, mac: "02:00:00:00:00:66", addresses: [10.0.1.66, "fd00:1::66"]}
      - port: {name: db1, network: data, mac: "02:00:00:00:00:31", addresses: [10.0.2.31, "fd00:2::31"]}
      - service: {name: api, port: 80, address: 10.0.1.80, backends: ["app1:8000", "app2:8000"]}
      - service: {name: site, port: 443, address: 198.51.100.15, backends: [web1, web2]}
      - floating: {port: web1, address: 198.51.100.16}
      """;

  /** Serves TCP and UDP on all ports that the test uses. */
  private static final String SERVER =
      """
      import select, socket
      def bound(kind, port):
          s = socket.socket(socket.AF_INET6, kind)
          s.bind(('::', port))
          return s
      tcp = [bound(socket.SOCK_STREAM, port) for port in (22, 443, 5432, 8000)]
      udp = [bound(socket.SOCK_DGRAM, port) for port in (53, 8125)]
      for s in tcp: s.listen(100)
      print('ready', flush=True)
      while True:
          for s in select.select(tcp + udp, [], [])[0]:
              if s in udp: s.sendto(*s.recvfrom(99))
              else: s.accept()[0].close()
      """;

  /** Tries all of "PROTOCOL ADDRESS PORT" at once, and prints those that were answered in time. */
  private static final String CLIENT =
      """
      import socket, subprocess, sys, concurrent.futures as futures
      seconds = int(sys.argv[1])
      def works(line):
          protocol, address, port = line.split()
          if protocol == 'icmp':
              return subprocess.run(['ping', '-c1', f'-w{seconds}', address], capture_output=True).returncode == 0
          kind = socket.SOCK_STREAM if protocol == 'tcp' else socket.SOCK_DGRAM
          with socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET, kind) as s:
              s.settimeout(seconds if protocol == 'tcp' else 1)
              if s.connect_ex((address, int(port))): return False
              for attempt in range(seconds if protocol == 'udp' else 0):
                  try: return s.send(b'?') and s.recv(9)
                  except OSError: pass
              return protocol == 'tcp'
      lines = sys.argv[2:]
      for line, result in zip(lines, futures.ThreadPoolExecutor(len(lines)).map(works, lines)):
          if result: print(line)
      """;

  /** The application: its senders, and what they open. */
  private static final List<String> CONNECTIONS =
      List.of(
          "outside tcp 198.51.100.15 443",
          "outside tcp 198.51.100.16 22",
          "web1 tcp 10.0.1.80 80",
          "web2 tcp 10.0.1.80 80",
          "app1 tcp 10.0.2.31 5432",
          "app1 tcp fd00:2::31 5432",
          "app1 udp 198.51.100.254 8125",
          "app1 icmp 10.0.2.31 0",
          "app2 tcp 10.0.2.31 5432",
          "app2 udp 198.51.100.254 8125",
          "app2 icmp fd00:2::31 0");

  /** A back end that gets none of so many connections is a chance of one in 16 million. */
  private static final int TO_EACH_BACKEND = 24;

  @TempDir Path folder;
  private ThreeControllers cluster;
  private List<Host> hosts;
  private final Map<String, Vm> vms = new HashMap<>();
  private final List<RunningProgram> servers = new ArrayList<>();

  @Test
  @Timeout(900)
  void suggestedRulesStopAScanAndAPlanNamesWhatThenFails() throws IOException {
    try (var three = new ThreeControllers(folder)) {
      cluster = three;
      try {
        begin();
        assertTrue(
            ctl("m1", 1, "rule add data deny --keep-observed").contains("nothing is observed"));
        observe();
        declareSuggestions();
        planWrongRules();
        aSilentMemberRefusesTheCommit();
      } finally {
        servers.forEach(RunningProgram::close);
      }
    }
  }

  private void begin() throws IOException {
    cluster.start(ThreeControllers.NAMES);
    var hv1 = cluster.host("hv1", "192.0.2.1");
    var hv2 = cluster.host("hv2", "192.0.2.2");
    hosts = List.of(hv1, hv2);
    LabTest.connect(hv1);
    // The file names hv1, so it is refused until that host has joined.
    Northbound.await(
        "the chassis hv1",
        PATIENCE,
        () ->
            cluster.northbound("m1").rows(Chassis.class).stream()
                .anyMatch(chassis -> chassis.getName().equals("hv1")));
    ctl("m1", 0, "declare " + Files.writeString(folder.resolve("shop.yaml"), SHOP));
    vm("web1", hv1, 1, 11);
    vm("web2", hv2, 1, 12);
    vm("app1", hv1, 1, 21);
    vm("app2", hv2, 1, 22);
    vm("laptop", hv1, 1, 66);
    vm("db1", hv2, 2, 31);
    vms.put(
        "outside",
        cluster.lab.vm("outside", hv1, "none", "02:00:00:00:00:99", "198.51.100.254/24"));
    hv1.vsctl("del-port", "tap-outside", "--", "add-port", "br-ex", "tap-outside");
    vms.values().forEach(vm -> servers.add(vm.start("/usr/bin/python3", "-c", SERVER)));
    servers.forEach(server -> server.await(output -> output.contains("ready"), PATIENCE));
    cluster.northbound("m1").awaitUp("web1", "web2", "app1", "app2", "laptop", "db1");
    Northbound.await(
        "each host to have another owner",
        PATIENCE,
        () ->
            cluster.northbound("m1").rows(Division.class).stream()
                .map(division -> Ownership.divided("m1", 0, division))
                .anyMatch(owners -> !owners.owner("hv1").equals(owners.owner("hv2"))));
  }

  private void vm(String name, Host host, int network, int number) {
    var addresses = "10.0.%1$d.%2$d/24,fd00:%1$d::%2$d/64".formatted(network, number);
    var gateways =
        "--gateway 10.0.%1$d.1 --gateway fd00:%1$d::fe".formatted(network).split(" ", -1);
    vms.put(
        name, cluster.lab.vm(name, host, name, "02:00:00:00:00:" + number, addresses, gateways));
  }

  private void observe() {
    ctl("m2", 0, "observe --start");
    ctl("m2", 0, "wait latest --for installed");
    for (var host : hosts) {
      Northbound.await(
          "the exporter of " + host.name(),
          PATIENCE,
          () -> !host.vsctl("list", "Flow_Sample_Collector_Set").isBlank());
    }
    Northbound.await(
        "the samples of all connections",
        PATIENCE,
        () -> {
          assertWork(CONNECTIONS);
          var seen = refused("m3", "rule add shop,data deny --plan --json");
          var out = refused("m3", "rule add shop deny --to any --plan --json");
          return seen.size() == CONNECTIONS.size() - 2 && out.size() == CONNECTIONS.size() - 2;
        });
    assertEquals(List.of("laptop tcp 10.0.2.31 5432"), working(scan("laptop", "10.0.2.31"), 20));
  }

  private void declareSuggestions() throws IOException {
    for (var network : List.of("shop", "data")) {
      var rules = ctl("m3", 0, "rule suggest " + network);
      System.out.println(rules);
      assertTrue(rules.contains("look like a scan") && rules.lines().count() < 30, rules);
      var file = Files.writeString(folder.resolve(network + "-rules.yaml"), rules);
      var plan = refused("m2", "declare --plan --json " + file);
      assertTrue(plan.stream().allMatch(line -> line.startsWith("laptop ")), plan::toString);
      ctl("m2", 0, "declare --wait installed " + file);
    }
    assertWork(CONNECTIONS);
    var closed = new ArrayList<>(scan("laptop", "10.0.2.31"));
    closed.addAll(scan("web1", "fd00:2::31"));
    closed.addAll(
        List.of(
            "laptop tcp 10.0.1.80 80",
            "web2 tcp 10.0.1.21 22",
            "db1 tcp 198.51.100.254 443",
            "outside tcp 198.51.100.16 8000"));
    assertEquals(List.of(), working(closed, 3));

    // None of these was observed.
    assertWork(List.of("laptop udp 198.51.100.254 53", "web2 udp 198.51.100.254 53"));
    var lease =
        vms.get("web2")
            .run(
                "busybox", "udhcpc", "-f", "-i", "eth0", "-q", "-n", "-t", "60", "-s", "/bin/true");
    assertTrue(lease.contains("10.0.1.12"), lease);
    var check = "service add api 80 app1:8000 app2:8000 --update --health-check --keep-observed";
    assertTrue(ctl("m1", 0, check).contains("can have missed"));
    Northbound.await(
        "both back ends to be healthy",
        PATIENCE,
        () ->
            cluster.northbound("m1").rows(ServiceMonitor.class).stream()
                    .filter(monitor -> monitor.getStatus().equals("online"))
                    .count()
                == 2);
  }

  private void planWrongRules() throws IOException {
    var file =
        Files.writeString(
            folder.resolve("wrong.yaml"),
            """
            - owner: shop
            - rule: {name: wrong-in, target: [app2, db1], verdict: deny, protocol: tcp, ports: [5432, 8000], from: [web1, app1]}
            - rule: {name: wrong-out, target: app2, verdict: deny, protocol: udp, ports: 8125, to: 198.51.100.254}
            - rule: {name: wrong-ssh, target: web1, verdict: deny, protocol: tcp, ports: 22, from: 198.51.100.254}
            - rule: {name: wrong-ping, target: db1, verdict: deny, protocol: icmp, from: app2}
            """);
    var text = ctl("m3", 7, "declare --plan " + file);
    assertTrue(
        text.matches(
            "(?s).*web1 \\(10.0.1.11\\) > api \\(10.0.1.80\\) tcp/80, \\d+ times, only if it goes to app2 [^\n]* by ACL wrong-in .*"),
        text);
    var named = refused("m1", "declare --plan --json " + file);
    assertEquals(6, named.size(), named::toString);
    var refusal = ctl("m2", 1, "declare --keep-observed " + file);
    assertTrue(refusal.contains("Refused: 6 of "), refusal);
    assertFalse(ctl("m1", 0, "rule list").contains("wrong"));

    ctl("m2", 0, "declare --wait installed " + file);
    assertWork(CONNECTIONS.stream().filter(line -> !named.contains(line)).toList());
    var tried = repeated(named);
    var answered = working(tried, 3);
    for (var line : named) {
      int most = line.contains("10.0.1.80") ? TO_EACH_BACKEND - 1 : 0;
      assertTrue(Collections.frequency(answered, line) <= most, line);
    }
  }

  private void aSilentMemberRefusesTheCommit() {
    var follower =
        cluster.northbound("m1").members().getMembersList().stream()
            .filter(member -> !member.getLeads())
            .map(MemberStatus::getName)
            .findFirst()
            .orElseThrow();
    var asked = follower.equals("m1") ? "m2" : "m1";
    cluster.member(follower).kill();
    var silence = "no answer from " + follower;
    assertTrue(ctl(asked, 1, "rule add laptop deny --keep-observed").contains(silence));
    assertTrue(ctl(asked, 1, "rule suggest shop").contains(silence));
  }

  private static List<String> scan(String from, String address) {
    return IntStream.range(5_410, 5_450)
        .mapToObj(port -> from + " tcp " + address + " " + port)
        .toList();
  }

  /** Repeats the connections to services, so that they reach all back ends. */
  private static List<String> repeated(List<String> lines) {
    return lines.stream()
        .flatMap(
            line ->
                Collections.nCopies(line.matches(".* (80|443)") ? TO_EACH_BACKEND : 1, line)
                    .stream())
        .toList();
  }

  private void assertWork(List<String> lines) {
    var all = repeated(lines).stream().sorted().toList();
    assertEquals(all, working(all, 60));
  }

  /** Opens the connections, and returns those that were answered, sorted. */
  private List<String> working(List<String> lines, int seconds) {
    var bySender = lines.stream().collect(Collectors.groupingBy(line -> line.split(" ", 2)[0]));
    var threads = Executors.newCachedThreadPool();
    var results =
        bySender.entrySet().stream()
            .map(
                own ->
                    CompletableFuture.supplyAsync(
                        () -> open(own.getKey(), own.getValue(), seconds), threads))
            .toList();
    threads.shutdown();
    return results.stream().flatMap(CompletableFuture::join).sorted().toList();
  }

  private Stream<String> open(String sender, List<String> lines, int seconds) {
    var words = new ArrayList<>(List.of("/usr/bin/python3", "-c", CLIENT, "" + seconds));
    lines.forEach(line -> words.add(line.substring(sender.length() + 1)));
    return vms.get(sender)
        .run(words.toArray(String[]::new))
        .lines()
        .map(line -> sender + " " + line);
  }

  /** The connections that a plan lists, in the words of {@link #CONNECTIONS}. */
  private List<String> refused(String member, String command) {
    var plan = ChangePlan.newBuilder();
    try {
      JsonFormat.parser().merge(ctl(member, 7, command), plan);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
    return plan.getTraffic().getConnectionsList().stream()
        .map(
            one ->
                "%s %s %s %d"
                    .formatted(
                        one.getSource().hasRow() ? one.getSource().getRow().getName() : "outside",
                        one.getProtocol(),
                        one.getDestination().getAddress(),
                        one.getPort()))
        .toList();
  }

  private String ctl(String member, int expected, String line) {
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    var words = Stream.concat(Stream.of(line.split(" ", -1)), cluster.options(member).stream());
    int status = Heddlectl.run(writer, writer, words.toArray(String[]::new));
    assertEquals(expected, status, () -> line + "\n" + output);
    return output.toString();
  }
}
