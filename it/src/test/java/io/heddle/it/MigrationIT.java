package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A VM moves to another host while it runs, and its connections continue there. */
@Timeout(300)
class MigrationIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"],
         options: {requested-chassis: "hv1,hv2", activation-strategy: rarp}}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: blue, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]}
      """;

  @Test
  void portFollowsItsVm() {
    northbound.commit(NETWORK);
    var moving = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var other = vm(2, hv3, "10.0.0.2/24,fd00::2/64");
    northbound.awaitUp("p1", "p2");
    other.assertReaches("10.0.0.1");
    moving.migrateTo(hv2);
    assertEquals(List.of(1), arrivals(), "the VM's announcement has moved the port");
    for (var address : List.of("10.0.0.1", "fd00::1")) {
      other.awaitReaches(address, PATIENCE);
    }
    moving.migrateTo(hv1);
    other.awaitReaches("10.0.0.1", PATIENCE);
    assertTrue(moving.reaches("fd00::2"));
  }

  private List<Integer> arrivals() {
    return northbound.rows(PortBinding.class).stream()
        .filter(claim -> claim.getLogicalPort().equals("p1") && claim.getArrival() > 0)
        .map(PortBinding::getArrival)
        .toList();
  }
}
