package io.heddle.feature.l2;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.Watched;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.net.WatchPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Replaces the chosen port of a forwarding group with the next one while its host does not answer
 * ({@code liveness}). Each host decides by its own BFD sessions, so it needs no controller. As in
 * OVN, ports on hosts without a session always count as live.
 *
 * @param frames those for the group
 */
record LiveMembers(Match frames, List<Port> ports) {
  private static final int ALL_HOSTS = 100;

  private static final int OWN_HOST = 120;

  private static final int WIDTH = Action.FirstLive.WIDTH;

  /** The chassis of a port, if hosts do not watch it. */
  static Optional<UUID> unwatched(Port port, Reads network) {
    return chassis(port, network).filter(host -> !network.ask(new Watched(host)));
  }

  void emit(Layer layer, Reads network, Emission.Sink out) {
    var hosts =
        ports.stream()
            .map(port -> chassis(port, network).filter(host -> network.ask(new Watched(host))))
            .toList();
    emit(hosts, ALL_HOSTS, layer, network, out);
    // A host has no session with itself.
    for (var own : hosts.stream().flatMap(Optional::stream).distinct().toList()) {
      var others = hosts.stream().map(host -> host.filter(other -> !other.equals(own))).toList();
      emit(others, OWN_HOST, new Layer.Host(own), network, out);
    }
  }

  /**
   * @param hosts the host to watch for each port
   */
  private void emit(
      List<Optional<UUID>> hosts, int priority, Layer layer, Reads network, Emission.Sink out) {
    for (int chosen = 0; chosen < ports.size(); chosen++) {
      var sessions = new LinkedHashMap<Integer, Port>();
      var otherwise = ports.get(chosen);
      for (int step = 0; step < ports.size(); step++) {
        int next = (chosen + step) % ports.size();
        if (hosts.get(next).isEmpty()) {
          otherwise = ports.get(next);
          break;
        }
        sessions.putIfAbsent(
            WatchPort.session(network.ask(new ChassisKey(hosts.get(next).get()))), ports.get(next));
      }
      var packets = frames.and(Field.FORWARDING_MEMBER, chosen);
      if (sessions.isEmpty()) {
        out.flow(layer, to(otherwise, Table.FORWARDING, priority, packets));
        continue;
      }
      // The upper half of the register keeps the choice.
      var watch =
          List.of(
              load(Field.FORWARDING_MEMBER, WIDTH, WIDTH, chosen),
              new Action.FirstLive(List.copyOf(sessions.keySet()), Field.FORWARDING_MEMBER));
      out.flow(
          layer, Flow.of(Table.FORWARDING, priority, packets, watch).then(Table.FORWARDING_LIVE));
      var kept =
          frames.and(
              Field.FORWARDING_MEMBER,
              Bits.of(chosen).shiftLeft(WIDTH),
              Bits.ones(WIDTH).shiftLeft(WIDTH));
      sessions.forEach(
          (session, port) ->
              out.flow(
                  layer,
                  to(
                      port,
                      Table.FORWARDING_LIVE,
                      priority,
                      kept.and(Action.FirstLive.found(Field.FORWARDING_MEMBER, session)))));
      out.flow(
          layer,
          to(
              otherwise,
              Table.FORWARDING_LIVE,
              priority,
              kept.and(Action.FirstLive.none(Field.FORWARDING_MEMBER))));
    }
  }

  private static Flow to(Port port, Table table, int priority, Match match) {
    return Flow.of(table, priority, match, load(Field.OUTPORT, port.key()))
        .then(Stage.AFTER_LOOKUP);
  }

  private static Optional<UUID> chassis(Port port, Reads network) {
    return port.behind().ofVms()
        ? network.ask(new WhereaboutsOf(port.uuid())).placed().map(at -> at.binding().chassis())
        : Optional.empty();
  }
}
