package io.heddle.model.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.RowId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Problems that are reported for the rows that users wrote. */
class WrittenRowsTest {
  private static final String UNSHARED =
      "other_config[ic-vxlan_mode]: no effect: Heddle has only Geneve tunnels to other zones;"
          + " remove it if you set it yourself";

  private final Problems board = new Problems();
  private Snapshot snapshot = FirstRows.NEW_STORE;

  private List<RowId> write(Operation... operations) {
    var applied = StateMachine.apply(snapshot, Edit.transaction(operations));
    snapshot = applied.snapshot();
    return ((Outcome.Committed) applied.outcome()).receipt().getRowsList();
  }

  private List<String> told(List<RowId> written) {
    return WrittenRows.problems(snapshot, written, board).stream()
        .map(p -> p.kind() + " " + p.name() + ": " + p.message())
        .toList();
  }

  /** A switch that is shared between zones by VXLAN, which Heddle does not support. */
  private static Operation shared(int number) {
    return Edit.put(
        LogicalSwitch.newBuilder()
            .setName("s" + number)
            .putOtherConfig("ic-vxlan_mode", "ts")
            .build());
  }

  @Test
  void securityProblemsComeFirst() {
    var blue = Edit.put(LogicalSwitch.newBuilder().setName("blue").build());
    var port = LogicalSwitchPort.newBuilder().setName("p").setLogicalSwitch("blue");
    assertEquals(List.of(), told(write(blue, Edit.put(port.build()))));
    var written = write(shared(1));
    var open = new Problem(Impact.SECURITY, "LogicalSwitch", "s1", "not enforced");
    board.replace("compiler", List.of(open));
    assertEquals(
        List.of("LogicalSwitch s1: not enforced", "LogicalSwitch s1: " + UNSHARED), told(written));
  }

  @Test
  void namesTenOfManyRows() {
    var many =
        write(
            Stream.iterate(1, i -> i + 1).limit(15).map(i -> shared(i)).toArray(Operation[]::new));
    var told = told(many);
    assertEquals(WrittenRows.NAMED, told.size());
    assertEquals(
        "LogicalSwitch s10: " + UNSHARED + "; this applies to 5 other rows too", told.get(9));
  }

  @Test
  void includesProblemsFromOtherSources() {
    var written = write(Edit.put(LogicalSwitch.newBuilder().setName("blue").build()));
    var uuid = UUID.fromString(written.get(0).getUuid());
    board.replace(
        "compiler",
        List.of(
            new Problem("LogicalSwitch", "blue", "by name"),
            new Problem("StaticRoute", "a route", "by UUID", Impact.OUTAGE, Optional.of(uuid)),
            new Problem("LogicalSwitch", "red", "another")));
    board.replace(RowProblems.SOURCE, List.of(new Problem("LogicalSwitch", "blue", "known")));
    assertEquals(
        List.of("StaticRoute a route: by UUID", "LogicalSwitch blue: by name"), told(written));
  }
}
