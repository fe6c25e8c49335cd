package io.heddle.northbound.resource;

import io.heddle.model.net.Prefix;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.ServiceResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The router of one or more networks. It exists as long as they do. {@link RouterPlan} writes it.
 *
 * @param uplinkName empty if it has none
 */
record Router(String name, String uuid, String uplinkName, List<LogicalRouterPort> ports) {
  static Router read(Rows rows, String name) {
    return rows.cached(
        Router.class,
        name,
        () -> {
          var uuid = rows.named(LogicalRouter.class, Mark.ROUTER, name).uuid();
          var ports = rows.where(LogicalRouterPort.class, "logical_router", uuid);
          return new Router(
              name, uuid, outside(ports).id(Mark.UPLINK), ports.stream().map(Stored::row).toList());
        });
  }

  /** Returns the port in an uplink among those of a router. */
  static Stored<LogicalRouterPort> outside(List<Stored<LogicalRouterPort>> ports) {
    return Stored.first(
        ports.stream().filter(port -> !port.id(Mark.UPLINK).isEmpty()).toList(),
        LogicalRouterPort.getDefaultInstance());
  }

  /** Returns the names of its networks. */
  Stream<String> networks() {
    var key = Mark.NETWORK.key();
    return ports.stream()
        .flatMap(port -> Fields.given(port.getExternalIdsOrDefault(key, "")).stream());
  }

  /** Returns the uplink, which the caller needs. */
  Uplink uplink(Rows rows) {
    if (uplinkName.isEmpty()) {
      throw CommandFailure.refused(
          "router " + name + " has no uplink; add one with heddlectl network connect");
    }
    return Uplink.read(rows, uplinkName);
  }

  /** Refuses subnets of one of its ports that would hide those of another. */
  void checkApart(Rows rows, String own, List<Gateway> gateways) {
    var subnets =
        rows.cached(
                Subnets.class,
                name,
                () -> {
                  var all = new ArrayList<Map.Entry<Prefix, String>>();
                  for (var port : ports) {
                    Addresses.subnets(port.getNetworksList())
                        .forEach(subnet -> all.add(Map.entry(subnet, port.getName())));
                  }
                  return new Subnets(all);
                })
            .withPorts;
    for (var other : subnets) {
      for (var gateway : gateways) {
        if (gateway.overlaps(other.getKey()) && !other.getValue().equals(own)) {
          throw CommandFailure.refused(
              "%s overlaps %s of the router's port %s"
                  .formatted(gateway.subnet(), other.getKey(), other.getValue()));
        }
      }
    }
  }

  private record Subnets(List<Map.Entry<Prefix, String>> withPorts) {}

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
          if (ports.stream().noneMatch(port -> port.id(Mark.UPLINK).isEmpty())) {
            RouterPlan.disconnect(draft, name, outside(ports), false);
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
