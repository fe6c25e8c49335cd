package io.heddle.openflow;

import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.SwitchUpdateTest.flow;
import static io.heddle.openflow.SwitchUpdateTest.keys;
import static io.heddle.openflow.SwitchUpdateTest.units;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Table;
import io.heddle.model.Needs;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A switch that reconnects is read only if someone else has changed its flows. */
class ReconnectTest {
  private static final int FLOWS = 500;

  /** Requests for flows. */
  private final AtomicInteger dumps = new AtomicInteger();

  /** Messages that change flows or meters. */
  private final AtomicInteger changes = new AtomicInteger();

  /** Runs once, before the switch gets the next part of a bundle. */
  private final AtomicReference<Runnable> beforeBundle = new AtomicReference<>(() -> {});

  private OvsSwitch host;
  private OpenflowSide controller;
  private ChangingRelay relay;
  private UUID chassis;

  ReconnectTest() {
    Needs.openVswitch();
  }

  @BeforeEach
  void start() {
    host = OvsSwitch.start(0x1011);
    controller = new OpenflowSide();
    chassis = controller.chassis("hv1", host);
    relay = new ChangingRelay(controller.port(), this::count, message -> {});
    host.connect(relay.port());
    // The checksum must follow changes too.
    controller.install(chassis, units(7, FLOWS + 7));
    controller.install(chassis, units(0, FLOWS));
    dumps.set(0);
    changes.set(0);
  }

  @AfterEach
  void stop() {
    relay.close();
    controller.close();
    host.close();
  }

  private void count(ByteBuffer message) {
    int type = message.get(1);
    if (type == Protocol.MULTIPART_REQUEST && message.getShort(8) == Protocol.MULTIPART_FLOW) {
      dumps.incrementAndGet();
    } else if (type == Protocol.METER_MOD
        || (type == Protocol.EXPERIMENTER
            && message.getInt(12) == Protocol.ONF_BUNDLE_ADD
            && message.get(25) == Protocol.FLOW_MOD)) {
      changes.incrementAndGet();
    }
    if (type == Protocol.EXPERIMENTER && message.getInt(12) == Protocol.ONF_BUNDLE_ADD) {
      beforeBundle.getAndSet(() -> {}).run();
    }
  }

  private void reconnect(Runnable meanwhile) {
    relay.refuse(true);
    eventually("the switch is away", () -> controller.progress.installed(chassis).isEmpty());
    meanwhile.run();
    relay.refuse(false);
    eventually("the switch is back", () -> controller.current(chassis));
  }

  /** The new controller knows nothing about the switch, like a member that takes it over. */
  private void restart(Runnable meanwhile) {
    relay.refuse(true);
    controller.restart(meanwhile);
    reconnect(() -> {});
  }

  @Test
  void rightFlowsAreNeitherReadNorWritten() {
    reconnect(() -> {});
    restart(() -> {});
    assertEquals(0, dumps.get());
    assertEquals(0, changes.get());
  }

  @Test
  void aSwitchThatMissedChangesGetsOnlyThese() {
    reconnect(() -> controller.plans.plan(chassis, units(3, FLOWS + 3)));
    assertEquals(0, dumps.get());
    assertEquals(6, changes.get());
    assertEquals(keys(units(3, FLOWS + 3)), host.born().keySet());
  }

  @Test
  void changesAfterAReconnectOrATakeoverKeepTheProofValid() {
    reconnect(() -> controller.plans.plan(chassis, units(3, FLOWS + 3)));
    controller.install(chassis, units(5, FLOWS));
    restart(() -> {});
    controller.install(chassis, units(1, FLOWS - 9));
    reconnect(() -> {});
    assertEquals(0, dumps.get());
    assertEquals(keys(units(1, FLOWS - 9)), host.born().keySet());
  }

  @Test
  void theFlowsOfAnUnknownPlanAreRead() {
    restart(() -> controller.plans.plan(chassis, units(3, FLOWS + 3)));
    assertEquals(6, changes.get());
    assertEquals(keys(units(3, FLOWS + 3)), host.born().keySet());
  }

  @Test
  void aDeletedChecksumIsWrittenAgain() {
    reconnect(() -> host.ofctl("del-groups"));
    assertEquals(1, dumps.get());
    reconnect(() -> {});
    assertEquals(1, dumps.get());
    assertEquals(0, changes.get());
  }

  @Test
  void flowsThatAnEmptySwitchRestoresAfterItWasReadAreReplaced() {
    var old = "cookie=0x1234567812345678,table=3,priority=1,actions=drop";
    reconnect(
        () -> {
          host.ofctl("del-flows");
          beforeBundle.set(() -> host.ofctl("add-flow", old));
        });
    assertEquals(keys(units(0, FLOWS)), host.born().keySet());
    assertEquals(FLOWS, host.count());
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "added", "overwritten", "exchanged", "moved", "as learned"})
  void aChangeByHandIsRepaired(String how) {
    var ours = flow(5);
    int table = ours.table().number();
    var chosen = "cookie=0x%x/-1".formatted(ours.cookie());
    var match = "table=%d,priority=50,metadata=1,dl_dst=00:00:00:00:00:05".formatted(table);
    reconnect(
        () -> {
          if (how.equals("deleted") || how.equals("exchanged") || how.equals("moved")) {
            host.ofctl("del-flows", chosen);
          }
          var added =
              switch (how) {
                case "added" -> "cookie=0x1234567812345678,table=%d,priority=1".formatted(table);
                case "overwritten" -> match;
                case "exchanged" -> "cookie=0xdeadbeef,table=%d,priority=1".formatted(table);
                case "moved" -> "cookie=0x%x,table=3,priority=50".formatted(ours.cookie());
                case "as learned" -> "table=%d,priority=1".formatted(Table.LEARNED.number());
                default -> "";
              };
          if (!added.isEmpty()) {
            host.ofctl("add-flow", added + ",actions=drop");
          }
        });
    assertTrue(changes.get() <= 2, changes::toString);
    assertEquals(keys(units(0, FLOWS)), host.born().keySet());
    assertEquals(FLOWS, host.count());
  }
}
