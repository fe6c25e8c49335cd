package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.heddle.model.apply.Restoration;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.state.Checkpoints;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.northbound.raft.state.Salvage;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Transactions of all kinds on a few rows, so that many conflict or are refused. Members take
 * different ways to a revision: execution, recorded outcomes, snapshots and checkpoints. All must
 * reach the same rows.
 */
final class MixedCommits {
  private final SimulatedCluster cluster;
  private final ClientMemory memory;
  private final NavigableMap<Long, Snapshot> history = new TreeMap<>();
  private final Multiset<String> requests = HashMultiset.create();
  private final Map<String, Outcome> answers = new TreeMap<>();
  private long first;

  MixedCommits(SimulatedCluster cluster, ClientMemory memory) {
    this.cluster = cluster;
    this.memory = memory;
  }

  /** Begins the checks, at the revision that the running members have. */
  void begin() {
    cluster.watcher = cluster.watcher.andThen(this::watch);
    first = cluster.leader().store().snapshot().revision();
    memory.open(cluster, cluster.leader().store().snapshot());
    cluster.running().forEach(this::watch);
  }

  /** The rows of any revision. */
  Snapshot backup() {
    return List.copyOf(history.values()).get(number(history.size()));
  }

  private void watch(MemberProcess member) {
    note(member, member.store().snapshot());
    member.store().subscribe((after, changes) -> note(member, after));
  }

  private void note(MemberProcess member, Snapshot rows) {
    if (member.isAlive() && rows.revision() >= first) {
      memory.note(cluster, rows);
      var known = history.computeIfAbsent(rows.revision(), revision -> rows);
      cluster.check(
          isSame(known, rows),
          Safety.STATE_MACHINE,
          () -> member.name + " has other rows at revision " + rows.revision());
    }
  }

  void request() {
    cluster
        .running(cluster.names.get(number(cluster.names.size())))
        .filter(MemberProcess::isOpen)
        .ifPresent(
            member -> {
              memory.resumeWatch(cluster, member.store());
              commit(member, transaction());
            });
  }

  private void commit(MemberProcess member, Transaction transaction) {
    long before = history.lastKey();
    requests.add(transaction.getRequestId());
    var unused =
        member
            .ask(store -> store.commit(transaction))
            .thenAccept(outcome -> check(transaction, outcome, before));
  }

  /** The outcome must be that of a plain execution in one of the states during the call. */
  private void check(Transaction transaction, Outcome outcome, long from) {
    var id = transaction.getRequestId();
    if (!id.isEmpty() && outcome instanceof Outcome.Committed) {
      cluster.check(
          answers.computeIfAbsent(id, none -> outcome).equals(outcome),
          Safety.STATE_MACHINE,
          () -> "request " + id + " got two receipts");
    }
    // The history lacks the receipt of an earlier attempt that has made no revision.
    if (!id.isEmpty() && requests.count(id) > 1) {
      return;
    }
    boolean explained =
        history.tailMap(from, true).values().stream()
            .map(before -> StateMachine.apply(before, transaction))
            .anyMatch(
                result ->
                    result.outcome().equals(outcome)
                        && Optional.ofNullable(history.get(result.snapshot().revision()))
                            .filter(after -> isSame(after, result.snapshot()))
                            .isPresent());
    cluster.check(explained, Safety.STATE_MACHINE, () -> transaction + " got " + outcome);
  }

  private Transaction transaction() {
    var network = "s" + number(3);
    var port = "p" + number(5);
    long earlier = history.lastKey() - number(4);
    return switch (number(14)) {
      case 0, 1 -> Edit.transaction(network(network));
      case 2, 3 -> Edit.transaction(port(port, network, "dynamic"));
      case 4 -> Edit.transaction(port(port, network, "no address"));
      case 5 -> Edit.transaction(Edit.delete(LogicalSwitchPort.class, port));
      case 6 -> Edit.transaction(Edit.delete(LogicalSwitch.class, network));
      case 7 -> Edit.transaction(addresses()).toBuilder().setRequestId("r" + number(9)).build();
      case 8 -> Edit.transaction(addresses()).toBuilder().setConfirmWithinSeconds(60).build();
      case 9 -> Transaction.newBuilder().setConfirm(earlier).build();
      case 10 -> Transaction.newBuilder().setRollback(earlier).build();
      case 11 -> ovsdb(number(2) == 0 ? "10.0.0." + number(9) : "0ccccccccccccccccc:0:0:0:0:1");
      case 12 -> restore(history.floorEntry(Math.max(earlier, first)).getValue());
      default -> Edit.observation(addresses());
    };
  }

  private io.heddle.v1.Operation network(String name) {
    return Edit.put(
        LogicalSwitch.newBuilder()
            .setName(name)
            .putOtherConfig("subnet", "10." + number(2) + ".0.0/29")
            .build());
  }

  private static io.heddle.v1.Operation port(String name, String network, String address) {
    return Edit.put(
        LogicalSwitchPort.newBuilder()
            .setName(name)
            .setLogicalSwitch(network)
            .addAddresses(address)
            .build());
  }

  private io.heddle.v1.Operation addresses() {
    return Edit.put(
        AddressSet.newBuilder().setName("a" + number(2)).addAddresses("::" + number(9)).build());
  }

  /** Fails if the row exists. */
  private Transaction ovsdb(String address) {
    var insert =
        new Operation.Insert(
            "Address_Set",
            new UUID(1, number(4)),
            HashMap.of(
                "name",
                Datum.of(Atom.of("a" + number(4))),
                "addresses",
                Datum.of(Atom.of(address))));
    return Transaction.newBuilder().setOvsdb(OperationMessages.write(List.of(insert))).build();
  }

  private static Transaction restore(Snapshot rows) {
    var backup = new ByteArrayOutputStream();
    assertDoesNotThrow(() -> SnapshotFile.write(rows, backup));
    return Restoration.of(backup.toByteArray());
  }

  /** At the end, no member suspects another, and the files of each one give the newest rows. */
  void verify() {
    cluster.pass(2_000);
    var newest = history.lastEntry().getValue();
    for (var member : cluster.running()) {
      assertEquals(newest.revision(), cluster.await(member.ask(RaftStore::fresh)).revision());
      assertEquals(Optional.empty(), cluster.await(member.loop.supply(member.store()::fault)));
      var salvaged = cluster.await(member.loop.supply(() -> salvage(member)));
      cluster.check(isSame(newest, salvaged), "Salvage", () -> "other rows of " + member.name);
    }
  }

  static Snapshot salvage(MemberProcess member) {
    var folder = Path.of("/store/raft");
    var salvage =
        new Salvage(
            folder,
            start ->
                new Replica(
                    start,
                    new Checkpoints(folder, start, Integer.MAX_VALUE, member.scheduler),
                    (batch, rows) -> Optional.empty(),
                    (batch, outcomes) -> {}));
    return assertDoesNotThrow(() -> salvage.run(RaftNamespaces.RAFT_STORAGE::deserialize)).rows();
  }

  private static boolean isSame(Snapshot one, Snapshot other) {
    return one.revision() == other.revision() && Difference.between(one, other).isEmpty();
  }

  private int number(int bound) {
    return cluster.random.nextInt(bound);
  }
}
