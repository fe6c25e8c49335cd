package io.heddle.analysis.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.packet.Packet;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.model.counter.SingleFlow;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CompletenessTest {
  private static final UUID HOST = new UUID(1, 1);
  private static final int KEY = 7;

  private final Completeness completeness = new Completeness(KEY, Set.of(HOST));

  private static CounterReport meter(long packets, long bytes) {
    return meters(new RowCount(0, 0, 0, 0), new RowCount(packets, bytes, 0, 0));
  }

  private static CounterReport meters(RowCount shortOnes, RowCount longOnes) {
    return new CounterReport(
        Set.of(HOST),
        Map.of(
            SingleFlow.meter(HOST, Meter.ofCapture(KEY, Limit.Unit.PACKETS)),
            shortOnes,
            SingleFlow.meter(HOST, Meter.ofCapture(KEY, Limit.Unit.KILOBITS)),
            longOnes));
  }

  private void receive(int segments) {
    var bytes =
        Packet.parse("eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 tcp 1 > 2 zeros 100").bytes();
    for (int i = 0; i < segments; i++) {
      completeness.add(HOST, new Frame(bytes), bytes.length);
    }
  }

  @Test
  void theSegmentsOfALargePacketMustAllArrive() {
    completeness.began(meter(5, 500));
    completeness.ended(meter(6, 500 + 54 + 300));
    receive(2);
    assertEquals(Set.of(HOST), completeness.lacking());
    receive(1);
    assertEquals(Set.of(), completeness.lacking());
  }

  @Test
  void theCopiesOfBothMetersMustArrive() {
    completeness.began(meter(0, 0));
    completeness.ended(meters(new RowCount(1, 154, 0, 0), new RowCount(1, 154, 0, 0)));
    receive(1);
    assertEquals(Set.of(HOST), completeness.lacking());
    receive(1);
    assertEquals(Set.of(), completeness.lacking());
  }

  @Test
  void optionsMayLengthenTheHeadersOfSomeSegments() {
    completeness.began(meter(0, 0));
    completeness.ended(meter(2, 54 + 300 + 66 + 88));
    receive(3);
    var bytes =
        Packet.parse("eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 tcp 1 > 2 zeros 100").bytes();
    // The data offset, in words.
    bytes[34 + 12] = (byte) (8 << 4);
    completeness.add(HOST, new Frame(bytes), bytes.length);
    assertEquals(Set.of(), completeness.lacking());
    assertEquals(66 + 2 * 12, completeness.unnoticed());
  }

  @Test
  void aHostWithoutCopiesMustHaveHadItsMeter() {
    completeness.began(meter(0, 0));
    completeness.ended(new CounterReport(Set.of(HOST), Map.of()));
    assertEquals(Set.of(HOST), completeness.lacking());
    completeness.ended(meter(0, 0));
    assertEquals(Set.of(), completeness.lacking());
    completeness.began(CounterReport.NONE);
    assertEquals(Set.of(HOST), completeness.lacking());
  }
}
