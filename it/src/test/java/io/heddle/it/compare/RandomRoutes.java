package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import java.util.List;

/** Generates routes and policies, most of them odd but legal. */
final class RandomRoutes {
  private RandomRoutes() {}

  /** Adds the ways to the router of the tenant's provider network. */
  static void addDefaults(Draft draft, Tenant tenant) {
    var upstream = tenant.provider.router();
    for (var family : Family.values()) {
      var route =
          "row StaticRoute logical_router=%s ip_prefix=%s nexthop="
              .formatted(tenant.edge, Subnet.everything(family));
      var port = " output_port=" + tenant.outerPort();
      int kind = draft.between(1, 100);
      if (tenant.is(Trait.SINGLE_ADDRESS) || kind <= 10) {
        draft.add("%s", route + upstream.address(family) + port);
      } else if (kind <= 16) {
        draft.add(
            "%s", route + upstream.address(family == Family.IPV4 ? Family.IPV6 : Family.IPV4));
      } else if (kind <= 22) {
        // As in kube-ovn, the route only lets packets reach the policy.
        draft.add("%s", route + tenant.outerAddress(family));
        draft.add(
            "row LogicalRouterPolicy logical_router=%s priority=1 action=reroute nexthops=%s \"match=%s.dst == %s\"",
            tenant.edge,
            upstream.address(family),
            Subnet.ip(family),
            tenant.provider.far().network(family));
      } else if (kind <= 96) {
        draft.add("%s", route + upstream.address(family));
      }
    }
  }

  static void addRoute(Draft draft, Tenant tenant) {
    var family = draft.family();
    var far = tenant.provider.far();
    var appliance = draft.any(tenant.appliances).address(family);
    var source = draft.any(tenant.vms).machine().address(family);
    int kind = draft.between(1, 4);
    var prefix =
        switch (kind) {
          case 1 -> far.address(family, 9);
          case 2 -> source;
          case 3 -> draft.any(tenant.segments).subnet().network(family);
          default -> far.network(family);
        };
    boolean bySource = kind == 2 || kind == 3;
    boolean inTable = kind == 4;
    if (!draft.claim("route", prefix)) {
      return;
    }
    var more =
        "logical_router=" + tenant.core + " nexthop=" + (draft.chance(30) ? "discard" : appliance);
    var key =
        "ip_prefix="
            + prefix
            + (bySource ? " policy=src-ip" : "")
            + (inTable ? " route_table=t" : "");
    draft.removable("StaticRoute", key, more, () -> {});
    var segment = draft.any(tenant.segments);
    if (inTable && !segment.vlan()) {
      draft.add("set LogicalRouterPort %s options.route_table=t", segment.routerPort());
    }
  }

  static void addPolicy(Draft draft, Tenant tenant) {
    var family = draft.family();
    var ip = Subnet.ip(family);
    var vm = draft.any(tenant.vms).machine().address(family);
    var match =
        switch (draft.between(1, 4)) {
          case 1 -> ip + ".src == " + vm;
          case 2 -> ip + ".dst == " + vm + " && udp";
          case 3 ->
              ip
                  + ".src == "
                  + vm
                  + " && "
                  + ip
                  + ".dst == "
                  + tenant.provider.far().network(family);
          default -> ip + " && tcp.dst == 8080";
        };
    boolean atEdge = draft.chance(50);
    var next = atEdge ? tenant.provider.router() : draft.any(tenant.appliances);
    var action = draft.any(List.of("drop", "allow", "reroute nexthops=" + next.address(family)));
    if (action.startsWith("reroute")) {
      tenant.traits.add(atEdge ? Trait.REROUTED_OUT : Trait.REROUTED);
    }
    draft.removable(
        "LogicalRouterPolicy",
        "priority=" + (10 + draft.number()),
        "logical_router=%s action=%s \"match=%s\""
            .formatted(atEdge ? tenant.edge : tenant.core, action, match),
        () -> {});
  }
}
