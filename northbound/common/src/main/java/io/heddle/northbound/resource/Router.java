package io.heddle.northbound.resource;

import io.heddle.model.net.Subnet;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The router of one or more networks. It exists as long as they do.
 *
 * @param services the group that the router and its switches share
 */
record Router(
    String name, String uuid, Stored<LoadBalancerGroup> services, List<LogicalRouterPort> ports) {
  static Router read(Rows rows, String name) {
    var uuid = rows.named(LogicalRouter.class, Mark.ROUTER, name).uuid();
    var ports = rows.where(LogicalRouterPort.class, "logical_router", uuid);
    return new Router(
        name,
        uuid,
        rows.part(LoadBalancerGroup.class, Mark.ROUTER, name),
        ports.stream().map(Stored::row).toList());
  }

  static Router create(Draft draft, String name) {
    var group =
        LoadBalancerGroup.newBuilder()
            .setName(name + "-services")
            .putExternalIds(Mark.ROUTER.key(), name);
    var services = new Stored<>(draft.create(group), group.build());
    var router =
        LogicalRouter.newBuilder()
            .setName(name)
            .addLoadBalancerGroup(services.uuid())
            .putExternalIds(Mark.ROUTER.key(), name);
    return new Router(name, draft.create(router), services, List.of());
  }

  /** Returns the subnets of its networks by their names. */
  Map<String, List<Gateway>> networks() {
    var networks = new TreeMap<String, List<Gateway>>();
    ports.stream()
        .filter(port -> port.containsExternalIds(Mark.NETWORK.key()))
        .forEach(
            port ->
                networks.put(
                    port.getExternalIdsOrThrow(Mark.NETWORK.key()),
                    Gateway.parse(port.getNetworksList())));
    return networks;
  }

  /** Returns its port in an uplink. */
  Optional<LogicalRouterPort> outside() {
    return ports.stream().filter(port -> port.containsExternalIds(Mark.UPLINK.key())).findFirst();
  }

  Optional<String> uplinkName() {
    return outside().map(port -> port.getExternalIdsOrThrow(Mark.UPLINK.key()));
  }

  /** Returns the uplink, which the caller needs. */
  Uplink uplink(Rows rows) {
    return Uplink.read(
        rows,
        uplinkName()
            .orElseThrow(
                () ->
                    CommandFailure.refused(
                        "router "
                            + name
                            + " has no uplink; add one with heddlectl network connect")));
  }

  /** Refuses subnets that would hide one of the router's. */
  void checkApart(List<Gateway> added) {
    ports.forEach(port -> checkApart(added, port));
  }

  static void checkApart(List<Gateway> added, LogicalRouterPort port) {
    for (var subnet :
        port.getNetworksList().stream().flatMap(text -> Subnet.parse(text).stream()).toList()) {
      for (var gateway : added) {
        if (gateway.overlaps(subnet)) {
          throw CommandFailure.refused(
              "%s overlaps %s of the router's port %s"
                  .formatted(gateway.subnet(), subnet, port.getName()));
        }
      }
    }
  }

  /** Adds a port in the uplink and default routes, and returns that port. */
  LogicalRouterPort connect(Rows rows, Draft draft, Uplink uplink) {
    checkApart(uplink.gateways());
    var port =
        LogicalRouterPort.newBuilder()
            .setName(name + "-" + uplink.name())
            .setLogicalRouter(uuid)
            .setHaChassisGroup(rows.part(HaChassisGroup.class, Mark.UPLINK, uplink.name()).uuid())
            .putExternalIds(Mark.UPLINK.key(), uplink.name())
            .putExternalIds(Mark.ROUTER.key(), name);
    var book = uplink.book(rows);
    for (var next : uplink.gateways()) {
      port.addNetworks(new Gateway(book.free(next.isIpv6()), next.subnet()).toString());
      draft.create(
          StaticRoute.newBuilder()
              .setLogicalRouter(uuid)
              .setIpPrefix(new Subnet(next.address(), 0).toString())
              .setNexthop(next.address().toString()));
    }
    // A reused address keeps its MAC address, which machines outside may still remember.
    draft.create(port.setMac(Addresses.mac(uplink.uuid() + port.getNetworks(0))));
    draft.create(
        link(uplink.name() + "-" + name, uplink.uuid(), port.getName())
            .putOptions("nat-addresses", "router")
            .putExternalIds(Mark.ROUTER.key(), name));
    return port.build();
  }

  /**
   * Lets a network use the router's port in the uplink.
   *
   * @param routed the IP versions that keep their source addresses
   */
  void leadOut(
      Draft draft,
      LogicalRouterPort outside,
      String network,
      List<Gateway> gateways,
      Set<IpVersion> routed) {
    checkApart(gateways, outside);
    var own = Addresses.in(outside.getNetworksList());
    for (var gateway : gateways) {
      var source = Addresses.ofVersion(own, gateway.isIpv6());
      if (source.isEmpty()) {
        draft.note(
            gateway.subnet()
                + " has no way out, because the uplink has no "
                + Addresses.version(gateway.isIpv6()));
      } else if (routed.contains(gateway.isIpv6() ? IpVersion.IPV6 : IpVersion.IPV4)) {
        draft.note("the outside needs a route to " + gateway.subnet() + " via " + source.get());
      } else {
        draft.create(
            Nat.newBuilder()
                .addRouters(uuid)
                .setType("snat")
                .setLogicalIp(gateway.subnet().toString())
                .setExternalIp(source.get().toString())
                .putExternalIds(Mark.NETWORK.key(), network));
        draft.note(gateway.subnet() + " reaches the outside as " + source.get());
      }
    }
  }

  /** Returns a switch's port that leads to a router's. */
  static LogicalSwitchPort.Builder link(String name, String logicalSwitch, String routerPort) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch(logicalSwitch)
        .setType("router")
        .addAddresses("router")
        .putOptions("router-port", routerPort);
  }
}
