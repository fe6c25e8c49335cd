package io.heddle.compiler;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Roots;
import io.heddle.framework.flow.Field;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.v1.LogicalRouter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides whether a chassis can have sent a packet-in. A host chooses the keys in its packet-ins,
 * so without this check it could change what the controller knows about any network. One thread
 * updates the class, and any thread may ask it.
 */
final class PacketOrigins {
  /** A port of a router, or with the port 0 a whole switch or router. */
  record Entrance(long datapath, long port) {}

  /**
   * The layers that show that a chassis takes part in a network.
   *
   * @param members that of chassis with ports in the switch
   * @param domain that of chassis that can reach it
   */
  record Origin(Entrance entrance, Layer members, Layer domain) {}

  /** The queries whose answers the class follows. */
  sealed interface Root extends Query<Optional<Origin>> {}

  private record OfSwitch(UUID uuid) implements Root {
    @Override
    public Optional<Origin> answer(Reads network) {
      var entrance = new Entrance(network.ask(new DatapathKey(uuid)), 0);
      return Optional.of(
          new Origin(entrance, new Layer.Datapath(uuid), network.ask(new DomainOf(uuid))));
    }
  }

  private record OfRouter(UUID uuid) implements Root {
    @Override
    public Optional<Origin> answer(Reads network) {
      var domain = network.ask(new RouterDomain(uuid));
      var entrance = new Entrance(network.ask(new RouterOf(uuid)).datapath(), 0);
      return Optional.of(new Origin(entrance, domain, domain));
    }
  }

  private record OfRouterPort(UUID switchPort) implements Root {
    @Override
    public Optional<Origin> answer(Reads network) {
      var in = network.ask(new PortOf(switchPort)).orElseThrow().logicalSwitch();
      return network
          .ask(new RouterPortBehind(switchPort))
          .map(port -> new Entrance(port.datapath(), port.key()))
          .map(at -> new Origin(at, new Layer.Datapath(in), network.ask(new DomainOf(in))));
    }
  }

  static final List<Roots<UUID, Optional<Origin>>> ROOTS =
      List.of(
          new Roots<>(Domain.keys(Topology.PORTS_IN), OfSwitch::new),
          new Roots<>(Domain.rows(LogicalRouter.class), OfRouter::new),
          new Roots<>(Topology.ROUTER_ENDS, OfRouterPort::new));

  private final Map<Entrance, Origin> origins = new ConcurrentHashMap<>();

  /** Follows a changed answer of a {@link Root}. Another row may have got its key already. */
  void replace(Optional<?> before, Optional<?> after) {
    origin(after).ifPresent(now -> origins.put(now.entrance(), now));
    origin(before)
        .filter(old -> !before.equals(after))
        .ifPresent(old -> origins.remove(old.entrance(), old));
  }

  private static Optional<Origin> origin(Optional<?> answer) {
    return answer.flatMap(found -> (Optional<?>) found).map(Origin.class::cast);
  }

  /**
   * @param layers those of the chassis that sent the packet
   */
  boolean accepts(Set<Layer> layers, PuntedPacket packet) {
    long datapath = packet.register(Field.DATAPATH).low();
    var whole = Optional.ofNullable(origins.get(new Entrance(datapath, 0)));
    return switch (packet.why().reason()) {
      case NEIGHBOUR_HEARD_ARP, NEIGHBOUR_HEARD_ND, BFD, PREFIX_DELEGATION ->
          Optional.of(new Entrance(datapath, packet.register(Field.INPORT).low()))
              .filter(entrance -> entrance.port() != 0)
              .map(origins::get)
              .filter(origin -> layers.contains(origin.members()))
              .isPresent();
      case NEIGHBOUR_ANNOUNCED_ARP,
          NEIGHBOUR_ANNOUNCED_ND,
          MULTICAST_GROUPS,
          SHARED_ADDRESS,
          DNS_ANSWER,
          SERVICE_CHECK,
          OTHER_SENDER ->
          whole.filter(origin -> layers.contains(origin.members())).isPresent();
      case RESOLVE_IPV4, RESOLVE_IPV6, LOGGED_ENTERING, LOGGED_LEAVING, EMPTY_SERVICE ->
          whole.filter(origin -> layers.contains(origin.domain())).isPresent();
      // The others are answered to the same switch, or are about its own chassis.
      default -> true;
    };
  }
}
