package io.heddle.northbound.raft.settings;

/**
 * The store could not be opened, and nothing was started. The message contains what an operator can
 * do.
 */
public final class StoreOpenException extends RuntimeException {
  /** The cause of the failure. */
  public enum Reason {
    /** The settings are invalid. */
    CONFIGURATION,
    /** Another process, or another store of this one, uses the data folder. */
    LOCKED,
    /** The data folder has a format that this version of Heddle does not support. */
    OTHER_FORMAT,
    /** The data folder belongs to another member of the cluster. */
    OTHER_MEMBER,
    /** The data folder belongs to another cluster, or its member was removed from it. */
    OTHER_CLUSTER,
    /** The address for the other members is in use, or does not belong to this machine. */
    ADDRESS,
    /** The stored data can no longer be read. */
    DAMAGED,
    /** The folder cannot be read or written. */
    INACCESSIBLE,
    /** No majority of the members answered in time. */
    TIMEOUT
  }

  private final Reason reason;

  public StoreOpenException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public StoreOpenException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /**
   * The remedy for a store that cannot be used any more.
   *
   * @param hasPeers whether other members have a copy
   */
  public static String remedy(boolean hasPeers) {
    return hasPeers
        ? "run \"heddle resync\" on this member: it sets the store aside, and the member copies it from the others"
        : "run \"heddle recover --from FILE\" with the newest backup";
  }
}
