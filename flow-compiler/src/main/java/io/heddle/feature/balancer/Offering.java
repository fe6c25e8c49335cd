package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.balancer.Services.Offers;
import io.heddle.feature.balancer.Services.OffersOf;
import io.heddle.feature.balancer.Services.Scope;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import java.util.List;
import java.util.Optional;

/**
 * What the row of a load balancer says about one of its services. Queries about a service read only
 * this, so a change to the row runs no query about its other services.
 *
 * @param working the back ends that get new connections
 * @param backends all back ends
 * @param elsewhere whether it has back ends that work, but on other chassis only
 * @param hairpin the source address of connections from a back end to itself; empty to use the
 *     service's address
 */
public record Offering(
    List<Endpoint> working,
    List<Endpoint> backends,
    boolean elsewhere,
    Optional<Address> hairpin,
    ServiceOptions rowOptions) {
  record Key(Scope scope, Frontend frontend) {}

  /** Each service has one value. */
  static final Relation<Key, Offering> ALL =
      new Relation<>(
          "OFFERINGS",
          new Facts<>(Domain.keys(ServiceScopes.SCOPES), OffersOf::new),
          (Offers offers) ->
              offers.all().entrySet().stream()
                  .map(one -> new Pair<>(new Key(offers.scope(), one.getKey()), one.getValue()))
                  .toList());

  /** The options for this service. Only a service without any back end has an answer. */
  ServiceOptions options() {
    return elsewhere ? rowOptions.silent() : rowOptions;
  }

  /** The service must exist. */
  static Offering of(Key key, Reads network) {
    return network.related(ALL, key).iterator().next();
  }
}
