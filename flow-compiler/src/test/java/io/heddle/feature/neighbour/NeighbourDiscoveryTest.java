package io.heddle.feature.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.ErrorReplies;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.RoutedHost;
import io.heddle.framework.topology.Presence;
import io.heddle.model.Depth;
import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Mirror;
import io.heddle.v1.Nat;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.StaticRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a real store and a real clock. The test acts as the switch. */
class NeighbourDiscoveryTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final RoutedHost host = new RoutedHost();
  private final MemoryStore store = host.store();
  private final UUID chassis = host.chassis();
  private final Problems problems = new Problems();
  private final Progress progress = new Progress();
  private final BlockingQueue<Injection> injected = new LinkedBlockingQueue<>();
  private Ownership ownership = Ownership.sole("m1", 1);
  private PacketInDispatcher neighbours;
  private PacketInDispatcher punted;

  NeighbourDiscoveryTest() {
    begin();
  }

  private void begin() {
    neighbours = member(MemberMessenger.NONE);
    punted = neighbours;
    punted.connected(chassis, injected::add);
  }

  @AfterEach
  void end() {
    neighbours.close();
  }

  /** Punts a packet to an unknown address as for VXLAN, which does not transmit the input port. */
  private void want(String ip) {
    host.punt(
        punted,
        Punt.RESOLVE_IPV4,
        "eth 0e:01 > 0a:fe:00:00:00:00 ip 10.9.9.9 > " + ip + " icmp echo",
        Map.of(
            Field.DATAPATH,
            Bits.of(RoutedHost.SWITCH),
            Field.NEXTHOP_IPV4,
            Packet.parse("eth 0a:01 > 0a:02 ip 1.1.1.1 > " + ip + " icmp echo")
                .get(Field.IPV4_DST)
                .orElseThrow()),
        injected::add);
  }

  private void answer(String ip, String mac) {
    host.heardByRouter(
        punted,
        Punt.NEIGHBOUR_HEARD_ARP,
        "eth " + mac + " > 0e:01 arp reply " + ip + " is-at " + mac + " to 10.0.0.1",
        injected::add);
  }

  private Injection injection() {
    time.eventually("a packet is sent", () -> !injected.isEmpty());
    return injected.remove();
  }

  private String next() {
    var injection = injection();
    return injection.table() + " " + injection.packet();
  }

  private static String text(Table table, String packet) {
    return table + " " + Packet.parse(packet);
  }

  private List<MacBinding> rows() {
    return store.snapshot().rows(MacBinding.class).values().stream()
        .map(row -> row.as(MacBinding.class))
        .toList();
  }

  private void threshold(String seconds) {
    var options = Map.of("mac_binding_age_threshold", seconds);
    var router = LogicalRouter.newBuilder().putAllOptions(options).build();
    var uuid = store.snapshot().rows(LogicalRouter.class).keySet().iterator().next();
    host.commit(Edit.update(uuid, router, "options"));
  }

  private void learned(String port) {
    host.commit(
        Edit.put(
            MacBinding.newBuilder()
                .setLogicalPort(port)
                .setIp("10.0.0.99")
                .setMac("0c:00:00:00:00:99")
                .build()));
  }

  private static final String AGAIN =
      "eth 0e:01 > 0c:99 arp request who-has 10.0.0.99 tell 10.0.0.1";
  private static final String QUESTION =
      "eth 0e:01 > broadcast arp request who-has 10.0.0.99 tell 10.0.0.1";

  @Test
  void mirrorsOfTheLinkGetAPacketThatHasWaited() {
    var link = store.snapshot().rowByName(LogicalSwitchPort.class, "s1-r1").orElseThrow().uuid();
    var mirrored = LogicalSwitchPort.newBuilder().addMirrorRules("m").build();
    var mirror = Mirror.newBuilder().setName("m").setType("lport").setFilter("both").setSink("vm");
    host.commit(Edit.put(mirror.build()), Edit.update(link, mirrored, "mirror_rules"));
    want("10.0.0.99");
    assertEquals(Packet.parse(QUESTION), injection().packet());
    answer("10.0.0.99", "0c:99");
    var packet = "eth 0e:01 > 0c:99 ip 10.9.9.9 > 10.0.0.99 icmp echo";
    assertEquals(text(Table.MIRROR_SENT, packet), next());
    assertEquals(text(Table.SWITCH_IN_CLASSIFY, packet), next());
  }

  @Test
  void aReplyIsWrittenAndReleasesThePacket() throws Exception {
    want("10.0.0.99");
    var question = injection();
    assertEquals(Packet.parse(QUESTION), question.packet());
    var router = store.snapshot().index(LogicalSwitchPort.class, "name", "s1-r1").iterator().next();
    int port = store.snapshot().get(LogicalSwitchPort.class, router).orElseThrow().getTunnelKey();
    assertEquals(
        Map.of(Field.DATAPATH, Bits.of(RoutedHost.SWITCH), Field.INPORT, Bits.of(port)),
        question.registers());
    answer("10.0.0.99", "0c:99");
    assertEquals(
        text(Table.SWITCH_IN_CLASSIFY, "eth 0e:01 > 0c:99 ip 10.9.9.9 > 10.0.0.99 icmp echo"),
        next());
    time.eventually("the row", () -> rows().size() == 1);
    var expected =
        MacBinding.newBuilder()
            .setLogicalPort("r1-s1")
            .setIp("10.0.0.99")
            .setMac("0c:00:00:00:00:99")
            .build();
    assertEquals(List.of(expected), rows());
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.101, 0e:00:00:00:01:01", "10.0.0.200, 0e:00:00:00:02:00"})
  void amongManyRoutersAForgedReplyForAnotherRouterIsIgnored(String ip, String mac) {
    for (int n = 1; n <= Presence.KNOWN_ROUTERS; n++) {
      addRouter(n);
    }
    addFloatingIp("");
    want(ip);
    injection();
    answer(ip, "0c:66");
    answer(ip, mac);
    assertEquals(
        text(
            Table.SWITCH_IN_CLASSIFY, "eth 0e:01 > " + mac + " ip 10.9.9.9 > " + ip + " icmp echo"),
        next());
    time.runFor(Duration.ofSeconds(5));
    answer(ip, "0c:66");
    time.runFor(Duration.ofSeconds(5));
    assertEquals(List.of(mac), rows().stream().map(MacBinding::getMac).toList());
  }

  private void addFloatingIp(String portType) {
    host.commit(
        Edit.put(LogicalSwitch.newBuilder().setName("inside").build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("floating")
                .setLogicalSwitch("inside")
                .setType(portType)
                .build()),
        Edit.put(
            Nat.newBuilder()
                .addRouters("other1")
                .setType("dnat_and_snat")
                .setExternalIp("10.0.0.200")
                .setExternalMac("0e:00:00:00:02:00")
                .setLogicalIp("10.1.0.2")
                .setLogicalPort("floating")
                .build()));
  }

  /** A routed provider network carries no reply of the router. */
  @ParameterizedTest
  @CsvSource({
    "10.0.0.101, '', 0e:00:00:00:01:01",
    "10.0.0.200, '', 0e:00:00:00:02:00",
    "10.0.0.200, external, 0e:00:00:00:01:01"
  })
  void amongManyRoutersTheRowsResolveAnotherRouter(String ip, String portType, String mac) {
    for (int n = 1; n <= Presence.KNOWN_ROUTERS; n++) {
      addRouter(n);
    }
    addFloatingIp(portType);
    want(ip);
    injection();
    assertEquals(
        text(
            Table.SWITCH_IN_CLASSIFY, "eth 0e:01 > " + mac + " ip 10.9.9.9 > " + ip + " icmp echo"),
        next());
    time.runFor(Duration.ofMinutes(1));
    assertEquals(List.of(mac), rows().stream().map(MacBinding::getMac).toList());
  }

  @Test
  void amongManyRoutersANewVipEndsAForgedBinding() {
    for (int n = 1; n <= Presence.KNOWN_ROUTERS; n++) {
      addRouter(n);
    }
    learned("r1-s1");
    time.runFor(Duration.ofSeconds(5));
    assertEquals(1, rows().size());
    var other = store.snapshot().index(LogicalRouter.class, "name", "other1").iterator().next();
    host.commit(
        Edit.put(LoadBalancer.newBuilder().setName("web").putVips("10.0.0.99", "10.1.0.2").build()),
        Edit.update(
            other, LogicalRouter.newBuilder().addLoadBalancer("web").build(), "load_balancer"));
    time.eventually("the row is deleted", () -> rows().isEmpty());
    want("10.0.0.99");
    answer("10.0.0.99", "0c:99");
    time.runFor(Duration.ofSeconds(1));
    assertEquals(List.of("0e:00:00:00:01:01"), rows().stream().map(MacBinding::getMac).toList());
  }

  private void addRouter(int n) {
    var name = "other" + n;
    host.commit(
        Edit.put(LogicalRouter.newBuilder().setName(name).build()),
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName(name + "-s1")
                .setLogicalRouter(name)
                .setMac("0e:00:00:00:01:%02x".formatted(n))
                .addNetworks("10.0.0." + (100 + n) + "/24")
                .build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("s1-" + name)
                .setLogicalSwitch("s1")
                .setType("router")
                .addAddresses("router")
                .putOptions("router-port", name + "-s1")
                .build()));
  }

  @Test
  void reportsAnUnreachableNeighbour() throws Exception {
    want("10.0.0.99");
    for (int i = 0; i < NeighbourLimits.QUESTIONS; i++) {
      assertEquals(text(Table.SWITCH_IN_LOOKUP, QUESTION), next());
    }
    var error = injection();
    assertEquals(ErrorReplies.ROUTING, error.stage());
    assertEquals(Bits.of(RoutedHost.ROUTER), error.registers().get(Field.DATAPATH));
    assertTrue(error.packet().toString().contains("ip 10.0.0.1 > 10.9.9.9"), error::toString);
    assertTrue(error.packet().toString().contains("icmp type 3 code 1"), error::toString);
  }

  @Test
  void resolvesAnIpv6NextHopForAnIpv4Packet() throws Exception {
    var nexthop =
        Map.of(
            Field.DATAPATH,
            Bits.of(RoutedHost.SWITCH),
            Field.NEXTHOP_IPV6,
            new Bits(0xfe80L << 48, 0x99));
    host.punt(
        punted,
        Punt.RESOLVE_IPV6,
        "eth 0e:01 > 0a:ff:00:00:00:01 ip 10.9.9.9 > 203.0.113.9 icmp echo",
        nexthop,
        injected::add);
    for (int i = 0; i < NeighbourLimits.QUESTIONS; i++) {
      var question = next();
      assertTrue(question.contains("icmp solicit fe80::99"), question);
    }
    var error = injection().packet().toString();
    assertTrue(
        error.contains("ip 10.0.0.1 > 10.9.9.9") && error.contains("icmp type 3 code 1"), error);
  }

  @Test
  void resolvesMonitoredNextHopsWithoutAPacket() throws Exception {
    host.commit(
        Edit.put(NbGlobal.newBuilder().putOptions(MonitoredNextHops.OPTION, "true").build()),
        Edit.put(
            StaticRoute.newBuilder()
                .setLogicalRouter("r1")
                .setIpPrefix("0.0.0.0/0")
                .setNexthop("10.0.0.99")
                .putOptions("ecmp_symmetric_reply", "true")
                .build()));
    assertEquals(text(Table.SWITCH_IN_LOOKUP, QUESTION), next());
    answer("10.0.0.99", "0c:99");
    time.eventually("the row", () -> rows().size() == 1);
  }

  @Test
  void completesNeighbourAdvertisements() throws Exception {
    var made =
        Packet.parse(
            "eth 0e:01 > 0a:01 ip6 fd00::ffff > fd00::1 icmp advertise fd00::ffff flags 0x0 bare");
    var registers =
        Map.of(
            Field.DATAPATH, Bits.of(9), Field.INPORT, Bits.of(5), Field.OWNER, Bits.of(1L << 31));
    var why = new Action.Punt(Punt.NEIGHBOUR_ADVERTISEMENT);
    punted.punted(chassis, new PuntedPacket(why, made, registers), injected::add);
    var answer = injection();
    assertEquals(
        Packet.parse(
            "eth 0e:01 > 0a:01 ip6 fd00::ffff > fd00::1 icmp advertise fd00::ffff flags 0xe0"),
        answer.packet());
    assertEquals(Table.LOCATE, answer.table());
    assertEquals(Map.of(Field.DATAPATH, Bits.of(9), Field.OUTPORT, Bits.of(5)), answer.registers());
  }

  @Test
  void repeatedRepliesCauseNoCommits() throws Exception {
    long before = store.snapshot().revision();
    for (int i = 0; i < Depth.choose(5_000, 50_000); i++) {
      answer("10.0.0." + (1 + i % 250), "0c:99");
    }
    want("10.0.0.99");
    assertEquals(text(Table.SWITCH_IN_LOOKUP, QUESTION), next());
    answer("10.0.0.99", "0c:99");
    time.eventually("the one that was asked", () -> rows().size() == 1);
    assertEquals(before + 1, store.snapshot().revision());
  }

  @Test
  void keepsNeighboursWhileNoSwitchIsConnected() throws Exception {
    neighbours.close();
    threshold("1");
    learned("r1-s1");
    try (var alone = member(MemberMessenger.NONE)) {
      Injector gone = injected::add;
      alone.connected(chassis, gone);
      alone.disconnected(chassis, gone);
      time.runFor(Duration.ofSeconds(8));
      assertEquals(1, rows().size());
      assertEquals(List.of(), List.copyOf(injected));
    }
  }

  @Test
  void verifiesOldNeighboursAndDropsLostOnes() throws Exception {
    neighbours.close();
    threshold("1");
    learned("r1-s1");
    learned("gone");
    begin();
    time.eventually("what no port has to go", () -> rows().size() == 1);
    assertEquals(text(Table.SWITCH_IN_LOOKUP, AGAIN), next());
    answer("10.0.0.99", "0c:99");
    for (int i = 1; i < NeighbourLimits.QUESTIONS; i++) {
      assertEquals(text(Table.SWITCH_IN_LOOKUP, AGAIN), next());
    }
    assertEquals(text(Table.SWITCH_IN_LOOKUP, QUESTION), next());
    time.eventually("the row to go", () -> rows().isEmpty());
  }

  @Test
  void findsAnAddressThatMovedDuringADisconnection() throws Exception {
    neighbours.close();
    learned("r1-s1");
    begin();
    for (int i = 1; i < NeighbourLimits.QUESTIONS; i++) {
      assertEquals(text(Table.SWITCH_IN_LOOKUP, AGAIN), next());
    }
    assertEquals(text(Table.SWITCH_IN_LOOKUP, QUESTION), next());
    answer("10.0.0.99", "0c:98");
    time.eventually("the new MAC", () -> rows().get(0).getMac().equals("0c:00:00:00:00:98"));
  }

  @Test
  void findsAnAddressThatMovedBeforeItsFlowsWereInstalled() throws Exception {
    progress.divided(1, Set.of(), Set.of(chassis), Set.of());
    want("10.0.0.99");
    answer("10.0.0.99", "0c:99");
    time.runFor(Duration.ofSeconds(8));
    assertEquals(2, injected.size(), "the request and the waiting packet");
    injected.clear();

    progress.compiled(store.snapshot().revision());
    progress.installed(chassis, store.snapshot().revision());
    for (int i = 1; i < NeighbourLimits.QUESTIONS; i++) {
      assertEquals(text(Table.SWITCH_IN_LOOKUP, AGAIN), next());
    }
    assertEquals(text(Table.SWITCH_IN_LOOKUP, QUESTION), next());
    answer("10.0.0.99", "0c:98");
    time.eventually("the new MAC", () -> rows().get(0).getMac().equals("0c:00:00:00:00:98"));
  }

  @Test
  void onlyTheGatewayVerifiesNeighbours() throws Exception {
    neighbours.close();
    var gateway = UUID.randomUUID();
    var chosen =
        GatewayChassis.newBuilder().setName("g").setChassisName("hv2").addRouterPorts("r1-s1");
    host.commit(
        Edit.put(gateway, Chassis.newBuilder().setName("hv2").build()), Edit.put(chosen.build()));
    learned("r1-s1");
    neighbours = member(MemberMessenger.NONE);
    var there = new LinkedBlockingQueue<Injection>();
    neighbours.connected(gateway, there::add);
    neighbours.connected(chassis, injected::add);
    time.eventually("the gateway asks", () -> !there.isEmpty());
    assertEquals(List.of(), List.copyOf(injected));

    neighbours.close();
    var remote = Chassis.newBuilder().putOtherConfig(RemoteChassis.KEY, "true").build();
    host.commit(Edit.update(gateway, remote, "other_config"));
    begin();
    time.stays("nothing is sent", Duration.ofSeconds(3), injected::isEmpty);
  }

  /** The physical network would send the router's packets to the chassis that has asked. */
  @Test
  void noOtherChassisAsksForTheGatewayOfAnotherMember() throws Exception {
    neighbours.close();
    var chosen =
        GatewayChassis.newBuilder().setName("g").setChassisName("hv2").addRouterPorts("r1-s1");
    var wire =
        LogicalSwitchPort.newBuilder().setName("wire").setLogicalSwitch("s1").setType("localnet");
    host.commit(
        Edit.put(Chassis.newBuilder().setName("hv2").build()),
        Edit.put(chosen.build()),
        Edit.put(wire.build()));
    learned("r1-s1");
    begin();
    assertEquals(text(Table.SWITCH_IN_LOOKUP, AGAIN), next(), "its own gateway is disconnected");

    neighbours.close();
    injected.clear();
    ownership = Ownership.divided("m1", 1, Map.of("m2", 100));
    begin();
    time.stays("nothing is sent", Duration.ofSeconds(3), injected::isEmpty);
  }

  /**
   * One member's chassis sends the request, and the reply arrives at a chassis of the other member.
   */
  @Test
  void membersForwardRepliesToEachOther() throws Exception {
    neighbours.close();
    var earshot = new LocalMessenger();
    try (var asking = member(earshot.of("m1"));
        var hearing = member(earshot.of("m2"))) {
      punted = asking;
      punted.connected(chassis, injected::add);
      want("10.0.0.99");
      assertEquals(text(Table.SWITCH_IN_LOOKUP, QUESTION), next());
      punted = hearing;
      earshot.of("m3").send(NeighbourDiscovery.SOURCE, new byte[] {1, 2, 3});
      answer("10.0.0.99", "0c:99");
      time.eventually("the row", () -> rows().size() == 1);
      time.eventually("the packet that waited", () -> !injected.isEmpty());
    }
    begin();
  }

  private PacketInDispatcher member(MemberMessenger memberMessenger) {
    var registered = new ArrayList<>(new MacBindings().packetIns());
    registered.addAll(new Solicitations().packetIns());
    return new PacketInDispatcher(
        registered,
        store,
        problems,
        new LossyTunnels(),
        memberMessenger,
        s -> ownership,
        progress,
        (one, other) -> true,
        scheduler);
  }

  @Test
  void deletingARouterPortDeletesItsNeighbours() throws Exception {
    want("10.0.0.99");
    answer("10.0.0.99", "0c:99");
    time.eventually("the row", () -> rows().size() == 1);
    host.commit(Edit.delete(LogicalRouterPort.class, "r1-s1"));
    time.eventually("the row to go", () -> rows().isEmpty());
  }

  private void announce(String ip, String mac) {
    host.punt(
        punted,
        Punt.NEIGHBOUR_ANNOUNCED_ARP,
        "eth %s > broadcast arp request who-has %s tell %s".formatted(mac, ip, ip),
        Map.of(Field.DATAPATH, Bits.of(RoutedHost.SWITCH), Field.INPORT, Bits.of(2)),
        injected::add);
  }

  @Test
  void anAnnouncedMacReplacesTheKnownOne() throws Exception {
    learned("r1-s1");
    announce("10.0.0.99", "0c:98");
    announce("10.0.0.98", "0c:98");
    time.eventually("the new MAC", () -> rows().get(0).getMac().equals("0c:00:00:00:00:98"));
    assertEquals(1, rows().size());
    assertTrue(injected.stream().noneMatch(i -> i.packet().toString().contains("10.0.0.98")));
  }

  @Test
  void retriesFailedWrites() throws Exception {
    store.available(false);
    want("10.0.0.99");
    answer("10.0.0.99", "0c:99");
    time.runFor(NeighbourLimits.TICK.multipliedBy(5));
    assertEquals(List.of(), rows());
    store.available(true);
    time.eventually("the row", () -> rows().size() == 1);
  }
}
