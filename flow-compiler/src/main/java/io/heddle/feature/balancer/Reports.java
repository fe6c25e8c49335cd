package io.heddle.feature.balancer;

import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.OffersOf;
import io.heddle.feature.balancer.Services.Scope;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.v1.LoadBalancer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** Reports load balancers that have no effect, or not the expected one. */
final class Reports {
  private Reports() {}

  static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var name = name(uuid, network);
    for (var fault : faults(uuid, Optional.empty(), network)) {
      out.problem("LoadBalancer", name, fault);
    }
  }

  /** Reports what is wrong only on one chassis, because of the values of variables there. */
  static void emitScope(Scope scope, Reads network, Emission.Sink out) {
    if (scope.chassis().isEmpty()) {
      return;
    }
    var uuid = scope.loadBalancer();
    var everywhere = faults(uuid, Optional.empty(), network);
    for (var fault : faults(uuid, scope.chassis(), network)) {
      if (!everywhere.contains(fault)) {
        out.problem("LoadBalancer", name(uuid, network), on(scope.chassis(), network) + fault);
      }
    }
  }

  private static List<String> faults(UUID uuid, Optional<UUID> chassis, Reads network) {
    return network.ask(new OffersOf(new Scope(uuid, chassis))).faults();
  }

  private static String on(Optional<UUID> chassis, Reads network) {
    return chassis.map(uuid -> "on " + network.ask(new ChassisName(uuid)) + ": ").orElse("");
  }

  /** Reports load balancers whose service another one has in the same place. */
  static void emitRivals(Offer offer, Reads network, Emission.Sink out) {
    var rivals = Services.offering(offer, network);
    var first = Backends.decider(rivals, network);
    var others = new TreeSet<>(rivals);
    if (offer.chassis().isPresent()) {
      // The service of a chassis replaces the one that all have.
      others.addAll(
          Services.offering(
              new Offer(offer.source(), offer.frontend(), Optional.empty()), network));
    }
    others.remove(first);
    // Incus has a row for TCP and one for UDP, each with the same service without a port.
    others.removeIf(uuid -> service(uuid, offer, network).equals(service(first, offer, network)));
    others.forEach(
        uuid ->
            out.problem(
                "LoadBalancer",
                name(uuid, network),
                on(offer.chassis(), network)
                    + offer.frontend().text()
                    + " has no effect: load balancer "
                    + name(first, network)
                    + " has it already; remove it from one of them"));
  }

  /** What a load balancer does with the connections to a service. */
  private static List<Object> service(UUID uuid, Offer offer, Reads network) {
    var row = network.get(LoadBalancer.class, uuid).orElseThrow();
    var services = network.ask(new OffersOf(new Scope(uuid, offer.chassis()))).all();
    var backends = Optional.ofNullable(services.get(offer.frontend())).map(Offering::backends);
    return List.of(
        Set.copyOf(backends.orElse(List.of())),
        row.getOptionsMap(),
        Set.copyOf(row.getSelectionFieldsList()));
  }

  private static String name(UUID uuid, Reads network) {
    var name = network.get(LoadBalancer.class, uuid).orElseThrow().getName();
    return name.isEmpty() ? uuid.toString() : name;
  }
}
