package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Scope;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.nat.Gate;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.topology.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A TCP service of routers, for topics that give connections a back end by themselves. */
public final class RouterService {
  private final Service service;
  private final Offering offering;

  private RouterService(Service service, Offering offering) {
    this.service = service;
    this.offering = offering;
  }

  /**
   * Returns the services of a load balancer that get TCP connections, except for those that differ
   * between chassis or track no connections.
   */
  public static List<Offer> offers(UUID loadBalancer, Source source, Reads network) {
    var scope = new Scope(loadBalancer, Optional.empty());
    if (!network.related(ServiceScopes.SCOPES, scope).contains(source)) {
      return List.of();
    }
    var services = network.ask(new Services.OffersOf(scope)).services();
    return services.keySet().stream()
        .filter(frontend -> frontend.protocol() == Services.TCP || frontend.protocol() == 0)
        .filter(frontend -> !services.get(frontend).options().stateless())
        .map(frontend -> new Offer(source, frontend, Optional.empty()))
        .filter(offer -> Backends.decider(offer, network).equals(loadBalancer))
        .toList();
  }

  public static RouterService of(Offer offer, Reads network) {
    return new RouterService(
        Service.of(offer, Balancing.ROUTER, network), Backends.offering(offer, network));
  }

  public Endpoint address() {
    return service.frontend().endpoint();
  }

  /** A text that no other service of a router has. */
  public String identity() {
    return service.key() + " " + address();
  }

  /** Matches its packets in {@link Table#ROUTER_IN_CHOOSE}. */
  public Match packets() {
    return service.chosen();
  }

  /** Includes those that do not work, because they may still have connections. */
  public List<Endpoint> backends() {
    return offering.backends().stream()
        .map(backend -> backend.of(address()))
        .filter(backend -> !backend.equals(address()))
        .distinct()
        .toList();
  }

  /** Stores the connection of a packet to the service, as if this back end had been chosen. */
  public List<Action> connect(Endpoint backend, Gate gate) {
    var actions = new ArrayList<Action>(gate.zone().owner().stream().toList());
    actions.add(load(Field.ROUTER_ZONE, gate.zone().destinations()));
    var options = offering.options();
    actions.add(Balancing.ROUTER.connect(Optional.of(Backends.to(backend)), options));
    return actions;
  }
}
