package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.Reach;
import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.LogLevels;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.northbound.client.Heddlectl;
import io.heddle.northbound.grpc.CommitHistory;
import io.heddle.northbound.grpc.GrpcServer;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.packets.TestScene;
import io.heddle.runtime.Scheduler;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@code heddlectl trace} prints about a network with two routers. */
class TraceCommandTest {
  private static final List<String> NETWORK =
      List.of(
          "host hv1 geneve 192.0.2.1",
          "host hv2 geneve 192.0.2.2",
          "switch blue",
          "switch join",
          "switch green",
          "port vm1 on blue at hv1 addresses \"0a:01 10.0.1.10\"",
          "port vm2 on green at hv2 addresses \"0a:02 10.0.2.10\"",
          "port vm9 on blue at hv1 addresses \"0a:09 10.0.1.90\"",
          "unbind vm9",
          "row LogicalRouter name=r1",
          "row LogicalRouter name=r2",
          "row LogicalRouterPort name=r1-blue logical_router=r1 mac=0e:01 networks=10.0.1.1/24",
          "row LogicalRouterPort name=r1-join logical_router=r1 mac=0e:02 networks=100.64.0.1/24",
          "row LogicalRouterPort name=r2-join logical_router=r2 mac=0e:03 networks=100.64.0.2/24",
          "row LogicalRouterPort name=r2-green logical_router=r2 mac=0e:04 networks=10.0.2.1/24",
          link("blue", "r1"),
          link("join", "r1"),
          link("join", "r2"),
          link("green", "r2"),
          "row StaticRoute logical_router=r1 ip_prefix=10.0.2.0/24 nexthop=100.64.0.2");

  private static final String ROUTE_BACK =
      "row StaticRoute logical_router=r2 ip_prefix=10.0.1.0/24 nexthop=100.64.0.1";

  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);
  private final Progress progress = new Progress();
  private final Problems problems = new Problems();
  private CompileLoop compiler;
  private CommitHistory history;
  private GrpcServer server;

  private static String link(String ofSwitch, String router) {
    return "row LogicalSwitchPort name=%1$s-%2$s logical_switch=%1$s type=router addresses=router options.router-port=%2$s-%1$s"
        .formatted(ofSwitch, router);
  }

  @BeforeEach
  void serve() throws Exception {
    NETWORK.forEach(scene::perform);
    compiler =
        new CompileLoop(
            store, Features.ALL, progress, problems, new Announcements(), Scheduler.system());
    history = new CommitHistory(store, 10);
    var reachability = Reachability.of(new Reach(compiler));
    server =
        new GrpcServer(
            store,
            Optional.empty(),
            progress,
            problems,
            new MatchCheck(text -> Optional.empty()),
            CounterReader.NOTHING,
            ActivityReader.NOTHING,
            ConnectionReader.NOTHING,
            reachability,
            new AccessAnalysis(Optional::empty),
            LogLevels.FIXED,
            history,
            List::of,
            GrpcSettings.DEFAULT.withPort(0));
  }

  @AfterEach
  void close() throws Exception {
    server.close();
    history.close();
    compiler.close();
  }

  private String trace(int expected, String... words) throws Exception {
    progress.whenCompiled(store.snapshot().revision()).get();
    var out = new StringWriter();
    var server = Stream.of("--server", "127.0.0.1:" + this.server.port());
    var arguments = Stream.concat(Stream.concat(Stream.of("trace"), Stream.of(words)), server);
    int status =
        Heddlectl.run(
            new PrintWriter(out, true),
            new PrintWriter(out, true),
            arguments.toArray(String[]::new));
    assertEquals(expected, status, out::toString);
    return out.toString();
  }

  private void fails(String verdict, String... words) throws Exception {
    var first = trace(1, words).lines().findFirst().orElse("");
    assertTrue(first.contains(verdict), first);
  }

  @Test
  void theFirstLineIsTheVerdict() throws Exception {
    fails("vm9 is not bound to a host", "vm1", "vm9");
    fails("r2 has no route back to 10.0.1.0/24", "vm1", "vm2", "tcp", "443");
    scene.perform(ROUTE_BACK);
    assertEquals(
        "vm1 reaches vm2 (10.0.2.10, TCP port 443), and replies return",
        trace(0, "vm1", "vm2", "tcp", "443").lines().findFirst().orElse(""));
    scene.perform(
        "row Acl switches=green name=web-in direction=to-lport priority=1000 match=tcp.dst==443 action=drop");
    fails("dropped on hv2 by ACL web-in (priority 1000)", "vm1", "vm2", "tcp", "443");
    scene.perform(
        "row Acl switches=blue name=late direction=to-lport priority=900 match=tcp.src==80 action=drop");
    fails("the reply is dropped on hv1 by ACL late (priority 900)", "vm1", "vm2", "tcp", "80");
  }

  @Test
  void aConnectionNeedsArp() throws Exception {
    scene.perform(ROUTE_BACK);
    scene.perform(
        "row Acl switches=green name=web direction=to-lport priority=9 match=tcp action=allow-related");
    scene.perform(
        "row Acl switches=green name=all direction=to-lport priority=1 match=1 action=drop");
    fails(
        "vm2 does not learn the MAC address of 10.0.2.1: the ARP reply is dropped on hv2 by ACL all",
        "vm1",
        "vm2",
        "tcp",
        "443");
    assertTrue(
        trace(1, "vm1", "vm2", "tcp", "443")
            .contains("assumed: vm2 does not know that MAC address from other packets"));
    scene.perform("set Acl name=all match=ip");
    trace(0, "vm1", "vm2", "tcp", "443");
  }

  @Test
  void aVmTakesTheGatewayOfDhcp() throws Exception {
    scene.perform(ROUTE_BACK);
    var assumed = "  assumed: vm1 has the gateway 10.0.1.1, which no DHCP option names\n";
    assertTrue(trace(0, "vm1", "vm2").contains(assumed));
    var options =
        "cidr=10.0.1.0/24 options.server_id=10.0.1.1 options.server_mac=0e:00:00:00:00:01 options.lease_time=60";
    scene.perform("row DhcpOptions " + options);
    scene.perform("set LogicalSwitchPort vm1 dhcpv4_options=cidr=10.0.1.0/24");
    fails("vm1 has no route to 10.0.2.10, because its DHCP options name no router", "vm1", "vm2");
    var set = "set DhcpOptions cidr=10.0.1.0/24 " + options;
    scene.perform("set DhcpOptions cidr=10.0.1.0/24 options.router=10.0.1.1");
    assertTrue(trace(0, "vm1", "vm2").contains("assumed: vm1 has its address without DHCP"));
    scene.perform(set + " options.router=10.0.1.2");
    fails("has the address 10.0.1.2, which DHCP names as the gateway of vm1", "vm1", "vm2");
    fails("has the address 10.0.1.2, which DHCP names as the gateway of vm1", "vm2", "vm1");
    scene.perform(
        set + " options.router=10.0.1.2 options.classless_static_route={10.0.2.0/24,10.0.1.1}");
    assertFalse(trace(0, "vm1", "vm2").contains(assumed));
    scene.perform(
        "row Acl switches=blue name=mute direction=from-lport priority=9 match=udp action=drop");
    fails(
        "vm1 does not get its address: the DHCP request is dropped on hv1 by ACL mute",
        "vm1",
        "vm2");
  }

  @Test
  void twoSubnetsOfASwitchNeedTheRouter() throws Exception {
    scene.perform("set LogicalRouterPort r1-blue networks=10.0.1.1/24 networks=10.0.3.1/24");
    scene.perform("port vm3 on blue at hv2 addresses \"0a:03 10.0.3.10\"");
    assertTrue(trace(0, "vm1", "vm3").contains("router r1"));
    scene.perform(
        "row LogicalRouterPolicy logical_router=r1 priority=5 match=ip4.src==10.0.3.0/24 action=drop");
    fails("the reply is dropped on hv2 by a policy of router r1", "vm1", "vm3");
  }

  @Test
  void repliesFromOutsideNeedAWayBack() throws Exception {
    Stream.of(
            "switch pub",
            "row LogicalSwitchPort name=ln logical_switch=pub type=localnet addresses=unknown options.network_name=phys",
            "bind ln at hv1",
            "row LogicalRouterPort name=r1-pub logical_router=r1 mac=0e:05 networks=198.51.100.1/24",
            link("pub", "r1"),
            "row GatewayChassis name=g router_ports=r1-pub chassis_name=hv1 priority=1",
            "row StaticMacBinding logical_port=r1-pub ip=198.51.100.9 mac=0c:09")
        .forEach(scene::perform);
    fails(
        "but replies return only if that network has a route to 10.0.1.10", "vm1", "198.51.100.9");
    scene.perform("row Nat routers=r1 type=snat external_ip=198.51.100.1 logical_ip=10.0.1.0/24");
    assertTrue(trace(0, "vm1", "198.51.100.9").contains("assumed: 198.51.100.9 answers"));

    scene.perform("port vm3 on blue at hv1 addresses \"0a:03 10.0.1.30\"");
    scene.perform("row Nat routers=r1 type=dnat external_ip=198.51.100.3 logical_ip=10.0.1.30");
    trace(0, "vm1", "198.51.100.3");
    scene.perform("delete Nat type=snat");
    fails("the reply comes from 10.0.1.30 instead of 198.51.100.3", "vm1", "198.51.100.3");
  }

  @Test
  void unboundPortsAreTracedAsIfTheyWereBound() throws Exception {
    scene.perform(ROUTE_BACK);
    fails("iface-id vm9; if vm9 is on hv1: vm9 reaches vm2 (10.0.2.10, ping)", "vm9", "vm2");
    var packet = "eth 0a:09 > 0e:01 ip 10.0.1.90 > 10.0.2.10 tcp 50000 > 443";
    scene.perform("unbind vm2");
    var text = trace(0, "vm9", "--packet", packet);
    assertTrue(text.startsWith("the packet is delivered once its ports are bound\n"), text);
    assertTrue(text.contains("assumed: vm9 is on hv1\n  assumed: vm2 is on hv1\n"), text);
    Stream.of("delete host hv1", "delete host hv2").forEach(scene::perform);
    assertTrue(trace(0, "vm9", "--packet", packet).contains("any-host: delivered to vm2"));
  }

  @Test
  void verbosePrintsTheFlowsOfEachStep() throws Exception {
    scene.perform(ROUTE_BACK);
    var brief = trace(0, "vm1", "vm2").lines().toList();
    var verbose = trace(0, "vm1", "vm2", "--verbose").lines().toList();
    assertEquals(brief, verbose.stream().filter(line -> !line.startsWith("      ")).toList());
    int at = verbose.indexOf("  hv1: switch blue");
    assertTrue(verbose.get(at + 1).startsWith("      PHYSICAL_IN "), verbose.get(at + 1));
    at = verbose.indexOf("  hv1: router r1");
    assertTrue(verbose.get(at + 1).startsWith("      ROUTER_IN_"), verbose.get(at + 1));
  }

  @Test
  void jsonHasTheHostsTheFlowsAndTheRules() throws Exception {
    scene.perform(ROUTE_BACK);
    scene.perform(
        "row Acl switches=green name=web direction=to-lport priority=9 match=tcp action=allow-related");
    var answer =
        JsonParser.parseString(trace(0, "vm1", "vm2", "tcp", "443", "--json")).getAsJsonObject();
    assertTrue(answer.get("works").getAsBoolean());
    assertTrue(answer.get("verdict").getAsString().startsWith("vm1 reaches vm2 "));
    assertEquals(List.of("hv1", "hv2"), texts(answer.get("hosts")));
    assertEquals(List.of("hv2", "hv1"), texts(answer.get("reply_hosts")));
    var rules = new ArrayList<String>();
    for (var step : answer.getAsJsonArray("path")) {
      var object = step.getAsJsonObject();
      assertFalse(object.getAsJsonArray("flows").isEmpty(), step::toString);
      if (object.has("row")) {
        rules.add(object.getAsJsonObject("row").get("kind").getAsString());
      }
    }
    // One step for the packet, and one for its reply.
    assertEquals(List.of("Acl", "Acl"), rules);
    assertTrue(texts(answer.get("steps")).contains("the reply:"));
  }

  @Test
  void anyPacketIsDescribedInWords() throws Exception {
    scene.perform(
        "row Acl switches=green name=web-in direction=to-lport priority=9 match=tcp action=drop");
    var packet = "eth 0a:01 > 0e:01 ip 10.0.1.10 > 10.0.2.10 tcp 50000 > 443";
    var lines = trace(1, "vm1", "--packet", packet).lines().toList();
    assertEquals("the packet is dropped on hv2 by ACL web-in (priority 9)", lines.get(0));
    assertEquals("  hv1: switch blue", lines.get(1));
    assertTrue(
        lines.contains("  hv2: access rule web-in (drop, to-lport, tier 0, priority 9)"),
        lines::toString);
  }

  private static List<String> texts(JsonElement array) {
    return StreamSupport.stream(array.getAsJsonArray().spliterator(), false)
        .map(JsonElement::getAsString)
        .toList();
  }
}
