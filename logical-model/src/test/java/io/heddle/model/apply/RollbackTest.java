package io.heddle.model.apply;

import static io.heddle.model.TestRows.giving;
import static io.heddle.model.TestRows.port;
import static io.heddle.model.TestRows.sw;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Rollbacks;
import io.heddle.model.TestRows;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RollbackTest {
  private final TestRows rows = Rollbacks.current();

  @BeforeEach
  void network() {
    rows.commit(giving("blue", "subnet", "10.0.0.0/24"), Edit.put(port("vm1", "blue", "dynamic")));
  }

  private long commit(Operation... operations) {
    return rows.commit(operations).getRevision();
  }

  /** The reasons of the refusal, without their common beginning. */
  private List<String> conflicts(long revision) {
    var refused = rows.refuse(Rollbacks.of(revision));
    assertEquals(Outcome.Reason.CONFLICT, refused.reason());
    var start = "revision " + revision + " cannot be rolled back: ";
    return refused.violations().stream().map(v -> v.message().replace(start, "")).toList();
  }

  private void up(String port) {
    var uuid = rows.uuid(LogicalSwitchPort.class, port);
    rows.observe(Edit.update(uuid, LogicalSwitchPort.newBuilder().setUp(true).build(), "up"));
  }

  @Test
  void deletedRowsReturnWithKeysAddressesAndAgeButWithoutFacts() {
    commit(Edit.put(port("vm2", "blue", "dynamic")));
    commit(Edit.delete(LogicalSwitchPort.class, "vm1"));
    var before = rows.row(LogicalSwitchPort.class, "vm2");
    up("vm2");
    long deletion = commit(Edit.delete(LogicalSwitch.class, "blue"));

    assertEquals(2, rows.commit(Rollbacks.of(deletion)).getRowsCount());
    var expected = new Row(before.uuid(), before.value(), before.created(), deletion + 1);
    assertEquals(expected, rows.row(LogicalSwitchPort.class, "vm2"));
    assertEquals("0a:00:00:00:00:03 10.0.0.3", rows.given("vm2"), "not the lowest free address");
  }

  @Test
  void factsStayAndAreNoConflict() {
    long change = commit(Edit.put(port("vm1", "blue", "unknown")));
    up("vm1");
    rows.commit(Rollbacks.of(change));
    assertEquals(List.of("dynamic"), rows.port("vm1").getAddressesList());
    assertTrue(rows.port("vm1").getUp());
  }

  @Test
  void delegatedPrefixIsAFact() {
    var port =
        LogicalRouterPort.newBuilder()
            .setName("q")
            .setLogicalRouter("r")
            .setMac("0e:00:00:00:00:01");
    commit(Edit.put(LogicalRouter.newBuilder().setName("r").build()), Edit.put(port.build()));
    long change = commit(Edit.put(port.setEnabled(false).build()));
    var uuid = rows.uuid(LogicalRouterPort.class, "q");
    rows.observe(Edit.update(uuid, port.addIpv6Prefix("fd00::/64").build(), "ipv6_prefix"));
    rows.commit(Rollbacks.of(change));
    var now = rows.row(LogicalRouterPort.class, "q").as(LogicalRouterPort.class);
    assertFalse(now.hasEnabled());
    assertEquals(List.of("fd00::/64"), now.getIpv6PrefixList());
  }

  @Test
  void laterChangesOfARowConflictUntilTheyAreRolledBack() {
    long first = commit(Edit.put(port("vm1", "blue", "unknown")));
    commit(Edit.put(sw("unrelated")));
    long second = commit(Edit.put(port("vm1", "blue")));
    assertEquals(
        List.of("the later revision " + second + " changed LogicalSwitchPort vm1"),
        conflicts(first));
    rows.commit(Rollbacks.of(second));
    long undone = rows.commit(Rollbacks.of(first)).getRevision();
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("vm1"));
    assertEquals(List.of("revision " + undone + " has rolled it back already"), conflicts(first));
  }

  @Test
  void deletedGroupReturnsAlthoughItsMembersWereChangedOrDeleted() {
    var group = PortGroup.newBuilder();
    commit(Edit.put(group.setName("drop").build()), Edit.put(group.setName("web").build()));
    var vm1 = port("vm1", "blue", "dynamic").toBuilder();
    commit(
        Edit.put(vm1.addPortGroups("drop").build()),
        Edit.put(port("vm2", "blue").toBuilder().addPortGroups("drop").build()));
    long deletion = commit(Edit.delete(PortGroup.class, "drop"));
    commit(Edit.put(vm1.setPortGroups(0, "web").putExternalIds("revision", "2").build()));
    commit(Edit.delete(LogicalSwitchPort.class, "vm2"));

    rows.commit(Rollbacks.of(deletion));
    assertEquals(
        List.of(
            rows.uuid(PortGroup.class, "web").toString(),
            rows.uuid(PortGroup.class, "drop").toString()),
        rows.port("vm1").getPortGroupsList());
    assertEquals(Map.of("revision", "2"), rows.port("vm1").getExternalIdsMap());
    assertEquals(1, rows.snapshot.rows(LogicalSwitchPort.class).size());
  }

  @Test
  void onlyTheSameKeyOfAMapConflicts() {
    var green = LogicalSwitch.newBuilder().setName("green").putExternalIds("a", "1");
    commit(Edit.put(green.build()));
    long first = commit(Edit.put(green.putExternalIds("a", "2").putExternalIds("b", "2").build()));
    long second = commit(Edit.put(green.putExternalIds("c", "3").build()));
    rows.commit(Rollbacks.of(first));
    assertEquals(
        Map.of("a", "1", "c", "3"),
        rows.row(LogicalSwitch.class, "green").as(LogicalSwitch.class).getExternalIdsMap());
    long third = commit(Edit.put(green.putExternalIds("c", "4").build()));
    assertEquals(
        "the later revision " + third + " changed LogicalSwitch green", conflicts(second).get(0));
  }

  @Test
  void laterRowsAreNeverDeletedWithTheirParent() {
    long first = commit(Edit.put(sw("green")));
    long second = commit(Edit.put(port("vm2", "green")));
    long third = commit(Edit.put(port("vm3", "green")));
    assertEquals(
        List.of(
            "the later revision " + third + " added LogicalSwitchPort vm3",
            "the later revision " + second + " added LogicalSwitchPort vm2"),
        conflicts(first));
  }

  @Test
  void takenAddressConflicts() {
    long deletion = commit(Edit.delete(LogicalSwitchPort.class, "vm1"));
    long taken = commit(Edit.put(port("vm2", "blue", "dynamic")));
    commit(Edit.put(port("vm3", "blue", "dynamic")));
    assertEquals(
        List.of("the later revision " + taken + " added LogicalSwitchPort vm2"),
        conflicts(deletion));
  }

  @Test
  void takenNameConflictsEvenIfNamesNeedNotBeUnique() {
    long deletion = commit(Edit.delete(LogicalSwitch.class, "blue"));
    long taken = commit(Edit.put(sw("blue")));
    assertEquals(
        List.of("the later revision " + taken + " added LogicalSwitch blue"), conflicts(deletion));
  }

  @Test
  void deletedParentConflicts() {
    long first = commit(Edit.delete(LogicalSwitchPort.class, "vm1"));
    long second = commit(Edit.delete(LogicalSwitch.class, "blue"));
    assertEquals(
        List.of("the later revision " + second + " deleted LogicalSwitch blue"), conflicts(first));
  }

  @Test
  void chassisThatHasRegisteredAgainIsNotDuplicated() {
    rows.observe(Edit.put(TestRows.chassis("hv1")));
    long deletion = commit(Edit.delete(Chassis.class, "hv1"));
    rows.observe(Edit.put(TestRows.chassis("hv1")));
    assertEquals(List.of("Chassis hv1 name: hv1 is taken by Chassis hv1"), conflicts(deletion));
  }

  @Test
  void repeatedRequestRollsBackOnce() {
    var rollback =
        Rollbacks.of(commit(Edit.put(sw("green")))).toBuilder().setRequestId("once").build();
    assertEquals(rows.commit(rollback), rows.commit(rollback));
  }

  @Test
  void onlyCommitsOfTheHistoryCanBeRolledBack() {
    up("vm1");
    var reasons =
        Map.of(
            1L,
            "the history begins after revision 1, so it lacks revision 1",
            3L,
            "revision 3 did not change the configuration",
            4L,
            "there is no revision 4");
    reasons.forEach(
        (revision, why) ->
            assertEquals(why, rows.refuse(Rollbacks.of(revision)).violations().get(0).message()));
    var mixed = Edit.transaction(Edit.put(sw("green"))).toBuilder().setRollback(2).build();
    assertEquals(
        "needs a transaction of its own", rows.refuse(mixed).violations().get(0).message());
  }
}
