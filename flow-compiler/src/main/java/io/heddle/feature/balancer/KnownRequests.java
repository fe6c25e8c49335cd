package io.heddle.feature.balancer;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks and translates the requests of existing connections in one call. The rules before the load
 * balancers must still see the service, so a request gets that destination back while it passes
 * them. The datapath sees neither change, because Open vSwitch writes headers only if they differ
 * at an output.
 */
final class KnownRequests {
  /** Above all other flows of {@link Table#SWITCH_IN_SERVICE_TRACK}. */
  private static final int TRANSLATED = 200;

  private KnownRequests() {}

  /**
   * Only packets for which the look-ups find a service save their destination, which splits
   * megaflows.
   */
  static void emitSwitch(Match here, List<Action> lookUps, Layer layer, Emission.Sink out) {
    var actions = new ArrayList<>(List.of(Action.ctClear()));
    actions.addAll(lookUps);
    for (var transport : Transport.ALL) {
      out.flow(
          layer,
          Flow.of(Table.SWITCH_IN_TRACK, TrackBands.SERVICES, transport.unicast(here), actions)
              .then(Table.SWITCH_IN_TRANSLATE));
    }
  }

  static void emit(Layer layer, Emission.Sink out) {
    for (var family : Family.values()) {
      for (int other : List.of(0, Choice.TO_ITSELF)) {
        out.flow(
            layer,
            Transport.untranslated(TrackBands.TRACKED, family.of(Match.of(Field.SERVICE, other))));
      }
    }
    var replies = SwitchServices.in(ConnectionState.TRACKED, ConnectionState.REPLY);
    out.flow(
        layer, Flow.of(Table.SWITCH_IN_TRANSLATE, TrackBands.TRANSLATED.top(), replies).proceed());
    Transport.ALL.forEach(transport -> emit(transport, layer, out));
  }

  private static void emit(Transport transport, Layer layer, Emission.Sink out) {
    var table = Table.SWITCH_IN_TRANSLATE;
    var address = transport.family().destination();
    var port = transport.destination();
    out.flow(
        layer,
        Flow.of(
            table,
            TrackBands.REQUESTS,
            Transport.fresh(transport.of(Match.ALL)),
            new Action.Move(address, 0, Field.SERVICE_ADDRESS, 0, address.width()),
            new Action.Move(port, 0, Field.SERVICE_PORT, 0, port.width()),
            Transport.track(table, true)));
    var toService =
        List.of(
            new Action.Stacked(true, address),
            new Action.Stacked(true, port),
            new Action.Move(Field.SERVICE_ADDRESS, 0, address, 0, address.width()),
            new Action.Move(Field.SERVICE_PORT, 0, port, 0, port.width()),
            Action.set(Flag.BACKEND_STACKED));
    var established = SwitchServices.in(ConnectionState.TRACKED, ConnectionState.ESTABLISHED);
    var unanswered =
        SwitchServices.in(ConnectionState.TRACKED, ConnectionState.DESTINATION_TRANSLATED);
    out.flow(
        layer,
        Flow.of(table, TrackBands.TRANSLATED.plus(1), transport.whole(established), toService)
            .proceed());
    out.flow(
        layer,
        Flow.of(table, TrackBands.TRANSLATED, transport.whole(unanswered), toService).proceed());
    out.flow(layer, toBackend(transport, TRANSLATED, Match.ALL, List.of()));
  }

  /** Adds an action for the requests in one switch, when they have their back end again. */
  static Flow toBackend(Transport transport, Match here, Action more) {
    return toBackend(transport, TRANSLATED + 1, here, List.of(more));
  }

  private static Flow toBackend(Transport transport, int priority, Match here, List<Action> more) {
    var actions = new ArrayList<>(transport.toBackend());
    actions.add(Action.clear(Flag.BACKEND_STACKED));
    actions.addAll(more);
    var judged = transport.of(here.and(Flag.BACKEND_STACKED, true));
    return Flow.of(Table.SWITCH_IN_SERVICE_TRACK, priority, judged, actions).proceed();
  }
}
