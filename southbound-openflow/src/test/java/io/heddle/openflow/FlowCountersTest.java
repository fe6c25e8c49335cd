package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Decisions;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.model.counter.SingleFlow;
import io.heddle.model.counter.SingleFlow.State;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The packets of the flows that decide for a row are read from real switches and added up. */
class FlowCountersTest {
  private static final UUID WEB = new UUID(0, 1);
  private static final UUID DNS = new UUID(0, 2);

  /** Length of each frame in bytes. */
  private static final int FRAME = 60;

  private final OvsSwitch first = OvsSwitch.start(0x2001);
  private final OvsSwitch second = OvsSwitch.start(0x2002);
  private OpenflowSide controller;
  private UUID hv1;
  private UUID hv2;

  @BeforeEach
  void start() {
    controller = new OpenflowSide();
    controller.time.stop();
    hv1 = controller.chassis("hv1", first);
    hv2 = controller.chassis("hv2", second);
    for (var host : Set.of(first, second)) {
      host.dummyPort("p1", 1);
      host.connect(controller.port());
    }
  }

  @AfterEach
  void stop() {
    controller.close();
    first.close();
    second.close();
  }

  private static Unit deciding(long sender, Decision decision) {
    var flow = Flow.of(Table.PHYSICAL_IN, 9, Match.of(Field.ETH_SRC, sender));
    var key = new UnitKey("Test", sender, new Layer.Pipeline());
    return new Unit(key, List.of(flow), new Decisions.Common(decision));
  }

  private static void send(OvsSwitch host, int sender, int times) {
    var ends = "%012x%012x".formatted(mac(1), mac(sender));
    host.flood("p1", ends + "1234" + "00".repeat(FRAME - 14), times);
  }

  private static long mac(int number) {
    return 0x0a00_0000_0000L | number;
  }

  private static RowCount packets(long count) {
    return new RowCount(count, FRAME * count, 0, 0);
  }

  @Test
  void addsUpTheFlowsOfARowOnAllHosts() {
    var web = deciding(mac(2), Decision.of(WEB));
    var replies = deciding(mac(3), Decision.answer(WEB, "reply"));
    var dns = deciding(mac(4), Decision.of(DNS));
    var other = deciding(mac(5), Decision.without("default"));
    controller.install(hv1, web, replies, dns, other);
    controller.install(hv2, web, dns);
    assertEquals(Set.of(hv1, hv2), read().chassis());
    send(first, 2, 3);
    send(first, 3, 2);
    send(first, 5, 1);
    send(second, 2, 4);
    send(second, 4, 1);
    becomes(new RowCount(7, FRAME * 7, 2, FRAME * 2), () -> read().of(WEB));
    becomes(packets(1), () -> read().of(DNS));
    assertEquals(RowCount.NONE, controller.count(DNS).of(WEB), "it was not asked for");
  }

  private CounterReport expired(CompletableFuture<CounterReport> reading) {
    controller.time.pass(CounterLimits.SWITCH_TIME);
    becomes(true, reading::isDone);
    return reading.join();
  }

  private CounterReport read() {
    return controller.count(WEB, DNS);
  }

  @Test
  void readsWholeTablesForManyFlows() {
    var many =
        LongStream.range(0, CounterLimits.SINGLE_FLOWS + 20)
            .mapToObj(i -> deciding(mac(0x20 + (int) i), Decision.of(i % 2 == 0 ? WEB : DNS)))
            .toList();
    controller.install(hv1, many);
    send(first, 0x20, 2);
    send(first, 0x22, 3);
    send(first, 0x23, 1);
    becomes(packets(5), () -> read().of(WEB));
    becomes(packets(1), () -> read().of(DNS));
  }

  @Test
  void leavesOutSilentHosts() {
    controller.install(hv1, deciding(mac(2), Decision.of(WEB)));
    controller.install(hv2, deciding(mac(2), Decision.of(WEB)));
    send(first, 2, 3);
    becomes(packets(3), () -> read().of(WEB));
    second.freeze(true);
    var reading = controller.counting(WEB, DNS);
    // A switch answers in order, so the first one has counted when it confirms this plan.
    controller.install(hv1, deciding(mac(2), Decision.of(WEB)), deciding(mac(3), Decision.of(DNS)));
    assertFalse(reading.isDone());
    var report = expired(reading);
    second.freeze(false);
    assertEquals(Set.of(hv1), report.chassis());
    assertEquals(packets(3), report.of(WEB));

    becomes(Set.of(hv1, hv2), () -> read().chassis());
  }

  /** A trace asks each switch on the way for the flows that it used. */
  @Test
  void readsSingleFlowsOfOneHost() {
    var counted = deciding(mac(2), Decision.without("default"));
    var deleted = deciding(mac(3), Decision.without("default"));
    controller.install(hv1, counted, deleted);
    controller.install(hv2, counted);
    var state = SingleFlow.state(hv1);
    var here = SingleFlow.of(hv1, counted.flows().get(0).cookie());
    var gone = SingleFlow.of(hv1, deleted.flows().get(0).cookie());
    send(first, 2, 3);
    send(second, 2, 4);
    becomes(packets(3), () -> controller.count(state, here, gone).of(here));
    assertEquals(Set.of(state, here, gone), controller.count(state, here, gone).rows().keySet());
    first.ofctl("del-flows", "cookie=0x%x/-1".formatted(deleted.flows().get(0).cookie()));
    becomes(Set.of(state, here), () -> controller.count(state, here, gone).rows().keySet());
    assertEquals(State.ANSWERED, SingleFlow.state(hv1, controller.count(state, here)));
    assertEquals(State.UNKNOWN, SingleFlow.state(hv2, controller.count(state, here)));
    first.freeze(true);
    var late = expired(controller.counting(state, here));
    first.freeze(false);
    assertEquals(State.LATE, SingleFlow.state(hv1, late));
  }
}
