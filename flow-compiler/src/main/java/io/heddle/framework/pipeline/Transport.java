package io.heddle.framework.pipeline;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.model.net.PortAddresses;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whole TCP or UDP packets of one IP version, for which switches save calls of connection tracking.
 */
public record Transport(Family family, int protocol, Field source, Field destination) {
  public static final List<Transport> ALL =
      Stream.of(Family.values())
          .flatMap(
              family ->
                  Stream.of(
                      new Transport(family, 6, Field.TCP_SRC, Field.TCP_DST),
                      new Transport(family, 17, Field.UDP_SRC, Field.UDP_DST)))
          .toList();

  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());
  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  /** Restricts a match to the protocol. */
  public Match of(Match packets) {
    return family.of(packets).and(Field.IP_PROTO, protocol);
  }

  /** The same without fragments. */
  public Match whole(Match packets) {
    return of(packets).and(Field.IP_FRAG, Bits.ZERO, Bits.of(1));
  }

  /** The same without frames for groups. */
  public Match unicast(Match packets) {
    return whole(packets).and(Field.ETH_DST, Bits.ZERO, GROUP);
  }

  /**
   * Gives a packet with {@link Flag#BACKEND_STACKED} the destination that its connection expects.
   */
  public List<Action> toBackend() {
    return List.of(
        new Action.Stacked(false, destination), new Action.Stacked(false, family.destination()));
  }

  /** Restricts a match in {@link Table#SWITCH_IN_TRANSLATE} to packets before their tracking. */
  public static Match fresh(Match packets) {
    return packets.and(Field.CT_STATE, Bits.ZERO, TRACKED);
  }

  /** Tracks packets there without a translation. */
  public static Flow untranslated(Priority priority, Match packets) {
    return Flow.of(
        Table.SWITCH_IN_TRANSLATE, priority, fresh(packets), track(Table.SWITCH_IN_REPLIES, false));
  }

  /** Finds the connection in the zone of the port, and may apply its translation. */
  public static Action track(Table next, boolean translates) {
    var translation = Optional.of(Translation.EXISTING).filter(any -> translates);
    return new Action.Ct(Action.Zone.In.REGISTER, false, Optional.of(next), translation, List.of());
  }
}
