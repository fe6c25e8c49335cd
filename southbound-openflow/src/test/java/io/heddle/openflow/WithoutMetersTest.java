package io.heddle.openflow;

import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.SwitchUpdateTest.flow;
import static io.heddle.openflow.TablePlans.unit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Unit;
import io.heddle.model.Needs;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Switches that do not support meters get all flows, and a problem reports that packet-ins are not
 * limited.
 */
class WithoutMetersTest {
  private static final Action.Punt PUNT =
      new Action.Punt(Punt.NEIGHBOUR_HEARD_ARP, Meter.share(7, 1));
  private static final Limit RATE = new Limit(Meter.ofQos(7), Limit.Unit.KILOBITS, 1000, 1000);
  private static final List<Unit> UNITS =
      List.of(
          unit("mute", flow(0)),
          unit(
              "limited",
              Flow.of(
                      Table.SWITCH_IN_QOS,
                      1,
                      Match.ALL,
                      new Action.Police(RATE),
                      Action.afterMeter())
                  .proceed()),
          unit("ear", Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, Match.ALL, PUNT)));

  private OvsSwitch host;
  private OpenflowSide controller;

  WithoutMetersTest() {
    Needs.openVswitch();
  }

  @BeforeEach
  void start() {
    host = OvsSwitch.start(0x2009);
    controller = new OpenflowSide(OpenflowSide.QUICK.withResync(Duration.ofSeconds(1)));
  }

  @AfterEach
  void stop() {
    controller.close();
    host.close();
  }

  /** On Linux 4.14, Open vSwitch reports no meters and refuses to add any. */
  private static void noneOffered(ByteBuffer message) {
    int type = message.get(1);
    if (type == Protocol.MULTIPART_REPLY
        && message.getShort(8) == Protocol.MULTIPART_METER_FEATURES) {
      message.putInt(16, 0);
    }
  }

  /** Sets undefined meter flags, which Open vSwitch refuses. */
  private static void spoilt(ByteBuffer message) {
    if (message.get(1) == Protocol.METER_MOD
        && message.getShort(8) != Protocol.METER_DELETE
        && message.getInt(12) == PUNT.meterId()) {
      message.putShort(10, (short) 0xff00);
    }
  }

  @Test
  void aDatapathWithoutMetersGetsAllFlows() {
    try (var relay =
        new ChangingRelay(controller.port(), message -> {}, WithoutMetersTest::noneOffered)) {
      assertInstalledUnlimited(relay, "no meters");
      assertEquals(List.of(), host.meters());
    }
  }

  @Test
  void aRefusedMeterDoesNotAffectFlows() {
    try (var relay =
        new ChangingRelay(controller.port(), WithoutMetersTest::spoilt, message -> {})) {
      assertInstalledUnlimited(relay, "METER_MOD_FAILED");
      assertEquals(SwitchPacketsTest.SHARED_METERS.size() + 1, host.meters().size());
    }
  }

  private void assertInstalledUnlimited(ChangingRelay relay, String why) {
    var chassis = controller.chassis("hv1", host);
    host.connect(relay.port());
    controller.install(chassis, UNITS);
    assertEquals(UNITS.size(), host.count());
    eventually("it is reported", () -> controller.hasProblem("hv1", "not limited"));
    assertTrue(controller.hasProblem("hv1", why), controller.problems.list()::toString);
    assertEquals(1, controller.problems.list().size());

    // The flows stay through repeated comparisons with the plan.
    var born = host.born();
    OvsSwitch.awaitAged(born);
    var compared = controller.state(chassis).orElseThrow().lastResync();
    eventually(
        "they were compared",
        () -> !controller.state(chassis).orElseThrow().lastResync().equals(compared));
    host.born().forEach((flow, birth) -> assertTrue(birth.meets(born.get(flow)), flow));
  }
}
