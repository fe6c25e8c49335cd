package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Scope;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.pipeline.DatapathHash;
import io.heddle.framework.pipeline.MovingConnections;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.Routing;
import io.heddle.model.schema.FormatVersion;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;

/** The services that packets may be for, and their back ends. */
final class Backends {
  private Backends() {}

  /** Emits the look-up of a service, and its back ends in switches. */
  static void emit(Offer offer, Reads network, Emission.Sink out) {
    var offering = offering(offer, network);
    var frontend = offer.frontend();
    var backends = offering.working();
    boolean ofRouter = offer.source() instanceof Source.OfRouter;
    var service = Service.of(offer, ofRouter ? Balancing.ROUTER : Balancing.SWITCH, network);

    var found = new ArrayList<Action>(service.declarations());
    var options = offering.options();
    boolean moves = options.moves() && MovingConnections.PROTOCOLS.contains(frontend.protocol());
    if (options.flushes() && !moves) {
      // Other connections with back ends that do not work end only when these are removed.
      offering.backends().stream()
          .filter(backend -> !backends.contains(backend))
          .forEach(backend -> found.add(service.use(backend)));
    }
    int number = Choice.number(backends.size(), options);
    found.add(load(Field.SERVICE, service.number(number)));
    found.addAll(DatapathHash.forService(network));
    found.addAll(Hairpins.source(offer, network));
    for (var sought : service.sought()) {
      out.flow(service.layer(), Flow.of(Table.SERVICE_OF, service.priority(), sought, found));
    }
    if (!ofRouter) {
      emit(service, offer, network, out);
    }
  }

  /** Emits how new connections to a service get one of its back ends. */
  static void emit(Service service, Offer offer, Reads network, Emission.Sink out) {
    var loadBalancer = decider(offer, network);
    var offering = offering(offer, network);
    var backends = offering.working();
    var options = offering.options();
    if (backends.isEmpty() && options.reports()) {
      var limit = EmptyServices.limit(service.balancing(), offer.source(), network);
      Choice.emitReport(service, EmptyServices.report(loadBalancer, limit), loadBalancer, out);
    } else {
      var fixed =
          backends.size() > 1
                  && options.selection().isFixed(service.frontend())
                  && FormatVersion.of(network) >= FormatVersion.VERSION
              ? OptionalInt.of(Choice.favourite(service.frontend().endpoint(), backends))
              : OptionalInt.empty();
      Choice.emit(service, backends.size(), fixed, options, loadBalancer, out);
    }
    if (options.affinity() > 0) {
      Affinity.emit(service, backends, options, loadBalancer, out);
      return;
    }
    for (int i = 0; i < backends.size(); i++) {
      out.flow(
          service.layer(),
          Flow.of(
              service.balancing().backend(),
              service.priority(),
              service.chosen(i),
              connect(service, backends.get(i), options)),
          Decision.of(loadBalancer, "back end " + backends.get(i)));
    }
  }

  /** Stores the connection with its translation. */
  static List<Action> connect(Service service, Endpoint backend, ServiceOptions options) {
    var own = service.frontend().endpoint();
    // A back end that is the service itself needs no translation.
    var translation = Optional.of(to(backend)).filter(to -> !backend.of(own).equals(own));
    var translate = service.balancing().connect(translation, options);
    return Stream.concat(service.uses(backend, options), Stream.of(translate)).toList();
  }

  static Translation to(Endpoint backend) {
    return backend.port() == 0
        ? Translation.destination(backend.ip())
        : Translation.destination(backend.ip(), backend.port());
  }

  /** The service as the load balancer that decides about it has it. */
  static Offering offering(Offer offer, Reads network) {
    var scope = new Scope(decider(offer, network), offer.chassis());
    return Offering.of(new Offering.Key(scope, offer.frontend()), network);
  }

  static UUID decider(Offer offer, Reads network) {
    return decider(Services.offering(offer, network), network);
  }

  /** The load balancer that has a service if several rows contain it: the oldest. */
  static UUID decider(Collection<UUID> rivals, Reads network) {
    return Routing.oldest(LoadBalancer.class, rivals, network).orElseThrow();
  }
}
