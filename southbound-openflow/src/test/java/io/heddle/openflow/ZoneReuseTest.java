package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.TablePlans.unit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Unit;
import io.heddle.model.Needs;
import io.heddle.model.store.Edit;
import io.heddle.openflow.message.Protocol;
import io.heddle.v1.KeptNumbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Heddle ends tracked connections only when their zone gets another owner. */
class ZoneReuseTest {
  private static final Pattern ZONE = Pattern.compile("zone=([0-9]+)");
  private static final int OTHER = 6;

  private OvsSwitch host;
  private OpenflowSide controller;
  private UUID chassis;

  ZoneReuseTest() {
    Needs.openVswitch();
  }

  @BeforeEach
  void start() {
    host = OvsSwitch.start(0x2a01);
    controller = new OpenflowSide();
    chassis = controller.chassis("hv1", host);
    host.keepConnections(5, 40, 41);
    host.dummyPort("p1", 1);
  }

  @AfterEach
  void stop() {
    controller.close();
    host.close();
  }

  /** Sends packets through all these zones. Another version has other flows for the same zones. */
  static List<Unit> tracking(int version, long owner, int... zones) {
    var actions = new ArrayList<Action>();
    for (int zone : zones) {
      actions.add(new Action.ZoneOwner(zone, owner));
      actions.add(commit(zone));
    }
    var ip = Match.of(Field.ETH_TYPE, 0x800);
    return List.of(
        unit("in", Flow.of(Table.PHYSICAL_IN, 1, Match.ALL).then(Stage.FILTER)),
        unit("all", Flow.of(Table.SWITCH_IN_CLASSIFY, 1, Match.ALL).then(Table.SWITCH_IN_TRACK)),
        unit("track", Flow.of(Table.SWITCH_IN_TRACK, version, ip, actions)));
  }

  /** Sends a packet and returns the zones that have connections. */
  static Set<Integer> track(OvsSwitch host) {
    host.receive(
        "p1",
        "in_port(1),eth(src=0a:00:00:00:00:01,dst=0a:00:00:00:00:02),eth_type(0x0800),"
            + "ipv4(src=10.0.0.1,dst=10.0.0.2,proto=17,tos=0,ttl=64,frag=no),udp(src=7,dst=9)");
    eventually("the packet passed", () -> !zones(host).isEmpty());
    return zones(host);
  }

  static Set<Integer> zones(OvsSwitch host) {
    var zones = new TreeSet<Integer>();
    ZONE.matcher(host.appctl("dpctl/dump-conntrack"))
        .results()
        .forEach(found -> zones.add(Integer.valueOf(found.group(1))));
    return zones;
  }

  @Test
  void aZoneIsEmptyWhenItGetsAnotherOwner() {
    host.connect(controller.port());
    controller.install(chassis, tracking(1, 7, 5, OTHER));
    assertEquals(Set.of(5, OTHER), track(host));
    controller.install(chassis, tracking(2, 7, 5, OTHER));
    assertEquals(Set.of(5, OTHER), zones(host), "other flows for the same");

    controller.install(chassis, tracking(2, 8, 5));
    assertEquals(Set.of(OTHER), zones(host), "5 has another owner, and 6 has none");
    assertEquals(Set.of(5, OTHER), track(host));
    controller.install(chassis);
    assertEquals(Set.of(5, OTHER), zones(host), "connections stay until the zone is used again");
    controller.install(chassis, tracking(1, 8, 5));
    assertEquals(Set.of(OTHER), zones(host));
    assertEquals(List.of(), controller.problems.list());
  }

  @Test
  void connectionsSurviveARestartOfTheControllerWithOtherFlows() {
    host.connect(controller.port());
    controller.install(chassis, tracking(1, 7, 5, OTHER));
    track(host);
    restart(tracking(1, 7, 5, OTHER));
    assertEquals(Set.of(5, OTHER), zones(host));
    restart(tracking(2, 7, 5, OTHER));
    assertEquals(Set.of(5, OTHER), zones(host), "an update of Heddle");
    restart(tracking(2, 8, 5, OTHER));
    assertEquals(Set.of(), zones(host), "another store gave the zones to others");
  }

  /** Without a controller, the switch deletes its flows, as after a crash. */
  @Test
  void connectionsSurviveTheLossOfFlows() {
    host.connect(controller.port());
    controller.install(chassis, tracking(1, 7, 5, OTHER));
    track(host);
    host.vsctl("del-controller", "br-int");
    eventually("it is gone", () -> controller.progress.installed(chassis).isEmpty());
    assertEquals(0, host.count());
    host.connect(controller.port());
    eventually("the switch is back", () -> controller.current(chassis));
    assertEquals(Set.of(5, OTHER), zones(host));
  }

  private void restart(List<Unit> next) {
    controller.restart(() -> controller.plans.plan(chassis, next));
    eventually("the switch is back", () -> controller.current(chassis));
  }

  /** The host itself tracks connections in zone 0, and other programs in further zones. */
  @Test
  void aZoneWithoutAnOwnerKeepsItsConnections() {
    host.connect(controller.port());
    controller.install(chassis);
    host.ofctl("add-flow", "table=0,ip,actions=ct(commit),ct(commit,zone=64000)");
    assertEquals(Set.of(64_000), track(host));
    host.ofctl("del-flows");
    var ip = Match.of(Field.ETH_TYPE, 0x800);
    var flow = Flow.of(Table.SWITCH_IN_TRACK, 1, ip, commit(0), commit(64_000));
    controller.install(chassis, List.of(unit("shared", flow)));
    assertEquals(2, host.appctl("dpctl/dump-conntrack").lines().count());
  }

  @Test
  void theFlowsThatReplaceThoseOfOvnKeepItsConnections() {
    var kept = KeptNumbers.newBuilder().setChassis(chassis.toString()).build();
    controller.store.commit(Edit.observation(Edit.put(kept))).join();
    host.connect(controller.port());
    host.ofctl("add-flow", "table=0,ip,actions=ct(commit,zone=5)");
    assertEquals(Set.of(5), track(host));
    restart(tracking(1, 7, 5));
    assertEquals(Set.of(5), zones(host));
    restart(tracking(1, 8, 5));
    assertEquals(Set.of(), zones(host), "a later owner");
  }

  private static Action commit(int zone) {
    var in = new Action.Zone.Number(zone);
    return new Action.Ct(in, true, Optional.empty(), Optional.empty(), List.of());
  }

  @Test
  void emptiesManyZones() {
    host.connect(controller.port());
    host.ofctl("add-flow", "table=0,ip,actions=ct(commit,zone=40),ct(commit,zone=41)");
    assertEquals(Set.of(40, 41), track(host));
    var ip = Match.of(Field.ETH_TYPE, 0x800);
    var units = new ArrayList<Unit>();
    for (int zone = 1; zone <= 40; zone++) {
      var owner = new Action.ZoneOwner(zone, 7);
      units.add(unit(zone, Flow.of(Table.SWITCH_IN_TRACK, zone, ip, owner, commit(zone))));
    }
    controller.install(chassis, units);
    assertEquals(Set.of(41), zones(host));
  }

  /** Open vSwitch before 2.6 does not support the request. */
  @Test
  void aSwitchThatCannotDeleteConnectionsGetsItsFlows() {
    try (var relay =
        new ChangingRelay(
            controller.port(),
            message -> {
              if (message.get(1) == Protocol.EXPERIMENTER
                  && message.getInt(8) == Protocol.NICIRA
                  && message.getInt(12) == Protocol.NX_CT_FLUSH_ZONE) {
                message.putInt(12, 9999);
              }
            },
            message -> {})) {
      host.connect(relay.port());
      controller.install(chassis, tracking(1, 7, 5));
      track(host);
      controller.install(chassis, tracking(1, 8, 5, OTHER));
      assertEquals(3, host.count());
      assertEquals(Set.of(5), zones(host));
      becomes(1, () -> controller.problems.list().size());
      var problem = controller.problems.list().get(0).message();
      assertTrue(problem.contains("BAD_REQUEST BAD_EXP_TYPE"), problem);
    }
  }
}
