package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.Work;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.ovn.northbound.OvnChanges;
import io.heddle.model.ovn.northbound.OvnTables;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Mutation.Mutator;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.RowChange.ColumnChange;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.Transaction;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Long sets and maps follow from their earlier versions, with the same result as short ones. */
class LargeColumnsTest {
  private final Random random = new Random(1);
  private Snapshot snapshot = FirstRows.NEW_STORE;

  /** Returns what a monitor of the only changed row gets. */
  private List<ColumnChange> commit(Transaction transaction) {
    var before = snapshot;
    var applied = StateMachine.apply(before, transaction);
    assertFalse(applied.outcome() instanceof Outcome.Refused, () -> "" + applied.outcome());
    snapshot = applied.snapshot();
    return OvnChanges.of(before, snapshot, applied.changes()).stream()
        .flatMap(row -> row.columns().stream())
        .toList();
  }

  private static Transaction mutation(Datum removed, Datum added) {
    var mutations =
        List.of(
            new Mutation("addresses", Mutator.DELETE, removed),
            new Mutation("addresses", Mutator.INSERT, added));
    var mutate = new Operation.Mutate("Address_Set", List.of(), mutations);
    return Transaction.newBuilder().setOvsdb(OperationMessages.write(List.of(mutate))).build();
  }

  private static String address(int number) {
    return "10.1." + number / 250 + "." + number % 250;
  }

  private static List<String> addresses(int count) {
    return new ArrayList<>(IntStream.range(0, count).mapToObj(n -> address(2 * n)).toList());
  }

  private List<String> some() {
    return random.ints(random.nextInt(4), 0, 600).mapToObj(LargeColumnsTest::address).toList();
  }

  private static Datum atoms(List<String> texts) {
    return new Datum.Atoms(TreeSet.ofAll(texts.stream().<Atom>map(Atom::of).toList()));
  }

  private static Datum pairs(Map<String, String> texts) {
    return new Datum.Pairs(TreeMap.ofAll(texts).bimap(Atom::of, Atom::of));
  }

  private static Transaction put(UUID uuid, List<String> addresses) {
    var row = AddressSet.newBuilder().setName("set").addAllAddresses(addresses);
    return Edit.transaction(Edit.put(uuid, row.build()));
  }

  private Datum seen(String table, String column) {
    return new OvnTables(snapshot).rows(table).iterator().next().get(column);
  }

  private List<String> stored(UUID uuid) {
    return snapshot.get(AddressSet.class, uuid).orElseThrow().getAddressesList();
  }

  /** Heddle's own API may write the elements in any order, and some of them twice. */
  @Test
  void aSetIsRightAfterChangesByBothApis() {
    var uuid = new UUID(0x1a, 1);
    commit(put(uuid, addresses(270)));
    for (int step = 0; step < 300; step++) {
      var before = stored(uuid);
      var wanted = new ArrayList<>(before);
      Transaction transaction;
      boolean ovsdb = random.nextInt(3) > 0;
      if (ovsdb) {
        var removed = some();
        var added = some();
        wanted.removeAll(removed);
        wanted.addAll(added);
        transaction = mutation(atoms(removed), atoms(added));
      } else {
        wanted.remove(random.nextInt(wanted.size()));
        some().forEach(text -> wanted.add(random.nextInt(wanted.size()), text));
        Collections.swap(wanted, 0, random.nextInt(2));
        transaction = put(uuid, wanted);
      }
      var expected = ColumnChange.of("addresses", atoms(before), atoms(wanted));
      assertEquals(expected.stream().toList(), commit(transaction));
      assertEquals(atoms(wanted), seen("Address_Set", "addresses"));
      if (ovsdb && expected.isPresent()) {
        assertEquals(wanted.stream().distinct().sorted().toList(), stored(uuid));
      }
    }
  }

  @Test
  void soIsAMap() {
    var uuid = new UUID(0x1a, 2);
    var vips = new HashMap<String, String>();
    addresses(270).forEach(vip -> vips.put(vip, "10.2.0.1"));
    var row = LoadBalancer.newBuilder().setName("lb");
    commit(Edit.transaction(Edit.put(uuid, row.putAllVips(vips).build())));
    for (int step = 0; step < 100; step++) {
      var before = pairs(vips);
      some().forEach(vips::remove);
      some().forEach(vip -> vips.put(vip, address(random.nextInt(3))));
      var put = Edit.put(uuid, row.clearVips().putAllVips(vips).build());
      var expected = ColumnChange.of("vips", before, pairs(vips));
      assertEquals(expected.stream().toList(), commit(Edit.transaction(put)));
      assertEquals(pairs(vips), seen("Load_Balancer", "vips"));
    }
  }

  @Test
  void anInvalidAddressInALongSetIsFoundAndStaysKnown() {
    var uuid = new UUID(0x1a, 4);
    commit(put(uuid, addresses(300)));
    commit(mutation(atoms(List.of()), atoms(List.of("10.1.0.9" + "9".repeat(100_000)))));
    assertFalse(snapshot.invalid.isEmpty());
    commit(mutation(atoms(List.of()), atoms(List.of(address(1)))));
    assertFalse(snapshot.invalid.isEmpty());
  }

  /** The row has its own list of the addresses, which a commit copies. */
  @Test
  void oneMoreAddressBuildsNoTree() {
    int size = 10_000;
    commit(put(new UUID(0x1a, 3), addresses(size)));
    var work = new Work();
    long least = Long.MAX_VALUE;
    for (int number = 0; number < 5; number++) {
      var one = mutation(atoms(List.of()), atoms(List.of(address(2 * number + 1))));
      assertEquals(1, work.of(() -> commit(one)).size());
      least = Math.min(least, work.take());
    }
    assertTrue(least < 200L * size, least / size + " bytes for each address");
  }
}
