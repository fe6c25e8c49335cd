package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Packet files check the opposite: the controller accepts all packet-ins that flows send. */
class PacketOriginsTest {
  private static final int SWITCH = 11;
  private static final int ROUTER = 20;
  private static final int ROUTER_PORT = 5;

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  @BeforeEach
  void fill() {
    Stream.of(
            "host member geneve 192.0.2.1",
            "host routed geneve 192.0.2.2",
            "host stranger geneve 192.0.2.3",
            "switch s1 requested-tnl-key=" + SWITCH,
            "switch s2",
            "switch s3",
            "port a on s1 at member",
            "port b on s2 at routed",
            "port c on s3 at stranger",
            "row LogicalRouter name=r options.requested-tnl-key=" + ROUTER,
            "row LogicalRouterPort name=r1 logical_router=r mac=0e:01 networks=10.0.1.1/24"
                + " options.requested-tnl-key="
                + ROUTER_PORT,
            "row LogicalRouterPort name=r2 logical_router=r mac=0e:02 networks=10.0.2.1/24",
            "row LogicalSwitchPort name=1r logical_switch=s1 type=router options.router-port=r1",
            "row LogicalSwitchPort name=2r logical_switch=s2 type=router options.router-port=r2")
        .forEach(scene::perform);
  }

  private boolean accepts(String host, Punt why, int datapath) {
    var chassis = scene.snapshot().index(Chassis.class, "name", host).iterator().next();
    var registers = Map.of(Field.DATAPATH, Bits.of(datapath), Field.INPORT, Bits.of(ROUTER_PORT));
    var frame = Packet.parse("eth 0a:0a > broadcast arp request who-has 10.0.1.9 tell 10.0.1.9");
    return scene
        .network()
        .accepts(chassis, new PuntedPacket(new Action.Punt(why), frame, registers));
  }

  private List<String> senders(Punt why, int datapath) {
    return Stream.of("member", "routed", "stranger")
        .filter(host -> accepts(host, why, datapath))
        .toList();
  }

  @Test
  void onlyHostsWithPortsInASwitchSpeakForItsMachines() {
    for (var why : List.of(Punt.NEIGHBOUR_HEARD_ARP, Punt.NEIGHBOUR_HEARD_ND, Punt.BFD)) {
      assertEquals(List.of("member"), senders(why, ROUTER), why::name);
    }
    for (var why :
        List.of(
            Punt.NEIGHBOUR_ANNOUNCED_ARP,
            Punt.NEIGHBOUR_ANNOUNCED_ND,
            Punt.MULTICAST_GROUPS,
            Punt.SHARED_ADDRESS,
            Punt.SERVICE_CHECK,
            Punt.OTHER_SENDER)) {
      assertEquals(List.of("member"), senders(why, SWITCH), why::name);
    }
  }

  @Test
  void onlyHostsThatReachANetworkReportPacketsIntoIt() {
    for (var why :
        List.of(
            Punt.RESOLVE_IPV4,
            Punt.RESOLVE_IPV6,
            Punt.LOGGED_ENTERING,
            Punt.LOGGED_LEAVING,
            Punt.EMPTY_SERVICE)) {
      assertEquals(List.of("member", "routed"), senders(why, SWITCH), why::name);
      assertEquals(List.of(), senders(why, 0), why::name);
    }
  }

  @Test
  void followsPortsAndKeys() {
    scene.perform("move a to stranger");
    assertEquals(List.of("stranger"), senders(Punt.BFD, ROUTER));
    scene.perform("switch s1 requested-tnl-key=12");
    scene.perform("switch s2 requested-tnl-key=" + SWITCH);
    assertEquals(List.of("routed"), senders(Punt.SHARED_ADDRESS, SWITCH));
    assertTrue(accepts("stranger", Punt.SHARED_ADDRESS, 12));
    scene.perform("delete switch s1");
    assertFalse(accepts("stranger", Punt.BFD, ROUTER));
  }
}
