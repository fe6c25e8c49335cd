package io.heddle.model.apply;

import static io.heddle.model.TestRows.chassis;
import static io.heddle.model.TestRows.port;
import static io.heddle.model.TestRows.sw;
import static io.heddle.model.store.Edit.delete;
import static io.heddle.model.store.Edit.put;
import static io.heddle.model.store.Edit.update;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.TestRows;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import org.junit.jupiter.api.Test;

/** Rows and fields that only Heddle writes, and their initial values. */
class HostFactsTest {
  private final TestRows rows = new TestRows();

  @Test
  void newPortsAreDownExceptInEntriesOfFormat1() {
    rows.snapshot = Snapshot.empty();
    rows.commit(put(sw("s1")), put(port("p1", "s1")));
    assertFalse(rows.port("p1").hasUp());
    rows.observe(FirstRows.format(FormatVersion.VERSION));
    rows.commit(
        put(port("p1", "s1", "unknown")), put(port("p2", "s1").toBuilder().setUp(true).build()));
    assertFalse(rows.port("p1").hasUp(), "it is not new");
    assertTrue(rows.port("p2").hasUp());
    assertFalse(rows.port("p2").getUp(), "a client made a port up");
    rows.observe(put(port("p3", "s1").toBuilder().setUp(true).build()));
    assertTrue(rows.port("p3").getUp());
  }

  @Test
  void clientsCannotWriteObservedRowsOrFields() {
    rows.commit(put(sw("s1")), put(port("p1", "s1")), put(chassis("c1")));
    var binding =
        PortBinding.newBuilder().setLogicalPort("p1").setChassis("c1").setInterface("tap1").build();
    assertTrue(rows.refuseOnce(put(binding)).message().contains("only Heddle writes"));
    rows.observe(put(binding));
    var uuid = rows.snapshot.rows(PortBinding.class).keySet().iterator().next();
    assertTrue(
        rows.refuseOnce(delete(PortBinding.class, uuid)).message().contains("only Heddle writes"));

    rows.commit(put(port("p1", "s1").toBuilder().setUp(true).build()));
    assertFalse(rows.port("p1").getUp(), "a client made a port up");
    var port = rows.uuid(LogicalSwitchPort.class, "p1");
    rows.observe(update(port, LogicalSwitchPort.newBuilder().setUp(true).build(), "up"));
    assertTrue(rows.port("p1").getUp());
    rows.commit(put(port("p1", "s1")));
    assertTrue(rows.port("p1").getUp(), "a client's put took it away");
    rows.commit(update(port, LogicalSwitchPort.newBuilder().setUp(false).build(), "up"));
    assertTrue(rows.port("p1").getUp());
  }
}
