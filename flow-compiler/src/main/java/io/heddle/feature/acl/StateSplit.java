package io.heddle.feature.acl;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Divides the packets of a flow by the state of their connection. */
final class StateSplit {
  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());
  private static final Bits BOTH = TRACKED.or(Bits.of(ConnectionState.NEW.bit()));

  private StateSplit() {}

  /**
   * Replaces a flow by several that do the same, and copy some of the packets.
   *
   * @param began actions for untracked packets and those that begin a connection
   * @param going actions for packets of existing connections
   */
  static Stream<Flow> split(Flow flow, List<Action> began, List<Action> going) {
    return Stream.of(
            with(flow, Bits.ZERO, TRACKED, began),
            with(flow, BOTH, BOTH, began),
            with(flow, TRACKED, BOTH, going))
        .flatMap(Optional::stream);
  }

  /** Empty if the flow's match excludes these packets. */
  private static Optional<Flow> with(Flow flow, Bits state, Bits mask, List<Action> copies) {
    var fields = flow.match().fields();
    var before = fields.remove(Field.CT_STATE);
    var value = state;
    var bits = mask;
    if (before != null) {
      var common = before.mask().and(mask);
      if (!before.value().and(common).equals(state.and(common))) {
        return Optional.empty();
      }
      value = state.or(before.value());
      bits = mask.or(before.mask());
    }
    var match = Match.ALL.and(Field.CT_STATE, value, bits);
    for (var field : fields.entrySet()) {
      match = match.and(field.getKey(), field.getValue().value(), field.getValue().mask());
    }
    return Optional.of(Tables.copying(matching(flow, match), copies));
  }

  /** Returns the same flow with another match. */
  static Flow matching(Flow flow, Match match) {
    return flow.with(match, flow.actions());
  }
}
