package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.TestRows;
import io.heddle.model.problem.Problems;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.StaticRoute;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import io.vavr.collection.Map;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Rows that OVSDB clients may write but that Heddle cannot use. */
class UnusableRowsTest {
  private static final UUID SWITCH = new UUID(1, 1);
  private static final UUID PORT = new UUID(1, 2);
  private static final Kind PORTS = Schema.rows().kind(LogicalSwitchPort.class);

  private final TestRows rows = new TestRows();
  private final RowProblems problems = new RowProblems();
  private List<String> told = List.of();

  private static Datum texts(String... texts) {
    return new Datum.Atoms(TreeSet.ofAll(Arrays.stream(texts).map(Atom::of).toList()));
  }

  private static Datum id(UUID uuid) {
    return new Datum.Ids(Set.of(uuid));
  }

  private static List<Clause> is(UUID uuid) {
    return List.of(new Clause.Comparison("_uuid", Clause.Function.EQUAL, id(uuid)));
  }

  private void ovsdb(Operation... operations) {
    var ovsdb = OperationMessages.write(List.of(operations));
    var applied = rows.apply(Transaction.newBuilder().setOvsdb(ovsdb).build());
    var executed = assertInstanceOf(Outcome.Executed.class, applied.outcome());
    assertEquals(operations.length, executed.results().size(), executed.toString());
    follow();
  }

  private void follow() {
    problems
        .follow(rows.snapshot, rows.changes)
        .ifPresent(now -> told = now.stream().map(p -> p.name() + " " + p.message()).toList());
  }

  private void port(Map<String, Datum> columns) {
    ovsdb(
        new Operation.Insert("Logical_Switch", SWITCH, HashMap.of("ports", id(PORT))),
        new Operation.Insert("Logical_Switch_Port", PORT, columns));
  }

  private void update(Map<String, Datum> columns) {
    ovsdb(new Operation.Update("Logical_Switch_Port", is(PORT), columns));
  }

  private LogicalSwitchPort whole() {
    return rows.snapshot.get(LogicalSwitchPort.class, PORT).orElseThrow();
  }

  @Test
  void omitsInvalidElements() {
    port(
        HashMap.of(
            "name", texts("p"), "addresses", texts("nonsense", "00:00:00:00:00:01 10.0.0.1")));
    assertEquals(2, whole().getAddressesCount());
    var valid = rows.snapshot.valid().get(LogicalSwitchPort.class, PORT).orElseThrow();
    assertEquals(List.of("00:00:00:00:00:01 10.0.0.1"), valid.getAddressesList());
    assertEquals(1, told.size(), told.toString());
    assertTrue(told.get(0).startsWith("p addresses[1]: "), told.toString());

    update(HashMap.of("addresses", texts("00:00:00:00:00:01 10.0.0.1")));
    assertEquals(List.of(), told);
    assertSame(rows.snapshot, rows.snapshot.valid());
  }

  @Test
  void omitsRowsWhoseMeaningWouldChange() {
    port(HashMap.of("name", texts("p"), "type", texts("vtep")));
    assertEquals(1, rows.snapshot.named(PORTS, "p").size());
    var valid = rows.snapshot.valid();
    assertTrue(valid.row(PORTS, PORT).isEmpty());
    assertTrue(valid.rows(PORTS).isEmpty());
    assertTrue(valid.named(PORTS, "p").isEmpty());
    assertTrue(valid.index(LogicalSwitchPort.class, "logical_switch", "" + SWITCH).isEmpty());
    assertEquals(1, told.size(), told.toString());
    assertEquals(
        "p type: \"vtep\" is not one of the supported values (router, switch, localnet, l2gateway,"
            + " localport, virtual, external, remote or empty): Heddle does"
            + " not connect VTEP gateways yet: the row has no effect; correct it",
        told.get(0));

    update(HashMap.of("type", texts("")));
    assertEquals(1, rows.snapshot.valid().named(PORTS, "p").size());
    assertEquals(List.of(), told);
  }

  @Test
  void omitsRoutesWithAnInvalidNextHop() {
    var router = new UUID(2, 1);
    var route = new UUID(2, 2);
    ovsdb(
        new Operation.Insert("Logical_Router", router, HashMap.of("static_routes", id(route))),
        new Operation.Insert(
            "Logical_Router_Static_Route",
            route,
            HashMap.of("ip_prefix", texts("10.0.0.0/8"), "nexthop", texts("10.0.0.300"))));
    assertEquals(1, rows.snapshot.rows(StaticRoute.class).size());
    assertTrue(rows.snapshot.valid().rows(StaticRoute.class).isEmpty());
    assertEquals(1, rows.snapshot.valid().rows(LogicalRouter.class).size());
  }

  @Test
  void keepsRulesWhoseMatchIsTooLong() {
    var rule = new UUID(2, 3);
    var longest = "1" + " ".repeat(1_048_575);
    ovsdb(
        new Operation.Insert("Logical_Switch", SWITCH, HashMap.of("acls", id(rule))),
        new Operation.Insert(
            "ACL",
            rule,
            HashMap.of("name", texts("long"), "match", texts(longest))
                .put("direction", texts("to-lport"))
                .put("action", texts("drop"))));
    assertEquals(List.of(), told);
    var longer = HashMap.<String, Datum>of("match", texts(longest + " "));
    ovsdb(new Operation.Update("ACL", is(rule), longer));
    // The compiler drops its packets and reports the limit.
    var kept = rows.snapshot.valid().get(Acl.class, rule).orElseThrow();
    assertEquals(longest + " ", kept.getMatch());
    assertEquals(List.of(), told);
  }

  @Test
  void otherFieldsOfInvalidRowsCanBeWritten() {
    port(HashMap.of("name", texts("p"), "addresses", texts("nonsense")));
    var up = LogicalSwitchPort.newBuilder().setUp(true).build();
    rows.observe(Edit.update(PORT, up, "up"));
    rows.commit(
        Edit.update(PORT, LogicalSwitchPort.newBuilder().setEnabled(true).build(), "enabled"));
    assertTrue(whole().getUp());
    var other = LogicalSwitchPort.newBuilder().addAddresses("other nonsense").build();
    assertEquals("addresses[0]", rows.refuseOnce(Edit.update(PORT, other, "addresses")).field());
  }

  @Test
  void allocationUsesOnlyValidValues() throws IOException {
    var config = new Datum.Pairs(TreeMap.of(Atom.of("subnet"), Atom.of("10.0.0.0/29")));
    ovsdb(new Operation.Insert("Logical_Switch", SWITCH, HashMap.of("other_config", config)));
    var inserts = new ArrayList<Operation>();
    for (int i = 0; i < 7; i++) {
      var uuid = new UUID(3, i);
      var ids =
          new io.heddle.model.relation.Mutation(
              "ports", io.heddle.model.relation.Mutation.Mutator.INSERT, id(uuid));
      inserts.add(
          new Operation.Insert(
              "Logical_Switch_Port",
              uuid,
              HashMap.of("name", texts("p" + i), "addresses", texts("dynamic", "?"))));
      inserts.add(new Operation.Mutate("Logical_Switch", is(SWITCH), List.of(ids)));
    }
    ovsdb(inserts.toArray(Operation[]::new));
    long given =
        rows.snapshot.rows(PORTS).values().stream()
            .filter(
                row -> row.as(LogicalSwitchPort.class).getDynamicAddresses().contains("10.0.0."))
            .count();
    assertEquals(5, given, "a /29 has five to give");
    var lacking =
        told.stream().filter(t -> t.contains("not all addresses could be allocated")).toList();
    assertEquals(2, lacking.size(), told.toString());
    assertEquals(7, told.stream().filter(t -> t.contains("addresses[0]")).count(), told.toString());

    assertEquals(rows.snapshot.addresses, TestRows.reloaded(rows.snapshot).addresses);

    var faulty = new Datum.Pairs(TreeMap.of(Atom.of("subnet"), Atom.of("10.0.0.0/290")));
    ovsdb(new Operation.Update("Logical_Switch", is(SWITCH), HashMap.of("other_config", faulty)));
    assertTrue(told.stream().anyMatch(t -> t.contains("other_config[subnet]")), told.toString());
    assertTrue(told.stream().noneMatch(t -> t.contains("not all addresses could be allocated")));
  }

  /** The problem of a port with that address in a switch with that configuration. */
  private String lacking(String config, String address) {
    var pairs =
        config.isEmpty()
            ? TreeMap.<Atom, Atom>empty()
            : TreeMap.of(Atom.of(config.split("=", -1)[0]), Atom.of(config.split("=", -1)[1]));
    var columns = HashMap.<String, Datum>of("other_config", new Datum.Pairs(pairs));
    ovsdb(new Operation.Update("Logical_Switch", is(SWITCH), columns));
    update(HashMap.of("addresses", texts(address)));
    assertTrue(told.size() <= 1, told.toString());
    return told.isEmpty() ? "" : told.get(0);
  }

  @Test
  void reportsAddressesThatCannotBeAllocated() {
    port(HashMap.of("name", texts("p"), "addresses", texts("dynamic 10.4.0.7")));
    var none = "the switch's other_config has no valid ";
    var any = none + "subnet, ipv6_prefix or mac_only; set one";
    assertEquals(List.of("p addresses: \"dynamic 10.4.0.7\" gets no address: " + any), told);
    assertEquals("p addresses: \"dynamic\" gets no address: " + any, lacking("", "dynamic"));
    assertEquals("", lacking("", "00:00:00:00:00:07 dynamic"));
    var both = "00:00:00:00:00:07 dynamic 10.4.0.7";
    assertEquals("", lacking("subnet=10.4.0.0/24", both));
    assertEquals("", lacking("subnet=10.4.0.0/24", "dynamic 10.4.0.7"));
    var prefix = "ipv6_prefix=fd00::";
    assertEquals(
        "p addresses: 10.4.0.7 is not allocated: " + none + "subnet; set it",
        lacking(prefix, "dynamic 10.4.0.7"));
    assertEquals("", lacking(prefix, "dynamic fd00::7"));
    assertEquals(
        "p addresses: fd00::7 is not allocated: " + none + "ipv6_prefix; set it",
        lacking("subnet=10.4.0.0/24", "dynamic fd00::7"));
  }

  @Test
  void reportsUnsupportedFeaturesWhileTheyAreUsed() {
    var limited = new Datum.Pairs(TreeMap.of(Atom.of("requested-encap-ip"), Atom.of("1")));
    port(HashMap.of("name", texts("p"), "options", limited));
    var none =
        "no effect: Heddle does not support several tunnel addresses of a host yet; remove it if you set it yourself";
    assertEquals(List.of("p options[requested-encap-ip]: " + none), told);
    ovsdb(shared(0));
    assertEquals(2, told.size());
    var options =
        new Datum.Pairs(
            TreeMap.of(
                Atom.of("vtep-logical-switch"), Atom.of("7"), Atom.of("other"), Atom.of("7")));
    update(HashMap.of("options", options));
    var why =
        "p options[vtep-logical-switch]: no effect: Heddle does not connect VTEP gateways yet; remove it if you set it yourself";
    assertTrue(told.contains(why), told.toString());
    assertTrue(
        told.contains(
            "p options[other] is kept, but has no effect yet; remove it if you set it yourself"),
        told.toString());
    ovsdb(new Operation.Delete("Logical_Switch", is(new UUID(5, 0))));
    ovsdb(new Operation.Delete("Logical_Switch", is(SWITCH)));
    assertEquals(List.of(), told);
  }

  @Test
  void reportsOptionsThatAreNeitherTrueNorFalse() {
    var options =
        new Datum.Pairs(
            TreeMap.of(
                Atom.of("default_acl_drop"), Atom.of("yes"),
                Atom.of("use_ct_inv_match"), Atom.of("False"),
                Atom.of("controller_event"), Atom.of("")));
    ovsdb(new Operation.Insert("NB_Global", new UUID(7, 1), HashMap.of("options", options)));
    assertEquals(1, told.size(), told.toString());
    var why =
        "\"yes\" is neither true nor false, so it counts as true and drops frames; correct it";
    assertTrue(told.get(0).endsWith(" options[default_acl_drop]: " + why), told.toString());
  }

  /** A switch that is shared between zones by VXLAN, which Heddle does not support. */
  private static Operation shared(int number) {
    var config = new Datum.Pairs(TreeMap.of(Atom.of("ic-vxlan_mode"), Atom.of("ts")));
    return new Operation.Insert(
        "Logical_Switch",
        new UUID(5, number),
        HashMap.of("name", texts("" + number), "other_config", config));
  }

  @Test
  void unsupportedFeaturesDoNotHideInvalidRows() {
    var inserts = new ArrayList<Operation>();
    for (int i = 0; i <= Problems.PER_SOURCE; i++) {
      inserts.add(shared(i));
    }
    ovsdb(inserts.toArray(Operation[]::new));
    port(HashMap.of("name", texts("p"), "addresses", texts("nonsense")));
    assertEquals(2, told.size(), told.toString());
    assertTrue(told.get(0).startsWith("p addresses[0]: "), told.toString());
    assertTrue(
        told.get(1)
            .endsWith(
                " other_config[ic-vxlan_mode]: no effect: Heddle has only Geneve tunnels to other"
                    + " zones; remove it if you set it yourself; this applies to 1000 other rows too"),
        told.toString());

    var example = told.get(1).split(" ", -1)[0];
    ovsdb(new Operation.Delete("Logical_Switch", is(new UUID(5, Integer.parseInt(example)))));
    assertTrue(told.get(1).endsWith("; this applies to 999 other rows too"), told.toString());
    assertTrue(!told.get(1).startsWith(example + " "), told.toString());
  }

  @Test
  void theValidViewReportsChangesOfValidRows() {
    var store = new MemoryStore();
    var seen = new ArrayList<Change>();
    store.valid().subscribe((after, changes) -> seen.addAll(changes));
    var ovsdb =
        OperationMessages.write(
            List.of(
                new Operation.Insert("Logical_Switch", SWITCH, HashMap.of("ports", id(PORT))),
                new Operation.Insert(
                    "Logical_Switch_Port",
                    PORT,
                    HashMap.of("name", texts("p"), "type", texts("vtep")))));
    store.commit(Transaction.newBuilder().setOvsdb(ovsdb).build()).join();
    assertEquals(1, seen.size());
    assertEquals(LogicalSwitch.class, seen.get(0).kind().type());
    seen.clear();
    store
        .commit(Edit.transaction(Edit.update(PORT, LogicalSwitchPort.getDefaultInstance(), "type")))
        .join();
    assertEquals(1, seen.size());
    assertTrue(seen.get(0).before().isEmpty());
    assertEquals(PORT, seen.get(0).after().orElseThrow().uuid());
  }
}
