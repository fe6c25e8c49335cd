package io.heddle.model.gateway;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** The addresses at which the load balancers of a router have services. */
final class ServiceAddresses {
  private static final String LOAD_BALANCER = "load_balancer";

  private ServiceAddresses() {}

  static List<Address> of(String router, AllRows snapshot) {
    var row = snapshot.get(LogicalRouter.class, UUID.fromString(router)).orElseThrow();
    var ofGroups =
        row.getLoadBalancerGroupList().stream()
            .map(UUID::fromString)
            .flatMap(group -> snapshot.get(LoadBalancerGroup.class, group).stream())
            .flatMap(group -> group.getLoadBalancerList().stream());
    return Stream.concat(row.getLoadBalancerList().stream(), ofGroups)
        .distinct()
        .map(UUID::fromString)
        .flatMap(uuid -> snapshot.get(LoadBalancer.class, uuid).stream())
        .flatMap(balancer -> balancer.getVipsMap().keySet().stream().sorted())
        .flatMap(service -> AddressText.address(AddressText.withoutPort(service)).stream())
        .distinct()
        .toList();
  }

  /** Returns the routers whose services may have changed with a row. */
  static Stream<String> routers(Snapshot after, Change change) {
    var type = change.kind().type();
    var uuid = change.uuid().toString();
    if (type == LogicalRouter.class) {
      return changed(change) ? Stream.of(uuid) : Stream.of();
    } else if (type == LoadBalancerGroup.class) {
      return withGroup(after, uuid);
    } else if (type == LoadBalancer.class && !vips(change.before()).equals(vips(change.after()))) {
      var direct = after.index(LogicalRouter.class, LOAD_BALANCER, uuid).stream();
      return Stream.concat(
          direct.map(UUID::toString),
          after.index(LoadBalancerGroup.class, LOAD_BALANCER, uuid).stream()
              .flatMap(group -> withGroup(after, group.toString())));
    }
    return Stream.of();
  }

  private static Optional<Set<String>> vips(Optional<Row> balancer) {
    return balancer.map(row -> row.as(LoadBalancer.class).getVipsMap().keySet());
  }

  private static boolean changed(Change change) {
    return !services(change.before()).equals(services(change.after()));
  }

  private static List<List<String>> services(Optional<Row> router) {
    return router
        .map(row -> row.as(LogicalRouter.class))
        .map(
            row -> List.<List<String>>of(row.getLoadBalancerList(), row.getLoadBalancerGroupList()))
        .orElse(List.of());
  }

  private static Stream<String> withGroup(Snapshot after, String group) {
    return after.index(LogicalRouter.class, "load_balancer_group", group).stream()
        .map(UUID::toString);
  }
}
