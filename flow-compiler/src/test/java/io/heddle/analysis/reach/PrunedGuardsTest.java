package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.apply.PrunedGuards;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Guards that leave a file together with the rows that they protect. */
class PrunedGuardsTest extends GuardedNetwork {
  private static final Operation GUARD =
      Edit.put(
          Guard.newBuilder()
              .setName("g")
              .setRule("never-reaches")
              .setFrom("group:web")
              .setTo("group:db")
              .build());
  private static final Operation DROP =
      Edit.put(
          Acl.newBuilder()
              .setName("closed")
              .addPortGroups("db")
              .setDirection("to-lport")
              .setPriority(1000)
              .setMatch("outport==@db&&ip")
              .setAction("drop")
              .build());

  private static Transaction file(Operation... rows) {
    return Edit.transaction(rows).toBuilder().setOwner("net").build();
  }

  private List<GuardResult> objectionsTo(Transaction transaction) {
    var before = StateMachine.preview(store.snapshot(), file(GUARD, DROP)).snapshot();
    var after = StateMachine.preview(before, transaction).snapshot();
    assertEquals(1, before.rows(Guard.class).size());
    assertEquals(0, after.rows(Guard.class).size());
    var others = analyzer.objections(before, after).join();
    assertEquals(List.of(), others);
    return PrunedGuards.added(
            others, before, transaction, after, kept -> analyzer.objections(before, kept))
        .join();
  }

  @Test
  void aPrunedGuardRefusesTheCommitThatBreaksIt() {
    var result = objectionsTo(file()).getFirst();
    assertEquals(Verdict.BROKEN, result.getVerdict());
    assertTrue(result.getRefuses());
    assertTrue(result.getReason().endsWith("delete it by name first"), result::getReason);
  }

  @Test
  void aGuardThatHoldsIsPruned() {
    assertEquals(List.of(), objectionsTo(file(DROP)));
  }

  @Test
  void aGuardThatIsDeletedByNameDoesNotObject() {
    assertEquals(List.of(), objectionsTo(file(Edit.delete(Guard.class, "g"))));
  }
}
