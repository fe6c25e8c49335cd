package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.v1.MeterBand;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Access rules that log their packets, limited by a meter that each rule has for itself. */
@Timeout(300)
class AccessLogIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String BAND = "5f0c63cb-4d0c-4f5c-8a55-2b9b2f4a0c12";
  private static final int FIRST_PORT = 20_000;

  /** A second or more of packets. */
  private static final int MANY = 2_000;

  private static final int FEW = 5;

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
      - {kind: Meter, name: m, unit: pktps, fair: true}
      - {kind: MeterBand, uuid: %s, meters: [m], action: drop, rate: 10}
      - {kind: Acl, switches: [s], name: one, direction: to-lport, priority: 9, action: drop, match: udp.dst == 1, log: true, meter: m}
      - {kind: Acl, switches: [s], name: two, direction: to-lport, priority: 9, action: drop, match: udp.dst == 2, log: true, meter: m}
      """
          .formatted(BAND);

  private long lines(String rule) {
    var start = "name=\"" + rule + "\", verdict=drop, severity=info, switch=\"s\", ";
    return controller.output().lines().filter(line -> line.contains(start)).count();
  }

  @Test
  void aBusyRuleLeavesRoomForOthers() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.0.1/24");
    vm(2, hv2, "10.0.0.2/24");
    northbound.awaitUp("p1", "p2");
    northbound.awaitInstalled();
    vm1.assertReaches("10.0.0.2");
    vm1.connect("10.0.0.2", 1, FIRST_PORT, MANY, 1);
    vm1.connect("10.0.0.2", 2, FIRST_PORT, FEW, 1);
    Northbound.await("the log", PATIENCE, () -> lines("two") == FEW);
    long before = lines("one");
    assertTrue(before >= 10 && before < MANY / 2, before + " lines");

    var band = MeterBand.newBuilder().setRate(100_000).build();
    northbound.install(Edit.update(UUID.fromString(BAND), band, "rate"));
    vm1.connect("10.0.0.2", 1, FIRST_PORT, MANY / 10, 1);
    Northbound.await("the log", PATIENCE, () -> lines("one") == before + MANY / 10);
    assertEquals(FEW, lines("two"));
  }
}
