package io.heddle.feature.balancer;

import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the routers of a source by the subnets of their ports. Most services are in none, and so
 * cost nothing for each router of a group.
 */
final class RouterSubnets {
  private record Member(Source source, UUID router) {}

  private record Subnet(Source source, Prefix prefix) {}

  private record Length(boolean ipv6, int bits) {}

  private static final Relation<Subnet, UUID> ROUTERS =
      new Relation<>(
          "SERVICE_ROUTERS_OF_SUBNETS",
          Domain.pairs(
              BalancingRouters.ROUTERS,
              (source, router) -> Optional.of(new Member(source, router))),
          (member, network) ->
              network
                  .index(LogicalRouterPort.class, "logical_router", "" + member.router())
                  .stream()
                  .flatMap(port -> network.ask(new RouterPortOf(port)).stream())
                  .flatMap(port -> port.networks().stream())
                  .map(own -> Prefix.containing(own.address(), own.length()))
                  .map(prefix -> new Pair<>(new Subnet(member.source(), prefix), member.router()))
                  .toList());

  private static final Relation<Source, Length> LENGTHS =
      Relation.derived(
          "LENGTHS_OF_SERVICE_SUBNETS",
          Derivation.each(
              ROUTERS,
              (subnet, router) -> {
                var length = new Length(subnet.prefix().isIpv6(), subnet.prefix().length());
                return List.of(new Pair<>(subnet.source(), length));
              }));

  static final List<Relation<?, ?>> RELATIONS = List.of(ROUTERS, LENGTHS);

  private RouterSubnets() {}

  /** The routers of a source with a port whose subnet contains an address. */
  static Stream<UUID> containing(Address ip, Source source, Reads network) {
    return network.related(LENGTHS, source).stream()
        .filter(length -> length.ipv6() == ip.isIpv6())
        .map(length -> new Subnet(source, Prefix.containing(ip, length.bits())))
        .flatMap(subnet -> network.related(ROUTERS, subnet).stream())
        .distinct();
  }
}
