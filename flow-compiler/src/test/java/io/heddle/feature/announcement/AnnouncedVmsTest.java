package io.heddle.feature.announcement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.model.MemoryStore;
import io.heddle.model.problem.Problems;
import io.heddle.packets.TestScene;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The frames are those of OVN's controller/garp_rarp.c. */
class AnnouncedVmsTest {
  private static final String GARP =
      "eth 0a:01 > broadcast arp request who-has 198.51.100.21 tell 198.51.100.21";

  /** RFC 903: operation 3, with the MAC address as sender and target. */
  private static final String RARP =
      "eth 0a:01 > broadcast type 0x8035 data 0001080006040003" + "0a000000000100000000".repeat(2);

  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);
  private final List<String> arrived = new ArrayList<>();
  private long millis;
  private Announcer announcer = announcer();

  AnnouncedVmsTest() {
    perform(
        "host hv1 geneve 192.0.2.1",
        "host hv2 geneve 192.0.2.2",
        "host hv3 geneve 192.0.2.3",
        "switch pub",
        "port ln on pub at hv1 addresses unknown",
        "set LogicalSwitchPort ln type=localnet options.network_name=phys",
        "bind ln at hv2",
        "port v on pub addresses \"0a:01 2001:db8::21 198.51.100.21 198.51.100.22\"");
  }

  @AfterEach
  void close() {
    announcer.close();
  }

  private Announcer announcer() {
    return new Announcer(
        store, new Problems(), this::inject, () -> Duration.ofMillis(millis).toNanos());
  }

  private void perform(String... commands) {
    List.of(commands).forEach(scene::perform);
  }

  private void inject(UUID chassis, Injection sent) {
    Tracer.trace(
            scene.fabric(),
            LearnedState.NOTHING,
            chassis,
            sent.table(),
            sent.registers(),
            sent.packet())
        .deliveries()
        .forEach(
            one -> arrived.add(one.host().name() + " " + one.to().name() + ": " + one.packet()));
  }

  /** The frames that leave the hosts within the next seconds. */
  private List<String> during(int seconds) {
    arrived.clear();
    for (long end = millis + seconds * 1000L; millis < end; millis += 100) {
      announcer.tick();
    }
    return List.copyOf(arrived);
  }

  private static List<String> series(String where, String packet) {
    return Collections.nCopies(AnnouncementSchedule.TIMES, where + ": " + Packet.parse(packet));
  }

  @Test
  void aVmIsAnnouncedWhereItAppearsAndWhereItMoves() {
    assertEquals(List.of(), during(20));
    perform("bind v at hv1");
    assertEquals(series("hv1 ln", GARP), during(300));
    perform("move v to hv2");
    assertEquals(series("hv2 ln", GARP), during(20));
    perform("addresses v \"0a:02 198.51.100.21\"");
    assertEquals(series("hv2 ln", GARP.replace("0a:01", "0a:02")), during(20));
  }

  @Test
  void aVmWithoutIpv4AddressIsAnnouncedByRarp() {
    perform("addresses v \"0a:01 2001:db8::21\"", "bind v at hv1");
    assertEquals(series("hv1 ln", RARP), during(20));
  }

  @Test
  void aVmIsAnnouncedWhenItsHostGetsTheNetwork() {
    perform("bind v at hv3", "port w on pub at hv3 addresses unknown");
    assertEquals(List.of(), during(20));
    perform("unbind w", "bind ln at hv3");
    assertEquals(series("hv3 ln", GARP), during(20));
  }

  @Test
  void aContainerIsAnnouncedWithItsVm() {
    perform(
        "switch s",
        "port vm on s addresses 0a:09",
        "set LogicalSwitchPort v parent_name=vm tag_request=7",
        "bind vm at hv2");
    assertEquals(series("hv2 ln", GARP), during(20));
  }

  @Test
  void aMigratedVmIsAnnouncedAfterItsArrival() {
    perform(
        "bind v at hv1",
        "set LogicalSwitchPort v options.requested-chassis=hv1,hv2 options.activation-strategy=rarp");
    during(20);
    perform("bind v at hv2 as next");
    assertEquals(List.of(), during(20));
    perform("set PortBinding interface=next arrival=1");
    assertEquals(series("hv2 ln", GARP), during(20));
  }

  @Test
  void optionsAndPortSecurityOfThePortApply() {
    perform("set LogicalSwitchPort v options.disable_garp_rarp=true", "bind v at hv1");
    assertEquals(List.of(), during(20));
    perform(
        "set LogicalSwitchPort v options.disable_garp_rarp=false \"port_security=0a:00:00:00:00:01 198.51.100.99\"");
    assertEquals(List.of(), during(20));
    perform(
        "set LogicalSwitchPort v \"port_security=0a:00:00:00:00:01 198.51.100.21\"",
        "move v to hv2");
    assertEquals(series("hv2 ln", GARP), during(20));
    perform(
        "switch pub \"vlan-passthru=true\"",
        "set LogicalSwitchPort v options.vlan_tag=5",
        "move v to hv1");
    assertEquals(series("hv1 ln", GARP.replace(" arp ", " vlan 5 arp ")), during(20));
  }

  @Test
  void aRestartedControllerAnnouncesAVmOnce() {
    perform("bind v at hv1");
    announcer.close();
    announcer = announcer();
    assertEquals(List.of(), during(20));
    scene.fabric().hosts().forEach(host -> announcer.connected(host.chassis(), back -> {}));
    assertEquals(series("hv1 ln", GARP).subList(0, 1), during(20));
  }

  @Test
  void aHostWithATimeoutRepeatsTheAnnouncementsOfVmsAndRouters() {
    perform(
        "bind v at hv1",
        "row LogicalRouter name=r options.chassis=hv2",
        "row LogicalRouterPort name=r-pub logical_router=r mac=0e:09 networks=198.51.100.1/24",
        "row LogicalSwitchPort name=pub-r logical_switch=pub type=router addresses=router options.router-port=r-pub");
    during(20);
    perform("set Chassis hv1 other_config.garp-max-timeout-sec=2");
    during(7);
    assertEquals(series("hv1 ln", GARP).subList(0, 5), during(10));
    perform(
        "set Chassis hv1 other_config.garp-max-timeout-sec=0",
        "set Chassis hv2 other_config.garp-max-timeout-sec=100");
    during(20);
    var router = "eth 0e:09 > broadcast arp request who-has 198.51.100.1 tell 198.51.100.1";
    assertEquals(series("hv2 ln", router).subList(0, 3), during(300));
  }
}
