package io.heddle.model.allocation;

import com.google.protobuf.Message;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The rows of a transaction while it is applied, as seen by the allocation of addresses, numbers
 * and VLAN tags.
 */
public interface PendingTransaction {
  Optional<Row> row(Kind kind, UUID uuid);

  Optional<Row> row(RowIdentity place);

  /** Returns the row before the transaction. */
  Optional<Row> old(RowIdentity place);

  /** Returns the valid part of the row, after its check. */
  Optional<Row> valid(RowIdentity place);

  /** Returns the valid part of the first row with that name. */
  Optional<Row> valid(Kind kind, String name);

  /** Returns the valid part of the row before the transaction. */
  Optional<Row> validOld(RowIdentity place);

  /** Returns the valid parts of all rows of a kind before the transaction. */
  Collection<Row> validOld(Kind kind);

  /** Returns the valid part of the first row with that name before the transaction. */
  Optional<Row> validOld(Kind kind, String name);

  /** Returns all current rows of a kind. */
  List<Row> rows(Kind kind);

  /**
   * Returns the rows that the transaction writes or deletes, and those that change as a
   * consequence.
   */
  List<RowIdentity> places();

  Set<UUID> index(IndexKey key);

  /** Returns whether the row is among {@link #places}. */
  boolean touches(Kind kind, UUID uuid);

  void touch(RowIdentity place);

  /** Includes a row that changes because another one does. */
  void touch(RowIdentity place, RowIdentity cause);

  /** Returns a builder with the current contents of the row. */
  Message.Builder edit(Row row);

  /** Writes a row. If it finally equals the old one, it keeps its version. */
  void write(Kind kind, UUID uuid, Message value);

  /** Writes the addresses allocated to a port for "dynamic"; empty for none. */
  void assign(UUID port, String text);

  /** Returns whether a rollback writes the row, which then gets exactly the numbers in it. */
  boolean restores(RowIdentity place);

  /** Returns whether rows are only reinterpreted, without having been written. */
  boolean rereads();

  /**
   * Returns whether values that Heddle cannot use are accepted and reported as problems, instead of
   * failing the transaction.
   */
  boolean isTolerant();

  /** Returns whether OVN allocates addresses and tunnel keys, during a migration. */
  boolean followsOvn();

  ReplayRules rules();

  /**
   * Reports a value that Heddle cannot use; it fails the transaction unless {@link #isTolerant}.
   */
  void fault(Row row, String field, String message);

  void violation(Row row, String field, String message);
}
