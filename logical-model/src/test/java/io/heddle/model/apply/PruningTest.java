package io.heddle.model.apply;

import static io.heddle.model.TestRows.port;
import static io.heddle.model.TestRows.sw;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Rollbacks;
import io.heddle.model.TestRows;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.Operation;
import io.heddle.v1.StaticMacBinding;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PruningTest {
  private static final Operation BLUE = Edit.put(sw("blue"));
  private static final Operation VM1 = Edit.put(port("vm1", "blue"));

  private final TestRows rows = Rollbacks.current();

  private static Transaction of(String owner, Operation... operations) {
    return Edit.transaction(operations).toBuilder().setOwner(owner).build();
  }

  private static Operation acl(String name, String match) {
    var acl =
        Acl.newBuilder()
            .addSwitches("blue")
            .setDirection("to-lport")
            .setAction("drop")
            .setMatch(match);
    return Edit.put((name.isEmpty() ? acl : acl.setName(name)).build());
  }

  private List<String> changes() {
    return rows.changes.stream()
        .map(c -> (c.before().isEmpty() ? "+" : c.after().isEmpty() ? "-" : "~") + c.kind())
        .sorted()
        .toList();
  }

  @Test
  void deletesOnlyTheOwnersMissingRows() {
    rows.commit(of("a", BLUE, VM1, acl("", "ip4"), acl("", "ip6")));
    rows.commit(of("b", Edit.put(port("vm2", "blue"))));
    rows.commit(Edit.put(port("vm3", "blue")));
    assertEquals(4, rows.commit(of("a", BLUE, acl("", "ip6"))).getRowsCount());
    assertEquals(List.of("-Acl", "-LogicalSwitchPort"), changes());
    assertEquals(Map.of("heddle-owner", "b"), rows.port("vm2").getExternalIdsMap());
    assertEquals(Map.of(), rows.port("vm3").getExternalIdsMap());
  }

  @Test
  void sameFileChangesNothing() {
    var binding =
        StaticMacBinding.newBuilder()
            .setLogicalPort("q")
            .setIp("10.0.0.1")
            .setMac("02:00:00:00:00:01");
    var file = of("a", BLUE, VM1, acl("", "ip4"), acl("", "ip4"), Edit.put(binding.build()));
    rows.commit(file);
    assertEquals(2, rows.snapshot.rows(Acl.class).size());
    rows.commit(file);
    assertEquals(List.of(), changes());
    rows.commit(of("a"));
    assertEquals(5, rows.changes.size());
    assertEquals(Map.of(), Rollbacks.configuration(rows.snapshot));
  }

  @Test
  void takesOverRowsWithoutAnOwner() {
    rows.commit(BLUE, acl("", "ip4"));
    rows.commit(of("a", BLUE, acl("", "ip4")));
    assertEquals(List.of("~Acl", "~LogicalSwitch"), changes());
  }

  @Test
  void takesOverAnEditedAclByItsNameOnlyInTheSameSwitches() {
    var foreign =
        Acl.newBuilder()
            .setName("web")
            .addSwitches("red")
            .setDirection("to-lport")
            .setAction("drop")
            .setMatch("udp");
    rows.commit(Edit.put(sw("red")), Edit.put(foreign.build()));
    rows.commit(BLUE, acl("web", "ip4"));
    rows.commit(of("a", BLUE, acl("web", "ip6")));
    assertEquals(
        List.of("ip6", "udp"),
        rows.snapshot.rows(Acl.class).values().stream()
            .map(row -> row.as(Acl.class).getMatch())
            .sorted()
            .toList());
  }

  @Test
  void aclWithANameIsChangedInPlace() {
    rows.commit(of("a", BLUE, acl("web", "ip4"), acl("", "udp")));
    rows.commit(of("a", BLUE, acl("web", "ip6"), acl("", "tcp")));
    assertEquals(List.of("+Acl", "-Acl", "~Acl"), changes());
  }

  @Test
  void rowsOfAnotherOwnerAreRefused() {
    rows.commit(of("a", BLUE));
    var refusal = rows.refuse(of("b", VM1, BLUE)).violations().get(0);
    assertEquals(1, refusal.operation());
    assertTrue(refusal.toString().startsWith("LogicalSwitch blue: belongs to the owner \"a\""));
    rows.commit(BLUE);
    rows.commit(of("b", VM1, BLUE));
  }

  @Test
  void everyKindThatClientsWriteCanBeOwned() {
    var unmarked =
        Schema.rows().kinds().stream()
            .filter(kind -> !kind.observed() && !ExternalIds.existIn(kind));
    assertEquals(List.of(), unmarked.toList());
  }
}
