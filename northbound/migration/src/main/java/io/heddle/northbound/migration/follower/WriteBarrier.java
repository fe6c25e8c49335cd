package io.heddle.northbound.migration.follower;

import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import io.heddle.northbound.ovsdb.client.Replica;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Brings a server of OVN up to date. Relays and members of a cluster answer reads from their own
 * copy, which may lag. A write is ordered after all earlier ones, and they reply to it only when
 * their copy has it (ovsdb(7), "Understanding Cluster Consistency").
 */
final class WriteBarrier {
  private static final String COLUMN = "external_ids";
  private static final String KEY = "heddle-finish";

  private WriteBarrier() {}

  /**
   * Waits until the replica's next poll has all writes that any server has acknowledged.
   *
   * @param table the table whose single row has the key meanwhile
   * @throws IOException also if the server refuses the write
   */
  static void pass(Replica replica, String table) throws IOException {
    if (replica.isStandalone()) {
      replica.transact(List.of());
      return;
    }
    // A server would answer by itself if the write changed nothing in its copy.
    var unique = Values.pairs(Map.of(KEY, UUID.randomUUID().toString()));
    var add = new Mutation(COLUMN, Mutation.Mutator.INSERT, unique);
    var remove = new Mutation(COLUMN, Mutation.Mutator.DELETE, Values.text(KEY));
    write(replica, table, List.of(remove, add));
    write(replica, table, List.of(remove));
  }

  private static void write(Replica replica, String table, List<Mutation> mutations)
      throws IOException {
    var refusal = replica.transact(List.of(new Operation.Mutate(table, List.of(), mutations)));
    if (refusal.isPresent()) {
      throw new IOException(
          "a relay or cluster may lag, so Heddle must write to %s there: %s"
              .formatted(table, refusal.get()));
    }
  }
}
