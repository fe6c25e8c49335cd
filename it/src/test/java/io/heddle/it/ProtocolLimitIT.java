package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.MeterBand;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A meter that limits the ICMP errors of a router instead of the built-in limit. */
@Timeout(300)
class ProtocolLimitIT extends LabTest {
  private static final String BAND = "0b6ac2b6-6f0e-4f62-9f0c-9bcb0c4f4f9d";

  private static final int RATE = 10;

  /** More packets than the built-in limit lets pass in the time that it takes to send them. */
  private static final int MANY = 1_000;

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalRouter, name: r, copp: c}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalRouterPort, name: r-s, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24]}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: r-s}}
      - {kind: Meter, name: m, unit: pktps}
      - {kind: MeterBand, uuid: %s, meters: [m], action: drop, rate: %d}
      - {kind: Copp, name: c, meters: {icmp4-error: m}}
      """
          .formatted(BAND, RATE);

  /** Sends packets that expire at the router, in 2 seconds or more, and counts its errors. */
  private static long errors(Vm vm) {
    return vm.tryRun("ping", "-n", "-t", "1", "-i", "0.002", "-c", "" + MANY, "-W", "2", "10.9.9.9")
        .lines()
        .filter(line -> line.contains("Time to live exceeded"))
        .count();
  }

  @Test
  void theMeterDropsWhatExceedsIt() {
    northbound.commit(NETWORK);
    var vm = vm(1, hv1, "10.0.0.1/24", "10.0.0.254");
    northbound.awaitUp("p1");
    northbound.awaitInstalled();
    vm.assertReaches("10.0.0.254");
    long started = System.nanoTime();
    long few = errors(vm);
    long seconds = Duration.ofNanos(System.nanoTime() - started).toSeconds();
    assertTrue(few >= RATE && few <= RATE * (seconds + 3), few + " errors in " + seconds + " s");

    var band = MeterBand.newBuilder().setRate(100_000).build();
    northbound.install(Edit.update(UUID.fromString(BAND), band, "rate"));
    long many = errors(vm);
    assertTrue(many > MANY * 9 / 10, many + " errors");
  }
}
