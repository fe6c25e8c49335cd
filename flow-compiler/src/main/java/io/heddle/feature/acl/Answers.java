package io.heddle.feature.acl;

import io.heddle.engine.Reads;
import io.heddle.flow.Action;
import io.heddle.flow.Field;
import io.heddle.flow.Flag;
import io.heddle.flow.Flow;
import io.heddle.flow.Match;
import io.heddle.flow.Register;
import io.heddle.flow.ReservedPorts;
import io.heddle.flow.Table;
import io.heddle.flow.TransmissionTables.UplinkBands;
import io.heddle.plan.Decision;
import io.heddle.plan.Emission;
import io.heddle.plan.Layer;
import io.heddle.topology.Segments.Linked;
import java.util.UUID;

/**
 * Accepts replies and ICMP errors that leave a switch by a port without a zone, such as that of a
 * router. The port of the VM that sent them knows their connection, and its rules have accepted
 * them. Tunnels carry this ({@link Flag#ANSWER}) if the port is on another chassis.
 */
final class Answers {
  /** Priority above those of all rules and of flows for connections. */
  private static final int ACCEPTED = 64_950;

  private static final String CHECKED =
      "accepted, because it belongs to a connection of the port that sent it";

  private static final String LATER =
      "accepted, because it answers another packet, or the host of its receiver applies the rules";

  private Answers() {}

  static void emit(Emission.Sink out) {
    // All other ports on other chassis have a zone.
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.UPLINK, UplinkBands.OTHERS, Match.ALL, Action.clear(Flag.ANSWER)).proceed());
  }

  /** Lets tunnels carry the flag of packets to a port. */
  static Flow sent(Match here, int outport) {
    return Flow.of(Table.UPLINK, UplinkBands.MARKED_REPLIES, here.and(Field.OUTPORT, outport))
        .proceed();
  }

  /** Accepts the same at a port to a physical network, with frames for ports on other chassis. */
  static void emitUplink(Match leaving, Layer layer, Emission.Sink out) {
    out.flow(
        layer,
        Tables.passed(
            Flow.of(Tables.first(true), ACCEPTED + 1, leaving.and(Flag.ANSWER, true)), true),
        Decision.without(LATER));
  }

  static void emitAccepted(Match here, Layer layer, Emission.Sink out) {
    var answer = Flag.ANSWER.bit();
    var leaving = here.and(Field.FLAGS, answer, answer.or(Register.ZONE.bits()));
    out.flow(
        layer,
        Tables.passed(Flow.of(Tables.first(true), ACCEPTED, leaving), true),
        Decision.without(CHECKED));
  }

  static void emitSwitch(
      UUID logicalSwitch, Match here, Layer layer, Reads network, Emission.Sink out) {
    if (network.ask(new Linked(logicalSwitch))) {
      // The other chassis may find the address behind a link.
      out.flow(layer, sent(here, ReservedPorts.SOMEWHERE));
    }
  }
}
