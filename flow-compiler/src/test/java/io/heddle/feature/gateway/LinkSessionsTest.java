package io.heddle.feature.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.packet.Packet;
import io.heddle.model.MemoryStore;
import io.heddle.model.host.GatewayWitnesses;
import io.heddle.model.net.WatchPort;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The gateways gw1 and gw2 share a router's ports in the networks n1 and n2. */
class LinkSessionsTest {
  private static final List<String> FIRST = List.of("gw1");
  private static final List<String> BOTH = List.of("gw1", "gw2");

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  @BeforeEach
  void connect() {
    """
    host hv1 geneve 192.0.2.1
    host gw1 geneve 192.0.2.3
    host gw2 geneve 192.0.2.4
    switch s
    port a on s at hv1 addresses "0a:0a 10.0.0.10"
    port b on s at gw2 addresses "0a:0b 10.0.0.11"
    row LogicalRouter name=r
    row LogicalRouterPort name=r-s logical_router=r mac=0e:09 networks=10.0.0.1/24
    row LogicalSwitchPort name=s-r logical_switch=s type=router addresses=router options.router-port=r-s
    """
        .lines()
        .forEach(scene::perform);
    for (var number : List.of("1", "2")) {
      """
      switch pub#
      port ln# on pub# at gw1 addresses unknown
      set LogicalSwitchPort ln# type=localnet options.network_name=n#
      bind ln# at gw2
      row LogicalRouterPort name=r-# logical_router=r mac=0e:0# networks=10.0.#.1/24
      row LogicalSwitchPort name=pub#-r logical_switch=pub# type=router addresses=router options.router-port=r-#
      row GatewayChassis name=first# router_ports=r-# chassis_name=gw1 priority=20
      row GatewayChassis name=second# router_ports=r-# chassis_name=gw2 priority=10
      row StaticMacBinding logical_port=r-# ip=10.0.#.9 mac=0c:09
      """
          .replace("#", number)
          .lines()
          .forEach(scene::perform);
    }
  }

  /** Reports the sessions of both gateways, whose keys are 2 and 3. */
  private void report(boolean heardInFirst, boolean heardInSecond) {
    for (int peer = 2; peer <= 3; peer++) {
      scene.perform(
          ("set Chassis gw" + (4 - peer))
              + entry(peer, peer, heardInFirst, "n1")
              + entry(4094, peer, heardInSecond, "n2"));
    }
  }

  private static String entry(int number, int peer, boolean heard, String network) {
    return " \"other_config.heddle-link%d=peer=%d heard=%b vlan=0 network=%s\""
        .formatted(number, peer, heard, network);
  }

  /** The hosts at which a packet leaves by the uplink of a network. */
  private List<String> exits(int network, String send) {
    return scene.perform(send).stream()
        .filter(line -> line.contains(" ln" + network + ": "))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .sorted()
        .toList();
  }

  private List<String> senders(int network) {
    return exits(
        network, "send a eth 0a:0a > 0e:09 ip 10.0.0.10 > 10.0." + network + ".9 udp 1 > 2");
  }

  private List<String> speakers(int network) {
    var ask = "send ln# at HOST eth 0c:09 > broadcast arp request who-has 10.0.#.1 tell 10.0.#.9";
    var here = ask.replace("#", String.valueOf(network));
    return BOTH.stream()
        .filter(host -> exits(network, here.replace("HOST", host)).contains(host))
        .toList();
  }

  @Test
  void aBrokenLinkConcernsOnlyItsOwnNetwork() {
    report(true, true);
    for (int broken = 1; broken <= 2; broken++) {
      scene.perform("fail gw1 network n" + broken + " 0");
      assertEquals(BOTH, senders(broken));
      assertEquals(BOTH, speakers(broken));
      assertEquals(FIRST, senders(3 - broken));
      assertEquals(FIRST, speakers(3 - broken));
      scene.perform("mend gw1");
    }
  }

  @Test
  void gatewaysThatHaveNeverHeardEachOtherSendEachFrameOnce() {
    report(false, false);
    assertEquals(FIRST, speakers(1));
    assertEquals(FIRST, senders(1));
    assertEquals(FIRST, senders(2));
    scene.perform("fail gw1 switch");
    assertEquals(List.of("gw2"), senders(1));
    assertEquals(List.of("gw2"), speakers(1).stream().filter("gw2"::equals).toList());
  }

  /** The hosts that send frames into the first network when their clocks tick. */
  private List<String> announcers() {
    return BOTH.stream()
        .filter(
            host ->
                tick(host).deliveries().stream()
                    .map(TestScene::text)
                    .anyMatch(text -> text.contains(" ln1: ")))
        .toList();
  }

  private Trace tick(String host) {
    var row = scene.snapshot().rowByName(Chassis.class, host).orElseThrow();
    int clock = WatchPort.packets(row.as(Chassis.class).getChassisKey());
    var heartbeat = Packet.parse("eth 02:01 > 02:02 ip 192.0.2.1 > 192.0.2.2 udp 3784 > 3784");
    return Tracer.trace(scene.fabric(), LearnedState.NOTHING, row.uuid(), clock, heartbeat);
  }

  @Test
  void oneGatewayAnnouncesWhateverTheNetworkDoesWithTheirFrames() {
    report(false, false);
    assertEquals(FIRST, announcers());
    report(true, true);
    assertEquals(FIRST, announcers());
    scene.perform("fail gw1 link");
    assertEquals(List.of("gw2"), announcers(), "the lender");
    scene.perform("fail gw1 tunnels");
    assertEquals(List.of("gw2"), announcers(), "the first gateway is cut off");
  }

  @Test
  void framesLeaveOnlyByTheLenderOnceItsLinkIsProven() {
    report(true, true);
    var reply = "send ln1 at gw2 eth 0c:09 > 0e:01 ip 10.0.1.9 > 10.0.0.10 udp 2 > 1";
    scene.perform(reply);
    assertEquals(FIRST, senders(1));
    scene.perform("fail gw1 link");
    assertEquals(BOTH, senders(1), "an earlier frame proves nothing");
    scene.perform(reply.replace("gw2", "gw1"));
    assertEquals(BOTH, senders(1), "nor does a frame from the gateway's own link");
    scene.perform(reply);
    assertEquals(List.of("gw2"), senders(1));
    assertEquals(BOTH, senders(2));
    var back = "send ln1 at gw1 eth 0e:01 > broadcast arp request who-has 10.0.1.7 tell 10.0.1.1";
    assertEquals(
        List.of("gw1 ln1: eth 0e:01 > 0e:01 arp request who-has 10.0.1.7 tell 10.0.1.1"),
        scene.perform(back).stream().filter(line -> line.contains(" ln1: ")).toList(),
        "a returned broadcast of the router goes no further than the host's own bridge");
    scene.perform("mend gw1");
    assertEquals(FIRST, senders(1));
  }

  @Test
  void theLenderDeliversToItsOwnPortsAndRouters() {
    report(true, true);
    """
    port p on pub1 at gw2 addresses "0a:01 10.0.1.21"
    switch t
    port c on t at hv1 addresses "0a:0c 10.9.0.10"
    row LogicalRouter name=q
    row LogicalRouterPort name=q-t logical_router=q mac=0e:19 networks=10.9.0.1/24
    row LogicalSwitchPort name=t-q logical_switch=t type=router addresses=router options.router-port=q-t
    row LogicalRouterPort name=q-1 logical_router=q mac=0e:11 networks=10.0.1.2/24
    row LogicalSwitchPort name=pub1-q logical_switch=pub1 type=router addresses=router options.router-port=q-1
    row GatewayChassis name=first router_ports=q-1 chassis_name=gw2 priority=20
    row GatewayChassis name=second router_ports=q-1 chassis_name=hv1 priority=10
    row StaticRoute logical_router=r ip_prefix=10.9.0.0/24 nexthop=10.0.1.2
    fail gw1 link
    send ln1 at gw2 eth 0c:09 > 0e:01 ip 10.0.1.9 > 10.0.0.10 udp 2 > 1
    """
        .lines()
        .forEach(scene::perform);
    var send = "send a eth 0a:0a > 0e:09 ip 10.0.0.10 > %s udp 1 > 2";
    assertEquals(List.of("gw2 ln1", "gw2 p"), ends(send.formatted("10.0.1.21")));
    assertEquals(List.of("gw2 ln1", "hv1 c"), ends(send.formatted("10.9.0.10")));
    assertEquals(List.of("gw2 ln1"), ends(send.formatted("10.0.1.9")));
  }

  private List<String> ends(String send) {
    return scene.perform(send).stream()
        .filter(line -> line.contains(": eth "))
        .map(line -> line.substring(0, line.indexOf(':')))
        .sorted()
        .toList();
  }

  /** A new gateway has no sessions in its first second, but hosts send it their packets. */
  @Test
  void aGatewayWithoutSessionsStillReturnsAHairpinIntoItsRouter() {
    report(true, true);
    scene.perform("port c on s at gw1 addresses \"0a:0c 10.0.0.12\"");
    scene.perform("port d on s at gw1 addresses \"0a:0d 10.0.0.13\"");
    scene.perform("row Nat routers=r type=snat external_ip=10.0.1.1 logical_ip=10.0.0.0/24");
    scene.perform(
        "row Nat routers=r type=dnat_and_snat external_ip=10.0.1.50 logical_ip=10.0.0.12");
    scene.perform("fail gw1 tunnels");
    assertEquals(
        List.of("gw1 c"), ends("send d eth 0a:0d > 0e:09 ip 10.0.0.13 > 10.0.1.50 udp 1 > 2"));
  }

  @Test
  void aGatewayThatWaitsSendsTheFramesOfItsVmsIntoTheNetwork() {
    report(true, true);
    scene.perform("port p on pub1 at gw1 addresses \"0a:01 10.0.1.21\"");
    var send = "send p eth 0a:01 > 0e:01 ip 10.0.1.21 > 10.0.0.10 udp 1 > 2";
    assertEquals(List.of("hv1 a"), ends(send));
    scene.perform("fail gw1 tunnels");
    scene.perform(
        "send ln1 at gw1 eth 0e:01 > 0a:fe:40:00:40:03 ip 10.0.1.1 > 224.0.0.254 udp 3784 > 3784");
    scene.perform("mend gw1");
    assertEquals(List.of("gw1 ln1"), ends(send));
  }

  @Test
  void aCutOffGatewayWaitsIfTheNetworkHasNeverCarriedItsFrames() {
    report(false, false);
    assertEquals(LearnedState.NOTHING, tick("gw2").learned());
    scene.perform("fail gw2 tunnels");
    var waiting = tick("gw2").learned();
    var gw2 = scene.snapshot().rowByName(Chassis.class, "gw2").orElseThrow().uuid();
    var question = Packet.parse("eth 0c:09 > broadcast arp request who-has 10.0.1.1 tell 10.0.1.9");
    var packet = Packet.parse("eth 0a:0b > 0e:09 ip 10.0.0.11 > 10.0.1.9 udp 1 > 2");
    for (var sent : Map.of(1, packet, 2, question).entrySet()) {
      var before =
          Tracer.trace(scene.fabric(), LearnedState.NOTHING, gw2, sent.getKey(), sent.getValue());
      assertEquals(1, before.deliveries().size());
      var after = Tracer.trace(scene.fabric(), waiting, gw2, sent.getKey(), sent.getValue());
      assertEquals(List.of(), after.deliveries());
    }
  }

  @Test
  void aCutOffGatewayWaitsWhileAnotherAnswersInTheNetwork() {
    report(true, true);
    assertEquals(LearnedState.NOTHING, tick("gw1").learned());
    scene.perform("fail gw1 tunnels");
    assertNotEquals(LearnedState.NOTHING, tick("gw1").learned());
    scene.perform("fail gw2 switch");
    assertEquals(LearnedState.NOTHING, tick("gw1").learned(), "it still serves its own VMs");
  }

  @Test
  void theGatewayOfAnotherRouterShowsThatTheStandbyIsNotCutOff() {
    report(true, true);
    scene.perform("row GatewayChassis name=other router_ports=r-s chassis_name=hv1");
    scene.perform("host hv2 geneve 192.0.2.2");
    scene.perform("fail hv2 switch");
    scene.perform("fail gw1 tunnels");
    assertEquals(List.of("gw2"), announcers());
  }

  @Test
  void anyWitnessShowsThatTheStandbyIsNotCutOff() {
    report(true, true);
    for (int host = 2; host <= GatewayWitnesses.WORKING + 1; host++) {
      scene.perform("host hv" + host + " geneve 192.0.2." + (10 + host));
    }
    scene.perform("fail gw1 tunnels");
    for (int host = 1; host <= GatewayWitnesses.WORKING; host++) {
      assertEquals(List.of("gw2"), announcers());
      scene.perform("fail hv" + host + " switch");
    }
    assertEquals(List.of(), announcers());
    scene.perform("row LostGateway chassis=gw2 gateway=hv1");
    assertEquals(List.of(), announcers(), "gw2 may be cut off itself");
    scene.perform("row LostGateway chassis=gw1 gateway=hv1");
    assertEquals(List.of("gw2"), announcers(), "the next host replaces a lost witness");
  }

  @Test
  void anotherSessionServesANetworkUntilItsOwnHasBeenUp() {
    report(true, false);
    assertEquals(FIRST, speakers(2));
    scene.perform("fail gw1 link");
    assertEquals(BOTH, senders(1));
    assertEquals(FIRST, senders(2));
  }

  @Test
  void aFurtherSessionKeepsAGatewayActiveWhileOnlyItsTunnelToTheStandbyIsBroken() {
    report(false, true);
    scene.perform("fail gw1 tunnel gw2");
    assertEquals(FIRST, exits(2, "send b eth 0a:0b > 0e:09 ip 10.0.0.11 > 10.0.2.9 udp 1 > 2"));
  }
}
