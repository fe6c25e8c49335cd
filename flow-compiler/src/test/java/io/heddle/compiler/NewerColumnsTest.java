package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.feature.Features;
import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Columns that OVN added after 23.03 and that concern Heddle. */
class NewerColumnsTest {
  private static List<String> problems(Operation... operations) {
    var applied = StateMachine.apply(FirstRows.NEW_STORE, Edit.transaction(operations));
    assertEquals(Outcome.Committed.class, applied.outcome().getClass(), "" + applied.outcome());
    return Network.of(Features.ALL, applied.snapshot()).problems().stream()
        .map(problem -> problem.name() + ": " + problem.message())
        .sorted()
        .toList();
  }

  private static Operation sw(String name) {
    return Edit.put(LogicalSwitch.newBuilder().setName(name).build());
  }

  private static LogicalSwitchPort.Builder end(String name, String on) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch(on).setType("switch");
  }

  @Test
  void linksCanUseTheOldOrTheNewColumn() {
    assertEquals(
        List.of(),
        problems(
            sw("a"),
            sw("b"),
            Edit.put(end("a-b", "a").setLinkedPort("b-a").setPeer("gone").build()),
            Edit.put(end("b-a", "b").setPeer("a-b").build())));
  }

  /** Outside their chain, these policies would drop packets that they are not meant for. */
  @Test
  void policiesInChainsWithoutAJumpAreReported() {
    var drop =
        LogicalRouterPolicy.newBuilder()
            .setLogicalRouter("r")
            .setPriority(1)
            .setMatch("ip4")
            .setAction("drop");
    assertEquals(
        List.of(
            "r 1 ip4: no policy jumps to chain inner; add one that does",
            "r 2 ip4: it jumps to no chain; set jump_chain"),
        problems(
            Edit.put(LogicalRouter.newBuilder().setName("r").build()),
            Edit.put(drop.setChain("inner").build()),
            Edit.put(drop.clearChain().setPriority(2).setAction("jump").build())));
  }
}
