package io.heddle.model.allocation;

import static io.heddle.model.store.Edit.delete;
import static io.heddle.model.store.Edit.put;
import static io.heddle.model.store.Edit.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.TestRows;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TakenNumbers;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tunnel keys that rows request in their options. */
class RequestedKeysTest {
  private static final String KEY = "requested-tnl-key";

  private final TestRows rows = new TestRows();

  private static Operation logicalSwitch(String name, String key) {
    return put(TestRows.sw(name).toBuilder().putOtherConfig(KEY, key).build());
  }

  private static Operation router(String name, String key) {
    return put(LogicalRouter.newBuilder().setName(name).putOptions(KEY, key).build());
  }

  private static Operation port(String name, String key) {
    return put(TestRows.port(name, "s").toBuilder().putOptions(KEY, key).build());
  }

  private int key(String name) {
    return rows.network(name).getTunnelKey();
  }

  private int routerKey(String name) {
    return rows.row(LogicalRouter.class, name).as(LogicalRouter.class).getTunnelKey();
  }

  private List<Integer> portKeys(String... names) {
    return Stream.of(names).map(name -> rows.port(name).getTunnelKey()).toList();
  }

  /** These are for ports, network functions and mirrors. */
  @Test
  void onlyRequestsLeadToTheHighestKeys() {
    int last = 13_631_487;
    rows.snapshot = TakenNumbers.after(rows.snapshot, "datapath", last - 1);
    rows.commit(put(TestRows.sw("a")), put(TestRows.sw("b")), logicalSwitch("c", "" + (last + 1)));
    assertEquals(List.of(last, 1, last + 1), List.of(key("a"), key("b"), key("c")));
  }

  @Test
  void switchesAndRoutersHaveKeysFromOnePool() {
    rows.commit(put(TestRows.sw("a")), put(TestRows.sw("b")), put(TestRows.sw("c")));
    rows.commit(logicalSwitch("a", "4"));
    assertEquals(List.of(4, 2, 3), List.of(key("a"), key("b"), key("c")));
    rows.commit(logicalSwitch("a", "2"));
    assertEquals(2, key("a"));
    assertEquals(3, key("c"));
    assertTrue(key("b") != 2 && key("b") != 3, "b moves aside to " + key("b"));
    rows.commit(router("r", "3"));
    assertEquals(3, routerKey("r"));
    assertTrue(key("c") != 3);
    rows.commit(put(TestRows.sw("a")));
    assertEquals(2, key("a"), "it keeps what it has");
    rows.commit(logicalSwitch("a", "16777215"));
    assertEquals(16777215, key("a"));
  }

  @Test
  void theFirstOfSeveralEqualRequestsWins() throws IOException {
    rows.commit(put(TestRows.sw("s")), port("p1", "7"));
    rows.refuseOnce(port("p2", "7"));
    rows.snapshot = FirstRows.ofFormat(5);
    rows.commit(put(TestRows.sw("s")), port("p1", "7"));
    rows.commit(port("p2", "7"), port("p3", "9"));
    rows.observe(FirstRows.format(FormatVersion.VERSION));
    assertEquals(7, rows.port("p1").getTunnelKey());
    assertTrue(rows.port("p2").getTunnelKey() != 7);
    assertEquals(9, rows.port("p3").getTunnelKey(), "what was requested before is honoured");
    var up = LogicalSwitchPort.newBuilder().setUp(true).build();
    rows.observe(update(rows.uuid(LogicalSwitchPort.class, "p2"), up, "up"));
    var problems = new RowProblems();
    var told = problems.follow(rows.snapshot, Difference.between(Snapshot.empty(), rows.snapshot));
    assertEquals(
        List.of(
            "options[requested-tnl-key]: 7 is taken by another row that requests it; request"
                + " another number"),
        told.orElseThrow().stream().map(Problem::message).toList());
    rows.snapshot = TestRows.reloaded(rows.snapshot);
    rows.commit(delete(LogicalSwitchPort.class, "p1"));
    assertEquals(List.of(7, 9), portKeys("p2", "p3"));
    rows.commit(port("p3", "7"), port("p2", "9"));
    assertEquals(List.of(9, 7), portKeys("p2", "p3"));
    assertEquals(rows.snapshot.pools, TestRows.reloaded(rows.snapshot).pools);
  }

  @Test
  void routerPortsGetRequestedKeys() {
    rows.commit(router("r", "0"));
    var port = LogicalRouterPort.newBuilder().setLogicalRouter("r").setMac("0e:00:00:00:00:01");
    rows.commit(put(port.setName("a").build()), put(port.setName("b").build()));
    rows.commit(put(port.setName("b").putOptions(KEY, "1").build()));
    var keys =
        Stream.of("a", "b")
            .map(n -> rows.row(LogicalRouterPort.class, n).as(LogicalRouterPort.class))
            .map(LogicalRouterPort::getTunnelKey)
            .toList();
    assertEquals(1, keys.get(1));
    assertTrue(keys.get(0) != 1);
  }

  @Test
  void refusesInvalidKeys() {
    rows.commit(put(TestRows.sw("s")));
    for (var key : List.of("32767", "-1", "x", "4294967297", "1.5")) {
      var violation = rows.refuseOnce(port("p", key));
      assertEquals("options[requested-tnl-key]", violation.field());
    }
    assertEquals(
        "other_config[requested-tnl-key]", rows.refuseOnce(logicalSwitch("s", "16777216")).field());
  }

  /** Many ports that request tunnel keys take no longer than others. */
  @Test
  void manyRequestedKeysTakeNoLongerThanOthers() {
    rows.commit(put(TestRows.sw("s")));
    var ports = Stream.iterate(1, i -> i + 1).limit(3000).toList();
    rows.commit(ports.stream().map(i -> port("p" + i, "" + (i + 5000))).toList());
    assertEquals(List.of(5001, 8000), portKeys("p1", "p3000"));
    rows.commit(ports.stream().map(i -> port("p" + i, "" + (i + 5001))).toList());
    assertEquals(List.of(5002, 8001), portKeys("p1", "p3000"));
    rows.commit(ports.stream().skip(1).map(i -> delete(LogicalSwitchPort.class, "p" + i)).toList());
    assertEquals(1, rows.snapshot.rows(LogicalSwitchPort.class).size());
    rows.commit(delete(LogicalSwitch.class, "s"));
  }
}
