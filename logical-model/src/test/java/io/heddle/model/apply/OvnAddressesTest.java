package io.heddle.model.apply;

import static io.heddle.model.TestRows.giving;
import static io.heddle.model.store.Edit.delete;
import static io.heddle.model.store.Edit.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.TestRows;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.SnapshotFile;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Addresses are parsed and allocated as in OVN . */
class OvnAddressesTest {
  private final TestRows rows = new TestRows();
  private final RowProblems problems = new RowProblems();
  private List<String> told = List.of();

  private void follow() {
    problems
        .follow(rows.snapshot, rows.changes)
        .ifPresent(now -> told = now.stream().map(p -> p.name() + " " + p.message()).toList());
  }

  /** Sets a column as ovn-nbctl does. */
  private void set(
      Class<? extends com.google.protobuf.Message> type, String name, String column, Datum to) {
    var kind = Schema.rows().kind(type);
    var row = rows.row(type, name);
    var is =
        new Clause.Comparison(
            "_uuid", Clause.Function.EQUAL, new Datum.Ids(java.util.Set.of(row.uuid())));
    var update =
        new Operation.Update(kind.options().getOvnTable(), List.of(is), HashMap.of(column, to));
    var ovsdb = OperationMessages.write(List.of(update));
    var applied = rows.apply(Transaction.newBuilder().setOvsdb(ovsdb).build());
    var executed = assertInstanceOf(Outcome.Executed.class, applied.outcome());
    assertEquals(1, executed.results().size(), executed.toString());
    follow();
  }

  private void addresses(String port, String... addresses) {
    var texts = new Datum.Atoms(TreeSet.ofAll(Arrays.stream(addresses).map(Atom::of).toList()));
    set(LogicalSwitchPort.class, port, "addresses", texts);
  }

  private void config(String name, String... pairs) {
    TreeMap<Atom, Atom> map = TreeMap.empty();
    for (int i = 0; i < pairs.length; i += 2) {
      map = map.put(Atom.of(pairs[i]), Atom.of(pairs[i + 1]));
    }
    set(LogicalSwitch.class, name, "other_config", new Datum.Pairs(map));
  }

  private List<String> read(String port) {
    return rows.snapshot
        .valid()
        .get(LogicalSwitchPort.class, rows.uuid(LogicalSwitchPort.class, port))
        .orElseThrow()
        .getAddressesList();
  }

  @Test
  void acceptsAddressesWithPrefixLengths() throws IOException {

    rows.commit(giving("s"), put(TestRows.port("p", "s", "0a:00:00:00:00:01 10.0.0.2/24")));
    assertEquals(List.of("0a:00:00:00:00:01 10.0.0.2"), read("p"));
    assertEquals("0a:00:00:00:00:01 10.0.0.2/24", rows.port("p").getAddresses(0));
    follow();
    assertEquals(List.of(), told);
    addresses("p", "0a:00:00:00:00:01 10.0.0.2,10.0.0.3");
    assertEquals(List.of("0a:00:00:00:00:01 10.0.0.2"), read("p"));
    assertEquals(
        List.of(
            "p addresses[0]: invalid syntax \"0a:00:00:00:00:01 10.0.0.2,10.0.0.3\": read as"
                + " \"0a:00:00:00:00:01 10.0.0.2\"; correct it"),
        told);
    assertEquals(rows.snapshot.invalid, TestRows.reloaded(rows.snapshot).invalid);
    rows.refuseOnce(put(TestRows.port("q", "s", "0a:00:00:00:00:01 10.0.0.2,10.0.0.3")));
  }

  @Test
  void aFreedAddressGoesToTheOldestWaitingPort() throws IOException {

    rows.commit(giving("s", "subnet", "10.9.1.0/30"));
    for (var name : List.of("p1", "p2", "p3")) {
      rows.commit(put(TestRows.port(name, "s")));
      addresses(name, "dynamic");
    }
    assertEquals("0a:00:00:09:01:02 10.9.1.2", rows.given("p1"));
    assertEquals("0a:00:00:00:00:01", rows.given("p2"));
    assertEquals(2, told.size(), told.toString());
    rows.snapshot = TestRows.reloaded(rows.snapshot);
    rows.commit(delete(LogicalSwitchPort.class, "p1"));
    follow();
    assertEquals("0a:00:00:00:00:01 10.9.1.2", rows.given("p2"));
    assertEquals(1, told.size(), told.toString());
    addresses("p2", "unknown");
    assertEquals("0a:00:00:00:00:02 10.9.1.2", rows.given("p3"));
    assertEquals(List.of(), told);
    assertEquals(rows.snapshot.addresses, TestRows.reloaded(rows.snapshot).addresses);
  }

  @Test
  void aPortGetsItsRequestedAddressOnceItIsFree() {

    rows.commit(giving("s", "subnet", "10.0.0.0/24"));
    rows.commit(put(TestRows.port("fixed", "s", "0a:00:00:00:00:aa 10.0.0.7")));
    rows.commit(put(TestRows.port("p", "s", "dynamic")));
    rows.commit(put(TestRows.port("q", "s", "dynamic")));
    addresses("q", "dynamic 10.0.0.7");
    assertEquals("0a:00:00:00:00:03 10.0.0.3", rows.given("q"));
    rows.commit(delete(LogicalSwitchPort.class, "p"));
    assertEquals("0a:00:00:00:00:03 10.0.0.3", rows.given("q"), "no other address helps it");
    rows.commit(put(TestRows.port("fixed", "s", "0a:00:00:00:00:aa 10.0.0.8")));
    assertEquals("0a:00:00:00:00:03 10.0.0.7", rows.given("q"));
  }

  @Test
  void staticAddressesDisplaceAllocatedOnes() throws IOException {

    rows.commit(giving("s", "subnet", "10.0.0.0/24"));
    rows.commit(put(TestRows.port("p", "s", "dynamic")), put(TestRows.port("q", "s", "unknown")));
    addresses("q", "0a:00:00:00:00:aa 10.0.0.2");
    assertEquals("0a:00:00:00:00:02 10.0.0.3", rows.given("p"));
    assertEquals(rows.snapshot.addresses, TestRows.reloaded(rows.snapshot).addresses);
    rows.refuseOnce(put(TestRows.port("r", "s", "0a:00:00:00:00:bb 10.0.0.3")));
  }

  @ParameterizedTest
  @CsvSource({
    "subnet,10.0.0.0/255.255.255.0,0a:00:00:00:00:02 10.0.0.2",
    "mac_prefix,0a:11:22:33:44:55,0a:11:22:00:00:02 10.0.0.2",
    "mac_prefix,0a:fe:00,0a:fe:00:00:00:02 10.0.0.2",
    "exclude_ips,9.0.0.0..10.0.0.5,0a:00:00:00:00:06 10.0.0.6",
    "exclude_ips,10.0.0.2 .. 10.0.0.5,0a:00:00:00:00:06 10.0.0.6",
    "exclude_ips,10.0.0.3 10.0.0.2;10.0.0.4,0a:00:00:00:00:04 10.0.0.4",
    "exclude_ips,10.1.0.0 10.0.0.2,0a:00:00:00:00:03 10.0.0.3",
    "exclude_ips,10.0.0.2..,0a:00:00:00:00:02 10.0.0.2",
    "exclude_ips,10.0.0.5..10.0.0.2,0a:00:00:00:00:02 10.0.0.2",
    "ipv6_prefix,aef0::2323/64,0a:00:00:00:00:02 10.0.0.2 aef0::800:ff:fe00:2",
    "ipv6_prefix,aef0::2323,0a:00:00:00:00:02 10.0.0.2 aef0::800:ff:fe00:2",
    "ipv6_prefix,aef0::/32,0a:00:00:00:00:02 10.0.0.2"
  })
  void allocatesByTheConfigurationOfTheSwitch(String key, String value, String given) {

    rows.commit(giving("s", "subnet", "10.0.0.0/24"), put(TestRows.port("p", "s", "dynamic")));
    if (key.equals("subnet")) {
      config("s", key, value);
    } else {
      config("s", "subnet", "10.0.0.0/24", key, value);
    }
    if (key.equals("exclude_ips")) {
      rows.commit(delete(LogicalSwitchPort.class, "p"), put(TestRows.port("p2", "s", "dynamic")));
      assertEquals(given, rows.given("p2"));
    } else {
      assertEquals(given, rows.given("p"));
    }
  }

  @Test
  void macOnlyIgnoresLetterCase() {

    rows.commit(giving("s", "mac_only", "True"), put(TestRows.port("p", "s", "dynamic")));
    assertEquals("0a:00:00:00:00:01", rows.given("p"));
  }

  /**
   * When all members are updated, rows that an older version refused or misread are parsed again.
   */
  @Test
  void parsesOldRowsAgainAfterTheUpdate() throws IOException {
    rows.snapshot = FirstRows.ofFormat(5);
    rows.commit(
        giving("s", "subnet", "10.0.0.0/29"),
        giving("t"),
        put(LogicalRouter.newBuilder().setName("r").build()),
        put(
            LogicalRouterPort.newBuilder()
                .setName("r-s")
                .setLogicalRouter("r")
                .setMac("0e:00:00:00:00:01")
                .build()));
    for (var name : List.of("p1", "p2", "p3")) {
      rows.commit(put(TestRows.port(name, "s", "unknown")));
    }
    rows.commit(put(TestRows.port("q", "t", "dynamic")));
    addresses("p2", "dynamic");
    addresses("p1", "0a:00:00:00:00:aa 10.0.0.2/29");
    config("t", "subnet", "10.0.1.0/255.255.255.0");
    var networks = new Datum.Atoms(TreeSet.of(Atom.of("10.0.0.1")));
    set(LogicalRouterPort.class, "r-s", "networks", networks);
    assertEquals(List.of(), read("p1"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("p2"));
    assertEquals("", rows.given("q"));

    var before = rows.snapshot;
    var valid = before.valid();
    rows.observe(FirstRows.format(FormatVersion.VERSION));
    follow();
    assertEquals(before.revision() + 1, rows.snapshot.revision());
    assertEquals(List.of("0a:00:00:00:00:aa 10.0.0.2"), read("p1"));
    assertEquals("0a:00:00:00:00:02 10.0.0.3", rows.given("p2"));
    assertEquals("0a:00:00:00:01:02 10.0.1.2", rows.given("q"));
    var seen = before.validChanges(rows.snapshot, rows.changes).stream();
    var names = seen.flatMap(c -> c.after().stream()).map(Row::name).toList();
    assertTrue(names.containsAll(List.of("p1", "p2", "q", "r-s")), names.toString());
    assertEquals(List.of(), told);
    var loaded = TestRows.reloaded(rows.snapshot);
    assertEquals(loaded.addresses, rows.snapshot.addresses);
    assertEquals(loaded.invalid, rows.snapshot.invalid);
    assertEquals(valid.revision(), before.revision());

    // The same applies to a backup from before the update.
    var file = new java.io.ByteArrayOutputStream();
    SnapshotFile.write(before, file);
    rows.apply(Restoration.of(file.toByteArray()));
    assertEquals(List.of("0a:00:00:00:00:aa 10.0.0.2"), read("p1"));
    assertEquals("0a:00:00:00:01:02 10.0.1.2", rows.given("q"));
  }
}
