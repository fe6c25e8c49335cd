package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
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

  private static final String SHARED =
      """
      - {kind: LogicalSwitchPort, name: v4, logical_switch: blue, type: virtual, options: {virtual-ip: 10.0.0.99, virtual-parents: "p1,p2"}}
      - {kind: LogicalSwitchPort, name: v6, logical_switch: blue, type: virtual, options: {virtual-ip: "fd00::99", virtual-parents: "p1,p2"}}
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

  @Test
  void withoutRequestedChassisThePortStaysUntilItsVmSendsElsewhere() {
    northbound.commit(NETWORK);
    nbctl("clear", "Logical_Switch_Port", "p1", "options");
    var moving = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var other = vm(2, hv3, "10.0.0.2/24,fd00::2/64");
    northbound.awaitUp("p1", "p2");
    moving.prepareAt(hv2);
    try {
      Northbound.await("the second claim", PATIENCE, () -> claims().count() == 2);
      northbound.awaitInstalled();
      other.assertReaches("10.0.0.1");
      assertEquals(List.of(), arrivals());
      moving.resume();
      Northbound.await("the arrival", PATIENCE, () -> arrivals().contains(1));
      other.assertReaches("10.0.0.1");
      other.awaitReaches("fd00::1", PATIENCE);
    } finally {
      hv2.run("ovs-vsctl", "del-port", "tap-" + moving.name());
    }
  }

  /** A virtual address moves meanwhile too. Its new VM's announcements are lost. */
  @Test
  void vmResumesWithoutAController() {
    northbound.commit(NETWORK);
    northbound.commit(SHARED);
    var moving = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var other = vm(2, hv3, "10.0.0.2/24,fd00::2/64");
    northbound.awaitUp("p1", "p2");
    other.assertReaches("10.0.0.1");
    moving.prepareAt(hv2);
    try {
      Northbound.await("the second claim", PATIENCE, () -> claims().count() == 2);
      northbound.awaitInstalled();
      controller.kill();
      try {
        moving.resume();
        other.awaitReaches("10.0.0.1", PATIENCE);
        other.awaitReaches("fd00::1", PATIENCE);
        other.run("ip", "address", "add", "10.0.0.99/24", "dev", "eth0");
        other.run("ip", "address", "add", "fd00::99/64", "dev", "eth0", "nodad");
      } finally {
        controller.start();
      }
      Northbound.await("the arrival", PATIENCE, () -> arrivals().equals(List.of(1)));
      Northbound.await("both virtual addresses", PATIENCE, () -> addressesOf("p2") == 2);
      northbound.awaitInstalled();
      other.awaitReaches("10.0.0.1", PATIENCE);
    } finally {
      hv2.run("ovs-vsctl", "del-port", "tap-" + moving.name());
    }
  }

  private long addressesOf(String parent) {
    return northbound.rows(LogicalSwitchPort.class).stream()
        .filter(port -> port.getVirtualParent().equals(parent))
        .count();
  }

  private Stream<PortBinding> claims() {
    return northbound.rows(PortBinding.class).stream()
        .filter(claim -> claim.getLogicalPort().equals("p1") && claim.getOfport() != 0);
  }

  private List<Integer> arrivals() {
    return claims().map(PortBinding::getArrival).filter(arrival -> arrival > 0).toList();
  }
}
