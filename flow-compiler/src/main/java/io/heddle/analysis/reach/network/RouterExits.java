package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.network.RouteTables.Hop;
import io.heddle.analysis.reach.network.RouteTables.Ruling;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Where the routes and policies of a router send packets.
 *
 * @param byPort for each port, the packets by their next hop
 * @param unknown packets of policies that the analysis does not cover
 * @param leaving all packets that may leave
 */
public record RouterExits(
    Map<UUID, Map<Optional<Address>, Estimate>> byPort, PacketSet unknown, PacketSet leaving) {
  /**
   * The exits for packets from some ports. All ports with the same route table share them, unless
   * policies look at the port.
   */
  public record Of(UUID router, String table, String inport, Direction direction)
      implements Query<RouterExits> {
    public static Of at(RouterPort port, Direction direction, Reads network) {
      boolean named = network.ask(new RouterModel.Of(port.router())).namesInport();
      return new Of(port.router(), port.routeTable(), named ? port.name() : "", direction);
    }

    @Override
    public RouterExits answer(Reads network) {
      var space = Packets.space(network);
      var routes = FirstMatch.of(routes(network), space);
      var ambiguous = routes.ambiguous();
      var parts = new LinkedHashMap<Hop, List<Estimate>>();
      var unknown = new ArrayList<PacketSet>();
      for (var route : routes.may().entrySet()) {
        if (route.getKey().isEmpty()) {
          continue;
        }
        var hop = route.getKey().get();
        var routed = Estimate.exactly(route.getValue()).doubting(ambiguous);
        network
            .ask(new Rulings(policies(hop, network)))
            .forEach(
                (ruling, ruled) -> {
                  var packets = routed.and(ruled);
                  if (ruling.equals(Ruling.UNKNOWN)) {
                    unknown.add(packets.possible());
                  } else if (!ruling.equals(Ruling.DROP) && !packets.possible().isEmpty()) {
                    parts
                        .computeIfAbsent(ruling.hop().orElse(hop), none -> new ArrayList<>())
                        .add(packets);
                  }
                });
      }
      var byPort = new LinkedHashMap<UUID, Map<Optional<Address>, Estimate>>();
      var leaving = new ArrayList<>(unknown);
      parts.forEach(
          (hop, some) -> {
            if (works(hop, network)) {
              var packets = Estimate.union(some, space);
              byPort
                  .computeIfAbsent(hop.port(), none -> new LinkedHashMap<>())
                  .put(hop.via(), packets);
              leaving.add(packets.possible());
            }
          });
      return new RouterExits(byPort, space.union(unknown), space.union(leaving));
    }

    private static boolean works(Hop hop, Reads network) {
      return network
          .ask(new RouterPortOf(hop.port()))
          .filter(
              port ->
                  port.addresses().ips().stream()
                      .noneMatch(own -> hop.via().equals(Optional.of(own))))
          .isPresent();
    }

    private List<Entry<Optional<Hop>>> routes(Reads network) {
      return network.ask(new RouteTables.RoutesOf(router, table, direction));
    }

    private RouteTables.PoliciesOf policies(Hop hop, Reads network) {
      var outport =
          network.ask(new RouterModel.Of(router)).namesOutport()
              ? network
                  .get(LogicalRouterPort.class, hop.port())
                  .map(LogicalRouterPort::getName)
                  .orElse("")
              : "";
      return new RouteTables.PoliciesOf(router, inport, outport, direction);
    }

    /** The route or policy that decides about a packet, which has the given fate. */
    Cause cause(Role role, PacketSet packet, Reads network) {
      var it = direction.words;
      var routes = FirstMatch.deciding(routes(network), packet);
      if (routes.isEmpty()) {
        return Cause.of(
            role, Cause.row(LogicalRouter.class, router), "has no route for " + it, network);
      }
      var route = routes.get(0);
      var policies =
          route
              .outcome()
              .map(hop -> FirstMatch.deciding(network.ask(policies(hop, network)), packet))
              .orElse(List.of());
      boolean clear = routes.size() == 1 && packet.within(route.frames().sure());
      boolean ruled =
          policies.stream()
              .anyMatch(policy -> role == Role.DOUBTS || !policy.outcome().equals(Ruling.KEEP));
      var row = ruled && (clear || role != Role.DOUBTS) ? policies.get(0).row() : route.row();
      var verb =
          role == Role.DROPS
              ? "drops "
              : role == Role.DOUBTS ? "may or may not apply to " : "routes ";
      return Cause.of(role, row, verb + it, network);
    }
  }

  private record Rulings(RouteTables.PoliciesOf policies) implements Query<Map<Ruling, Estimate>> {
    @Override
    public Map<Ruling, Estimate> answer(Reads network) {
      var table = FirstMatch.of(network.ask(policies), Packets.space(network));
      var may = new LinkedHashMap<>(table.may());
      may.merge(Ruling.KEEP, table.unmatched(), PacketSet::or);
      var ambiguous = new FirstMatch<>(may, table.unmatched().space().none()).ambiguous();
      var rulings = new LinkedHashMap<Ruling, Estimate>();
      may.forEach(
          (ruling, packets) -> rulings.put(ruling, Estimate.exactly(packets).doubting(ambiguous)));
      return rulings;
    }
  }

  // These queries keep their answers when a route for other packets changes.

  record By(Of exits, UUID port) implements Query<Map<Optional<Address>, Estimate>> {
    @Override
    public Map<Optional<Address>, Estimate> answer(Reads network) {
      return network.ask(exits).byPort().getOrDefault(port, Map.of());
    }
  }

  record Unknown(Of exits) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      return network.ask(exits).unknown();
    }
  }

  /** The ports that have next hops. */
  record WithHops(Of exits) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      return network.ask(exits).byPort().entrySet().stream()
          .filter(port -> port.getValue().keySet().stream().anyMatch(Optional::isPresent))
          .map(Map.Entry::getKey)
          .toList();
    }
  }
}
