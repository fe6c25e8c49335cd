package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.heddle.model.apply.Confirmations;
import io.heddle.model.apply.Restoration;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.client.file.BackupFile;
import io.heddle.runtime.Loop;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Origin;
import io.heddle.v1.Precondition;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnconfirmedCommit;
import io.vavr.collection.HashMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The kinds of transactions that a {@link Tenant} does not send: OVSDB, request IDs, owners,
 * confirmations, rollbacks and restores. Many are refused. An ACL makes flows of their address
 * sets.
 */
final class VariedCommits {
  private static final Duration PAUSE = Duration.ofSeconds(3);
  private static final UUID RULE = new UUID(7, 4);
  private static final String NAME = "varied";

  private final SimulatedCluster cluster;
  private final Consumer<Transaction> client;
  private final Loop thread;
  private final RandomGenerator random;

  /** The commits of this client that a rollback may undo. */
  private final List<Long> revisions = new ArrayList<>(List.of(Long.MAX_VALUE));

  private final int built;

  /** Begins at once. The network must exist. */
  VariedCommits(SimulatedCluster cluster, Consumer<Transaction> client) {
    var process = cluster.time().process();
    this.cluster = cluster;
    this.client = client;
    this.thread = process.loop("varied commits");
    this.random = process.random();
    this.built = cluster.log().size();
    cluster.log().observe(this::committed);
    work();
  }

  void stop() {
    thread.close();
  }

  /** Each commit is confirmed or rolled back in the end. No later commit writes its row. */
  List<String> lacking() {
    return cluster.log().newest().rows(UnconfirmedCommit.class).values().stream()
        .map(row -> "revision " + row.version() + " still waits for its confirmation")
        .toList();
  }

  private void work() {
    thread.after(
        Duration.ofNanos(random.nextLong(PAUSE.toNanos())),
        () -> {
          var origin =
              Origin.newBuilder().setWho(NAME).setTime(Confirmations.timestamp(cluster.now()));
          client.accept(next().toBuilder().setOrigin(origin).build());
          work();
        });
  }

  private void committed(SimulatedLog.Entry entry) {
    var result = entry.result();
    if (result.outcome() instanceof Outcome.Refused && !result.changes().isEmpty()) {
      cluster.story().fail("a refused commit has changed rows");
    }
    var transaction = entry.proposal().transaction;
    if (transaction.getOrigin().getWho().equals(NAME)
        && transaction.getBackup().isEmpty()
        && transaction.getRollback() == 0
        && !result.changes().isEmpty()) {
      revisions.add(result.snapshot().revision());
    }
  }

  private Transaction next() {
    var log = cluster.log();
    long recent = revisions.get(Math.max(0, revisions.size() - 1 - random.nextInt(2)));
    var set = Edit.transaction(set("set" + random.nextInt(2), address())).toBuilder();
    return switch (random.nextInt(12)) {
      case 0 -> Edit.transaction(set("set0", address()), rule());
      case 1 -> set.setRequestId("request " + random.nextInt(3)).build();
      case 2 ->
          set.addPreconditions(Precondition.newBuilder().setRevision(log.newest().revision()))
              .build();
      case 3 -> set.addOperations(Edit.delete(Acl.class, new UUID(7, 5))).build();
      case 4 ->
          Edit.transaction(set("owned" + random.nextInt(3), address())).toBuilder()
              .setOwner(NAME)
              .build();
      case 5 ->
          Edit.transaction(set("tried" + random.nextInt(1 << 30), address())).toBuilder()
              .setConfirmWithinSeconds(5)
              .build();
      case 6 -> Transaction.newBuilder().setConfirm(recent).build();
      case 7 -> Transaction.newBuilder().setRollback(recent).build();
      case 8 -> restore(random.nextInt(Math.max(built, log.size() - 10), log.size() + 1));
      case 9 -> ovsdb(new Operation.Insert("Address_Set", new UUID(7, 6), column("name", "set0")));
      default ->
          ovsdb(
              new Operation.Update(
                  "Address_Set", named("set" + random.nextInt(2)), column("addresses", address())));
    };
  }

  private String address() {
    return List.of("10.9.0.1", "10.9.0.0/24", "10.9.1.1", "no address").get(random.nextInt(4));
  }

  private static io.heddle.v1.Operation set(String name, String address) {
    return Edit.put(AddressSet.newBuilder().setName(name).addAddresses(address).build());
  }

  private static io.heddle.v1.Operation rule() {
    return Edit.put(
        RULE,
        Acl.newBuilder()
            .addSwitches(Tenant.SWITCH)
            .setDirection("to-lport")
            .setPriority(900)
            .setMatch("outport == \"db\" && tcp.dst == 23 && ip4.src == $set0")
            .setAction("drop")
            .build());
  }

  private Transaction restore(int entries) {
    var rows = cluster.log().state(entries);
    return Restoration.of(assertDoesNotThrow(() -> BackupFile.encode(rows)).toByteArray());
  }

  private static List<Clause> named(String name) {
    return List.of(new Clause.Comparison("name", Clause.Function.EQUAL, Datum.of(Atom.of(name))));
  }

  private static HashMap<String, Datum> column(String name, String value) {
    return HashMap.of(name, Datum.of(Atom.of(value)));
  }

  private static Transaction ovsdb(Operation operation) {
    return Transaction.newBuilder().setOvsdb(OperationMessages.write(List.of(operation))).build();
  }
}
