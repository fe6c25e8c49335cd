package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualScheduler;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A commit wakes only the parts that it concerns. */
class CommitWakeUpsTest {
  /** The store, the compiler, and parts that run once in a tick however many commits come. */
  private static final Set<String> WOKEN =
      Set.of(
          "answers",
          "applying",
          "heddle-announcements",
          "heddle-chassis-numbers",
          "heddle-compiler",
          "heddle-encapsulation",
          "heddle-overdue-commits");

  private final GrowingCloud cloud = new GrowingCloud();

  @Test
  void aPortWithoutAHostWakesFewLoops() {
    cloud.join(2);
    cloud.addTenants(1);
    commit(Edit.put(LogicalSwitch.newBuilder().setName("plain").build()));
    cloud.rest(Duration.ofSeconds(40));
    assertFalse(activeLoops().contains("heddle-analysis"), "a model without a plan");

    cloud.rest(Duration.ofSeconds(10));
    var quiet = activeLoops();
    var port = LogicalSwitchPort.newBuilder().setName("new").setLogicalSwitch("plain");
    commit(Edit.put(port.addAddresses("0a:00:00:00:09:09 10.9.9.9").build()));
    cloud.rest(Duration.ofSeconds(2));
    var woken = activeLoops();
    woken.removeAll(quiet);
    woken.removeAll(WOKEN);
    assertEquals(Set.of(), woken);
  }

  private void commit(Operation edit) {
    var member = cloud.cluster().members().get(0).life().orElseThrow();
    var outcome = member.store().commit(Edit.transaction(List.of(edit)));
    cloud.cluster().time().eventually("the commit", outcome::isDone);
    assertInstanceOf(Outcome.Committed.class, outcome.join());
  }

  private Set<String> activeLoops() {
    var active = new TreeSet<String>();
    cloud.cluster().members().stream()
        .map(member -> member.life().orElseThrow().scheduler)
        .map(VirtualScheduler::takeActiveLoops)
        .forEach(active::addAll);
    return active;
  }
}
