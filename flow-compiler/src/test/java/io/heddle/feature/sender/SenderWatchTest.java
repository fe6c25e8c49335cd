package io.heddle.feature.sender;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SenderWatchTest {
  private static final String RIGHT = "0a:00:00:00:00:01";
  private static final String WRONG = "0a:00:00:00:00:99";

  private final MemoryStore store = new MemoryStore();
  private final VirtualTime time = new VirtualTime(1);
  private final SenderWatch watch = new SenderWatch(store, time.process());
  private UUID chassis;

  @BeforeEach
  void fill() {
    commit(
        Edit.put(Chassis.newBuilder().setName("hv1").build()),
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()));
    chassis = store.snapshot().rows(Chassis.class).keySet().iterator().next();
    for (int i = 1; i <= 2; i++) {
      commit(
          Edit.put(
              LogicalSwitchPort.newBuilder()
                  .setName("p" + i)
                  .setLogicalSwitch("s")
                  .addAddresses(RIGHT)
                  .build()),
          Edit.put(
              PortBinding.newBuilder()
                  .setChassis("hv1")
                  .setInterface("tap" + i)
                  .setLogicalPort("p" + i)
                  .setOfport(i)
                  .build()));
    }
  }

  @AfterEach
  void close() {
    watch.close();
  }

  private void commit(Operation... operations) {
    var outcome = store.commit(Edit.observation(operations)).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }

  private UUID port(String name) {
    return store.snapshot().index(LogicalSwitchPort.class, "name", name).iterator().next();
  }

  /** The switch punts a frame of port p1's VM. */
  private void sends(String mac) {
    var port = store.snapshot().get(LogicalSwitchPort.class, port("p1")).orElseThrow();
    var datapath =
        store
            .snapshot()
            .get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
            .orElseThrow();
    var registers =
        Map.of(
            Field.DATAPATH, Bits.of(datapath.getTunnelKey()),
            Field.INPORT, Bits.of(port.getTunnelKey()));
    var frame = Packet.parse("eth " + mac + " > ff:ff:ff:ff:ff:ff \"\"");
    var why = new Action.Punt(Punt.OTHER_SENDER);
    watch.punted(chassis, new PuntedPacket(why, frame, registers), answer -> {});
    time.runFor(SenderLimits.TICK.plusMillis(100));
  }

  /** The MAC address that is recorded for each port, from the field seen_mac. */
  private Map<String, String> seen() {
    var seen = new java.util.TreeMap<String, String>();
    store.snapshot().rows(PortBinding.class).values().stream()
        .map(row -> row.as(PortBinding.class))
        .forEach(binding -> seen.put(binding.getLogicalPort(), binding.getSeenMac()));
    return seen;
  }

  @Test
  void recordsAnotherAddressUntilTheVmUsesItsOwn() {
    sends(WRONG);
    assertEquals(Map.of("p1", WRONG, "p2", ""), seen());
    long revision = store.snapshot().revision();
    sends(WRONG);
    assertEquals(revision, store.snapshot().revision(), "it is known");
    sends(RIGHT);
    assertEquals(Map.of("p1", "", "p2", ""), seen());
    sends("00:00:00:00:00:00");
    assertEquals(Map.of("p1", "", "p2", ""), seen(), "no port can have it");
    sends(WRONG);
    commit(
        Edit.update(
            port("p1"),
            LogicalSwitchPort.newBuilder().addAddresses("unknown").build(),
            "addresses"));
    sends("0a:00:00:00:00:98");
    assertEquals("", seen().get("p1"), "it may have any");
  }

  @Test
  void limitsTheCommitsForAVmWithSeveralAddresses() {
    long revision = store.snapshot().revision();
    for (int i = 0; i < 100; i++) {
      sends(WRONG);
      sends(RIGHT);
    }
    assertEquals(revision + SenderLimits.CHANGES, store.snapshot().revision());
    assertEquals(WRONG, seen().get("p1"));
  }

  @Test
  void retriesFailedWrites() {
    store.available(false);
    sends(WRONG);
    time.runFor(SenderLimits.TICK.multipliedBy(3 * SenderLimits.CHANGES));
    assertEquals("", seen().get("p1"));
    store.available(true);
    time.runFor(SenderLimits.TICK.multipliedBy(2));
    assertEquals(WRONG, seen().get("p1"));
  }
}
