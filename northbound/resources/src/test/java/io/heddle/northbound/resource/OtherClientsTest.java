package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.RowDifference;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A plan names the rows of other clients that stay, and those that the change takes along. */
class OtherClientsTest {
  private static final String FILE = "- {owner: a, prune: true}\n" + DeclareTest.PROD;
  private static final String NOTHING = "{owner: a, prune: true, resources: []}";
  private static final String FOREIGN =
      """
      - {kind: LogicalSwitch, name: other}
      - {kind: Acl, name: open, switches: [prod], direction: to-lport, priority: 9000, match: ip, action: allow}
      - {kind: Acl, name: wide, switches: [prod, other], direction: to-lport, priority: 1, match: ip, action: drop}
      - {kind: Acl, name: apart, switches: [other], direction: to-lport, priority: 2, match: ip, action: drop}
      - {kind: StaticRoute, logical_router: prod, ip_prefix: 10.9.0.0/16, nexthop: 10.0.1.9}
      """;

  private final TestCluster cluster = new TestCluster();

  private List<String> staying() {
    var change = ResourceChange.newBuilder().setOwner("a").build();
    var plan = cluster.plan(FILE).explained(ChangePlan.getDefaultInstance(), change);
    return plan.getForeignRows().getRowsList().stream().map(this::called).sorted().toList();
  }

  private String called(RowDifference row) {
    return (row.getKind() + " " + row.getName()).strip();
  }

  @Test
  void theRowsOfResourcesAreNotForeign() {
    cluster.declare(FILE);
    cluster.declare("- owner: b\n- network: {name: b, subnets: [10.0.2.0/24], uplink: public}");
    assertEquals(List.of(), staying());
    cluster.declare(NOTHING.replace("a,", "b,"));
    var notes = cluster.declare(NOTHING);
    assertFalse(notes.contains("other clients"), notes);
  }

  @Test
  void foreignRowsAreListedUntilTheyGo() throws Exception {
    cluster.declare(FILE);
    cluster.commit(RowFile.parse("rows", FOREIGN).transaction());
    assertEquals(List.of("Acl open", "Acl wide", "StaticRoute"), staying());
    assertEquals(
        "the change would delete rows of other clients: Acl open, StaticRoute 10.9.0.0/16; delete them first, or give --force",
        assertThrows(CommandFailure.class, () -> cluster.plan(NOTHING)).getMessage());
    assertEquals(
        List.of(
            "warning: the change deletes rows of other clients: Acl open, StaticRoute 10.9.0.0/16",
            "warning: the change edits rows of other clients: Acl wide"),
        cluster.forcing().plan(NOTHING).result().getNotesList().stream()
            .filter(note -> !note.startsWith("removes"))
            .toList());
  }
}
