package io.heddle.northbound.resource.network;

import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.nat.FloatingIps;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.ServiceResource;

/** What a change does to a router when its networks come and go. */
final class Routers {
  private Routers() {}

  /** Writes the floating IPs and services of a router again. */
  static void followAddresses(Draft draft, String name, String uuid) {
    draft.rows().where(Nat.class, "routers", uuid).stream()
        .filter(nat -> !nat.id(Mark.PORT).isEmpty())
        .forEach(nat -> draft.follow(FloatingIps.key(nat)));
    followServices(draft, name);
  }

  static void followServices(Draft draft, String name) {
    for (var service : draft.rows().marked(LoadBalancer.class, Mark.ROUTER, name)) {
      draft.follow(ServiceResource.newBuilder().setName(service.id(Mark.SERVICE)).build());
    }
  }

  /** Removes a router that a network has left, unless another one still has it. */
  static void release(Draft draft, String name) {
    draft.later(
        Phase.ROUTERS,
        () -> {
          var rows = draft.rows();
          var router = rows.first(LogicalRouter.getDefaultInstance(), Mark.ROUTER, name);
          var ports = rows.where(LogicalRouterPort.class, "logical_router", router.uuid());
          if (ports.stream()
              .noneMatch(port -> port.id(Mark.UPLINK).isEmpty() && !Implied.has(port.row()))) {
            RouterPlan.disconnect(draft, name, Router.outside(ports), false);
            draft.later(Phase.LEFTOVERS, () -> remove(draft, name));
          }
        });
  }

  private static void remove(Draft draft, String name) {
    var rows = draft.rows();
    var services =
        rows.marked(LoadBalancer.class, Mark.ROUTER, name).stream()
            .map(service -> service.row().getName());
    Dependents.refuse("router " + name + " still has services", services, "remove them first");
    rows.marked(LogicalSwitchPort.class, Mark.ROUTER, name).forEach(draft::delete);
    rows.marked(LogicalRouter.class, Mark.ROUTER, name).forEach(draft::delete);
    rows.marked(LoadBalancerGroup.class, Mark.ROUTER, name).forEach(draft::delete);
  }

  /** Returns a switch's port that leads to a router's. */
  static LogicalSwitchPort.Builder link(
      Stored<LogicalSwitchPort> old,
      String name,
      String logicalSwitch,
      String routerPort,
      Draft draft) {
    var link = old.row().toBuilder();
    if (draft.rights().exact() && !link.getEnabled()) {
      link.clearEnabled();
    }
    return link.setName(name)
        .setLogicalSwitch(logicalSwitch)
        .setType("router")
        .clearAddresses()
        .addAddresses("router")
        .putOptions("router-port", routerPort);
  }
}
