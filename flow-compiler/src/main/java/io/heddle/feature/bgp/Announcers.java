package io.heddle.feature.bgp;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.model.bgp.RouteKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The routers that announce the external addresses and services of a router: the router itself, and
 * its neighbours by a link or a switch.
 */
final class Announcers {
  private Announcers() {}

  /** How addresses are announced. */
  sealed interface Way {}

  /** With the exits of this router as next hops. */
  record Through(UUID router, boolean localOnly) implements Way {}

  /**
   * With their own router as next hop, because it is in the announcing router's physical network.
   * Thousands of routers in one network make one such value.
   */
  record Beside(String vrf) implements Way {}

  /**
   * @param port the port of the addresses' router that leads to the neighbour; empty for the router
   *     itself
   */
  record Announcer(Way way, Optional<RouterPort> port) {}

  /**
   * @param place a router, a switch, or the port at the other end of a link
   */
  private record Interest(UUID place, RouteKind kind) {}

  private static final Relation<Interest, Way> WAYS =
      new Relation<>("ANNOUNCERS", Domain.keys(DynamicRouters.PORTS), Announcers::ways);

  static final List<Relation<?, ?>> RELATIONS = List.of(WAYS);

  /** All announcers of one kind of address of a router. */
  record Of(UUID router, RouteKind kind) implements Query<List<Announcer>> {
    @Override
    public List<Announcer> answer(Reads network) {
      var all = new LinkedHashSet<Announcer>();
      network
          .related(WAYS, new Interest(router, kind))
          .forEach(way -> all.add(new Announcer(way, Optional.empty())));
      // A router that takes part decides itself what the physical network learns about it.
      boolean dynamic = network.ask(new DynamicRouters.DynamicOf(router)).isPresent();
      for (var uuid : DynamicRouters.ports(router, network)) {
        var port = network.ask(new Routing.RouterPortOf(uuid));
        var place = Routing.switchBehind(uuid, network).orElse(uuid);
        network.related(WAYS, new Interest(place, kind)).stream()
            .filter(
                way ->
                    port.isPresent()
                        && (way instanceof Through other
                            ? !other.router().equals(router)
                            : !dynamic))
            .forEach(way -> all.add(new Announcer(way, port)));
      }
      return all.stream().sorted(Comparator.comparing(Announcer::toString)).toList();
    }
  }

  private static Collection<Pair<Interest, Way>> ways(UUID port, Reads network) {
    var options = network.ask(new DynamicRouters.OptionsAt(port));
    var pairs = new ArrayList<Pair<Interest, Way>>();
    for (var kind : List.of(RouteKind.NAT, RouteKind.LB)) {
      if (options.isPresent() && options.get().announces(kind)) {
        var router = network.ask(new Routing.RouterPortOf(port)).orElseThrow().router();
        var through = new Through(router, options.get().localOnly());
        var neighbours =
            network.ask(new DynamicRouters.IsExit(port))
                ? new Beside(options.get().vrf())
                : through;
        pairs.add(new Pair<>(new Interest(router, kind), through));
        network
            .ask(new Routing.PeerOf(port))
            .map(RouterPort::uuid)
            .or(() -> Routing.switchBehind(port, network))
            .ifPresent(
                place -> pairs.add(new Pair<Interest, Way>(new Interest(place, kind), neighbours)));
      }
    }
    return pairs;
  }
}
