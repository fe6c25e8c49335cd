package io.heddle.feature.gateway;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.ExitState;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.GatewayChoice.Origin;
import io.heddle.model.gateway.TranslatingPorts;
import io.heddle.model.net.WatchPort;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Router ports that packets pass on one chassis only, the gateway. The others are on every chassis.
 */
public final class Gateways {
  private Gateways() {}

  /**
   * Where packets pass a router's port.
   *
   * @param scope whether they pass it on the chassis where they are
   */
  public record Place(Scope scope, GatewayList list) {
    private static final Place EVERYWHERE = new Place(Scope.EVERYWHERE, GatewayList.NONE);

    /**
     * The gateways, of which the first one that works is active, or the chassis that has the port's
     * address in a physical network; empty if there is none.
     */
    public List<UUID> chassis(Reads network) {
      return list.chassis(network);
    }

    public boolean everywhere() {
      return scope == Scope.EVERYWHERE;
    }

    /** Whether all packets pass the port on these chassis, so that they can track connections. */
    public boolean isGateway() {
      return scope == Scope.GATEWAYS;
    }

    /** Whether the port leads into a physical network without a gateway. */
    public boolean routesIntoNetwork() {
      return scope == Scope.CONNECTED;
    }
  }

  /** The chassis on which packets pass a router's port. */
  public enum Scope {
    /** Each one. */
    EVERYWHERE,
    /** Each one that has its physical network, but only one has its address there. */
    CONNECTED,
    /** Its gateways. */
    GATEWAYS
  }

  /**
   * The gateways of a router's port: the chassis of the router, or else the existing ones of the
   * port's own, by priority. If a port without any leads into a physical network, its gateway is
   * that of the router's other port ({@code reside-on-redirect-chassis}). Otherwise one of the
   * chassis with that network has its MAC address there, which must not appear at several places.
   */
  public record PlaceOf(UUID routerPort) implements Query<Place> {
    @Override
    public Place answer(Reads network) {
      var row = network.get(LogicalRouterPort.class, routerPort).orElseThrow();
      var choice = GatewayChoice.written(routerPort, row, network);
      var to =
          network
              .ask(new Attachment(row.getName()))
              .map(uuid -> network.ask(new PortOf(uuid)).orElseThrow().logicalSwitch());
      var named = new Place(Scope.GATEWAYS, new GatewayList(to, choice.candidates(), false));
      if (choice.isOfPort() || choice.origin() == Origin.ROUTER) {
        return named;
      }
      if (to.isEmpty() || network.related(Uplinks.NETWORK_PORTS, to.get()).isEmpty()) {
        return Place.EVERYWHERE;
      }
      return choice.origin() == Origin.OTHER_PORT
          ? named
          : new Place(
              scope(UUID.fromString(row.getLogicalRouter()), network),
              new GatewayList(to, List.of(), true));
    }

    private Scope scope(UUID router, Reads network) {
      return network.ask(new IsTracking(router))
              && !TranslatingPorts.exclude(routerPort, network)
              && !network.ask(new SwitchesBalance(router))
          ? Scope.GATEWAYS
          : Scope.CONNECTED;
    }
  }

  /** Whether a router tracks connections at its ports into physical networks. */
  private record IsTracking(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return GatewayChoice.isTracking(router, network);
    }
  }

  /**
   * Whether a router has no NAT rules, and the switches of all its clients have its load balancers
   * too.
   */
  private record SwitchesBalance(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.index(Nat.class, "routers", router.toString()).isEmpty()
          && network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
              .allMatch(port -> balances(port, network));
    }

    private boolean balances(UUID port, Reads network) {
      var own = network.get(LogicalRouter.class, router).orElseThrow();
      return Routing.switchBehind(port, network)
          .flatMap(to -> network.get(LogicalSwitch.class, to))
          .map(
              row ->
                  Set.copyOf(row.getLoadBalancerList()).containsAll(own.getLoadBalancerList())
                      && row.getLoadBalancerGroupList().containsAll(own.getLoadBalancerGroupList()))
          .orElseGet(() -> network.ask(new Routing.PeerOf(port)).isEmpty());
    }
  }

  /** Whether all hosts watch a chassis, because rows name it as one of several gateways. */
  public record Watched(UUID chassis) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var name = network.ask(new ChassisName(chassis));
      return GatewayChoice.isCandidate(name, network)
          && network.ask(new ChassisKey(chassis)) <= WatchPort.MOST;
    }
  }

  /** Whether a gateway has failed, so that routes avoid it. */
  public record Failed(UUID chassis) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return GatewayChoice.hasFailed(chassis, other -> network.ask(new Watched(other)), network);
    }
  }

  /** Whether a chassis is in a {@link Drain}. */
  public record Drained(UUID chassis) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return Drain.is(chassis, network);
    }
  }

  /** The reasons to avoid the next hops behind a router's port. */
  public record StateOf(UUID routerPort) implements Query<ExitState> {
    @Override
    public ExitState answer(Reads network) {
      return ExitState.of(
          network.get(LogicalRouterPort.class, routerPort).orElseThrow().getName(),
          network.ask(new Active(routerPort)),
          chassis -> network.ask(new Failed(chassis)),
          network);
    }
  }

  /** The chassis on which packets pass a router's port now; empty if they do on all, or on none. */
  public record Active(UUID routerPort) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      var all = network.ask(new PlaceOf(routerPort)).chassis(network);
      return all.size() < 2
          ? all.stream().findFirst()
          : GatewayChoice.of(
                  routerPort,
                  network.get(LogicalRouterPort.class, routerPort).orElseThrow(),
                  network)
              .active(network);
    }
  }
}
