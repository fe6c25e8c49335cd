package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.TablePlans.unit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.plan.Unit;
import io.heddle.model.Needs;
import io.heddle.model.net.Address;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The connections with a back end end when no flow declares it any more. */
class EndedConnectionsTest {
  private static final int UDP = 17;
  private static final Address SERVICE = ip(2);
  private static final Address BACKEND = ip(3);

  /** The zone of a port in datapath 1, and another one. */
  private static final int OWN = 5;

  private static final int OTHER = 6;

  /** The key of a load balancer group. */
  private static final int GROUP = 3;

  private OvsSwitch host;
  private OpenflowSide controller;
  private UUID chassis;

  private static Address ip(int last) {
    return Address.ip(new byte[] {10, 0, 0, (byte) last});
  }

  EndedConnectionsTest() {
    Needs.openVswitch();
  }

  @BeforeEach
  void start() {
    host = OvsSwitch.start(0x2b01);
    host.keepConnections(OWN, OTHER);
    controller = new OpenflowSide();
    // Each deletion is repeated after a pause, which only some tests let pass.
    controller.time.stop();
    chassis = controller.chassis("hv1", host);
    host.dummyPort("p1", 1);
    host.connect(controller.port());
  }

  @AfterEach
  void stop() {
    controller.close();
    host.close();
  }

  private static BackendUse use(int datapath, int port) {
    return new BackendUse(datapath, UDP, SERVICE, 9, BACKEND, port);
  }

  /** Lets datapath 1 look for services of the group. */
  private static Unit lookUp() {
    var here = Match.of(Field.DATAPATH, 1);
    return unit(
        "group",
        Flow.of(Table.SWITCH_IN_SERVICES, 1, here, Action.load(Field.SERVICE_SOURCE, GROUP)));
  }

  /** Translates packets to the service in both zones, with flows that declare these back ends. */
  private static List<Unit> plan(BackendUse... uses) {
    return plan(Optional.of(Translation.destination(BACKEND, 90)), uses);
  }

  private static List<Unit> plan(Optional<Translation> translation, BackendUse... uses) {
    var actions = new ArrayList<Action>(List.of(uses));
    for (int zone : new int[] {OWN, OTHER}) {
      var in = new Action.Zone.Number(zone);
      actions.add(Action.clone(new Action.Ct(in, true, Optional.empty(), translation, List.of())));
    }
    var here = Match.of(Field.DATAPATH, 1);
    return List.of(
        unit(
            "in",
            Flow.of(Table.PHYSICAL_IN, 1, Match.ALL, Action.load(Field.DATAPATH, 1))
                .then(Stage.FILTER)),
        unit(
            "port",
            Flow.of(Table.SWITCH_IN_CLASSIFY, 1, here, new Action.ZoneOwner(OWN, 7))
                .then(Table.SWITCH_IN_TRACK)),
        unit(
            "service",
            Flow.of(Table.SWITCH_IN_TRACK, 1, Match.of(Field.ETH_TYPE, 0x800), actions)));
  }

  @Test
  void theConnectionsWithARemovedBackEndEnd() {
    controller.install(chassis, plan(use(1, 90), use(1, 91)));
    assertEquals(Set.of(OWN, OTHER), ZoneReuseTest.track(host));
    controller.install(chassis, plan(use(1, 90)));
    assertEquals(Set.of(OWN, OTHER), ZoneReuseTest.zones(host), "another back end");
    controller.install(chassis, plan());
    assertEquals(Set.of(OTHER), ZoneReuseTest.zones(host), "only in zones of the datapath");
    controller.install(chassis, plan(use(-GROUP, 90)));
    controller.install(chassis, plan());
    assertEquals(Set.of(), ZoneReuseTest.zones(host), "in all zones, because no switch has them");
    assertEquals(List.of(), controller.problems.list());
  }

  /** The last flow stands for a cached one, which still sends packets to the back end. */
  @Test
  void aConnectionThatBeginsAgainRightAfterTheChangeEndsToo() {
    controller.install(chassis, plan(use(1, 90)));
    controller.install(chassis, plan());
    ZoneReuseTest.track(host);
    controller.time.resume();
    becomes(Set.of(OTHER), () -> ZoneReuseTest.zones(host));
  }

  /** Other switches of the host may have a load balancer of their own with the same back end. */
  @Test
  void thoseOfAGroupEndOnlyInItsSwitches() {
    var with = new ArrayList<>(plan(use(-GROUP, 90)));
    with.add(lookUp());
    controller.install(chassis, with);
    assertEquals(Set.of(OWN, OTHER), ZoneReuseTest.track(host));
    // The switch loses the group at the same time.
    controller.install(chassis, plan());
    assertEquals(Set.of(OTHER), ZoneReuseTest.zones(host));
  }

  @Test
  void theyEndAfterARestartOfTheController() {
    controller.install(chassis, plan(use(1, 90)));
    ZoneReuseTest.track(host);
    restart(plan(use(1, 90)));
    assertEquals(Set.of(OWN, OTHER), ZoneReuseTest.zones(host));
    restart(plan());
    assertEquals(Set.of(OTHER), ZoneReuseTest.zones(host));
  }

  @Test
  void connectionsThatBeganBeforeTheirServiceEndOnce() {
    var served = plan(Optional.empty(), BackendUse.ofService(1, UDP, SERVICE, 9));
    controller.install(chassis, served);
    ZoneReuseTest.track(host);
    restart(served);
    controller.install(chassis, plan(Optional.empty()));
    assertEquals(Set.of(OWN, OTHER), ZoneReuseTest.zones(host), "no service was new");
    restart(served);
    assertEquals(Set.of(OTHER), ZoneReuseTest.zones(host));
  }

  @Test
  void aNatRuleThatIsAddedDuringARestartEndsTheConnectionsOfAnother() {
    controller.install(chassis, plan(rule(1, BACKEND)));
    ZoneReuseTest.track(host);
    restart(plan(rule(1, BACKEND), rule(0, ip(4))));
    assertEquals(Set.of(OWN, OTHER), ZoneReuseTest.zones(host), "the old rule still applies");
    restart(plan(rule(1, BACKEND), rule(2, ip(4))));
    assertEquals(Set.of(OTHER), ZoneReuseTest.zones(host));
    ZoneReuseTest.track(host);
    controller.time.resume();
    becomes(Set.of(OTHER), () -> ZoneReuseTest.zones(host));
  }

  @Test
  void connectionsFromANetworkEndWhenItsRuleComesOrGoes() {
    var others = ofSources(0, Optional.empty());
    var translating = ofSources(24, Optional.of(ip(9)));
    controller.install(chassis, plan(Optional.empty(), others));
    assertEquals(Set.of(OWN, OTHER), ZoneReuseTest.track(host));
    controller.install(chassis, plan(Optional.of(Translation.source(ip(9))), others, translating));
    assertEquals(Set.of(OTHER), ZoneReuseTest.zones(host));
    host.appctl("revalidator/purge");
    ZoneReuseTest.track(host);
    becomes(Set.of(OWN, OTHER), () -> ZoneReuseTest.zones(host));
    controller.install(chassis, plan());
    assertEquals(Set.of(OTHER), ZoneReuseTest.zones(host));
    assertEquals(List.of(), controller.problems.list());
  }

  private static BackendUse ofSources(int length, Optional<Address> to) {
    var network = ip(0).network(length);
    return BackendUse.ofRule(
        new NatRule(OWN, true, true, network, length, Optional.empty(), length, 0, to, 0));
  }

  private static BackendUse rule(int rank, Address to) {
    return BackendUse.ofRule(
        new NatRule(OWN, true, false, SERVICE, 32, Optional.empty(), rank, 0, Optional.of(to), 0));
  }

  private void restart(List<Unit> next) {
    controller.restart(() -> controller.plans.plan(chassis, next));
    eventually("the switch is back", () -> controller.current(chassis));
  }

  /** The switch has its new flows, which do not show that connections remain. */
  @Test
  void theyEndIfTheSwitchWasDisconnectedBefore() {
    controller.time.resume();
    host.vsctl("del-controller", "br-int");
    var disconnects = new AtomicBoolean(true);
    try (var relay =
        new ChangingRelay(
            controller.port(),
            message -> {
              if (flushes(message) && disconnects.getAndSet(false)) {
                // The switch closes the connection when it gets another version.
                message.put(0, (byte) 1);
              }
            },
            message -> {})) {
      host.connect(relay.port());
      controller.install(chassis, plan(use(1, 90)));
      ZoneReuseTest.track(host);
      controller.install(chassis, plan());
      assertEquals(Set.of(OTHER), ZoneReuseTest.zones(host));
      assertFalse(disconnects.get());
    }
  }

  private static boolean flushes(ByteBuffer message) {
    return message.get(1) == Protocol.EXPERIMENTER
        && message.getInt(8) == Protocol.NICIRA
        && message.getInt(12) == Protocol.NX_CT_FLUSH;
  }

  /** Open vSwitch before 3.1 does not support the request. */
  @Test
  void aSwitchThatCannotDeleteThemIsAProblem() {
    host.vsctl("del-controller", "br-int");
    try (var relay =
        new ChangingRelay(
            controller.port(),
            message -> {
              if (flushes(message)) {
                message.putInt(12, 9999);
              }
            },
            message -> {})) {
      host.connect(relay.port());
      controller.install(chassis, plan(use(1, 90)));
      ZoneReuseTest.track(host);
      controller.install(chassis, plan());
      assertEquals(Set.of(OWN, OTHER), ZoneReuseTest.zones(host));
      becomes(1, () -> controller.problems.list().size());
      var problem = controller.problems.list().get(0).message();
      assertTrue(problem.contains("ct_flush") && problem.contains("BAD_EXP_TYPE"), problem);
    }
  }
}
