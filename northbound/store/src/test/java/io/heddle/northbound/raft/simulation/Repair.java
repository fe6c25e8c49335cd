package io.heddle.northbound.raft.simulation;

/**
 * The repairs of Atomix and the store that a simulation can undo, to prove that it finds their
 * faults. The named methods then do nothing, and return false, null or what {@link
 * Redirects#unrepaired} makes of their first argument.
 */
enum Repair {
  LAST_ENTRY_BEFORE_AN_EMPTY_FILE(
      "DurableLogWriter.entryBeforeNewestFile CheckedRole.lacksCommitted"),
  SNAPSHOT_COUNTS_IN_A_VOTE("DurableLogWriter.entryBeforeLog CheckedRole.lacksCommitted"),
  REPEATED_FIRST_REQUEST("AppendRules.holds"),
  MEMBERS_OUTLAST_A_RESTART("Configurations.readLog"),
  REPLACED_MEMBERS_END("Configurations.truncated"),
  MEMBERS_OF_A_FORMER_LEADER("CheckedRole.refuseMembers"),
  COMMIT_AFTER_A_HEARTBEAT("RaftRequestGuard.repeatingUncounted"),
  /** The call in {@link Redirects#from}. */
  REVISION_JUMP("");

  private final String methods;

  Repair(String methods) {
    this.methods = " " + methods + " ";
  }

  boolean isIn(String method) {
    return methods.contains(" " + method + " ");
  }
}
