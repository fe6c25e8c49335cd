package io.heddle.model.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DifferentMacsTest {
  private static final String RIGHT = "0a:00:00:00:00:01";
  private static final String WRONG = "0a:00:00:00:00:99";

  private final DifferentMacs macs = new DifferentMacs();
  private Snapshot snapshot = FirstRows.NEW_STORE;
  private List<Problem> told = List.of();

  @BeforeEach
  void fill() {
    commit(
        Edit.put(Chassis.newBuilder().setName("hv1").build()),
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()));
  }

  private void commit(Operation... operations) {
    var applied = StateMachine.apply(snapshot, Edit.observation(operations));
    assertInstanceOf(Outcome.Committed.class, applied.outcome(), applied.outcome()::toString);
    snapshot = applied.snapshot();
    macs.follow(snapshot, applied.changes()).ifPresent(now -> told = now);
  }

  private static LogicalSwitchPort port(String name, String... addresses) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch("s")
        .addAllAddresses(List.of(addresses))
        .build();
  }

  private static PortBinding binding(String port, int ofport, String mac) {
    return PortBinding.newBuilder()
        .setChassis("hv1")
        .setInterface("tap" + ofport)
        .setLogicalPort(port)
        .setOfport(ofport)
        .setAttachedMac(mac)
        .build();
  }

  private void addresses(String... addresses) {
    var uuid = snapshot.index(LogicalSwitchPort.class, "name", "vm").iterator().next();
    commit(Edit.update(uuid, port("vm", addresses), "addresses"));
  }

  private void vm(String mac) {
    var uuid = snapshot.index(PortBinding.class, "logical_port", "vm").iterator().next();
    commit(Edit.update(uuid, binding("vm", 1, mac), "attached_mac"));
  }

  @Test
  void reportsBothMacsUntilTheyMatch() {
    commit(Edit.put(port("vm", RIGHT + " 10.0.0.1")), Edit.put(binding("vm", 1, WRONG)));
    var message =
        "has the addresses \"0a:00:00:00:00:01 10.0.0.1\", but its VM on chassis hv1 has the MAC"
            + " address 0a:00:00:00:00:99 (external_ids:attached-mac of interface \"tap1\")"
            + "; give both the same MAC address, or add \"unknown\" to the port's addresses";
    var problem = List.of(new Problem("LogicalSwitchPort", "vm", message));
    assertEquals(problem, told);
    vm(RIGHT);
    assertEquals(List.of(), told);
    vm(WRONG);
    assertEquals(problem, told);
    addresses(RIGHT, WRONG + " 10.0.0.1");
    assertEquals(List.of(), told);
    addresses(RIGHT + " 10.0.0.1");
    assertEquals(problem, told);
    commit(Edit.delete(LogicalSwitchPort.class, "vm"));
    assertEquals(List.of(), told);
  }

  private void seen(String mac) {
    var uuid = snapshot.index(PortBinding.class, "logical_port", "vm").iterator().next();
    commit(Edit.update(uuid, PortBinding.newBuilder().setSeenMac(mac).build(), "seen_mac"));
  }

  @Test
  void aVmThatSendsFromAnotherAddressIsAProblem() {
    commit(Edit.put(port("vm", RIGHT)), Edit.put(binding("vm", 1, RIGHT)));
    seen(WRONG);
    var message =
        "has the addresses \"0a:00:00:00:00:01\", but its VM on chassis hv1 sends from the MAC"
            + " address 0a:00:00:00:00:99 (interface \"tap1\")"
            + "; give both the same MAC address, or add \"unknown\" to the port's addresses";
    assertEquals(List.of(new Problem("LogicalSwitchPort", "vm", message)), told);
    addresses(WRONG);
    assertEquals(1, told.size(), "the host says something else");
    vm("");
    assertEquals(List.of(), told);
    addresses(RIGHT);
    assertEquals(List.of(new Problem("LogicalSwitchPort", "vm", message)), told);
    seen("");
    assertEquals(List.of(), told);
    seen(WRONG);
    var permitted = LogicalSwitchPort.newBuilder().addPortSecurity(WRONG + " 10.0.0.0/24").build();
    var uuid = snapshot.index(LogicalSwitchPort.class, "name", "vm").iterator().next();
    commit(Edit.update(uuid, permitted, "port_security"));
    assertEquals(List.of(), told);
  }

  @Test
  void ignoresPortsWithoutAFixedMac() {
    commit(Edit.put(port("vm", RIGHT, "unknown")), Edit.put(binding("vm", 1, WRONG)));
    assertEquals(List.of(), told);
    addresses();
    assertEquals(List.of(), told);
    addresses(RIGHT);
    assertEquals(1, told.size());
    vm("");
    assertEquals(List.of(), told);
  }

  @Test
  void limitsTheNumberOfProblems() {
    var rows = new ArrayList<Operation>();
    for (int i = 1; i <= 1_000; i++) {
      rows.add(Edit.put(port("vm%04d".formatted(i), RIGHT)));
      rows.add(Edit.put(binding("vm%04d".formatted(i), i, WRONG)));
    }
    commit(rows.toArray(Operation[]::new));
    assertEquals(DifferentMacs.REPORTED + 1, told.size());
    assertEquals(
        "900 more ports have VMs with other MAC addresses; correct them, too",
        told.get(DifferentMacs.REPORTED).message());
  }
}
