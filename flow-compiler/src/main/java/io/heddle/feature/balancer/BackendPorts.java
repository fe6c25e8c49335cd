package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IpAddress.Family;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.pipeline.UntrackedGroups;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;

/**
 * The packets that even {@link UntrackedGroups} track: those from the port of a back end, which may
 * be replies of a service, and those to it, so that tracking sees both directions. Addresses play
 * no part, so a connection outlasts the removal of its back end.
 */
final class BackendPorts {
  record Port(Family family, int protocol, int number) {}

  static final Rule<?> RULE = Rule.forEach(Domain.keys(Services.BACKEND_PORTS), BackendPorts::emit);

  private BackendPorts() {}

  private static void emit(Port port, Reads network, Emission.Sink out) {
    if (UntrackedGroups.names(network).isEmpty()) {
      return;
    }
    for (var transport : Transport.ALL) {
      if (transport.family() == port.family() && transport.protocol() == port.protocol()) {
        emit(transport, TrackBands.BACKEND_PORTS, Match.of(transport.source(), port.number()), out);
        emit(
            transport,
            TrackBands.BACKEND_PORTS.top(),
            Match.of(transport.destination(), port.number()),
            out);
      }
    }
  }

  private static void emit(Transport transport, Priority priority, Match port, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    out.flow(layer, Transport.untranslated(priority, transport.of(port).and(Field.SERVICE, 0)));
    out.flow(
        layer,
        Flow.of(
            Table.SWITCH_OUT_TRACK,
            priority,
            transport.unicast(port),
            Transport.track(Table.SWITCH_OUT_REPLIES, true)));
  }
}
