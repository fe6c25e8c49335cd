package io.heddle.northbound.raft.settings;

import io.heddle.model.store.Store;

/** Size limits and timing of the store. */
public final class RaftLimits {
  /** Bytes of one encoded transaction. */
  public static final int TRANSACTION_BYTES = 32 << 20;

  /**
   * Larger transactions are split into several log entries of this many bytes. A follower gets no
   * heartbeats while it receives an entry.
   */
  public static final int PART_BYTES = 1 << 20;

  /** Bytes of all transactions of which the log holds some parts but not all. */
  public static final int PARTS_BYTES = Store.RESTORATION_BYTES + TRANSACTION_BYTES;

  /** A transaction is dropped if no further part of it comes within this many entries. */
  public static final int PARTS_ENTRIES = 1_000;

  /** Maximum number of queued transactions. */
  public static final int QUEUED_TRANSACTIONS = 10_000;

  /** Bytes of all queued transactions, unless there is only one. */
  public static final int QUEUED_BYTES = 64 << 20;

  /** Transactions that are written to the log together. */
  public static final int BATCH_TRANSACTIONS = 1_000;

  /** Bytes of the transactions written to the log together, unless a single one is larger. */
  public static final int BATCH_BYTES = 1 << 20;

  /** Bytes of a transaction's state delta, in addition to twice the size of the transaction. */
  public static final int EFFECT_BYTES = 1 << 10;

  /** Batches up to this many bytes are executed speculatively on the thread that submits them. */
  public static final int FORESEEN_AT_ONCE_BYTES = 8 << 10;

  /**
   * Bytes of one log entry: 4 MiB, the largest that any version of Heddle writes, and what Raft
   * adds to it.
   */
  public static final int ENTRY_BYTES = (4 << 20) + (64 << 10);

  /**
   * Bytes of the newest log entries that are kept in memory, to apply them and send them to others.
   */
  public static final int TAIL_BYTES = 2 << 20;

  /**
   * An entry with state deltas is applied at least this many times as fast as one without: four
   * times when Java has compiled the code, less shortly after the start.
   */
  public static final int QUICKER_WHEN_TOLD = 2;

  /** Minimum size of the log in bytes that a start applies before a checkpoint is worthwhile. */
  public static final int CHECKPOINT_LOG_BYTES = 1 << 20;

  /**
   * Incoming connections from other members. With TLS, only those that are not authenticated yet
   * count, and a further one replaces the oldest.
   */
  public static final int MEMBER_CONNECTIONS = 64;

  /** Messages of other members that wait for their listeners. */
  public static final int WAITING_MESSAGES = 10_000;

  /** Applied entries for which a member remembers the hash of its history. */
  public static final int HISTORY_HASHES = 10_000;

  private RaftLimits() {}
}
