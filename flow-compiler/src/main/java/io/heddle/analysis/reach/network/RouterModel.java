package io.heddle.analysis.reach.network;

import com.google.protobuf.Message;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways;
import io.heddle.feature.nat.DivertedHairpins;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Nat;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * What all ports of a router have in common. It assumes that the chassis which rows name exist.
 *
 * @param central whether it is on one chassis
 * @param gates the ports at which it translates addresses
 * @param idle the ports whose group of gateways is empty
 * @param zoned whether it has the connection tracking zone that translations need
 * @param plainReplies whether replies follow the routes, and are translated by their connection
 * @param diverts whether it has {@link DivertedHairpins}
 */
public record RouterModel(
    boolean central,
    Set<UUID> gates,
    Set<UUID> idle,
    ServiceRewrites services,
    boolean zoned,
    boolean plainReplies,
    boolean diverts,
    boolean namesInport,
    boolean namesOutport) {
  public record Of(UUID router) implements Query<RouterModel> {
    @Override
    public RouterModel answer(Reads network) {
      var row = network.row(LogicalRouter.class, router).orElseThrow();
      var services = ServiceRewrites.of(row);
      var nats = rows(Nat.class, "routers", network);
      boolean central = GatewayChoice.ofRouter(router, network).isPresent();
      boolean translates = !nats.isEmpty() || network.ask(new ServiceRewrites.Exist(services));
      var ports = network.ask(new PortsOf(router));
      boolean attached = ports.stream().anyMatch(port -> isAttached(port, network));
      var gates = new HashSet<UUID>();
      var idle = new HashSet<UUID>();
      for (var port : ports) {
        boolean linked =
            central && attached && network.ask(new Routing.PeerOf(port.uuid())).isPresent();
        if (translates
            && network.ask(new IsGateway(port.uuid()))
            && (linked || isAttached(port, network))) {
          gates.add(port.uuid());
        }
        var choice =
            GatewayChoice.of(
                port.uuid(),
                network.get(LogicalRouterPort.class, port.uuid()).orElseThrow(),
                network);
        if (choice.isOfPort() && choice.candidates().isEmpty()) {
          idle.add(port.uuid());
        }
      }
      var policies = rows(LogicalRouterPolicy.class, "logical_router", network);
      var routes = rows(StaticRoute.class, "logical_router", network);
      var matches = policies.stream().map(LogicalRouterPolicy::getMatch).toList();
      return new RouterModel(
          central,
          Set.copyOf(gates),
          Set.copyOf(idle),
          services,
          row.as(LogicalRouter.class).getNatZone() != 0,
          nats.stream()
                  .noneMatch(
                      nat -> nat.getOptionsOrDefault("stateless", "").equalsIgnoreCase("true"))
              && routes.stream().noneMatch(route -> route.containsOptions("ecmp_symmetric_reply")),
          !central
              && (policies.stream().anyMatch(DivertedHairpins::diverts)
                  || routes.stream().anyMatch(DivertedHairpins::diverts)),
          matches.stream().anyMatch(match -> match.contains("inport")),
          matches.stream().anyMatch(match -> match.contains("outport")));
    }

    private <T extends Message> List<T> rows(Class<T> type, String owner, Reads network) {
      return network.values(type, owner, router.toString()).toList();
    }

    private static boolean isAttached(RouterPort port, Reads network) {
      return port.peer().isEmpty() && network.ask(new Routing.Attachment(port.name())).isPresent();
    }
  }

  /** Unlike the gateways themselves, this depends on no facts. */
  record IsGateway(UUID port) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new Gateways.PlaceOf(port)).isGateway();
    }
  }

  /** A port that only follows the gateway of another port serves the VMs of its VLAN instead. */
  record IsOuter(UUID port) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var row = network.get(LogicalRouterPort.class, port).orElseThrow();
      return network.ask(new IsGateway(port))
          && (GatewayChoice.of(port, row, network).isOfPort()
              || !row.getOptionsOrDefault("reside-on-redirect-chassis", "")
                  .equalsIgnoreCase("true"));
    }
  }

  /** The working ports of a router, by name. */
  public record PortsOf(UUID router) implements Query<List<RouterPort>> {
    @Override
    public List<RouterPort> answer(Reads network) {
      return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
          .flatMap(port -> network.ask(new RouterPortOf(port)).stream())
          .sorted(Comparator.comparing(RouterPort::name))
          .toList();
    }
  }

  /** The switch's port at the other end of a working router port. */
  public record LinkOf(UUID routerPort) implements Query<Optional<PortClass>> {
    @Override
    public Optional<PortClass> answer(Reads network) {
      return network
          .ask(new RouterPortOf(routerPort))
          .filter(port -> port.peer().isEmpty())
          .flatMap(port -> network.ask(new Routing.Attachment(port.name())))
          .map(port -> PortClass.of(port, network));
    }
  }

  /**
   * The ports of a router by where they lead.
   *
   * @param onward those behind which packets may enter a router again, or take an unknown way
   */
  public record Wiring(Map<UUID, List<UUID>> bySwitch, List<UUID> onward) {}

  public record WiringOf(UUID router) implements Query<Wiring> {
    @Override
    public Wiring answer(Reads network) {
      var gates = network.ask(new Of(router)).gates();
      var bySwitch = new HashMap<UUID, List<UUID>>();
      var onward = new ArrayList<UUID>();
      for (var port : network.ask(new PortsOf(router))) {
        var link = network.ask(new LinkOf(port.uuid()));
        link.ifPresent(
            to ->
                bySwitch
                    .computeIfAbsent(to.logicalSwitch(), none -> new ArrayList<>())
                    .add(port.uuid()));
        if (!port.peer().isEmpty()
            || gates.contains(port.uuid())
            || link.filter(to -> network.ask(new SwitchModel.LeadsOn(to.logicalSwitch())))
                .isPresent()) {
          onward.add(port.uuid());
        }
      }
      return new Wiring(bySwitch, onward);
    }
  }

  /** The only ports by which packets can reach a party. */
  record Towards(UUID router, Party party) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      var wiring = network.ask(new WiringOf(router));
      var ports = new LinkedHashSet<UUID>();
      party
          .switches(network)
          .forEach(in -> ports.addAll(wiring.bySwitch().getOrDefault(in, List.of())));
      ports.addAll(wiring.onward());
      return List.copyOf(ports);
    }
  }
}
