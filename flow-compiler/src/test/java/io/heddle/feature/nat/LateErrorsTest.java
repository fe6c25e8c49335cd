package io.heddle.feature.nat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.ErrorReplies;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The controller makes a router's ICMP error from a packet whose destination was translated. Rows
 * change before the error returns to the host, and it must not leave with that destination.
 */
class LateErrorsTest implements TestScene.Witness {
  private static final String NETWORK =
      """
      host hv1 geneve 192.0.2.1
      host hv2 geneve 192.0.2.2
      host gw1 geneve 192.0.2.3
      switch s1
      port a on s1 at hv1 addresses "0a:0a 10.0.1.10 fd00:1::a"
      port b on s1 at hv1 addresses "0a:0b 10.0.1.11 fd00:1::b"
      switch pub
      port ln on pub at gw1 addresses unknown
      set LogicalSwitchPort ln type=localnet options.network_name=phys
      bind ln at hv1
      bind ln at hv2
      row LogicalRouter name=r
      row LogicalRouterPort name=r-s1 logical_router=r mac=0e:01 networks=10.0.1.1/24 networks=fd00:1::1/64 options.gateway_mtu=1300
      row LogicalRouterPort name=r-pub logical_router=r mac=0e:09 networks=198.51.100.1/24 networks=2001:db8::1/64
      row LogicalSwitchPort name=s1-r logical_switch=s1 type=router addresses=router options.router-port=r-s1
      row LogicalSwitchPort name=pub-r logical_switch=pub type=router addresses=router options.router-port=r-pub
      row GatewayChassis name=g1 router_ports=r-pub chassis_name=gw1 priority=20
      row StaticRoute logical_router=r ip_prefix=0.0.0.0/0 nexthop=198.51.100.254
      row StaticRoute logical_router=r ip_prefix=::/0 nexthop=2001:db8::fe
      row StaticMacBinding logical_port=r-pub ip=198.51.100.254 mac=0c:fe
      row StaticMacBinding logical_port=r-pub ip=2001:db8::fe mac=0c:fe
      """;

  private static final String SNAT =
      """
      row Nat routers=r type=snat external_ip=198.51.100.1 logical_ip=10.0.1.0/24
      row Nat routers=r type=snat external_ip=2001:db8::1 logical_ip=fd00:1::/64
      """;

  private static final String NEIGHBOUR =
      """
      row Nat routers=r type=dnat_and_snat external_ip=198.51.100.11 logical_ip=10.0.1.11 logical_port=b external_mac=0e:1b
      row Nat routers=r type=dnat_and_snat external_ip=2001:db8::b logical_ip=fd00:1::b logical_port=b external_mac=0e:1b
      """;

  /** The addresses of the VM a, as the bytes of a quote. */
  private static final List<String> PRIVATE = List.of("0a00010a", "fd0000010000");

  private final TestScene scene = new TestScene(new MemoryStore(), this);
  private final List<Trace.Handover> punted = new ArrayList<>();
  private LearnedState learned = LearnedState.NOTHING;

  @Override
  public void sent(TestScene in, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
    punted.addAll(trace.handovers());
    learned = trace.learned();
  }

  private static String floating(String how) {
    var columns = how.equals("distributed") ? " logical_port=a external_mac=0e:1a" : "";
    var type = how.equals("dnat") ? "dnat" : "dnat_and_snat";
    return """
        row Nat routers=r type=%2$s external_ip=198.51.100.10 logical_ip=10.0.1.10%1$s
        row Nat routers=r type=%2$s external_ip=2001:db8::a logical_ip=fd00:1::a%1$s
        """
        .formatted(columns, type);
  }

  /** The errors about the punted packets that reach the physical network now. */
  private List<Packet> errors() {
    var known = learned.in(scene.fabric());
    var errors = new ArrayList<Packet>();
    for (var one : punted) {
      var packet = new PuntedPacket(one.why(), one.packet(), one.registers());
      var error = new ErrorReplies(ErrorReplies.ROUTING).reply(packet).orElseThrow();
      var chassis = one.host().chassis();
      Tracer.trace(scene.fabric(), known, chassis, error.table(), error.registers(), error.packet())
          .deliveries()
          .forEach(delivery -> errors.add(delivery.packet()));
    }
    return errors;
  }

  private static void assertPublic(List<Packet> errors) {
    errors.forEach(
        error -> assertFalse(PRIVATE.stream().anyMatch(error.hex()::contains), error::toString));
  }

  @ParameterizedTest
  @CsvSource({
    "distributed, remove, snat",
    "distributed, remove, nothing",
    "distributed, remove, neighbour",
    "distributed, move, snat",
    "distributed, centralise, snat",
    "central, remove, snat",
    "central, remove, nothing",
    "central, distribute, snat",
    "central, distribute, nothing",
    "dnat, remove, snat"
  })
  void noErrorQuotesTheLogicalAddress(String before, String change, String besides) {
    var others = besides.equals("nothing") ? "" : besides.equals("snat") ? SNAT : SNAT + NEIGHBOUR;
    (NETWORK + others + floating(before)).lines().forEach(scene::perform);
    boolean central = !before.equals("distributed");
    var send = central ? "send ln at gw1 eth 0c:fe > 0e:09 " : "send ln at hv1 eth 0c:fe > 0e:1a ";
    List.of(
            "ip 203.0.113.9 > 198.51.100.10 ttl 1 udp 1 > 2",
            "ip 203.0.113.9 > 198.51.100.10 frag 0x4000 udp 3 > 4 zeros 1400",
            "ip6 2001:db8:f::9 > 2001:db8::a hops 1 udp 1 > 2",
            "ip6 2001:db8:f::9 > 2001:db8::a udp 3 > 4 zeros 1400")
        .forEach(packet -> scene.perform(send + packet));
    if (central) {
      // This packet fits the router's port, but not the tunnel.
      scene.perform("set LogicalRouterPort r-s1 options.gateway_mtu=1500");
      scene.perform(send + "ip 203.0.113.9 > 198.51.100.10 frag 0x4000 udp 5 > 6 zeros 1472");
    }
    assertEquals(central ? 5 : 4, errors().size());
    assertPublic(errors());
    var remove = "delete Nat external_ip=198.51.100.10\ndelete Nat external_ip=2001:db8::a\n";
    var commands =
        switch (change) {
          case "remove" -> remove;
          case "move" -> "move a to hv2";
          case "centralise" -> remove + floating("central");
          default -> remove + floating("distributed");
        };
    commands.lines().forEach(scene::perform);
    assertPublic(errors());
  }
}
