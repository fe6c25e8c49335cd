package io.heddle.model.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnmatchedInterfacesTest {
  private static final String CASE =
      " differs from it only in letter case or surrounding white space";

  private final UnmatchedInterfaces interfaces = new UnmatchedInterfaces();
  private final Map<String, List<String>> told = new TreeMap<>();
  private Snapshot snapshot = FirstRows.NEW_STORE;

  @BeforeEach
  void fill() {
    commit(
        Edit.put(Chassis.newBuilder().setName("hv1").build()),
        Edit.put(Chassis.newBuilder().setName("hv2").build()),
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()),
        port("vm1"));
  }

  private void commit(Operation... operations) {
    var applied = StateMachine.apply(snapshot, Edit.observation(operations));
    assertInstanceOf(Outcome.Committed.class, applied.outcome());
    snapshot = applied.snapshot();
    interfaces
        .follow(snapshot, applied.changes())
        .ifPresent(
            problems -> {
              told.clear();
              for (var problem : problems) {
                assertEquals("Chassis", problem.kind());
                told.computeIfAbsent(problem.name(), n -> new ArrayList<>()).add(problem.message());
              }
            });
  }

  private static Operation port(String name) {
    return Edit.put(LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s").build());
  }

  private static Operation bind(String chassis, String device, String port, int ofport) {
    return Edit.put(
        PortBinding.newBuilder()
            .setChassis(chassis)
            .setInterface(device)
            .setLogicalPort(port)
            .setOfport(ofport)
            .build());
  }

  private static String unmatched(String device, String port) {
    return unmatched(device, port, "");
  }

  private static String unmatched(String device, String port, String similar) {
    return "interface \"%s\" has external_ids:iface-id \"%s\", but there is no logical port of that name"
            .formatted(device, port)
        + similar
        + "; create the port or correct the iface-id";
  }

  @Test
  void reportsAnInterfaceUntilItsPortExistsOrItIsRemoved() {
    commit(bind("hv1", "tap1", "vm1", 1), bind("hv1", "tap2", "vm2", 2));
    assertEquals(Map.of("hv1", List.of(unmatched("tap2", "vm2"))), told);
    commit(port("vm2"));
    assertEquals(Map.of(), told);
    commit(Edit.delete(LogicalSwitchPort.class, "vm1"));
    assertEquals(Map.of("hv1", List.of(unmatched("tap1", "vm1"))), told);
    commit(bind("hv2", "tap9", "vm9", 9));
    assertEquals(2, told.size());
    var gone = snapshot.index(PortBinding.class, "logical_port", "vm1").iterator().next();
    commit(Edit.delete(PortBinding.class, gone));
    assertEquals(Map.of("hv2", List.of(unmatched("tap9", "vm9"))), told);
    commit(Edit.delete(Chassis.class, "hv2"));
    assertEquals(Map.of(), told);
  }

  @Test
  void suggestsASimilarName() {
    commit(bind("hv1", "tap1", "VM1", 1), bind("hv1", "tap2", " vm1\n", 2));
    var similar = "; port \"vm1\"" + CASE;
    assertEquals(
        List.of(unmatched("tap1", "VM1", similar), unmatched("tap2", " vm1\\u000a", similar)),
        told.get("hv1"));
    commit(Edit.delete(LogicalSwitchPort.class, "vm1"));
    assertEquals(unmatched("tap1", "VM1"), told.get("hv1").get(0));
    commit(port(" Vm1 "));
    assertEquals(unmatched("tap1", "VM1", "; port \" Vm1 \"" + CASE), told.get("hv1").get(0));
    commit(port("VM1"));
    assertEquals(
        List.of(unmatched("tap2", " vm1\\u000a", "; port \" Vm1 \"" + CASE)), told.get("hv1"));
  }

  @Test
  void limitsTheNumberOfProblems() {
    var bindings = new ArrayList<Operation>();
    for (int i = 0; i < 10_000; i++) {
      bindings.add(bind("hv1", "tap%04d".formatted(i), "none" + i, i + 1));
    }
    commit(bindings.toArray(Operation[]::new));
    var problems = told.get("hv1");
    assertEquals(UnmatchedInterfaces.REPORTED_PER_CHASSIS + 1, problems.size());
    assertEquals(unmatched("tap0000", "none0"), problems.get(0));
    assertTrue(problems.get(10).startsWith("9990 more interfaces have "), problems.get(10));
    commit(port("none0"));
    assertEquals(unmatched("tap0001", "none1"), told.get("hv1").get(0));
    assertTrue(told.get("hv1").get(10).startsWith("9989 more "));
  }
}
