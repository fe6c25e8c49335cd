package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Draft.ProviderNetwork;
import io.heddle.it.compare.Draft.Segment;
import io.heddle.it.compare.Draft.Target;
import io.heddle.it.compare.Draft.Vm;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds to a random network what matters only to real machines: DHCP, router advertisements, further
 * addresses and subnets, a VM that tags its frames, ACLs that also drop ARP, and physical networks
 * without a route back.
 */
final class RandomGuests {
  private static final Pattern PORT =
      Pattern.compile("port (\\S+) on (\\S+) at (\\S+) addresses \"\\S+( .*)?\"");
  private static final Pattern UPLINK = Pattern.compile(".* name=ln-(\\S+) .* tag=(\\d+)");

  /** The number of an address that no machine in a subnet has. */
  private static final int NO_MACHINE = 2;

  /** The commands so far. */
  final List<String> commands = new ArrayList<>();

  private final Draft draft;
  private final Set<String> leased = new HashSet<>();
  private final Set<String> advertising = new HashSet<>();
  private final List<Subnet> leasing = new ArrayList<>();

  /** The VLANs of switches, and that of the VM that tags its frames. */
  private final Map<String, Integer> vlans = new HashMap<>();

  RandomGuests(Draft draft) {
    this.draft = draft;
    commands.addAll(draft.take());
    // Guards and plans assume that gateways work.
    commands.replaceAll(command -> command.replace("chassis_name=gone", "chassis_name=hv3"));
    commands.stream()
        .map(UPLINK::matcher)
        .filter(Matcher::matches)
        .forEach(uplink -> vlans.put(uplink.group(1), Integer.valueOf(uplink.group(2))));
    for (var provider : draft.providers) {
      lease(provider.name(), provider.subnet(), Draft.UPSTREAM);
    }
    for (var tenant : draft.tenants) {
      for (var segment : tenant.segments) {
        configure(tenant, segment);
      }
    }
    if (draft.chance(25)) {
      addTwin(draft.any(draft.any(draft.tenants).vms));
    }
    var tagged = draft.providers.stream().filter(one -> vlans.containsKey(one.name())).toList();
    if (!tagged.isEmpty() && draft.chance(60)) {
      addTagging(draft.any(tagged));
    }
  }

  private void configure(Tenant tenant, Segment segment) {
    if (draft.chance(60)) {
      lease(segment.name(), segment.subnet(), draft.chance(12) ? NO_MACHINE : 1);
      leasing.add(segment.subnet());
    }
    if (draft.chance(45)) {
      advertising.add(segment.name());
      draft.add(
          "set LogicalRouterPort %s ipv6_ra_configs.address_mode=slaac", segment.routerPort());
    }
    if (draft.chance(20)) {
      addSubnet(tenant, segment);
    }
    var network = segment.subnet().network(Family.IPV4);
    if (draft.chance(50)) {
      for (var provider : draft.providers) {
        provider
            .router()
            .routes()
            .removeIf(route -> route.destinations().equals(Prefix.of(network)));
      }
    }
    if (!tenant.is(Trait.NO_GATEWAY)
        && !tenant.is(Trait.NO_PROVIDER)
        && draft.chance(40)
        && draft.claim("source", tenant, network)) {
      var rule = RandomNat.common(tenant, "snat", tenant.outerAddress(Family.IPV4), network);
      draft.add("row Nat %s", rule);
      draft.removals.add(() -> draft.add("delete Nat logical_ip=%s", network));
    }
  }

  private void lease(String logicalSwitch, Subnet subnet, int router) {
    var network = subnet.network(Family.IPV4);
    draft.add("row DhcpOptions %s", options(subnet, router));
    for (var guest : guests()) {
      if (guest.listed() && guest.logicalSwitch().equals(logicalSwitch)) {
        leased.add(guest.name());
        draft.add("set LogicalSwitchPort %s dhcpv4_options=cidr=%s", guest.name(), network);
      }
    }
  }

  private String options(Subnet subnet, int router) {
    return "cidr=%s options.server_id=%s options.server_mac=%s options.lease_time=3600 options.router=%s"
        .formatted(
            subnet.network(Family.IPV4),
            subnet.address(Family.IPV4, 1),
            draft.mac(),
            subnet.address(Family.IPV4, router));
  }

  /** A second subnet in a switch, with one VM. A policy may keep it from the first one. */
  private void addSubnet(Tenant tenant, Segment segment) {
    var number = segment.name().substring(1);
    var subnet = new Subnet("10.1." + number + ".", "fd01:" + number + "::");
    var networks = new ArrayList<>(segment.subnet().withLengths(1));
    networks.addAll(subnet.withLengths(1));
    draft.add(
        "set LogicalRouterPort %s networks=%s",
        segment.routerPort(), String.join(" networks=", networks));
    var machine = addVm(segment.name() + "w", segment.name(), subnet, 11, tenant.hosts);
    Subnet.both(Subnet::everything)
        .forEach(all -> machine.route(all, subnet.address(Subnet.family(all), 1)));
    if (draft.chance(60)) {
      draft.removable(
          "LogicalRouterPolicy",
          "priority=" + (10 + draft.number()),
          "logical_router=%s action=drop \"match=ip4.src == %s\""
              .formatted(tenant.core, subnet.network(Family.IPV4)),
          () -> {});
    }
  }

  /** A VM with the addresses of another one, in a switch without links. */
  private void addTwin(Vm of) {
    var subnet =
        of.tenant().orElseThrow().segments.stream()
            .filter(segment -> segment.name().equals(of.logicalSwitch()))
            .findFirst()
            .orElseThrow()
            .subnet();
    draft.add("switch island");
    int host = Integer.parseInt(of.name().substring(of.name().indexOf('v') + 1));
    addVm("twin", "island", subnet, host, Draft.HOSTS);
  }

  /** A VM that enters the VLAN of a provider network from a switch that passes its tags. */
  private void addTagging(ProviderNetwork provider) {
    var name = GuestLab.TAGGING;
    var machine = Machine.in(provider.subnet(), 20, name, name, draft.mac());
    draft.add("row LogicalSwitch name=trunk other_config.vlan-passthru=true");
    draft.add(
        "row LogicalSwitchPort name=ln-trunk logical_switch=trunk type=localnet addresses=unknown options.network_name=%s",
        provider.name());
    draft.add(
        "port %s on trunk at %s addresses \"%s\"", name, GuestLab.TAGGING_HOST, machine.mac());
    draft.machines.add(machine);
    vlans.put(name, vlans.get(provider.name()));
  }

  private Machine addVm(String name, String in, Subnet subnet, int host, List<String> hosts) {
    var machine = Machine.in(subnet, host, name, name, draft.mac());
    draft.add(
        "port %s on %s at %s addresses \"%s %s\"",
        name, in, draft.any(hosts), machine.mac(), String.join(" ", machine.addresses()));
    draft.machines.add(machine);
    return machine;
  }

  /** Gives a VM an address that only its port security has, and perhaps a floating IP for it. */
  void addAllowedAddress(Tenant tenant) {
    var vm = draft.any(tenant.vms);
    var machine = vm.machine();
    var family = draft.family();
    if (!draft.claim("allowed", vm.name())) {
      return;
    }
    var address = machine.address(family) + "0";
    machine.addresses().add(address);
    draft.add(
        "set LogicalSwitchPort %s \"port_security=%s %s\"",
        vm.name(), machine.mac(), String.join(" ", machine.addresses()));
    if (!tenant.is(Trait.NO_GATEWAY) && draft.chance(60)) {
      var external = tenant.external(family, RandomNat.routed(draft, tenant));
      draft.targets.add(
          new Target(external, Optional.empty(), Optional.of(vm), Optional.of(tenant), Set.of()));
      draft.add("row Nat %s", RandomNat.common(tenant, "dnat_and_snat", external, address));
      draft.removals.add(() -> draft.add("delete Nat external_ip=%s", external));
    }
  }

  /** Closes a VM with a match that forgets IPv6, or that also covers ARP. */
  void addCarelessAcl(Tenant tenant) {
    var vm = draft.any(tenant.vms);
    var group = "c" + draft.number();
    var owner = "port_groups=" + group;
    boolean in = draft.chance(75);
    var direction = in ? "to-lport" : "from-lport";
    var port = (in ? "outport" : "inport") + " == @" + group;
    if (!draft.claim("group", vm.name())) {
      return;
    }
    draft.add("row PortGroup name=%s", group);
    draft.add("set LogicalSwitchPort %s port_groups=%s", vm.name(), group);
    RandomAcls.add(draft, owner, direction, 1000, "drop", port + draft.any(List.of("", " && ip4")));
    if (draft.chance(70)) {
      RandomAcls.add(draft, owner, direction, 1001, "allow-related", port + " && (tcp || udp)");
    }
  }

  /** Adds a change. Most are of a kind that opens or closes connections. */
  void change() {
    var tenant = draft.any(draft.tenants);
    int kind = draft.between(1, 100);
    if (kind <= 15) {
      addCarelessAcl(tenant);
    } else if (kind <= 25) {
      RandomAcls.addGroup(draft, tenant);
    } else if (kind <= 35) {
      RandomRoutes.addPolicy(draft, tenant);
    } else if (kind <= 43 && !leasing.isEmpty()) {
      var subnet = draft.any(leasing);
      draft.add("set DhcpOptions %s", options(subnet, draft.chance(70) ? NO_MACHINE : 1));
    } else if (kind <= 65 && !draft.removals.isEmpty()) {
      draft.removals.remove(draft.between(0, draft.removals.size() - 1)).run();
    } else if (kind <= 80) {
      Trial.addFeature(draft, tenant);
    } else {
      Trial.change(draft);
    }
  }

  /** Returns the commands since the last call. */
  List<String> take() {
    var taken = draft.take();
    commands.addAll(taken);
    return taken;
  }

  /** The machines of the commands that were taken. */
  List<Guest> guests() {
    var machines = new HashMap<String, Machine>();
    draft.machines.forEach(machine -> machines.put(machine.name(), machine));
    var guests = new ArrayList<Guest>();
    for (var command : commands) {
      var port = PORT.matcher(command);
      if (port.matches()) {
        var name = port.group(1);
        var in = port.group(2);
        boolean listed = port.group(4) != null;
        guests.add(
            new Guest(
                machines.get(name),
                in,
                port.group(3),
                vlans.getOrDefault(name, 0),
                listed,
                leased.contains(name),
                advertising.contains(in)));
      }
    }
    for (var provider : draft.providers) {
      int vlan = vlans.getOrDefault(provider.name(), 0);
      guests.add(
          new Guest(
              provider.router(), provider.name(), Draft.HOSTS.get(0), vlan, false, false, false));
    }
    return guests;
  }
}
