package io.heddle.feature.limits;

import static io.heddle.compiler.TestNetwork.bind;
import static io.heddle.compiler.TestNetwork.port;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.compiler.LargeNetworks;
import io.heddle.compiler.TestNetwork;
import io.heddle.feature.l2.Floods;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.pipeline.Bounds;
import io.heddle.model.Depth;
import io.heddle.model.Thorough;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.StaticMacBinding;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Networks that exceed the limits of Open vSwitch have a problem, and others do not. */
@Order(1)
@Thorough
class ExceededLimitsTest {
  private static final Packet BROADCAST = Packet.parse("eth 0a:77 > broadcast");
  private static final String TO_B =
      "eth 0a:01 > 0e:00:00:00:03:e8 ip 10.1.0.10 > 10.2.0.10 ttl 255 udp 1 > 2";

  /** The hosts besides hv0 that deliver the frames which they receive. */
  private static final int RECEIVERS = 2;

  /** A quick run has just enough hosts for several batches of copies. */
  private static final int MANY_HOSTS = Depth.choose(2 * Floods.TUNNEL_BATCH + 1, 1_000);

  /** By snapshot: a large network takes long to prepare. */
  private final IdentityHashMap<Snapshot, TracedNetwork> fabrics = new IdentityHashMap<>();

  private static TestNetwork world(List<Operation> rows) {
    var world = new TestNetwork();
    world.commit(Edit.observation(rows));
    return world;
  }

  private static List<Problem> problems(TestNetwork world) {
    return world.network().problems().stream().filter(p -> !p.message().contains("IPv6")).toList();
  }

  /** Only the first hosts have flows, because those of a thousand take long to prepare. */
  private Trace send(TestNetwork world, int ofport, Packet packet) {
    var network = world.network();
    var fabric =
        fabrics.computeIfAbsent(
            world.snapshot(),
            snapshot ->
                TracedNetwork.of(
                    snapshot,
                    chassis ->
                        snapshot.get(Chassis.class, chassis).orElseThrow().getChassisKey()
                                > 1 + RECEIVERS
                            ? List.of()
                            : network.plan(chassis).toList()));
    var hv0 = world.uuid(Chassis.class, "hv0");
    return Tracer.trace(fabric, LearnedState.NOTHING, hv0, ofport, packet);
  }

  /** Asserts that a flood has reached that many ports of hv0, and that many other hosts once. */
  private static void assertReached(int ports, int hosts, Trace trace) {
    assertEquals(1 + hosts, trace.hops().size());
    assertEquals(1 + hosts, trace.hops().stream().map(hop -> hop.host().name()).distinct().count());
    assertEquals(ports + RECEIVERS, trace.deliveries().size());
  }

  private static long copies(TestNetwork world, String chassis, Table table) {
    UUID uuid = world.uuid(Chassis.class, chassis);
    return world
        .network()
        .plan(uuid)
        .flatMap(unit -> unit.flows().stream())
        .filter(flow -> flow.table() == table)
        .mapToLong(flow -> flow.actions().size())
        .max()
        .orElseThrow();
  }

  @Test
  void theLargestFloodFitsAfterTheLongestPath() {
    assertTrue(Floods.lookUps(RouterPaths.STEPS, Floods.SWITCHES) <= Bounds.LOOKUPS);
    int filters = Floods.FILTER_BATCH * Floods.FILTER_LOOKUPS - Floods.PORTS;
    assertTrue(Floods.lookUps(RouterPaths.STEPS) + filters <= Bounds.LOOKUPS);
    assertTrue(Floods.lookUps(0, Floods.SWITCHES) + filters <= Bounds.LOOKUPS);
    assertTrue(Floods.bytes(RouterPaths.STEPS) <= Bounds.ACTION_BYTES);
    int copies = Math.max(Floods.CHASSIS, Floods.PORTS) * Floods.COPY_BYTES;
    assertTrue(copies < Bounds.FLOW_BYTES - 1_000, "the match and what else there is");
    assertTrue(
        Floods.bytes(RouterPaths.STEPS) + (Floods.GROUP_CHASSIS - Floods.TUNNEL_BATCH) * 84
            <= Bounds.ACTION_BYTES);
  }

  @Test
  void aFloodCostsALookUpForEachChassisAndForEachPortHere() {
    var world = world(LargeNetworks.crowd(Floods.TUNNEL_BATCH, Floods.PORTS));
    assertEquals(List.of(), problems(world));
    for (var packet :
        List.of(BROADCAST, Packet.parse("eth 0a:77 > 0a:88 ip 10.0.0.1 > 10.0.0.2 udp 1 > 2"))) {
      var trace = send(world, 1, packet);
      assertReached(Floods.PORTS - 1, Floods.TUNNEL_BATCH - 1, trace);
      int cost = trace.hops().get(0).effort().lookUps();
      assertTrue(
          cost <= Floods.lookUps(0) && cost > Floods.lookUps(0) - Floods.SWITCH_LOOKUPS,
          "costs " + cost);
    }
  }

  /** Whether a port wants the frame or not costs no further look-up. */
  @Test
  void aFloodCostsTheSameToPortsWithPortSecurity() {
    int ports = Depth.choose(100, Floods.PORTS);
    var world = world(LargeNetworks.crowd(1, ports));
    var secured = new ArrayList<Operation>();
    for (int p = 1; p < ports; p++) {
      var security = LogicalSwitchPort.newBuilder().addPortSecurity(TestNetwork.address(p)).build();
      var port = world.uuid(LogicalSwitchPort.class, "p" + p);
      secured.add(Edit.update(port, security, "port_security"));
    }
    world.commit(secured.toArray(Operation[]::new));
    var unknown = Packet.parse("eth 0a:77 > 0a:88 ip 10.0.0.1 > 10.0.0.2 udp 1 > 2");
    assertEquals(List.of(), send(world, 1, unknown).deliveries());
    assertEquals(ports - 1, send(world, 1, BROADCAST).deliveries().size());
    for (var packet : List.of(unknown, BROADCAST)) {
      int cost = send(world, 1, packet).hops().get(0).effort().lookUps();
      assertTrue(cost <= ports + Floods.SWITCH_LOOKUPS, "costs " + cost);
    }
  }

  /** Each port costs more look-ups, so the copies are made in batches. */
  @Test
  void aFloodThroughRulesReachesAllPortsOfManyHosts() {
    int ports = Depth.choose(2 * Floods.FILTER_BATCH + 1, Floods.PORTS);
    var world = world(LargeNetworks.crowd(MANY_HOSTS, ports));
    world.commit(
        Edit.put(
            Acl.newBuilder()
                .addSwitches("s")
                .setDirection("to-lport")
                .setTier(3)
                .setMatch("inport == \"p1\" && udp")
                .setAction("allow-related")
                .build()));
    var trace = send(world, 1, BROADCAST);
    assertReached(ports - 1, MANY_HOSTS - 1, trace);
    assertEquals(List.of(), problems(world));

    world.observe(port("known", "s", "0a:00:00:00:00:09 10.0.0.9"), bind("known", "hv7", 2));
    var request = "eth 0a:77 > broadcast arp request who-has %s tell 10.0.0.1";
    var answered = send(world, 1, Packet.parse(request.formatted("10.0.0.9")));
    assertEquals(1, answered.hops().size(), "the request for a known address stays on its host");
    assertEquals(List.of(1), answered.deliveries().stream().map(Trace.Delivery::ofport).toList());
    var unknown = send(world, 1, Packet.parse(request.formatted("10.0.0.8")));
    assertReached(ports - 1, MANY_HOSTS - 1, unknown);
  }

  @Test
  void linkedSwitchesWithRulesFloodInBatches() {
    var world = world(LargeNetworks.linked(5, 150));
    var rule = Acl.newBuilder().setDirection("to-lport").setMatch("udp").setAction("allow-related");
    IntStream.rangeClosed(0, 5).forEach(s -> rule.addSwitches("s" + s));
    world.commit(Edit.put(rule.build()));
    assertEquals(List.of(), problems(world));
    assertEquals(6 * 150 - 1, send(world, 1, BROADCAST).deliveries().size());
  }

  @Test
  void aSwitchOnTooManyChassisHasAProblem() {
    var world = world(LargeNetworks.crowd(Floods.CHASSIS, 1));
    assertEquals(List.of(), problems(world));
    world.commit(
        Edit.observation(
            Stream.concat(
                    TestNetwork.chassis("more", 9_999, "geneve").stream(),
                    List.of(port("more", "s", "unknown"), bind("more", "more", 1)).stream())
                .toList()));
    var problem = problems(world).get(0);
    assertEquals(
        new Problem(
            Impact.DEGRADED,
            "LogicalSwitch",
            "s",
            "has ports on 1025 chassis; flooded frames reach only the first 1024, by"
                + " chassis_key; split the switch"),
        problem);

    assertReached(0, Floods.CHASSIS - 1, send(world, 1, BROADCAST));
  }

  @Test
  void aSwitchWithTooManyPortsOnOneChassisHasAProblem() {
    var world = world(LargeNetworks.crowd(2, Floods.PORTS));
    assertEquals(List.of(), problems(world));
    world.observe(port("more", "s", "unknown"), bind("more", "hv0", 9_999));
    assertEquals(
        List.of(
            new Problem(
                Impact.DEGRADED,
                "LogicalSwitch",
                "s",
                "has 1025 ports on hv0; flooded frames reach only the first 1024 there,"
                    + " by tunnel_key; move VMs")),
        problems(world));
    assertEquals(Floods.PORTS, copies(world, "hv0", Table.DELIVER));
    assertEquals(Floods.PORTS, send(world, 1, BROADCAST).deliveries().size());
  }

  @Test
  void routersDoNotAddToTheCostOfAFlood() {
    int ports = Depth.choose(50, 500);
    var rows = LargeNetworks.crowd(2, ports);
    var without = send(world(rows), 1, BROADCAST).hops().get(0).effort();
    rows.addAll(LargeNetworks.routersIn("s", Depth.choose(70, 300)));
    var world = world(rows);
    assertEquals(List.of(), problems(world));
    var trace = send(world, 1, BROADCAST);
    assertEquals(ports, trace.deliveries().size());
    assertEquals(without, trace.hops().get(0).effort());
  }

  @Test
  void aPacketPassesAsManyRoutersAsTheDepthHas() {
    for (boolean linked : List.of(true, false)) {
      var world = world(LargeNetworks.chain(RouterPaths.STEPS, linked));
      assertEquals(List.of(), problems(world));
      var trace = send(world, 1, Packet.parse(TO_B));
      assertEquals(1, trace.deliveries().size(), trace.drops().toString());
      var effort = trace.hops().get(0).effort();
      assertEquals(RouterPaths.STEPS, effort.depth());
      int most = Floods.SWITCH_LOOKUPS + RouterPaths.STEPS * Floods.ROUTER_LOOKUPS;
      assertTrue(effort.lookUps() <= most, () -> "costs " + effort);
    }
  }

  @Test
  void oneRouterMoreIsAProblemAndDropped() {
    for (boolean linked : List.of(true, false)) {
      var world = world(LargeNetworks.chain(RouterPaths.STEPS + 1, linked));
      assertEquals(1, problems(world).size(), problems(world).toString());
      var told = problems(world).get(0);
      var ends = List.of("r0", "r63");
      assertTrue(ends.contains(told.name()), told.toString());
      var other = ends.get(1 - ends.indexOf(told.name()));
      var why =
          " to here may pass 64 routers and links, but is dropped after 63;" + " shorten the path";
      assertEquals(new Problem("LogicalRouter", told.name(), "a packet from " + other + why), told);
      var drops = send(world, 1, Packet.parse(TO_B)).drops();
      assertTrue(drops.get(0).why().contains("64 routers"), drops.toString());
    }
  }

  @Test
  void linuxLimitsTheLengthChecks() {
    for (boolean linked : List.of(true, false)) {
      for (int more = 0; more <= 1; more++) {
        var world = world(LargeNetworks.chain(RouterPaths.CHECKS / 2 + more, linked));
        assertEquals(List.of(), problems(world));
        var linux = Chassis.newBuilder().putDatapathCapabilities("nd_ext", "false").build();
        var hv0 = world.uuid(Chassis.class, "hv0");
        world.observe(Edit.update(hv0, linux, "datapath_capabilities"));
        var told = problems(world).stream().map(Problem::message).toList();
        assertEquals(more, told.size(), told.toString());
        var why =
            "to here may pass 16 ports with gateway_mtu; newer Linux kernels drop it after 14;"
                + " set it on fewer ports";
        assertTrue(told.stream().allMatch(message -> message.endsWith(why)), told.toString());
      }
    }
  }

  @Test
  void aFloodFitsAtTheEndOfAChain() {
    var rows = LargeNetworks.chain(RouterPaths.STEPS, false);
    rows.add(port("u0", "last", "unknown"));
    rows.add(bind("u0", "hv0", 3));
    rows.add(
        Edit.put(
            StaticMacBinding.newBuilder()
                .setLogicalPort("r62-last")
                .setIp("10.2.0.99")
                .setMac("0a:00:00:00:00:99")
                .build()));
    int hosts = Depth.choose(MANY_HOSTS, Floods.CHASSIS);
    for (int c = 1; c < hosts; c++) {
      rows.addAll(TestNetwork.chassis("hv" + c, c, "geneve"));
      rows.add(port("u" + c, "last", "unknown"));
      rows.add(bind("u" + c, "hv" + c, 1));
    }
    var world = world(rows);
    assertEquals(List.of(), problems(world));
    var trace = send(world, 1, Packet.parse(TO_B.replace("10.2.0.10", "10.2.0.99")));
    assertReached(1, hosts - 1, trace);
    int cost = trace.hops().get(0).effort().lookUps();
    int most = Floods.lookUps(RouterPaths.STEPS) - Floods.PORTS;
    assertTrue(cost <= most, "costs " + cost + ", not up to " + most);
  }

  @Test
  void aRoutingLoopEndsAtTheDepthLimit() {
    var rows = new ArrayList<>(LargeNetworks.chain(3, false));
    rows.add(LargeNetworks.loop(3));
    var world = world(rows);
    assertEquals(List.of(), problems(world));
    var drops = send(world, 1, Packet.parse(TO_B)).drops();
    assertTrue(drops.get(0).why().contains("64 routers"), drops.toString());
    var short64 = Packet.parse(TO_B.replace("ttl 255", "ttl 60"));
    assertEquals(1, send(world, 1, short64).handovers().size(), "its TTL ends before the depth");
    var others = Packet.parse(TO_B.replace("10.2.0.10 ttl", "10.2.0.1 ttl"));
    assertEquals(List.of(), send(world, 1, others).drops());
  }

  @Test
  void linksBetweenSwitchesCostAsMuchAsRouters() {
    var world = world(LargeNetworks.linked(RouterPaths.STEPS, 1));
    assertEquals(List.of(), problems(world));
    var trace = send(world, 1, BROADCAST);
    assertEquals(RouterPaths.STEPS, trace.deliveries().size(), trace.drops().toString());
    var effort = trace.hops().get(0).effort();
    assertEquals(RouterPaths.STEPS, effort.depth());
    int most = Floods.lookUps(0, RouterPaths.STEPS + 1) - Floods.TUNNEL_BATCH - Floods.PORTS;
    assertTrue(effort.lookUps() <= most + RouterPaths.STEPS, () -> "costs " + effort);

    var longer = world(LargeNetworks.linked(RouterPaths.STEPS + 1, 1));
    var told = problems(longer).stream().filter(p -> p.kind().equals("LogicalSwitchPort")).toList();
    assertEquals(1, told.size(), told.toString());
    var why =
        " to here may pass 64 routers and links, but is dropped after 63;" + " shorten the path";
    assertTrue(told.get(0).message().endsWith(why), told.toString());
    assertTrue(send(longer, 1, BROADCAST).deliveries().isEmpty(), "Open vSwitch drops all copies");
  }

  @Test
  void linkedSwitchesShareWhatAFloodMayCost() {
    int each = Floods.PORTS / 3;
    assertEquals(List.of(), problems(world(LargeNetworks.linked(2, each))));
    var world = world(LargeNetworks.linked(2, each + 10));
    var told = problems(world).stream().map(Problem::message).distinct().toList();
    assertEquals(
        List.of(
            "has, together with the switches linked to it, %d ports on hv0;"
                    .formatted(3 * each + 30)
                + " flooded frames reach only the first %d there, by tunnel_key; move VMs"
                    .formatted(each)),
        told);
    assertEquals(3L * each - 1, send(world, 1, BROADCAST).deliveries().size());
  }
}
