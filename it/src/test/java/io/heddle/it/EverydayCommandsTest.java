package io.heddle.it;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.client.HeddleClient;
import io.heddle.model.ManualPages;
import io.heddle.model.Thorough;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.resource.ResourceCommit;
import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import io.heddle.v1.PortResource;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ServiceMonitor;
import io.heddle.v1.StaticRoute;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/everyday.md with a whole controller. Traces judge their rows. */
@Thorough
class EverydayCommandsTest {
  @TempDir Path folder;
  private final LabMember.Ports ports = LabMember.Ports.free();
  private final Commands heddlectl = new Commands(ports.grpc());
  private LabMember controller;
  private int interfaces;

  @BeforeEach
  void start() throws Exception {
    controller = new LabMember(folder.resolve("data"), ports);
    for (int i = 1; i <= 2; i++) {
      observe(
          Chassis.newBuilder()
              .setName("hv" + i)
              .putOtherConfig("ovn-bridge-mappings", i == 1 ? "public:br-ex" : "")
              .build());
      observe(
          Encap.newBuilder().setChassis("hv" + i).setType("geneve").setIp("192.0.2." + i).build());
    }
    run(
        "uplink add public 198.51.100.254/24 2001:db8::fe/64 --pool 198.51.100.10-198.51.100.13,2001:db8::10-2001:db8::ff",
        "network add web 10.0.1.0/24 fd00:1::/64 --uplink public --dns 192.0.2.53,2001:db8::53",
        "network add my-db 10.0.2.254/24 --router web fd00:2::/64 --routed ipv6");
    plug("web", "vm1");
    plug("web", "vm2");
    plug("my-db", "db1");
  }

  @AfterEach
  void stop() throws Exception {
    controller.close();
  }

  private void observe(Message row) {
    controller.store().commit(Edit.observation(Edit.put(row))).join();
  }

  private void plug(String network, String port) {
    run("port add " + network + " " + port);
    bind(port);
  }

  private void bind(String port) {
    interfaces++;
    observe(
        PortBinding.newBuilder()
            .setLogicalPort(port)
            .setChassis("hv" + (1 + interfaces % 2))
            .setInterface(port)
            .setOfport(interfaces)
            .build());
    heddlectl.run(0, "wait latest --for compiled");
  }

  private void run(String... changes) {
    for (var change : changes) {
      var output = heddlectl.run(0, change + " --wait compiled");
      assertFalse(output.contains("warning"), output);
    }
  }

  private void passes(String trace, String... parts) {
    heddlectl.prints(0, "trace " + trace, parts);
  }

  private void stops(String trace, String rule) {
    heddlectl.prints(1, "trace " + trace, "by ACL " + rule + " ");
  }

  @Test
  void networksReachEachOtherOnlyThroughASharedRouter() {
    passes("vm1 db1", "10.0.2.1");
    passes("vm1 fd00:2::2");
    run("network add other 10.0.3.0/24 fd00:3::/64");
    plug("other", "vm3");
    heddlectl.prints(1, "trace vm3 vm1", "no route");
    heddlectl.prints(
        0, "network connect other public", "10.0.3.0/24 reaches the outside as 198.51.100.11");
    run("floating add vm1", "floating add vm1 --ipv6");
    passes("vm3 198.51.100.12 tcp 80", "vm1", "198.51.100.11");
    passes("vm3 2001:db8::12 tcp 80", "vm1", "2001:db8::11");
    assertFalse(heddlectl.run(0, "list Nat").contains("fd00:2::"), "it is routed");
  }

  @Test
  void aPeeringAdmitsOnlyItsTwoNetworks() {
    run(
        "network add far 10.0.3.0/24 fd00:3::/64",
        "network add out 10.0.4.0/24 --uplink public --routed ipv4");
    plug("out", "vm4");
    plug("far", "vm3");
    var route =
        StaticRoute.newBuilder()
            .setLogicalRouter("out")
            .setIpPrefix("10.0.3.0/24")
            .setNexthop("198.51.100.10");
    controller.store().commit(Edit.transaction(Edit.put(route.build()))).join();
    run(
        "network set far --peers web",
        "guard add apart my-db isolated far",
        "guard add open vm3 always-reaches vm1 tcp 80");
    passes("vm3 10.0.1.2 tcp 80");
    passes("vm1 fd00:3::2 tcp 80");
    heddlectl.prints(1, "trace db1 10.0.3.2 udp 53", "policy");

    heddlectl.prints(1, "trace vm4 10.0.3.2 udp 53", "policy");
    heddlectl.prints(1, "network set my-db --peers far", "guard apart is broken");
    run("guard remove open", "network set far --peers=");
    heddlectl.prints(1, "trace vm3 10.0.1.2 tcp 80", "no route");
  }

  @Test
  void listsAndAPortShowWhatAppliesNow() {
    run(
        "group add front vm1",
        "group add offices 192.0.2.0/24 192.0.2.9",
        "rule add front allow tcp 22 --from offices --name ssh",
        "rule add web deny gre --log",
        "rule add vm2 deny",
        "floating add vm1 198.51.100.12",
        "floating reserve 198.51.100.13",
        "port set vm1 --virtual-ips 10.0.1.99 --egress-kbps 500",
        "network set web --domain web.internal --routes 172.16.0.0/16=vm1",
        "port add web unplugged",
        "service add www 80 vm1 unplugged --health-check");
    eventually(
        "a result of the checks",
        () ->
            controller.store().snapshot().rows(ServiceMonitor.class).values().stream()
                .anyMatch(row -> row.as(ServiceMonitor.class).hasStatus()));
    var gateway =
        controller
            .store()
            .snapshot()
            .rowByName(LogicalRouterPort.class, "web-public")
            .orElseThrow();
    controller
        .store()
        .commit(
            Edit.observation(
                Edit.update(
                    gateway.uuid(),
                    LogicalRouterPort.newBuilder().putStatus("hosting-chassis", "hv1").build(),
                    "status")))
        .join();
    heddlectl.prints(0, "port list --json", "\"host\":\"hv2\"");
    heddlectl.prints(0, "service list", "vm1=unknown", "unplugged=offline");
    heddlectl.prints(0, "port show unplugged", ":80, offline");
    heddlectl.prints(0, "uplink list --json", "\"active\":\"hv1\"");
    heddlectl.prints(0, "floating list", "(reserved)");
    heddlectl.prints(
        0,
        "port show vm1",
        " on hv2\n",
        "vm1.web.internal",
        """
        sends at most  500 kbit/s
        next hop for   172.16.0.0/16
        groups         front
        floating IPs   198.51.100.12
        backend of     www at 198.51.100.11:80, unknown
        incoming       allow tcp 22 from offices (rule ssh)
                       deny gre from any (rule web-deny-gre, logged)
                       deny the rest
        outgoing       allow all
        """);
  }

  @Test
  void theMoreSpecificRuleWins() {
    heddlectl.prints(
        0,
        "rule add my-db allow tcp 5432,8000-8099",
        "my-db accepts only the connections that rules allow");
    stops("vm1 db1 tcp 22", "my-db-default-deny");
    run(
        "rule add my-db deny",
        "rule add my-db reject --from vm2",
        "rule add db1 allow tcp 22 --from web");
    for (var db : List.of("10.0.2.1", "fd00:2::2")) {
      passes("vm1 " + db + " tcp 8099");
      passes("vm1 " + db + " tcp 22");
      stops("vm1 " + db + " tcp 8100", "my-db-deny-all");
      stops("vm2 " + db + " tcp 5432", "my-db-reject-all-from-vm2");
    }
    run("rule add db1 allow");
    passes("vm1 db1");
    run("rule add db1 deny --name closed");
    stops("vm1 db1", "closed");
    run("rule remove closed");
    passes("vm1 db1");
  }

  @Test
  void aNameIncludesItsFloatingIpsAndLinkLocalAddresses() {
    run(
        "port add web vm2 --mac 52:54:00:00:00:02 --update",
        "group add front vm1",
        "group add back vm2");
    var local = "fe80::5054:ff:fe00:2";
    for (var rule :
        List.of(
            "vm2 deny --from vm1",
            "back deny --from front",
            "web deny --from web",
            "vm1 deny --to vm2",
            "front deny --to back",
            "front deny --to web")) {
      // The floating IP comes after the rule, which has to follow.
      run("rule add --name apart " + rule, "floating add vm2 198.51.100.12");
      stops("vm1 198.51.100.12 tcp 22", "apart");
      var packet = "eth %s > 52:54:00:00:00:02 ip6 %s > %s udp 1 > 53";
      var mac =
          controller
              .store()
              .snapshot()
              .byName(LogicalSwitchPort.class, "vm1")
              .orElseThrow()
              .getAddresses(0)
              .substring(0, 17);
      var own = Address.eui64(0xfe80L << 48, AddressText.mac(mac).orElseThrow());
      // Commands splits its line at spaces only.
      var sent = "vm1 --packet " + packet.formatted(mac, own, local).replace(' ', '\t');
      stops(sent, "apart");
      passes("db1 198.51.100.12 tcp 22");
      run("rule remove apart");
      passes("vm1 198.51.100.12 tcp 22");
      passes(sent);
      run("floating remove vm2");
    }
  }

  @Test
  void theUplinkReachesOnlyRoutedOrReachableSubnets() {
    run("network add other 10.0.3.0/24 fd00:3::/64 --uplink public --routed ipv4,ipv6");
    plug("other", "vm3");
    for (var route :
        List.of(
            "other 10.0.0.0/22 198.51.100.10",
            "other fd00::/16 2001:db8::10",
            "web 10.0.3.0/24 198.51.100.11",
            "web fd00:3::/64 2001:db8::11")) {
      var words = route.split(" ", -1);
      var row =
          StaticRoute.newBuilder()
              .setLogicalRouter(words[0])
              .setIpPrefix(words[1])
              .setNexthop(words[2]);
      controller.store().commit(Edit.transaction(Edit.put(row.build()))).join();
    }
    run("floating add vm1 198.51.100.12");
    stops("vm3 10.0.1.2 tcp 22", "web-is-private");
    stops("vm3 fd00:1::2 tcp 22", "web-is-private");
    stops("vm3 10.0.2.1 tcp 22", "my-db-is-private");
    passes("vm3 fd00:2::2 tcp 22");
    passes("vm3 198.51.100.12 tcp 22");
    run("network add web 10.0.1.0/24 fd00:1::/64 --update --reachable");
    passes("vm3 10.0.1.2 tcp 22");
    run("network add web 10.0.1.0/24 fd00:1::/64 --update --no-reachable");
    stops("vm3 10.0.1.2 tcp 22", "web-is-private");
  }

  /** Such rows come from an upgrade, or from the backup of an earlier release. */
  @Test
  void theLeaderLeavesTheTargetOfAnEarlierAllowRuleOpen() {
    var earlier =
        Acl.newBuilder()
            .setName("ssh")
            .addSwitches("web")
            .setDirection("to-lport")
            .setPriority(1015)
            .setMatch("outport == \"vm2\" && tcp.dst == 22")
            .setAction("allow-related")
            .putAllExternalIds(
                Map.of(
                    "heddle-rule",
                    "ssh",
                    "heddle-peer",
                    "any",
                    "heddle-port",
                    "vm2",
                    "heddle-network",
                    "web"));
    controller.store().commit(Edit.transaction(Edit.put(earlier.build()))).join();
    eventually(
        "the problem",
        () -> heddlectl.run(0, "problems").contains("heddlectl rule remove vm2-left-open"));
    heddlectl.run(0, "wait latest --for compiled");
    passes("vm1 vm2 tcp 80");
    run("rule remove vm2-left-open");
    stops("vm1 vm2 tcp 80", "vm2-default-deny");
    passes("vm1 vm2 tcp 22");
    eventually("its end", () -> !heddlectl.run(0, "problems").contains("left-open"));
  }

  @Test
  void aRollbackLeavesNeitherAnOpenPortNorARuleForAReleasedAddress() {
    var changes = new ArrayList<Long>();
    for (var change :
        List.of(
            "rule add db1 allow tcp 80",
            "floating add vm1 198.51.100.12",
            "rule add db1 allow tcp 22 --from vm1")) {
      run(change);
      changes.add(controller.store().snapshot().history.newest());
    }
    Predicate<String> stored = text -> heddlectl.run(0, "list Acl --json").contains(text);
    assertTrue(stored.test("198.51.100.12"));
    heddlectl.run(0, "rollback " + changes.get(0));
    eventually("the default deny", () -> stored.test("db1-default-deny"));
    heddlectl.run(0, "rollback " + changes.get(1));
    eventually("no rule for the address", () -> !stored.test("198.51.100.12"));
    heddlectl.prints(0, "floating add vm2", "198.51.100.11");
    heddlectl.prints(0, "floating add db1", "198.51.100.13");
  }

  @Test
  void rulesFollowThePortsOfAGroup() {
    run("group add front vm1", "rule add db1 deny", "rule add db1 allow tcp 5432 --from front");
    passes("vm1 db1 tcp 5432");
    stops("vm2 db1 tcp 5432", "db1-deny-all");
    run("group set front vm2");
    heddlectl.prints(0, "group list --json", "{\"group\":\"front\",\"ports\":\"vm2\",");
    passes("vm2 db1 tcp 5432");
    stops("vm1 db1 tcp 5432", "db1-deny-all");
    heddlectl.prints(1, "group remove front", "rules name group front");
    run("rule remove db1-allow-tcp-5432-from-front", "group remove front");
    assertEquals("", heddlectl.run(0, "group list"));
  }

  @Test
  void onlyAGatewayWithoutTheMappingGetsAWarning() {
    var uplink = "uplink add public --update --wait compiled 198.51.100.254/24 2001:db8::fe/64";
    var pool = " --pool 198.51.100.10-198.51.100.13,2001:db8::10-2001:db8::ff";
    var output = heddlectl.run(0, uplink + pool + " --vlan 7 --hosts hv1,hv2");
    assertTrue(output.contains("hv2, which is not connected to the network public"), output);
    assertFalse(output.contains("hv1, which is not connected"), output);
  }

  @Test
  void denyingLeavesRepliesAndDhcp() {
    run("rule add web deny");
    passes("vm1 db1 tcp 80");
    run("rule remove web-deny-all", "rule add web deny --to any");
    passes("db1 vm1 tcp 80");
    stops("vm1 db1 udp 67", "web-deny-all-to-any");
  }

  @Test
  void servicesFollowTheirBackEndsAndBypassNoRule() {
    run("service add sql 5432 db1 --address 10.0.1.4", "service add dns 53 db1:5353 --udp --ipv6");
    passes("vm1 10.0.1.4 tcp 5432", "10.0.2.1:5432");
    passes("vm1 2001:db8::11 udp 53", "[fd00:2::2]:5353");
    heddlectl.prints(0, "port add web vm3", " 10.0.1.5 fd00:1::4");
    run("rule add vm1 deny --to my-db");
    stops("vm1 10.0.1.4 tcp 5432", "vm1-deny-all-to-my-db");
    run("service set sql vm2:99");
    passes("vm1 10.0.1.4 tcp 5432", "10.0.1.3:99");
    run("network add alone fd00:4::/64");
    plug("alone", "a1");
    plug("alone", "a2");
    run("service add inner 80 a2 --address fd00:4::80");
    passes("a1 fd00:4::80 tcp 80", "[fd00:4::3]:80");
  }

  @Test
  void eachChangeIsOneCommitWithAPlanAndNoRowRemains() {
    var changes =
        """
        port add web vm3 --libvirt
        floating add vm3
        floating add vm1 198.51.100.13
        rule add vm3 deny
        rule add web allow --from web
        service add shop 80 vm1 vm3
        service remove shop
        floating remove 198.51.100.13
        port remove vm3
        port remove vm2
        port remove vm1
        network remove web
        port remove db1
        network remove my-db
        uplink remove public
        """;
    for (var change : changes.lines().toList()) {
      long before = commits();
      heddlectl.prints(7, change + " --plan", "Resources:");
      assertEquals(before, commits(), change);
      run(change);
      assertEquals(before + 1, commits(), change);
    }
    var left =
        Schema.rows().kinds().stream()
            .filter(
                kind -> !kind.observed() && !controller.store().snapshot().rows(kind).isEmpty());
    assertEquals(
        List.of("Chassis"), left.map(Kind::name).filter(name -> !name.equals("NbGlobal")).toList());
  }

  private long commits() {
    return controller.store().snapshot().history.newestFirst().count();
  }

  @Test
  void simultaneousCommandsGetDifferentAddresses() throws Exception {
    var threads = Executors.newCachedThreadPool();
    var calls =
        IntStream.range(0, 6)
            .<Callable<String>>mapToObj(i -> () -> heddlectl.run(0, "port add web p" + i));
    var numbers = new TreeSet<String>();
    for (var output : threads.invokeAll(calls.toList())) {
      numbers.add(output.get().replaceFirst("(?s).* 10\\.0\\.1\\.(\\d+) .*", "$1"));
    }
    threads.shutdown();
    assertEquals("[4, 5, 6, 7, 8, 9]", numbers.toString());
  }

  @Test
  void additionsAndRemovalsCanBeRepeated() {
    var steps =
        List.of(
            "uplink add second 203.0.113.1/24 --pool 203.0.113.8-203.0.113.9 --physical public --vlan 7 | uplink remove second",
            "network add x 10.0.5.0/24 fd00:5::/64 --uplink public --dns 192.0.2.53 --mtu 1400 | network remove x",
            "port add web x --libvirt | port remove x",
            "rule add web allow tcp 80 --from my-db | rule remove web-allow-tcp-80-from-my-db --force",
            "floating add vm1 | floating remove vm1",
            "service add x 80 vm1 vm2:8080 | service remove x");
    for (var step : steps) {
      var both = step.split(" \\| ", -1);
      long before = commits();
      run(both[0] + " --may-exist", both[0] + " --may-exist", both[0] + " --update");
      heddlectl.run(0, both[0] + " --update --plan");
      heddlectl.run(1, both[0]);
      run(both[1] + " --if-exists", both[1] + " --if-exists");
      heddlectl.run(1, both[1]);
      assertEquals(before + 2, commits(), step);
    }
  }

  @Test
  void anUpdateChangesOnlyWhatIsGiven() {
    run(
        "rule add db1 deny tcp 80 --name closed",
        "rule add db1 deny tcp 81 --name closed --update");
    passes("vm1 db1 tcp 80");
    stops("vm1 db1 tcp 81", "closed");
    var network = "network add web 10.0.1.0/24 fd00:1::/64 --mtu 1300";
    heddlectl.prints(1, network + " --may-exist", "web exists with other settings");
    run(network + " --update", "port add web vm1 --mac 52:54:00:00:00:09 --update");
    heddlectl.prints(0, "list DhcpOptions --json", "1300", "192.0.2.53");
    heddlectl.prints(0, "get LogicalSwitchPort vm1", "52:54:00:00:00:09 10.0.1.2 fd00:1::2");
    passes("vm1 db1 tcp 80");
    run("port add web fw --no-port-security", "port add web fw --mac 52:54:00:00:00:0a --update");
    assertEquals(
        List.of(),
        controller
            .store()
            .snapshot()
            .byName(LogicalSwitchPort.class, "fw")
            .orElseThrow()
            .getPortSecurityList());
    run("service add names 53 vm1 --udp", "service add names 53 vm2 --update");
    heddlectl.prints(1, "port add web vm1 10.0.1.9 --update", "cannot change");
    heddlectl.prints(1, "network add web 10.0.7.0/24 --update", "cannot change");
  }

  @Test
  void aFileIsOneCommitAndTheListIsSuchAFile() throws Exception {
    var file =
        Files.writeString(
            folder.resolve("shop.yaml"),
            """
    - uplink: {name: public, vlan: 0}
    - network: {name: front, subnets: [10.0.5.0/24]}
    - network: {name: back, subnets: [10.0.6.0/24], router: front}
    - network: {name: front, uplink: public}
    - port: {name: a, network: front}
    - port: {name: b, network: back, libvirt: true}
    - port: {name: c, network: back}
    - rule: {name: http, target: back, verdict: allow, protocol: tcp, ports: 80, from: front}
    - rule: {name: rest, target: back, verdict: deny}
    - floating: {port: a}
    - service: {name: shop, port: 80, backends: [b, "c:8080"]}
    - service: {name: inner, port: 80, backends: [c], address: 10.0.5.80}
    """);
    long before = commits();
    heddlectl.prints(7, "declare --plan " + file, "+ service shop");
    run("declare " + file, "declare " + file);
    assertEquals(before + 1, commits());
    heddlectl.prints(0, "service list", "198.51.100.13:80", "10.0.6.2:80", "10.0.6.3:8080");
    try (var client = new HeddleClient("127.0.0.1:" + ports.grpc())) {
      var listed = client.resources().list(Resource.newBuilder());
      Files.writeString(file, heddlectl.run(0, "resources"));
      heddlectl.run(0, "declare --plan " + file);
      run("declare --absent " + file, "declare --absent " + file);
      assertEquals(Map.of(), controller.store().snapshot().rows(LogicalSwitch.class));
      heddlectl.run(0, "declare " + file);
      assertEquals(listed.size(), client.resources().list(Resource.newBuilder()).size());
      heddlectl.prints(0, "service list", "198.51.100.13:80", "10.0.6.2:80", "10.0.6.3:8080");
    }
  }

  @Test
  void theFileOfTheManualProtectsItsPortsAndIsPruned() throws Exception {
    var page = Files.readString(ManualPages.named("declare-networks.md"));
    var text = page.replaceFirst("(?s).*?<<END\n(.*?)END\n.*", "$1");
    var file = Files.writeString(folder.resolve("shop.yaml"), text.replace("app", "w"));
    heddlectl.prints(7, "declare --plan " + file, "Plan for owner shop");
    heddlectl.run(0, "declare " + file);
    List.of("w1", "w2", "sql1").forEach(this::bind);
    passes("w1 sql1 tcp 5432");
    passes("sql1 w2 tcp 443");
    stops("w1 sql1 tcp 443", "closed");
    Files.writeString(
        file,
        Files.readString(file).replace("ports: [w1, w2]", "ports: [w2]").replace("closed", "rest"));
    heddlectl.run(0, "declare --wait compiled " + file);
    stops("w1 sql1 tcp 5432", "rest");
    passes("w2 sql1 tcp 5432");
    assertFalse(heddlectl.run(0, "rule list").contains("closed"));
    heddlectl.run(0, "declare --plan " + file);
    run("rule add sql1 allow --name hotfix");
    heddlectl.prints(8, "declare --plan " + file, "  rule hotfix");
  }

  @Test
  void aRepeatedRequestGetsItsFirstAnswer() {
    var change = port("p").setRequestId("once").build();
    try (var client = new HeddleClient("127.0.0.1:" + ports.grpc())) {
      var first = client.resources().change(change);
      var second = client.resources().change(change);
      assertEquals(first.getReceipt().getRevision(), second.getReceipt().getRevision());
      assertEquals(first.getResourcesList(), second.getResourcesList());
    }
  }

  /** The other client commits a port to the same switch between each read and its commit. */
  @Test
  void onlyTheSameAddressConflictsWithAnotherClient() {
    var store = controller.store();
    var others = new ArrayDeque<>(List.of(4, 100, 101));
    var result =
        ResourceCommit.run(
            port("p").build(),
            store::snapshot,
            UUID::randomUUID,
            transaction -> {
              int number = others.remove();
              var other =
                  LogicalSwitchPort.newBuilder()
                      .setName("other" + number)
                      .setLogicalSwitch("web")
                      .addAddresses("52:54:00:00:00:%02x 10.0.1.%d".formatted(number, number));
              assertInstanceOf(
                  Outcome.Committed.class,
                  store.commit(Edit.transaction(Edit.put(other.build()))).join());
              return store.commit(transaction).join();
            },
            refused -> new IllegalStateException(refused.toString()));
    assertEquals(
        List.of("10.0.1.5", "fd00:1::4"), result.getResources(0).getPort().getAddressesList());
    assertEquals(List.of(101), List.copyOf(others), "the second attempt has succeeded");
  }

  /** As if two members had read the same rows. */
  @Test
  void changesThatExcludeEachOtherAreNotBothCommitted() throws Exception {
    run("network add empty 10.0.8.0/24");
    var pairs =
        """
    + floating: {port: vm1} | + service: {name: s, port: 80, backends: [vm2]}
    + network: {name: a, subnets: [10.0.5.0/24], router: web} | + network: {name: b, subnets: [10.0.5.0/25], router: web}
    + port: {name: p, network: web} | + port: {name: p, network: my-db}
    + port: {name: q, network: empty} | - network: {name: empty}
    + rule: {target: db1, verdict: deny, from: p} | - port: {name: p}
    + service: {name: t, port: 80, backends: [db1]} | - port: {name: db1}
    - port: {name: vm2} | + floating: {port: vm2}
    """;
    for (var pair : pairs.lines().toList()) {
      var rows = controller.store().snapshot();
      var committed = new ArrayList<Boolean>();
      for (var text : pair.split(" \\| ", -1)) {
        var change =
            ResourceChange.newBuilder()
                .setAction(
                    text.startsWith("+")
                        ? ResourceChange.Action.CREATE
                        : ResourceChange.Action.DELETE)
                .addAllResources(
                    ResourceFile.parse("", text.substring(2), ResourceFile.Options.NONE)
                        .getResourcesList());
        var commit = ResourceCommit.of(change.build(), rows, UUID::randomUUID);
        committed.add(
            controller.store().commit(commit.transaction()).join() instanceof Outcome.Committed);
      }
      assertEquals(List.of(true, false), committed, pair);
    }
  }

  private static ResourceChange.Builder port(String name) {
    return ResourceChange.newBuilder()
        .addResources(
            Resource.newBuilder()
                .setPort(PortResource.newBuilder().setName(name).setNetwork("web")));
  }

  @Test
  void mistakesAreRefusedWithTheirCause() {
    run(
        "network add tiny 10.0.9.0/30",
        "port add tiny t1 --libvirt --mac 52:54:00:00:00:01",
        "floating add vm1",
        "floating add db1",
        "service add shop 80 vm2",
        "rule add db1 deny --from vm1");
    long before = commits();
    var mistakes =
        """
        1 | network add web 10.0.5.0/24 | web exists already
        2 | network add x 10.0.5.0 | is no subnet
        2 | network add x 10.0.5.0/31 | has no room
        2 | network add x 10.0.5.255/24 | is the last address
        2 | network add x 0.0.0.0/0 | reserved addresses
        2 | network add x 10.0.5.0/24 10.0.6.0/24 | the same IP version
        2 | network add x 10.0.5.0/24 fd00:5::/64 10.0.6.0/24 | 10.0.6.0/24
        2 | network add x | SUBNET
        2 | port add web x 10.0.1.9 fd00:1::9 10.0.1.10 | 10.0.1.10
        2 | network add x"y 10.0.5.0/24 | no valid name
        1 | network add x 10.0.0.0/16 --router web | overlaps 10.0.2.0/24
        1 | network add x 10.0.5.0/24 --uplink pubilc | similar names: public
        1 | network add x 10.0.5.0/24 --uplink public --router tiny | network connect
        1 | network add x 10.0.5.0/24 --mtu 1500 | carry at most 1442
        1 | network connect web public | has the uplink public already
        1 | network remove web | still has ports: vm1, vm2
        1 | network remove public | public is an uplink
        1 | port add wbe x | similar names: web
        1 | port add web t1 | t1 exists already
        1 | port add web x 10.0.1.2 | belongs to port vm1
        1 | port add web x fd00:1::1 | belongs to the router
        1 | port add web x 10.0.1.255 | 10.0.1.1-10.0.1.254
        1 | port add tiny x | no free IPv4 address
        1 | port add tiny x --mac 52:54:00:00:00:01 | another port: t1
        2 | port add web x --mac 01:00:5e:00:00:01 | no unicast
        1 | port remove vm1 | rules name port vm1: db1-deny-all-from-vm1
        1 | port remove vm2 | back end of services: shop
        2 | port delete vm1 | remove
        1 | port xml vm1 | add it with --libvirt
        2 | rule add web allow icmp 8 | have port numbers
        2 | rule add web allow 80 | protocol: "80" is none of
        2 | rule add web allow tcp 90-80 | lower number first
        2 | rule add web allow tcp 65536 | from 1 to 65535
        2 | rule add web deny --from 10.0.0.0/33 | no address or subnet
        1 | rule add web deny --from tiny | behind another router
        1 | rule add tiny deny --from fd00::/8 | no IP version in common
        1 | rule remove nothing | there is no rule nothing
        1 | floating add t1 | has no uplink
        1 | floating add vm2 | uplink public has no free IPv4 address
        1 | floating add vm2 198.51.100.13 | belongs to service shop
        1 | floating add vm1 198.51.100.11 | has a floating IP already
        1 | floating remove 198.51.100.10 | is no floating IP
        1 | service add x 80 vm1 t1 | different routers
        1 | service add x 80 vm1 --address 198.51.100.13 | another service: shop
        1 | service add x 80 vm1 --address 10.0.2.1 | belongs to port db1
        1 | service set shop t1 | belongs to router web
        1 | uplink add x 203.0.113.1/24 --pool 203.0.113.9 | no host has the provider network x
        1 | uplink add x 203.0.113.1/24 --pool 203.0.113.9 --physical public --hosts hv9 | there is no host hv9
        2 | uplink add x 203.0.113.1/24 --pool 10.0.0.1-10.0.0.9 | within 203.0.113.1-203.0.113.254
        1 | uplink remove public | use uplink public: web
        """;
    assertAll(
        mistakes
            .lines()
            .map(line -> line.split(" \\| ", -1))
            .map(cells -> () -> heddlectl.prints(Integer.parseInt(cells[0]), cells[1], cells[2])));
    assertEquals(before, commits());
  }
}
