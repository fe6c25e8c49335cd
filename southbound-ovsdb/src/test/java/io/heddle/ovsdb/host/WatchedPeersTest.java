package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.heddle.model.Work;
import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.gateway.GatewayLinks;
import io.heddle.model.gateway.SilentPeers;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LostGateway;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The sessions of hv1 with hv2, whose key is 2, follow the routers in their provider network. */
class WatchedPeersTest {
  private final FollowedHost followed = new FollowedHost();

  @BeforeEach
  void connect() {
    followed.commit(
        Edit.put(Chassis.newBuilder().setName("hv2").build()),
        Edit.put(LogicalRouter.newBuilder().setName("r").build()));
  }

  /** Adds a VLAN, and then a router port in it with these gateways. */
  private void vlan(int tag, String... gateways) {
    var name = "v" + tag;
    followed.commit(
        Edit.put(LogicalSwitch.newBuilder().setName(name).build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("ln" + tag)
                .setLogicalSwitch(name)
                .setType("localnet")
                .setTag(tag)
                .putOptions("network_name", "phys")
                .build()));
    followed.settle();
    followed.commit(
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName(name)
                .setLogicalRouter("r")
                .setMac("0a:00:00:00:00:01")
                .build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName(name + "-r")
                .setLogicalSwitch(name)
                .setType("router")
                .putOptions("router-port", name)
                .build()));
    for (var gateway : gateways) {
      followed.settle();
      followed.commit(
          Edit.put(
              GatewayChassis.newBuilder()
                  .setName(name + gateway)
                  .addRouterPorts(name)
                  .setChassisName(gateway)
                  .build()));
    }
    followed.settle();
  }

  private Map<String, Interface> sessions() {
    return GatewayWatch.sessions(followed.host.request(), followed.host.state());
  }

  private void state(String session, boolean up, int flaps) {
    var status = Map.of("forwarding", String.valueOf(up), "flap_count", String.valueOf(flaps));
    followed.host.set("Interface", sessions().get(session).uuid(), "bfd_status", status);
    followed.settle();
  }

  /** Each as its number, its VLAN and whether it has been up. */
  private List<String> links() {
    return GatewayLink.of(followed.chassis().as(Chassis.class)).stream()
        .map(link -> link.number() + " " + link.path().vlan() + " " + link.heard())
        .toList();
  }

  private SilentPeers silent() {
    return GatewayWatch.silent(
        followed.chassis(), followed.host.request(), followed.host.state(), followed.snapshot());
  }

  @Test
  void eachSharedVlanHasASessionThatKeepsItsNumber() {
    vlan(10, "hv1", "hv2");
    vlan(20, "hv1");
    vlan(30, "hv1", "hv2");
    assertEquals(List.of("2 10 false", "4094 30 false"), links());
    assertEquals(
        Set.of("heddle-gw1", "heddle-gw2", "heddle-link2", "heddle-link4094"), sessions().keySet());
    state("heddle-link2", true, 1);
    followed.commit(Edit.delete(GatewayChassis.class, "v10hv2"));
    followed.settle();
    assertEquals(List.of("4094 30 false"), links());
    vlan(40, "hv1", "hv2");
    assertEquals(List.of("2 40 false", "4094 30 false"), links());
  }

  @Test
  void theNextHostJoinsWhenTwoGatewaysHaveLostAWitness() {
    for (int key = 3; key <= 7; key++) {
      followed.commit(Edit.put(Chassis.newBuilder().setName("hv" + key).build()));
    }
    vlan(10, "hv1", "hv2");
    List.of("heddle-gw1", "heddle-gw2", "heddle-gw3").forEach(name -> state(name, true, 1));
    state("heddle-gw4", false, 2);
    state("heddle-gw5", false, 0);
    assertEquals(1, followed.snapshot().rows(LostGateway.class).size(), "hv5 may be starting");
    assertFalse(sessions().containsKey("heddle-gw6"));
    followed.commit(Edit.put(LostGateway.newBuilder().setChassis("hv2").setGateway("hv4").build()));
    followed.settle();
    assertTrue(sessions().keySet().containsAll(Set.of("heddle-gw4", "heddle-gw6")));
    assertFalse(sessions().containsKey("heddle-gw7"));
    state("heddle-gw4", true, 3);
    assertFalse(sessions().containsKey("heddle-gw6"));
  }

  @Test
  void aSessionThatHasBeenUpIsRememberedAndItsLossIsReported() {
    vlan(10, "hv1", "hv2");
    vlan(20, "hv1", "hv2");
    state("heddle-link2", true, 1);
    assertEquals(List.of("hv2"), silent().names());
    assertEquals(List.of(), silent().apart(), "the host may be off");
    state("heddle-gw2", true, 1);
    assertTrue(silent().apart().get(0).startsWith("has never heard gateway \"hv2\" in VLAN 20"));
    assertEquals(List.of(), silent().names(), "the network may drop the frames of gateways");
    state("heddle-link4094", true, 1);
    assertEquals(SilentPeers.NONE, silent());

    // Open vSwitch restarts while the cable is broken.
    state("heddle-link4094", false, 0);
    assertEquals(List.of("2 10 true", "4094 20 true"), links());
    assertEquals(List.of("hv2"), silent().names());
    assertTrue(silent().lost().get(0).startsWith("has lost gateway \"hv2\" in VLAN 20"));

    var ports = followed.host.portsOf(followed.host.state().bridge("br-int").orElseThrow());
    var port = ports.stream().filter(one -> one.name().equals("heddle-link4094")).findFirst();
    followed.host.unplug(followed.integration, port.orElseThrow().uuid());
    followed.settle();
    assertEquals(List.of("2 10 true", "4094 20 false"), links());
  }

  @Test
  void furtherVlansAreLimited() {
    for (int tag = 1; tag <= GatewayLinks.FURTHER_VLANS + 2; tag++) {
      vlan(tag, "hv1", "hv2");
    }
    assertEquals(GatewayLinks.FURTHER_VLANS + 1, links().size());
  }

  /** A router with the port {@code name} in VLAN 10. */
  private static List<Operation> router(String name, String... gateways) {
    var port = LogicalRouterPort.newBuilder().setName(name).setLogicalRouter(name);
    var rows = new ArrayList<Operation>();
    rows.add(Edit.put(LogicalRouter.newBuilder().setName(name).build()));
    rows.add(Edit.put(port.setMac("0a:00:00:00:00:01").build()));
    rows.add(toRouter(name, "v10"));
    for (var gateway : gateways) {
      var row = GatewayChassis.newBuilder().setName(name + gateway).addRouterPorts(name);
      rows.add(Edit.put(row.setChassisName(gateway).build()));
    }
    return rows;
  }

  private static Operation toRouter(String port, String logicalSwitch) {
    var row = LogicalSwitchPort.newBuilder().setName(port + "-r").setLogicalSwitch(logicalSwitch);
    return Edit.put(row.setType("router").putOptions("router-port", port).build());
  }

  /** Returns the work for the commit and all that follows from it. */
  private long commit(List<Operation> rows) {
    followed.work.take();
    followed.commit(rows.toArray(Operation[]::new));
    followed.settle();
    return followed.work.take();
  }

  /** The gateway hv3 shares no port with hv1, so the search for hv1's peers reads all routers. */
  private static WatchedPeersTest withRouters(int count) {
    var site = new WatchedPeersTest();
    site.connect();
    site.followed.commit(Edit.put(Chassis.newBuilder().setName("hv3").build()));
    site.vlan(10, "hv2", "hv3");
    var rows = new ArrayList<Operation>();
    for (int i = 0; i < count; i++) {
      rows.addAll(router("old" + i, "hv1", "hv2"));
    }
    Lists.partition(rows, 1_000).forEach(site::commit);
    return site;
  }

  @Test
  void aFurtherRouterOfTheSameGatewaysReadsFewOthers() {
    var small = withRouters(20);
    var large = withRouters(1_000);
    Work.assertLocal(
        "a new router",
        n -> small.commit(router("new" + n, "hv1", "hv2")),
        n -> large.commit(router("new" + n, "hv1", "hv2")));
    assertEquals(List.of("2 10 false"), large.links());
    large.commit(router("first", "hv1", "hv2", "hv3"));
    assertEquals(List.of("2 10 false", "3 10 false"), large.links());
    large.commit(List.of(Edit.delete(LogicalSwitchPort.class, "first-r")));
    assertEquals(List.of("2 10 false"), large.links());
  }

  @Test
  void aPortThatResidesOnTheGatewayFollowsTheOtherPortOfItsRouter() {
    vlan(10, "hv1", "hv2");
    vlan(20, "hv1");
    commit(router("t", "hv1"));
    var inside =
        LogicalRouterPort.newBuilder()
            .setName("inside")
            .setLogicalRouter("t")
            .setMac("0a:00:00:00:00:02")
            .putOptions("reside-on-redirect-chassis", "true");
    commit(List.of(Edit.put(inside.build()), toRouter("inside", "v20")));
    var standby = GatewayChassis.newBuilder().setName("standby").addRouterPorts("t");
    commit(List.of(Edit.put(standby.setChassisName("hv2").build())));
    assertEquals(List.of("2 10 false", "4094 20 false"), links());
    commit(List.of(Edit.delete(GatewayChassis.class, "standby")));
    assertEquals(List.of("2 10 false"), links());
  }

  private int reports() {
    return followed.snapshot().rows(LostGateway.class).size();
  }

  @Test
  void theHostsOfAPortWithoutGatewayWatchEachOther() {
    vlan(10);
    var patch = followed.host.state().interfaces().values().find(i -> i.name().endsWith("to-ln10"));
    followed.host.set("Interface", patch.get().uuid(), "ofport", 7L);
    followed.settle();
    assertEquals(Set.of(), sessions().keySet());
    var claim = PortBinding.newBuilder().setChassis("hv2").setLogicalPort("ln10");
    followed.commit(Edit.put(claim.setInterface("patch").setOfport(1).build()));
    followed.settle();
    assertEquals(Set.of("heddle-gw2"), sessions().keySet());

    state("heddle-gw2", false, 0);
    assertEquals(0, reports());
    state("heddle-gw2", false, 2);
    assertEquals(1, reports());
    state("heddle-gw2", false, 0);
    assertEquals(1, reports(), "a restart does not give the ports back");
    state("heddle-gw2", true, 1);
    assertEquals(0, reports());

    followed.commit(Edit.delete(LogicalSwitchPort.class, "v10-r"));
    followed.settle();
    assertEquals(Set.of(), sessions().keySet());
  }
}
