package io.heddle.model.schema;

import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits that the replicated state machine enforces, and that are therefore equal on all members.
 */
public final class ModelLimits {
  /** Operations in one transaction. */
  public static final int OPERATIONS_PER_TRANSACTION = 20_000;

  /** Operations in one OVSDB transaction, which may restore a whole database. */
  public static final int OVSDB_OPERATIONS_PER_TRANSACTION = 200_000;

  /** Rows that an OVSDB transaction with writes may select: all rows of a large network once. */
  public static final int OVSDB_SELECTED_ROWS_PER_TRANSACTION = 100_000;

  /**
   * Rows that an OVSDB transaction with writes may compare, counted once for each clause of a
   * condition. All other commits wait meanwhile. The limit is forty times the ports of a large
   * network.
   */
  public static final int OVSDB_COMPARISONS_PER_TRANSACTION = 1_000_000;

  /** Preconditions in one transaction. */
  public static final int PRECONDITIONS_PER_TRANSACTION = 1_000;

  /** Operations in a transaction with the flag {@code large}. */
  public static final int OPERATIONS_PER_LARGE_TRANSACTION = 100_000;

  /** Preconditions in a transaction with the flag {@code large}. */
  public static final int PRECONDITIONS_PER_LARGE_TRANSACTION = 250_000;

  /** Characters of a request ID. */
  public static final int REQUEST_ID_LENGTH = 128;

  /** Characters of the owner of a transaction's rows. */
  public static final int OWNER_LENGTH = 255;

  /** Commits that wait for a confirmation at the same time. */
  public static final int UNCONFIRMED_COMMITS = 10;

  /** Request IDs with a stored receipt; the oldest are removed first. */
  public static final int REMEMBERED_REQUESTS = 10_000;

  /** Rows listed in all stored receipts together; the oldest receipts are removed first. */
  public static final int REMEMBERED_ROWS = 200_000;

  /** Elements of one repeated field or map of a row. */
  public static final int ELEMENTS_PER_FIELD = 1_000;

  /** Elements of a list of references, and entries of {@code external_ids}. */
  public static final int REFERENCES_PER_FIELD = 100_000;

  /** Characters of a key or value of {@code external_ids}, where clients keep their own data. */
  public static final int EXTERNAL_ID_LENGTH = 1 << 20;

  /** Violations reported for one transaction; further ones are dropped. */
  public static final int REPORTED_VIOLATIONS = 100;

  /** Size of a restored backup in bytes, uncompressed. */
  public static final long BACKUP_BYTES = 512L << 20;

  private ModelLimits() {}

  /** Returns the limits that a transaction exceeds. */
  public static List<Violation> exceeded(Transaction transaction) {
    var tooMuch = new ArrayList<Violation>();
    boolean large = transaction.getLarge();
    bound(
        tooMuch,
        "operations",
        transaction.getOperationsCount(),
        large ? OPERATIONS_PER_LARGE_TRANSACTION : OPERATIONS_PER_TRANSACTION);
    bound(
        tooMuch,
        "preconditions",
        transaction.getPreconditionsCount(),
        large ? PRECONDITIONS_PER_LARGE_TRANSACTION : PRECONDITIONS_PER_TRANSACTION);
    bound(tooMuch, "request_id", transaction.getRequestId().length(), REQUEST_ID_LENGTH);
    return tooMuch;
  }

  private static void bound(List<Violation> into, String field, int size, int limit) {
    if (size > limit) {
      into.add(new Violation(-1, "", field, size + " is more than the limit of " + limit));
    }
  }
}
