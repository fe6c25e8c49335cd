package io.heddle.it.compare;

import io.heddle.it.compare.Conversation.Course;
import java.util.List;
import java.util.Set;

/**
 * A conversation that takes another course in Heddle.
 *
 * @param round counts from 0
 * @param reordered whether {@code expected} is from Heddle with rows in another order, not from OVN
 * @param incidents what OVN's hosts were seen to do in it
 * @param packets Heddle's part in it, as in packet files
 */
record Difference(
    int round,
    Conversation conversation,
    boolean reordered,
    Course expected,
    Course heddle,
    Set<Incident> incidents,
    List<String> packets) {
  enum Incident {
    /** A router asked for a MAC address from the MAC address of its host. */
    ASKED_AS_HOST,
    /** The userspace datapath dropped a packet because it recirculated too often. */
    RECIRCULATION_LIMIT
  }

  boolean succeedsInOvn() {
    return conversation.succeeds(expected);
  }

  boolean succeedsInHeddle() {
    return conversation.succeeds(heddle);
  }

  /** Whether the same machines get the same addresses. The client's port may differ. */
  boolean isLike(Difference other) {
    return withoutPorts().equals(other.withoutPorts());
  }

  private String withoutPorts() {
    return toString().replaceAll("\\b\\d{5}\\b", "");
  }

  @Override
  public String toString() {
    return conversation
        + ("\n" + (reordered ? "In another order: " : "OVN:    ") + expected)
        + ("\nHeddle: " + heddle);
  }
}
