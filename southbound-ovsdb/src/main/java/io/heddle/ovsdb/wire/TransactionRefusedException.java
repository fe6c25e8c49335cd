package io.heddle.ovsdb.wire;

/** The host's database refused a transaction and applied none of it. */
public final class TransactionRefusedException extends RuntimeException {
  public TransactionRefusedException(String message) {
    super(message);
  }
}
