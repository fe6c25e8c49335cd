package io.heddle.model.replay;

/**
 * A rule by which an earlier release executed log entries. An entry holds a request, and UUIDs
 * derive from the revision, so a replay by today's rules could change all later rows.
 */
public enum OldRule {
  /** The {@code starts_false} fields of new rows are absent. */
  ABSENT_FALSE(2),

  /** An OVSDB transaction may select and compare any number of rows. */
  UNBOUNDED_SEARCHES(4),

  /** The target of a chassis cannot use TLS. */
  NO_TLS_TARGETS(4),

  /** OVSDB transactions have the schemas of OVN 23.03. */
  OVN_23_03(6),

  /** Addresses have only their usual notation, and are not allocated as by OVN. */
  NARROW_SPELLING(6),

  /** {@code requested-tnl-key} has no effect. */
  IGNORED_KEY_REQUESTS(6),

  /** A row cannot be deleted in the same transaction as the rows that need it. */
  SEPARATE_DELETION(6),

  /** {@code subnet_pool} has no effect. */
  NO_SUBNET_POOLS(6),

  /** A port keeps its tag when the request is removed. */
  LASTING_TAGS(6),

  /** Rows cannot have MAC addresses that begin with 0a:fe or 0a:ff. */
  RESERVED_MACS(7),

  /** Ports may get the conntrack zones of other programs, and routers get no spare zones. */
  NO_RESERVED_ZONES(7),

  /** The valid part of a row lacks invalid values even if they restrict traffic. */
  DROPPED_RESTRICTIONS(7),

  /** {@code external_ids} and lists of references have the limits of other fields. */
  SMALL_FIELDS(7),

  /** A new format version reads the rows again only if it changes the notation of addresses. */
  RARE_REREADING(7),

  /** Writes to the southbound tables Connection and SSL are not stored. */
  UNSTORED_LISTENERS(7),

  /** Snapshots have no history, and transactions no owner, confirmation, rollback or plan. */
  NO_HISTORY(7),

  /** Hosts pass some packets that ACLs and port security forbid. */
  LENIENT_FILTERS(8),

  /** A restore also brings back the facts of the backup. */
  RESTORED_FACTS(9),

  /** The running hash of the log has not begun. */
  NO_HASH(9),

  /** New ports that link a switch with a router are down. */
  LINKS_START_DOWN(9),

  /** A precondition cannot be about all rows with a value. */
  SINGLE_ROW_PRECONDITIONS(9),

  /** An address with an overlong part refuses its transaction, except in release 0.4.0. */
  OVERLONG_REFUSED(9),

  /** The southbound database shows a chassis for ports that are on each host. */
  BOUND_LOCAL_PORTS(9),

  /** A transaction cannot ask for higher limits, or to keep observed connections. */
  SMALL_TRANSACTIONS(10),

  /** The hash that members compare does not cover the values of rows. */
  NO_ROW_DIGEST(10),

  /** A batch keeps its recorded outcomes after a repeated request. */
  UNNOTICED_REPEATS(10),

  /** A router port that waits does not get the first address when that is released. */
  NO_WAITING_GATEWAYS(10);

  private final int end;

  /**
   * @param end the first format version without the rule
   */
  OldRule(int end) {
    this.end = end;
  }

  boolean holdsIn(int formatVersion) {
    return formatVersion < end;
  }
}
