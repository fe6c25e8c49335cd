package io.heddle.feature.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.model.MemoryStore;
import io.heddle.model.Thorough;
import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What gateways send into the physical network when their clocks tick. */
class SharedPortsTest {
  private static final List<String> NETWORK =
      List.of(
          "host hv1 geneve 192.0.2.1",
          "host gw1 geneve 192.0.2.3",
          "host gw2 geneve 192.0.2.4",
          "switch pub",
          "port ln on pub at gw1 addresses unknown",
          "set LogicalSwitchPort ln type=localnet options.network_name=phys",
          "bind ln at gw2",
          "row LogicalRouter name=r");

  private final TestScene scene;
  private final MemoryStore store = new MemoryStore();

  SharedPortsTest() {
    scene = new TestScene(store, TestScene.Witness.NOBODY);
  }

  @BeforeEach
  void connect() {
    NETWORK.forEach(scene::perform);
  }

  /** Adds router ports with two gateways. */
  private void ports(int number) {
    ports(number, Stream.iterate(0, i -> i + 1).map(i -> "r-" + i));
  }

  private void ports(int number, Stream<String> named) {
    var names = named.limit(number).toList();
    var rows = new ArrayList<Operation>();
    var first = GatewayChassis.newBuilder().setName("g1").setChassisName("gw1").setPriority(20);
    var second = GatewayChassis.newBuilder().setName("g2").setChassisName("gw2").setPriority(10);
    for (int i = 0; i < number; i++) {
      var name = names.get(i);
      rows.add(
          Edit.put(
              LogicalRouterPort.newBuilder()
                  .setName(name)
                  .setLogicalRouter("r")
                  .setMac(String.format("0e:00:00:00:%02x:%02x", i >> 8, i & 0xff))
                  .addNetworks("10." + (i >> 8) + "." + (i & 0xff) + ".1/24")
                  .build()));
      rows.add(
          Edit.put(
              LogicalSwitchPort.newBuilder()
                  .setName("to-" + name)
                  .setLogicalSwitch("pub")
                  .setType("router")
                  .putOptions("router-port", name)
                  .build()));
      first.addRouterPorts(name);
      second.addRouterPorts(name);
    }
    rows.add(Edit.put(first.build()));
    rows.add(Edit.put(second.build()));
    store.commit(Edit.observation(rows)).join();
  }

  /** What a gateway sends when its own session sends a heartbeat. */
  private List<String> tick(String gateway) {
    return tick(gateway, LearnedState.NOTHING);
  }

  private List<String> tick(String gateway, LearnedState learned) {
    var kind = Schema.rows().kind(Chassis.class);
    var chassis = scene.snapshot().named(kind, gateway).iterator().next();
    int key = scene.snapshot().get(Chassis.class, chassis).orElseThrow().getChassisKey();
    var heartbeat = Packet.parse("eth 02:01 > 02:02 ip 192.0.2.1 > 192.0.2.2 udp 3784 > 3784");
    return Tracer.trace(scene.fabric(), learned, chassis, WatchPort.packets(key), heartbeat)
        .deliveries()
        .stream()
        .map(TestScene::text)
        .filter(text -> text.contains(" ln: "))
        .toList();
  }

  /**
   * The number of frames that gw2 sends for a copy from gw1, whose session over the link is down.
   */
  private int copies(LearnedState learned) {
    var rows = scene.snapshot();
    var uplink = rows.index(LogicalSwitchPort.class, "name", "ln").iterator().next();
    var registers =
        Map.of(
            Field.DATAPATH,
                Bits.of(
                    rows.rows(LogicalSwitch.class)
                        .values()
                        .iterator()
                        .next()
                        .as(LogicalSwitch.class)
                        .getTunnelKey()),
            Field.OUTPORT,
                Bits.of(rows.get(LogicalSwitchPort.class, uplink).orElseThrow().getTunnelKey()));
    var copy = Packet.parse("eth 0e:00 > 0c:99 ip 10.0.0.1 > 10.0.0.99 udp 1 > 2");
    return Tracer.trace(scene.fabric(), learned, gw2(), Table.TUNNEL_IN, registers, copy)
        .deliveries()
        .size();
  }

  private UUID gw2() {
    return scene.snapshot().index(Chassis.class, "name", "gw2").iterator().next();
  }

  /** What gw2 learns from a heartbeat of gw1 over the physical network. */
  private LearnedState heard() {
    var question =
        Packet.parse(
            "eth 0a:fe:80:00:40:03 > 0a:fe:88:00:60:02 ip 192.0.2.1 > 192.0.2.2 udp 3784 > 3784");
    return Tracer.trace(scene.fabric(), LearnedState.NOTHING, gw2(), 1, question).learned();
  }

  /** What a gateway learns from a tick while its own session is down. */
  private LearnedState started(String gateway) {
    var chassis = scene.snapshot().index(Chassis.class, "name", gateway).iterator().next();
    var down = Map.of(Field.CHASSIS, Bits.ones(Action.FirstLive.WIDTH));
    var heartbeat = Packet.parse("eth 02:01 > 02:02 ip 192.0.2.1 > 192.0.2.2 udp 3784 > 3784");
    return Tracer.trace(
            scene.fabric(), LearnedState.NOTHING, chassis, Table.ANNOUNCE, down, heartbeat)
        .learned();
  }

  /** The number of replies to a question for the first port's address. */
  private int replies(String gateway, LearnedState learned) {
    var chassis = scene.snapshot().index(Chassis.class, "name", gateway).iterator().next();
    var question =
        Packet.parse("eth 0c:99 > broadcast arp request who-has 10.0.0.1 tell 10.0.0.99");
    return (int)
        Tracer.trace(scene.fabric(), learned, chassis, 1, question).deliveries().stream()
            .map(TestScene::text)
            .filter(text -> text.contains(" ln: ") && text.contains("arp reply"))
            .count();
  }

  @Test
  void aStandbyIsSilentWhileItStartsAndThenTakesOverAlone() {
    ports(1);
    assertEquals(1, tick("gw1", started("gw1")).size(), "the first gateway need not wait");
    assertEquals(1, replies("gw1", started("gw1")));

    // For gw2 this looks like sessions that are not up yet.
    scene.perform("fail gw1 switch");
    assertEquals(List.of(), tick("gw2", started("gw2")));
    assertEquals(0, replies("gw2", started("gw2")));
    assertEquals(0, copies(started("gw2")));

    assertEquals(1, tick("gw2").size(), "after the learned flow has expired");
    assertEquals(1, replies("gw2", LearnedState.NOTHING));

    scene.perform("fail gw2 watches");
    assertEquals(0, replies("gw2", LearnedState.NOTHING), "before its own session is up");
  }

  /** What a gateway sends into the physical network for a broadcast from there. */
  private List<String> answers(String gateway, String sender) {
    var chassis = scene.snapshot().index(Chassis.class, "name", gateway).iterator().next();
    var broadcast =
        Packet.parse("eth " + sender + " > broadcast arp request who-has 10.0.0.99 tell 10.0.0.1");
    return Tracer.trace(scene.fabric(), LearnedState.NOTHING, chassis, 1, broadcast)
        .deliveries()
        .stream()
        .map(TestScene::text)
        .map(text -> text.replaceFirst(" arp .*", ""))
        .toList();
  }

  @Test
  void aBorrowerTellsItsBridgesThatAReturnedBroadcastIsItsOwn() {
    ports(1);
    assertEquals(List.of(), answers("gw2", "0e:00"));

    // For gw1 this looks like a session that is not up yet.
    scene.perform("fail gw2 link");
    assertEquals(List.of("gw1 ln: eth 0e:00 > 0e:00"), answers("gw1", "0e:00"));
    assertEquals(List.of(), answers("gw1", "0c:98"));

    scene.perform("fail gw1 tunnels");
    assertEquals(List.of(), answers("gw1", "0e:00"), "when gw2 may have the router");
  }

  /** Whether the packet of a VM on gw2 leaves there after gw1 has said that it is cut off. */
  private boolean replacesCutOffGateway(LearnedState before) {
    var cutOff =
        Packet.parse(
            "eth 0a:fe:84:00:40:03 > 0a:fe:88:00:60:02 ip 192.0.2.1 > 192.0.2.2 udp 3784 > 3784");
    var learned = Tracer.trace(scene.fabric(), before, gw2(), 1, cutOff).learned();
    var packet = Packet.parse("eth 0a:0a > 0e:01 ip 10.9.0.10 > 10.0.0.99 udp 1 > 2");
    return Tracer.trace(scene.fabric(), learned, gw2(), 2, packet).deliveries().stream()
        .map(TestScene::text)
        .anyMatch(text -> text.startsWith("gw2 ln: "));
  }

  /** Gateways that start together are cut off until their first heartbeats return. */
  @Test
  void aStandbyReplacesACutOffGatewayOnlyAfterItsStart() {
    ports(1);
    Stream.of(
            "switch s",
            "port a on s at gw2 addresses \"0a:0a 10.9.0.10\"",
            "row LogicalRouterPort name=r-s logical_router=r mac=0e:01 networks=10.9.0.1/24",
            "row LogicalSwitchPort name=s-r logical_switch=s type=router options.router-port=r-s"
                + " addresses=router",
            "row StaticMacBinding logical_port=r-0 ip=10.0.0.99 mac=0c:99",
            "fail gw1 tunnel gw2")
        .forEach(scene::perform);
    assertTrue(replacesCutOffGateway(LearnedState.NOTHING));
    assertFalse(replacesCutOffGateway(started("gw2")));
  }

  /** The seconds for which gw1 claims its ports after an announcement of gw2. */
  private Set<Integer> claimTimes() {
    return scene.network().chassis().stream()
        .flatMap(scene.network()::plan)
        .flatMap(unit -> unit.flows().stream())
        .flatMap(flow -> flow.actions().stream())
        .flatMap(action -> action instanceof Action.Learn learn ? Stream.of(learn) : Stream.empty())
        .filter(learn -> learn.table() == Table.REPLACED && learn.priority() == 1)
        .map(Action.Learn::ageSeconds)
        .collect(Collectors.toSet());
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2"})
  void aClaimOutlastsThePauseBetweenAnnouncements(int beyondAtOnce, int seconds) {
    ports(PortAnnouncements.AT_ONCE + beyondAtOnce);
    assertEquals(Set.of(seconds), claimTimes());
  }

  @Test
  void aStandbyGatewaySendsNoCopiesWhileItHearsTheActiveOne() {
    ports(1);
    assertEquals(0, copies(LearnedState.NOTHING), "its own session is up");
    var whileUp = heard();
    scene.perform("fail gw1 link");
    assertEquals(1, copies(whileUp), "earlier heartbeats do not delay the failover");
    assertEquals(0, copies(heard()), "the sessions are only starting");
  }

  @Test
  void theFirstGatewayThatWorksAnnouncesThePort() {
    ports(1);
    assertEquals(1, tick("gw1").size());
    assertEquals(List.of(), tick("gw2"));
    scene.perform("fail gw1 switch");
    assertEquals(1, tick("gw2").size());
  }

  /** Hosts may route whatever their provider bridge gets. */
  @Test
  void noRouterForwardsTheFramesOfGateways() {
    ports(1);
    var gw1 = scene.snapshot().index(Chassis.class, "name", "gw1").iterator().next();
    var heartbeat = Packet.parse("eth 02:01 > 02:02 ip 169.254.1.1 > 169.254.1.0 udp 3784 > 3784");
    var asked =
        Tracer.trace(
            scene.fabric(), LearnedState.NOTHING, gw1, WatchPort.linkPackets(3), heartbeat);
    var question = TestScene.text(asked.deliveries().getFirst());
    assertTrue(question.contains(" > 224.0.0.254 "), question);
    assertTrue(tick("gw1").getFirst().contains(" > 224.0.0.254 "));
    var back =
        Tracer.trace(
            scene.fabric(), LearnedState.NOTHING, gw2(), WatchPort.linkPackets(2), heartbeat);
    var source = TestScene.text(back.deliveries().getFirst()).split(" ", -1)[3];
    assertTrue(question.contains(" > " + source), "switches know where it goes: " + question);
  }

  /** Hosts outside send there after a gateway on the kernel's datapath has replied to a probe. */
  @Test
  void theSecondMacAddressOfAPortIsAnnouncedIfItIsUsed() {
    scene.perform("host gw2 geneve 192.0.2.4 without nd_ext");
    ports(1);
    var frames = tick("gw1");
    assertEquals(2, frames.size(), frames.toString());
    assertTrue(frames.get(0).contains("eth 0e:00 > 0a:fe:40:"), frames.toString());
    assertTrue(
        frames.get(1).contains("eth 0e:80:00:00:00:00 > 0a:fe:00:00:00:06"), frames.toString());
    scene.perform("port vm on pub at hv1 addresses 0e:80:00:00:00:00");
    assertEquals(1, tick("gw1").size(), "the VM's address must not move");
  }

  /** Lets both gateways report their session in the network. Their keys are 2 and 3. */
  private void reportSessions() {
    var state = " heard=true vlan=0 network=phys\"";
    scene.perform("set Chassis gw1 \"other_config.heddle-link3=peer=3" + state);
    scene.perform("set Chassis gw2 \"other_config.heddle-link2=peer=2" + state);
  }

  @Test
  void announcementsGoToTheStandbyWhileItAnswers() {
    scene.perform("host gw2 geneve 192.0.2.4 without nd_ext");
    ports(1);
    reportSessions();
    var question =
        Packet.parse(
            "eth 0a:fe:80:00:40:03 > 0a:fe:88:00:60:02 ip 192.0.2.1 > 192.0.2.2 udp 3784 > 3784");
    var answer = Tracer.trace(scene.fabric(), LearnedState.NOTHING, gw2(), 1, question);
    var standby = TestScene.text(answer.deliveries().get(0)).split(" ", -1)[3];
    var frames = tick("gw1");
    assertEquals(2, frames.size(), frames.toString());
    assertTrue(frames.get(0).contains("eth 0e:00 > " + standby), frames.toString());
    assertTrue(frames.get(1).contains("eth 0e:80:00:00:00:00 > " + standby), frames.toString());

    var rest = " ip 192.0.2.1 > 192.0.2.2 udp 3784 > 3784";
    var gw1 = scene.snapshot().index(Chassis.class, "name", "gw1").iterator().next();
    var ofStandby = Packet.parse("eth 0e:00 > 0a:fe:40:00:40:03" + rest);
    var claiming = Tracer.trace(scene.fabric(), LearnedState.NOTHING, gw1, 1, ofStandby).learned();
    assertTrue(tick("gw1", claiming).get(0).contains("eth ca:00 > 0a:fe:40:"), "a claim");

    scene.perform("fail gw2 switch");
    assertTrue(tick("gw1").get(0).contains("eth 0e:00 > 0a:fe:40:"), "no standby answers");
    scene.perform("mend gw2");
    scene.perform("fail gw2 link");
    assertEquals(2, replies("gw1", LearnedState.NOTHING), "by both uplinks");
    assertEquals(1, replies("gw2", LearnedState.NOTHING), "as the lender");
    var direct = Packet.parse("eth 0e:00 > " + standby + rest);
    var heard = Tracer.trace(scene.fabric(), LearnedState.NOTHING, gw2(), 1, direct).learned();
    assertEquals(0, replies("gw2", heard), "it gives way before its session is up");
  }

  @Test
  @Thorough
  void aGatewaySendsTheMostAnnouncementsOfOnePassToItsStandby() {
    scene.perform("host gw2 geneve 192.0.2.4 without nd_ext");
    ports(PortAnnouncements.AT_ONCE);
    reportSessions();
    var direct = tick("gw1").stream().filter(frame -> frame.contains(" > 0a:fe:88:"));
    assertEquals(PortAnnouncements.AT_ONCE * 2, direct.distinct().count());
  }

  @Test
  @Thorough
  void aGatewayAnnouncesManyPortsAtOneTick() {
    ports(PortAnnouncements.AT_ONCE * 3);
    assertEquals(PortAnnouncements.AT_ONCE * 3, Set.copyOf(tick("gw1")).size());
    assertEquals(List.of(), tick("gw2"));
    scene.perform("fail gw1 switch");
    assertEquals(PortAnnouncements.AT_ONCE * 3, Set.copyOf(tick("gw2")).size());
  }

  @Test
  void aFullBatchIsAProblem() {
    ports(
        PortAnnouncements.AT_ONCE + 1,
        Stream.iterate(0, i -> i + 1)
            .map(i -> "r-" + i)
            .filter(name -> PortAnnouncements.batch(name) == 0));
    assertEquals(PortAnnouncements.AT_ONCE, tick("gw1").size());
    var problems = scene.perform("problems");
    for (var gateway : List.of("gw1", "gw2")) {
      var problem =
          "Chassis "
              + gateway
              + ": announces only 300 of 301 router ports after a failover, the limit;"
              + " assign some to other gateways";
      assertTrue(problems.contains(problem), problems.toString());
    }
  }

  @Test
  void listsWithTheSameHashKeepTheirOwnGateways() {
    ports(2);
    int key =
        scene
            .snapshot()
            .rows(LogicalSwitch.class)
            .values()
            .iterator()
            .next()
            .as(LogicalSwitch.class)
            .getTunnelKey();
    // The last gateway of each list does not exist, and only makes the hashes equal.
    var ofFirst = new HashMap<Long, String>();
    IntStream.range(0, 2_000).forEach(i -> ofFirst.put(hash(key, "gw1", "gw2", "x" + i), "x" + i));
    var second =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "y" + i)
            .filter(name -> ofFirst.containsKey(hash(key, "gw2", "gw1", name)))
            .findFirst()
            .orElseThrow();
    var first = ofFirst.get(hash(key, "gw2", "gw1", second));
    scene.perform("row GatewayChassis name=a router_ports=r-0 priority=1 chassis_name=" + first);
    scene.perform("row GatewayChassis name=b router_ports=r-1 priority=1 chassis_name=" + second);
    scene.perform("row GatewayChassis name=c router_ports=r-1 priority=30 chassis_name=gw2");
    assertEquals(1, tick("gw1").size());
    assertEquals(1, tick("gw2").size());
    assertEquals(1, replies("gw1", LearnedState.NOTHING));
    assertEquals(0, replies("gw2", LearnedState.NOTHING));
  }

  private static long hash(int datapath, String... gateways) {
    return GatewayList.hash(GatewayList.text(datapath, List.of(gateways)));
  }
}
