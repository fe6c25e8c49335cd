package io.heddle.feature.announcement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.model.MemoryStore;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LostGateway;
import io.heddle.v1.Nat;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GatewayAnnouncerTest {
  private static final String PORT =
      "eth 0e:01 > broadcast arp request who-has 198.51.100.1 tell 198.51.100.1";
  private static final String PORT6 =
      "eth 0e:01 > 33:33:00:00:00:01 ip6 2001:db8::1 > ff02::1 hops 255"
          + " icmp advertise 2001:db8::1 flags 0xa0";
  private static final String FLOATING =
      "eth 0e:01 > broadcast arp request who-has 198.51.100.12 tell 198.51.100.12";

  private final MemoryStore store = new MemoryStore();
  private final Map<String, List<String>> sent = new TreeMap<>();
  private long seconds;

  /** Frames for VMs in the switch on the same chassis. */
  private int copies;

  private final Announcer announcer;

  GatewayAnnouncerTest() {
    put(
        Chassis.newBuilder().setName("gw1").build(),
        Chassis.newBuilder().setName("gw2").build(),
        LogicalSwitch.newBuilder().setName("pub").build(),
        switchPort("wire", "localnet").putOptions("network_name", "phys").build(),
        LogicalRouter.newBuilder().setName("r").build(),
        routerPort("0e:00:00:00:00:01"));
    announcer =
        new Announcer(
            store, new Problems(), this::inject, () -> Duration.ofSeconds(seconds).toNanos());
    connect("gw1", "gw2");
  }

  @AfterEach
  void close() {
    announcer.close();
  }

  private void put(Message... rows) {
    for (var row : rows) {
      store.commit(Edit.observation(Edit.put(row))).join();
    }
  }

  private static LogicalSwitchPort.Builder switchPort(String name, String type) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("pub").setType(type);
  }

  private static LogicalRouterPort routerPort(String mac) {
    return LogicalRouterPort.newBuilder()
        .setName("r-pub")
        .setLogicalRouter("r")
        .setMac(mac)
        .addNetworks("198.51.100.1/24")
        .addNetworks("2001:db8::1/64")
        .build();
  }

  private void connect(String... chassis) {
    for (var name : chassis) {
      put(bound("wire", name, 7));
    }
  }

  private static PortBinding bound(String port, String chassis, int ofport) {
    return PortBinding.newBuilder()
        .setLogicalPort(port)
        .setChassis(chassis)
        .setInterface("to-" + port)
        .setOfport(ofport)
        .build();
  }

  private void link(String natAddresses) {
    put(
        switchPort("pub-r", "router")
            .putOptions("router-port", "r-pub")
            .putOptions("nat-addresses", natAddresses)
            .build());
  }

  private static Nat.Builder floating() {
    return Nat.newBuilder()
        .addRouters("r")
        .setType("dnat_and_snat")
        .setExternalIp("198.51.100.12")
        .setLogicalIp("10.0.0.2");
  }

  private void gateway(String chassis, int priority) {
    put(
        GatewayChassis.newBuilder()
            .setName(chassis)
            .addRouterPorts("r-pub")
            .setChassisName(chassis)
            .setPriority(priority)
            .build());
  }

  private void inject(UUID chassis, Injection injection) {
    if (injection.stage() == Stage.DELIVERY) {
      copies++;
      return;
    }
    var port = store.snapshot().index(LogicalSwitchPort.class, "name", "pub-r").iterator().next();
    var row = store.snapshot().get(LogicalSwitchPort.class, port).orElseThrow();
    assertEquals(Bits.of(row.getTunnelKey()), injection.registers().get(Field.INPORT));
    assertEquals(Stage.AFTER_LOOKUP, injection.stage());
    var name = store.snapshot().get(Chassis.class, chassis).orElseThrow().getName();
    sent.computeIfAbsent(name, n -> new ArrayList<>()).add(injection.packet().toString());
  }

  /** What each chassis sends until this second, sorted. */
  private Map<String, List<String>> sentUntil(long second) {
    sent.clear();
    for (; seconds <= second; seconds++) {
      announcer.tick();
    }
    sent.values().forEach(packets -> packets.sort(null));
    return Map.copyOf(sent);
  }

  private static List<String> packets(String... packets) {
    return List.of(packets).stream().map(p -> Packet.parse(p).toString()).sorted().toList();
  }

  @Test
  void aNewGatewayAnnouncesItsAddressesSeveralTimes() {
    gateway("gw1", 20);
    gateway("gw2", 10);
    link("");
    assertEquals(Map.of("gw1", packets(PORT, PORT6)), sentUntil(0));
    assertEquals(Map.of("gw1", packets(PORT, PORT6, PORT, PORT6)), sentUntil(2));
    assertEquals(Map.of("gw1", packets(PORT, PORT6, PORT, PORT6)), sentUntil(6));
    assertEquals(Map.of("gw1", packets(PORT, PORT6, PORT, PORT6)), sentUntil(20));
    assertEquals(Map.of(), sentUntil(1000));
    assertEquals(2 * AnnouncementSchedule.TIMES, copies);
  }

  /** The owner of gw2 may have had a tick between the two commits. */
  @Test
  void aGatewayThatReturnsWithinOneTickAnnouncesAgain() {
    gateway("gw1", 20);
    link("");
    sentUntil(100);
    gateway("gw2", 30);
    gateway("gw2", 10);
    assertEquals(Map.of("gw1", packets(PORT, PORT6)), sentUntil(101));
  }

  @Test
  void aRouterOrItsSwitchPortCanDisableAnnouncements() {
    var router = LogicalRouter.newBuilder().setName("r");
    put(router.putOptions("disable_garp_rarp", "True").build(), floating().build());
    gateway("gw1", 20);
    link("router");
    assertEquals(Map.of(), sentUntil(0));
    put(router.putOptions("disable_garp_rarp", "false").build());
    assertEquals(Map.of("gw1", packets(PORT, PORT6, FLOATING)), sentUntil(1));
    put(router.putOptions("disable_garp_rarp", "true").build());
    assertEquals(Map.of(), sentUntil(100));
    var port = switchPort("pub-r", "router").putOptions("router-port", "r-pub");
    put(port.putOptions("disable_garp_rarp", "true").build(), router.clearOptions().build());
    gateway("gw2", 30);
    assertEquals(Map.of(), sentUntil(200));
    link("");
    assertEquals(Map.of("gw2", packets(PORT, PORT6)), sentUntil(201));
  }

  @Test
  void aPortWithoutIpv4AddressIsAlsoAnnouncedByRarp() {
    put(
        routerPort("0e:00:00:00:00:01").toBuilder()
            .clearNetworks()
            .addNetworks("2001:db8::1/64")
            .build());
    gateway("gw1", 20);
    link("");
    var rarp =
        "eth 0e:01 > broadcast type 0x8035 data 0001080006040003"
            + "0e000000000100000000".repeat(2);
    assertEquals(Map.of("gw1", packets(PORT6, rarp)), sentUntil(0));
  }

  @Test
  void theOptionAddsTranslatedAddresses() {
    gateway("gw1", 20);
    link("");
    sentUntil(100);
    put(floating().build());
    assertEquals(Map.of(), sentUntil(101));
    link("router");
    assertEquals(Map.of("gw1", packets(FLOATING)), sentUntil(102));
  }

  @Test
  void theOptionAddsAddressesOfServices() {
    gateway("gw1", 20);
    link("router");
    sentUntil(100);
    var services =
        LoadBalancer.newBuilder().setName("l").putVips("198.51.100.12:80", "10.0.0.2:80");
    put(services.build(), LoadBalancerGroup.newBuilder().setName("g").addLoadBalancer("l").build());
    assertEquals(Map.of(), sentUntil(101));
    put(LogicalRouter.newBuilder().setName("r").addLoadBalancerGroup("g").build());
    assertEquals(Map.of("gw1", packets(FLOATING)), sentUntil(102));
    sentUntil(200);
    put(services.putVips("[fd00::80]:80", "[fd00::2]:80").putVips("198.51.100.1:81", "").build());
    assertEquals(1, sentUntil(201).get("gw1").size());
    sentUntil(300);
    put(
        switchPort("pub-r", "router")
            .putOptions("router-port", "r-pub")
            .putOptions("nat-addresses", "router")
            .putOptions("exclude-lb-vips-from-garp", "True")
            .build(),
        services.putVips("198.51.100.13", "10.0.0.2").build());
    assertEquals(Map.of(), sentUntil(400));
  }

  @Test
  void anAddressThatMovesIsAnnouncedAtItsNewPlaceOnly() {
    gateway("gw1", 20);
    gateway("gw2", 10);
    link("");
    sentUntil(0);
    put(LostGateway.newBuilder().setChassis("gw2").setGateway("gw1").build());
    assertEquals(Map.of("gw2", packets(PORT, PORT6, PORT, PORT6)), sentUntil(2));
    sentUntil(100);
    put(routerPort("0e:00:00:00:00:02"));
    assertEquals(
        Map.of("gw2", packets(PORT.replace("0e:01", "0e:02"), PORT6.replace("0e:01", "0e:02"))),
        sentUntil(101));
  }

  @Test
  void theGatewayThatIsActiveAfterAQuarrelAnnouncesAllAddresses() {
    gateway("gw1", 20);
    gateway("gw2", 10);
    put(floating().build());
    link("router");
    sentUntil(100);
    var lost = LostGateway.newBuilder().setChassis("gw2").setGateway("gw1").build();
    for (int i = 0; i < 5; i++) {
      put(lost);
      var row = store.snapshot().rows(LostGateway.class).keySet().iterator().next();
      store.commit(Edit.observation(Edit.delete(LostGateway.class, row))).join();
    }
    put(lost);
    assertEquals(Map.of("gw2", packets(PORT, PORT6, FLOATING)), sentUntil(101));
    var twice = packets(PORT, PORT, PORT6, PORT6, FLOATING, FLOATING);
    for (int second : List.of(103, 107, 120)) {
      assertEquals(Map.of("gw2", twice), sentUntil(second));
    }
    assertEquals(Map.of(), sentUntil(1000));
  }

  /** Puts a VM on gw2, in a switch behind the router. */
  private void putVm() {
    put(
        LogicalSwitch.newBuilder().setName("vlan").build(),
        LogicalSwitchPort.newBuilder().setName("vm").setLogicalSwitch("vlan").build(),
        LogicalRouterPort.newBuilder()
            .setName("r-vlan")
            .setLogicalRouter("r")
            .setMac("0e:00:00:00:00:02")
            .addNetworks("10.0.0.1/24")
            .build(),
        LogicalSwitchPort.newBuilder()
            .setName("vlan-r")
            .setLogicalSwitch("vlan")
            .setType("router")
            .putOptions("router-port", "r-vlan")
            .build(),
        bound("vm", "gw2", 8));
  }

  /** Connects the VM's switch with a VLAN on these chassis. */
  private void connectVm(String... chassis) {
    put(
        LogicalSwitchPort.newBuilder()
            .setName("vlan-wire")
            .setLogicalSwitch("vlan")
            .setType("localnet")
            .putOptions("network_name", "vlans")
            .build());
    for (var name : chassis) {
      put(bound("vlan-wire", name, 9));
    }
  }

  /** A VM in a VLAN whose router port is on another chassis. */
  @Test
  void anAddressIsNotAnnouncedWhereItIsNotTranslated() {
    gateway("gw1", 20);
    putVm();
    link("router");
    sentUntil(100);
    var nat = floating().setLogicalPort("vm").setExternalMac("0e:00:00:00:00:12");
    put(nat.build());
    assertEquals(Map.of("gw2", packets(FLOATING.replace("0e:01", "0e:12"))), sentUntil(101));
    connectVm("gw1");
    put(nat.setExternalIp("198.51.100.13").build());
    assertEquals(Set.of("gw1"), sentUntil(200).keySet());
  }

  /** A VM in a VLAN whose host has the router's port. */
  @Test
  void aHostKeepsItsAddressesWhenTheSwitchGetsALoadBalancer() {

    gateway("gw1", 20);
    putVm();
    connectVm("gw1", "gw2");
    put(floating().setLogicalPort("vm").setExternalMac("0e:00:00:00:00:12").build());
    link("router");
    assertEquals(packets(FLOATING.replace("0e:01", "0e:12")), sentUntil(0).get("gw2"));
    sentUntil(100);
    put(
        LoadBalancer.newBuilder().setName("l").putVips("10.0.0.80:80", "10.0.0.2:80").build(),
        LogicalSwitch.newBuilder().setName("vlan").addLoadBalancer("l").build());
    assertEquals(Map.of(), sentUntil(101));
  }

  /** The gateway may have taken over while no controller was there. */
  @Test
  void addressesAreRepeatedOnceWhenTheSwitchConnects() {
    gateway("gw1", 20);
    link("");
    sentUntil(100);
    var gw1 = store.snapshot().named(Schema.rows().kind(Chassis.class), "gw1").iterator().next();
    announcer.connected(gw1, injection -> {});
    assertEquals(Map.of("gw1", packets(PORT, PORT6)), sentUntil(1000));
  }

  @Test
  void onlyChassisInThePhysicalNetworkAnnounce() {
    put(Chassis.newBuilder().setName("gw3").build());
    gateway("gw3", 20);
    link("");
    assertEquals(Map.of(), sentUntil(100));
    connect("gw3");
    assertEquals(Map.of("gw3", packets(PORT, PORT6)), sentUntil(101));
  }

  /** A port without a gateway of its own is on one of the chassis. */
  @Test
  void aPortWithoutGatewayIsAnnouncedWhereItIs() {
    link("");
    assertEquals(Map.of("gw1", packets(PORT, PORT6)), sentUntil(0));
    store.commit(Edit.observation(Edit.delete(Chassis.class, "gw1"))).join();
    assertEquals(Map.of("gw2", packets(PORT, PORT6)), sentUntil(1));
  }

  /** Other chassis route there too, so frames with the port's MAC address may be rare. */
  @Test
  void aPortThatAllChassisHaveIsAnnouncedForGood() {
    link("");
    sentUntil(100);
    int minutes = 10;
    var sent = sentUntil(100 + 60 * minutes);
    assertEquals(Set.of("gw1"), sent.keySet());
    assertEquals(minutes, sent.get("gw1").size());
    var gw1 = store.snapshot().named(Schema.rows().kind(Chassis.class), "gw1").iterator().next();
    announcer.connected(gw1, injection -> {});
    assertEquals(Map.of("gw1", packets(PORT, PORT6)), sentUntil(seconds + 1));
  }

  @Test
  void manyAddressesCauseNoFlood() {
    gateway("gw1", 20);
    for (int i = 10; i < 250; i++) {
      put(
          Nat.newBuilder()
              .addRouters("r")
              .setType("dnat")
              .setExternalIp("198.51.100." + i)
              .setLogicalIp("10.0.0.2")
              .build());
    }
    link("router");
    announcer.tick();
    assertEquals(Announcer.MOST_AT_ONCE, sent.get("gw1").size());
  }
}
