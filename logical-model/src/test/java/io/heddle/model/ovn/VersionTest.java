package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.ovn.northbound.OvnTables;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The changes that give a row a new {@code _version}. */
class VersionTest {
  private static final UUID SWITCH = new UUID(1, 0);

  private Snapshot snapshot = FirstRows.NEW_STORE;

  /** Applies the operations and returns the switch's {@code _version}. */
  private UUID apply(Operation... operations) {
    snapshot = StateMachine.apply(snapshot, Edit.transaction(operations)).snapshot();
    return new OvnTables(snapshot).row("Logical_Switch", SWITCH).orElseThrow().version();
  }

  private static Operation port(long number, String name) {
    var port = LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch(SWITCH.toString());
    return Edit.put(new UUID(2, number), port.build());
  }

  private static Operation without(long number) {
    return Edit.delete(LogicalSwitchPort.class, new UUID(2, number));
  }

  @Test
  void theVersionChangesWithTheChildren() {
    var empty = apply(Edit.put(SWITCH, LogicalSwitch.newBuilder().setName("s").build()));
    var one = apply(port(1, "a"));
    assertNotEquals(empty, one);
    assertEquals(one, apply(port(1, "b")), "what belongs to it is still the same row");
    var other = apply(without(1), port(2, "a"));
    assertNotEquals(one, other, "as many as before, but another");
    assertNotEquals(other, apply(port(1, "b")));
    assertEquals(other, apply(without(1)));
    assertNotEquals(
        other, apply(Edit.put(SWITCH, LogicalSwitch.newBuilder().setName("t").build())));
  }
}
