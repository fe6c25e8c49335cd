package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Backend;
import io.heddle.feature.balancer.Services.KeyOf;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.UserspaceDatapath;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Connections that clients open to a back end by its own address. If the client uses the service
 * from the same port, both connections would look the same to the back end. So this one gets
 * another source port then, except on hosts with the {@link UserspaceDatapath}.
 */
final class DirectConnections {
  /** Below the services, because a back end can have one at its own address. */
  private static final int PRIORITY = 50;

  private static final Bits FRAGMENT = Bits.of(1);
  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());
  private static final Bits NO_REQUEST =
      Bits.of(
          ConnectionState.INVALID.bit()
              | ConnectionState.REPLY.bit()
              | ConnectionState.RELATED.bit());

  private DirectConnections() {}

  /** Emits how such packets are translated, if their connection needs it. */
  static void emit(Layer layer, Emission.Sink out) {
    var translate =
        new Action.Ct(
            Action.Zone.In.REGISTER,
            true,
            Optional.of(Table.SWITCH_IN_CHOOSE),
            Optional.of(Translation.DISTINCT),
            List.of());
    for (var family : Family.values()) {
      var direct = family.packets().and(Field.SERVICE, Choice.DIRECT);
      out.flow(
          layer,
          Flow.of(Table.SWITCH_IN_SERVICE_TRACK, 110, direct, load(Field.SERVICE, 0), translate));
    }
  }

  /** Lets the packets pass unchanged where their translation could abort Open vSwitch. */
  static void emitChassis(UUID chassis, Reads network, Emission.Sink out) {
    if (UserspaceDatapath.isUsedBy(chassis, network)) {
      var direct = Match.of(Field.SERVICE, Choice.DIRECT);
      out.flow(
          new Layer.Host(chassis),
          Flow.of(Table.SWITCH_IN_SERVICE_TRACK, 111, direct, load(Field.SERVICE, 0)).proceed());
    }
  }

  /**
   * Emits the look-up of a back end, for packets that begin or continue connections in a switch.
   * Fragments are left out, because only the first has ports.
   */
  static void emit(Backend backend, Reads network, Emission.Sink out) {
    if (backend.source() instanceof Source.OfRouter) {
      return;
    }
    var ip = backend.ip();
    var to =
        Service.here(backend.source(), network)
            .andDestination(ip)
            .and(Field.SERVICE_SOURCE, network.ask(new KeyOf(backend.source())))
            .and(Field.SERVICE, 0)
            .and(Flag.SWITCH_SEARCHES, true)
            .and(Field.IP_FRAG, Bits.ZERO, FRAGMENT);
    var packets = new LinkedHashSet<Match>();
    for (var use : network.related(Services.BACKENDS, backend)) {
      var service = use.service();
      // Before tracking, only a port tells requests from replies.
      packets.add(
          service.protocol() == 0
              ? to.and(Field.CT_STATE, TRACKED, TRACKED.or(NO_REQUEST))
              : to.and(Field.CT_STATE, Bits.ZERO, NO_REQUEST)
                  .and(Field.IP_PROTO, service.protocol())
                  .and(service.port(false), use.port()));
    }
    var layer = Balancing.SWITCH.layer(backend);
    int priority = PRIORITY + (backend.chassis().isPresent() ? 1 : 0);
    var found = List.of(load(Field.SERVICE, Choice.DIRECT), Hairpins.keep(Family.of(ip)));
    packets.forEach(match -> out.flow(layer, Flow.of(Table.SERVICE_OF, priority, match, found)));
  }
}
