package io.heddle.framework.plan;

import java.util.Optional;
import java.util.UUID;

/**
 * What a flow decides about packets. A feature gives it to the flows whose effect people ask about:
 * traces name the row, and counters are added up by row.
 *
 * @param row the row on whose behalf the flow decides; empty if no row is about the packets
 * @param answer whether the packets are replies or errors in a connection, so that they pass
 *     because of earlier packets in the other direction
 * @param reason for people; empty if the row's match is the whole reason
 * @param refusal why the packets are dropped, as a clause, if no row drops them
 */
public record Decision(
    Optional<UUID> row, boolean answer, String reason, Optional<String> refusal) {
  /** Returns the decision of a row that matches the packets. */
  public static Decision of(UUID row) {
    return of(row, "");
  }

  /** Returns the decision of a row for another reason than its match. */
  public static Decision of(UUID row, String reason) {
    return new Decision(Optional.of(row), false, reason, Optional.empty());
  }

  /** Returns the decision about answers in connections that a row accepted. */
  public static Decision answer(UUID row, String reason) {
    return new Decision(Optional.of(row), true, reason, Optional.empty());
  }

  /**
   * Returns the decision about answers in any connection. Traces find the row that accepted the
   * connection by the flow that passes its replies.
   */
  public static Decision answer(String reason) {
    return new Decision(Optional.empty(), true, reason, Optional.empty());
  }

  /** Returns the decision to drop packets that no row makes. */
  public static Decision dropped(String because) {
    return new Decision(
        Optional.empty(), false, "dropped, because " + because, Optional.of(because));
  }

  /** The same if an option is responsible. */
  public static Decision dropped(String because, String option) {
    return new Decision(
        Optional.empty(),
        false,
        "dropped (%s), because %s".formatted(option, because),
        Optional.of("%s (%s)".formatted(because, option)));
  }

  /** Returns a decision that no row makes. */
  public static Decision without(String reason) {
    return new Decision(Optional.empty(), false, reason, Optional.empty());
  }
}
