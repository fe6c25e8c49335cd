package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Draft.ProviderNetwork;
import io.heddle.it.compare.Draft.Segment;
import io.heddle.it.compare.Draft.Vm;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Generates hosts, provider networks, and tenants with their routers, switches and VMs. */
final class RandomTopology {
  private final Draft draft;

  /** The physical networks in which hosts have MAC addresses of their own. */
  private final Set<String> mapped = new TreeSet<>();

  /** Of the routers' ports. */
  private final Map<String, String> macs = new HashMap<>();

  private RandomTopology(Draft draft) {
    this.draft = draft;
  }

  static void addTo(Draft draft) {
    new RandomTopology(draft).add();
  }

  private void add() {
    for (int i = 0; i < Draft.HOSTS.size(); i++) {
      draft.add("host %s geneve 192.0.2.%d", Draft.HOSTS.get(i), i + 1);
    }
    for (int i = 0, count = draft.chance(25) ? 2 : 1; i < count; i++) {
      provider(i);
    }
    for (int i = 1, count = draft.between(1, 3); i <= count; i++) {
      tenant(i);
    }
    if (draft.tenants.size() > 1
        && (draft.tenants.get(1).is(Trait.NO_PROVIDER) || draft.chance(35))) {
      join(draft.tenants.get(0), draft.tenants.get(1));
    }
    for (int i = 0; i < Draft.HOSTS.size() && !mapped.isEmpty(); i++) {
      var mac = ":" + Draft.HOST_MACS + (i + 1);
      var mappings = String.join(mac + ",", mapped) + mac;
      draft.add(
          "set Chassis %s other_config.ovn-chassis-mac-mappings=%s", Draft.HOSTS.get(i), mappings);
    }
  }

  private void provider(int number) {
    var name = "pub" + number;
    var subnet = new Subnet("198.51." + (100 + number) + ".", "2001:db8:10" + number + "::");
    var far = new Subnet("198.18." + number + ".", "2001:db8:fa" + number + "::");
    int vlan = draft.chance(30) ? 100 + number : 0;
    var router =
        Machine.in(subnet, Draft.UPSTREAM, "x" + number, Machine.UPLINK + name, draft.mac());
    router.addresses().addAll(Subnet.both(family -> far.address(family, 9)));
    draft.add("switch %s", name);
    uplink(name, vlan);
    if (draft.chance(25)) {
      mapped.add(name);
    }
    draft.machines.add(router);
    draft.providers.add(new ProviderNetwork(name, subnet, far, router, vlan));
    if (draft.chance(40)) {
      draft.vms.add(vm(name, subnet, 10, Draft.UPSTREAM, Optional.empty(), true));
    }
  }

  private void uplink(String logicalSwitch, int vlan) {
    var port = Machine.UPLINK + logicalSwitch;

    draft.add(
        "row LogicalSwitchPort name=%s logical_switch=%s type=localnet addresses=unknown options.network_name=%s%s",
        port, logicalSwitch, logicalSwitch, vlan == 0 ? "" : " tag=" + vlan);
    Draft.HOSTS.forEach(host -> draft.add("bind %s at %s", port, host));
  }

  private Set<Trait> kind() {
    int kind = draft.between(1, 100);
    var traits =
        Draft.traits(
            kind <= 60 ? Trait.GATEWAY_PORT : kind <= 94 ? Trait.GATEWAY_ROUTER : Trait.NO_GATEWAY);
    if (draft.chance(traits.contains(Trait.GATEWAY_ROUTER) ? 55 : 15)) {
      traits.add(draft.chance(40) ? Trait.BEHIND_PEER : Trait.BEHIND_SWITCH);
    }
    if (traits.contains(Trait.GATEWAY_PORT) && draft.chance(6)) {
      traits.add(Trait.GATEWAY_ABSENT);
    }
    if (!traits.contains(Trait.NO_GATEWAY) && draft.providers.size() > 1 && draft.chance(40)) {
      traits.add(Trait.TWO_PROVIDERS);
    } else if (!traits.contains(Trait.NO_GATEWAY) && draft.chance(8)) {
      traits.add(Trait.SINGLE_ADDRESS);
    }
    return traits;
  }

  private void tenant(int number) {
    var tenant =
        new Tenant(
            number,
            draft.any(draft.providers),
            number == 2 && draft.chance(15)
                ? Draft.traits(Trait.GATEWAY_ROUTER, Trait.NO_PROVIDER)
                : kind());
    draft.tenants.add(tenant);
    var options = "";
    if (tenant.is(Trait.GATEWAY_ROUTER)) {
      var chassis = draft.any(Draft.HOSTS);
      if (tenant.is(Trait.BEHIND_PEER)) {
        // The oracle reaches the peer of a gateway router only on that router's chassis.
        tenant.hosts.retainAll(List.of(chassis));
      }
      tenant.chassis = chassis;
      options = " options.chassis=" + chassis;
      if (draft.chance(30)) {
        options += " options.lb_force_snat_ip=router_ip";
        tenant.traits.add(Trait.FORCES_SOURCE);
      }
    }
    draft.add("row LogicalRouter name=%s%s", tenant.edge, options);
    if (!tenant.core.equals(tenant.edge)) {
      draft.add("row LogicalRouter name=%s", tenant.core);
    }
    boolean vlans =
        tenant.is(Trait.GATEWAY_PORT)
            && tenant.core.equals(tenant.edge)
            && !tenant.is(Trait.TWO_PROVIDERS)
            && draft.chance(15);
    boolean bridged = vlans && draft.chance(40);
    if (bridged) {
      tenant.traits.add(Trait.BRIDGED);
    }
    for (int i = 1, count = draft.between(1, 2); i <= count; i++) {
      segment(tenant, number * 10 + i, vlans, vlans && !bridged && draft.chance(60));
    }
    var first = tenant.segments.get(0);
    tenant.appliances.add(
        vm(first.name(), first.subnet(), 99, 1, Optional.of(tenant), true).machine());
    if (!tenant.core.equals(tenant.edge)) {
      var between = new Subnet("100.64." + number + ".", "fd64:" + number + "::");
      link(tenant.edge, tenant.core, between, tenant.is(Trait.BEHIND_PEER));
      for (var family : Family.values()) {
        route(tenant.core, Subnet.everything(family), between.address(family, 1));
        tenant.segments.forEach(
            to -> route(tenant.edge, to.subnet().network(family), between.address(family, 2)));
      }
    }
    if (tenant.is(Trait.NO_PROVIDER)) {
      return;
    }
    if (bridged || tenant.is(Trait.NO_GATEWAY)) {
      mapped.add(tenant.provider.name());
    }
    for (var provider : draft.providers) {
      if (provider.equals(tenant.provider) || tenant.is(Trait.TWO_PROVIDERS)) {
        outerPort(tenant, provider, bridged ? " options.redirect-type=bridged" : "");
      }
    }
    RandomRoutes.addDefaults(draft, tenant);
  }

  private void outerPort(Tenant tenant, ProviderNetwork provider, String options) {
    var own = provider.subnet().withLengths(tenant.outerHost());
    if (tenant.is(Trait.SINGLE_ADDRESS)) {
      own = Subnet.both(family -> tenant.outerAddress(family) + "/" + family.width());
      own.forEach(provider.router()::neighbours);
    }
    var port = attach(tenant.edge, provider.name(), own, options);
    if (tenant.is(Trait.SINGLE_ADDRESS)) {
      // OVN answers only hosts in the port's network. Others learn from the router's questions.
      Subnet.both(tenant::outerAddress)
          .forEach(ip -> provider.router().macs().put(ip, macs.get(port)));
    }
    if (tenant.is(Trait.GATEWAY_PORT)) {
      var host = tenant.is(Trait.GATEWAY_ABSENT) ? "gone" : draft.any(Draft.HOSTS);
      draft.add(
          "row GatewayChassis name=%s router_ports=%s chassis_name=%s priority=20",
          port, port, host);
    }
    for (var family : Family.values()) {
      bind(port, provider.router(), family);
      var address =
          provider.equals(tenant.provider)
              ? tenant.outerAddress(family)
              : provider.subnet().address(family, tenant.outerHost());
      tenant.segments.forEach(to -> provider.router().route(to.subnet().network(family), address));
      if (!provider.equals(tenant.provider)) {
        route(tenant.edge, provider.far().network(family), provider.router().address(family));
      }
    }
  }

  /** Heddle's tracer has no controller that could ask for a MAC address. */
  private void bind(String port, Machine neighbour, Family family) {
    draft.add(
        "row StaticMacBinding logical_port=%s ip=%s mac=%s",
        port, neighbour.address(family), neighbour.mac());
  }

  private void segment(Tenant tenant, int number, boolean vlan, boolean resides) {
    var name = "s" + number;
    var subnet = new Subnet("10.0." + number + ".", "fd00:" + number + "::");
    draft.add("switch %s", name);
    if (vlan) {
      uplink(name, number);
      mapped.add(name);
    }
    if (resides) {
      tenant.traits.add(Trait.RESIDENT);
    }
    var options = resides ? " options.reside-on-redirect-chassis=true" : "";
    var port = attach(tenant.core, name, subnet.withLengths(1), options);
    tenant.segments.add(new Segment(name, subnet, port, vlan));
    for (int i = 1, count = draft.between(1, 2); i <= count; i++) {
      boolean listed = draft.chance(88);
      var vm = vm(name, subnet, 10 + i, 1, Optional.of(tenant), listed);
      tenant.vms.add(vm);
      draft.vms.add(vm);
      for (var family : Family.values()) {
        if (!listed) {
          bind(port, vm.machine(), family);
        }
        if (vlan) {
          vm.translations().get(family).add(Trait.CLIENT_VLAN);
        }
      }
    }
  }

  /**
   * @param listed whether the port's row has its IP addresses
   */
  private Vm vm(
      String in, Subnet subnet, int host, int router, Optional<Tenant> tenant, boolean listed) {
    var name = in + "v" + host;
    var machine = Machine.in(subnet, host, name, name, draft.mac());
    var translations = new EnumMap<Family, Set<Trait>>(Family.class);
    for (var family : Family.values()) {
      machine.route(Subnet.everything(family), subnet.address(family, router));
      translations.put(family, Draft.traits());
    }
    var vm = new Vm(machine, in, tenant, translations);
    var addresses = machine.mac() + (listed ? " " + String.join(" ", machine.addresses()) : "");
    draft.add("port %s on %s at %s addresses \"%s\"", name, in, draft.any(vm.hosts()), addresses);
    if (draft.chance(25)) {
      draft.add("set LogicalSwitchPort %s \"port_security=%s\"", name, addresses);
    }
    draft.machines.add(machine);
    return vm;
  }

  /** Lets the VMs of two tenants reach each other by their own addresses. */
  private void join(Tenant one, Tenant other) {
    var between = new Subnet("100.65.0.", "fd65::");
    boolean peers = distributed(one) == distributed(other) && draft.chance(50);
    link(one.core, other.core, between, peers);
    if (peers && !distributed(one) && !one.chassis.equals(other.chassis)) {
      one.traits.add(Trait.PEER_ON_OTHER_CHASSIS);
      other.traits.add(Trait.PEER_ON_OTHER_CHASSIS);
    }
    for (var family : Family.values()) {
      other.segments.forEach(
          to -> route(one.core, to.subnet().network(family), between.address(family, 2)));
      one.segments.forEach(
          to -> route(other.core, to.subnet().network(family), between.address(family, 1)));
    }
  }

  private static boolean distributed(Tenant tenant) {
    return !tenant.is(Trait.GATEWAY_ROUTER) || !tenant.core.equals(tenant.edge);
  }

  private void link(String first, String second, Subnet between, boolean peers) {
    if (peers) {
      routerPort(first, second, between.withLengths(1), " peer=" + second + "-" + first);
      routerPort(second, first, between.withLengths(2), " peer=" + first + "-" + second);
    } else {
      var name = "j" + first + second;
      draft.add("switch %s", name);
      attach(first, name, between.withLengths(1), "");
      attach(second, name, between.withLengths(2), "");
    }
  }

  private String attach(String router, String to, List<String> networks, String options) {
    var port = routerPort(router, to, networks, options);
    draft.add(
        "row LogicalSwitchPort name=%s-%s logical_switch=%s type=router addresses=router options.router-port=%s",
        to, router, to, port);
    return port;
  }

  private String routerPort(String router, String to, List<String> networks, String options) {
    var port = router + "-" + to;
    macs.put(port, draft.mac());
    draft.add(
        "row LogicalRouterPort name=%s logical_router=%s mac=%s networks=%s%s",
        port, router, macs.get(port), String.join(" networks=", networks), options);
    return port;
  }

  private void route(String router, String prefix, String nextHop) {
    draft.add("row StaticRoute logical_router=%s ip_prefix=%s nexthop=%s", router, prefix, nextHop);
  }
}
