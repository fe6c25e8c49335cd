package io.heddle.openflow;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * State of one switch.
 *
 * @param chassis empty until the switch is assigned to a chassis
 * @param datapathId 16 hexadecimal digits; empty until the switch has reported it
 * @param remote address and port of the current or last connection
 * @param revision newest revision whose flows the switch is known to have; 0 until it has confirmed
 *     one over this connection
 * @param flows number of Heddle's flows on the switch
 * @param changes flows that were added or deleted over this connection
 * @param punts counts of packet-ins and packet-outs
 * @param lastResync when the flows were last compared, by their totals or one by one
 * @param lastError last error on any connection of this chassis
 */
@RecordBuilder
public record SwitchState(
    Optional<UUID> chassis,
    Optional<String> datapathId,
    boolean connected,
    String remote,
    Role role,
    long revision,
    int flows,
    long changes,
    PuntCounts punts,
    Optional<Instant> lastResync,
    Optional<String> lastError)
    implements SwitchStateBuilder.With {

  /** This member's role, as the switch confirmed it. */
  public enum Role {
    /** No role confirmed yet. */
    NONE,
    /** This member owns the chassis and controls its switch. */
    MASTER,
    /** Another member owns the chassis and controls its switch. */
    SLAVE
  }
}
