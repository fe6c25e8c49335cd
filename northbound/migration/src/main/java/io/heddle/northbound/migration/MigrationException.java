package io.heddle.northbound.migration;

/** A request does not fit the state of the migration or of OVN. The message says what to do. */
public final class MigrationException extends Exception {
  MigrationException(String message) {
    super(message);
  }

  MigrationException(String message, Throwable cause) {
    super(message, cause);
  }
}
