package io.heddle.northbound.resource;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.heddle.model.net.Address;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.NetworkResourceOrBuilder;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Switches with DHCP behind routers. */
final class Networks implements ResourceKind<NetworkResource> {
  @Override
  public Stream<NetworkResource> all(NetworkResource selection, Rows rows) {
    return rows.all(LogicalRouterPort.class).stream()
        .filter(one -> one.row().containsExternalIds(Mark.NETWORK.key()))
        .map(one -> describe(one, rows))
        // In a file, a router must exist before other networks share it.
        .sorted(Comparator.comparing(one -> !one.getRouter().equals(one.getName())));
  }

  @Override
  public Optional<NetworkResource> find(NetworkResource wanted, Rows rows) {
    return rows.marked(LogicalRouterPort.class, Mark.NETWORK, wanted.getName()).stream()
        .findFirst()
        .map(one -> describe(one, rows));
  }

  @Override
  public CommandFailure absent(NetworkResource wanted, Rows rows) {
    return rows.absent(LogicalSwitch.class, Mark.NETWORK, wanted.getName());
  }

  private static NetworkResource describe(Stored<LogicalRouterPort> stored, Rows rows) {
    var port = stored.row();
    var name = port.getExternalIdsOrThrow(Mark.NETWORK.key());
    var network =
        NetworkResource.newBuilder()
            .setName(name)
            .addAllSubnets(port.getNetworksList())
            .setRouter(port.getExternalIdsOrDefault(Mark.ROUTER.key(), ""));
    var mtu = port.getIpv6RaConfigsOrDefault("mtu", "");
    var servers = new ArrayList<String>();
    for (var dhcp : rows.marked(DhcpOptions.class, Mark.NETWORK, name)) {
      mtu = dhcp.row().getOptionsOrDefault("mtu", mtu);
      servers.add(dhcp.row().getOptionsOrDefault("dns_server", "").replaceAll("[{}]", ""));
    }
    Optional.ofNullable(Ints.tryParse(mtu)).ifPresent(network::setMtu);
    network.addAllDns(
        Addresses.texts(
            Addresses.in(servers).stream().sorted(Comparator.comparing(Address::isIpv6)).toList()));
    for (var out : rows.where(LogicalRouterPort.class, "logical_router", port.getLogicalRouter())) {
      if (out.row().containsExternalIds(Mark.UPLINK.key())) {
        network
            .setUplink(out.row().getExternalIdsOrThrow(Mark.UPLINK.key()))
            .addAllOutside(Addresses.texts(Addresses.in(out.row().getNetworksList())));
      }
    }
    var translated =
        rows.unrecorded().marked(Nat.class, Mark.NETWORK, name).stream()
            .map(Stored::row)
            .filter(nat -> nat.getType().equals("snat"))
            .map(Nat::getLogicalIp)
            .toList();
    Sets.difference(leaving(network), versions(translated))
        .forEach(version -> network.addRouted(version.name().toLowerCase(Locale.ROOT)));
    return network.build();
  }

  /** The IP versions that have a way out. */
  private static Set<IpVersion> leaving(NetworkResourceOrBuilder network) {
    return Sets.intersection(
        versions(network.getSubnetsList()), versions(network.getOutsideList()));
  }

  private static Set<IpVersion> versions(List<String> addresses) {
    return addresses.stream()
        .map(text -> text.contains(":") ? IpVersion.IPV6 : IpVersion.IPV4)
        .collect(Sets.toImmutableEnumSet());
  }

  private static Set<IpVersion> routed(NetworkResource network) {
    return network.getRoutedList().stream()
        .map(text -> Fields.choice(IpVersion.class, "routed", text))
        .collect(Sets.toImmutableEnumSet());
  }

  @Override
  public void create(NetworkResource wanted, Rows rows, Draft draft) {
    var name = wanted.getName();
    Mark.NETWORK.checkName(name);
    var gateways = Gateway.parse(wanted.getSubnetsList());
    rows.checkUnused(LogicalSwitch.class, name);
    if (!rows.marked(LogicalSwitchPort.class, Mark.PORT, name).isEmpty()) {
      throw CommandFailure.refused("a port is called " + name + "; choose another name");
    }
    var shared =
        Fields.given(wanted.getRouter())
            .filter(
                other ->
                    !other.equals(name)
                        || !rows.marked(LogicalRouter.class, Mark.ROUTER, other).isEmpty());
    var router =
        shared.map(other -> Router.read(rows, other)).orElseGet(() -> Router.create(draft, name));
    router.checkApart(gateways);
    var mark = Map.of(Mark.NETWORK.key(), name);
    var uuid =
        draft.create(
            LogicalSwitch.newBuilder()
                .setName(name)
                .addLoadBalancerGroup(router.services().uuid())
                .putAllExternalIds(mark));
    var port =
        LogicalRouterPort.newBuilder()
            .setName(name + "-gateway")
            .setLogicalRouter(router.uuid())
            .setMac(Addresses.mac(name + gateways))
            .putAllExternalIds(mark)
            .putExternalIds(Mark.ROUTER.key(), router.name());
    var leases =
        new Leases(
            Leases.servers(wanted.getDnsList(), gateways),
            Leases.size(Fields.given(wanted.hasMtu(), wanted.getMtu()), rows, gateways));
    for (var gateway : gateways) {

      port.addNetworks(gateway.toString());
      draft.create(leases.create(gateway, port.getMac()).putAllExternalIds(mark));
      if (gateway.isIpv6()) {
        // With SLAAC, VMs would choose addresses that port security drops.
        port.putAllIpv6RaConfigs(
            Map.of(
                "address_mode",
                "dhcpv6_stateful",
                "send_periodic",
                "true",
                "mtu",
                "" + leases.mtu()));
      }
    }
    draft.create(port);
    draft.create(Router.link(name + "-router", uuid, port.getName()));
    draft.create(PortGroup.newBuilder().setName(Network.group(name)).putAllExternalIds(mark));
    draft.create(Rule.forDhcp(name, gateways).addSwitches(uuid));
    draft.note(
        "network %s has the router %s at %s"
            .formatted(name, router.name(), Addresses.text(gateways)));
    outside(wanted, shared.isPresent(), rows, draft, router)
        .ifPresent(out -> router.leadOut(draft, out, name, gateways, routed(wanted)));
  }

  private static Optional<LogicalRouterPort> outside(
      NetworkResource wanted, boolean shared, Rows rows, Draft draft, Router router) {
    var uplink = Fields.given(wanted.getUplink());
    if (uplink.isEmpty() || uplink.equals(router.uplinkName())) {
      if (router.outside().isEmpty() && wanted.getRoutedCount() > 0) {
        throw CommandFailure.invalid("--routed needs --uplink");
      }
      return router.outside();
    }
    if (shared) {
      throw CommandFailure.refused(
          "router "
              + router.name()
              + router
                  .uplinkName()
                  .map(other -> " has the uplink " + other + "; leave out --uplink or --router")
                  .orElse(
                      " has no uplink; heddlectl network connect adds one for all its networks"));
    }
    return Optional.of(router.connect(rows, draft, Uplink.read(rows, uplink.get())));
  }

  @Override
  public void update(NetworkResource wanted, NetworkResource present, Rows rows, Draft draft) {
    var name = wanted.getName();
    var gateways = Network.read(rows, name).gateways();
    boolean same =
        wanted.getSubnetsCount() == 0 || Gateway.parse(wanted.getSubnetsList()).equals(gateways);
    Fields.keep(
        "network " + name,
        same ? wanted.toBuilder().clearSubnets().build() : wanted,
        present,
        "subnets",
        "router");
    if (present.getUplink().isEmpty()) {
      var router = Router.read(rows, present.getRouter());
      outside(wanted, false, rows, draft, router)
          .ifPresent(
              out ->
                  router
                      .networks()
                      .forEach(
                          (network, own) ->
                              router.leadOut(draft, out, network, own, routed(wanted))));
    } else if (Fields.given(wanted.getUplink())
        .filter(other -> !other.equals(present.getUplink()))
        .isPresent()) {
      throw CommandFailure.refused(
          "network " + name + " has the uplink " + present.getUplink() + " already");
    } else if (!Sets.intersection(routed(wanted), leaving(present)).equals(routed(present))) {
      Fields.keep("network " + name, wanted, present, "routed");
    }
    boolean resized = wanted.hasMtu() && wanted.getMtu() != present.getMtu();
    var leases =
        new Leases(
            Leases.servers((wanted.getDnsCount() > 0 ? wanted : present).getDnsList(), gateways),
            resized ? Leases.size(Optional.of(wanted.getMtu()), rows, gateways) : present.getMtu());
    if (resized || wanted.getDnsCount() > 0) {
      rows.marked(DhcpOptions.class, Mark.NETWORK, name)
          .forEach(dhcp -> draft.update(dhcp, leases.update(dhcp.row().toBuilder())));
    }
    var port = rows.part(LogicalRouterPort.class, Mark.NETWORK, name);
    if (resized && port.row().containsIpv6RaConfigs("mtu")) {
      draft.update(port, port.row().toBuilder().putIpv6RaConfigs("mtu", "" + leases.mtu()));
    }
  }

  @Override
  public boolean hasRows(NetworkResource wanted, Rows rows) {
    return find(wanted, rows).isPresent()
        || !rows.marked(LogicalSwitch.class, Mark.NETWORK, wanted.getName()).isEmpty();
  }

  @Override
  public void delete(NetworkResource wanted, Rows rows, Draft draft) {
    var name = wanted.getName();
    // Other clients may have deleted some of the rows.
    var switches = rows.marked(LogicalSwitch.class, Mark.NETWORK, name);
    var gateways = rows.marked(LogicalRouterPort.class, Mark.NETWORK, name);
    if (!switches.isEmpty() || gateways.isEmpty()) {
      var own = rows.named(LogicalSwitch.class, Mark.NETWORK, name);
      var ports =
          rows.where(LogicalSwitchPort.class, "logical_switch", own.uuid()).stream()
              .map(port -> new Port(port).name())
              .filter(port -> !port.equals(name + "-router"));
      Dependents.refuse("network " + name + " still has ports", ports, "remove them first");
      draft.delete(own);
    }
    Dependents.refuseRules(rows, Mark.NETWORK, name);
    rows.marked(DhcpOptions.class, Mark.NETWORK, name).forEach(draft::delete);
    rows.marked(PortGroup.class, Mark.NETWORK, name).forEach(draft::delete);
    rows.marked(Nat.class, Mark.NETWORK, name).forEach(draft::delete);
    for (var gateway : gateways) {
      draft.delete(gateway);
      boolean last =
          rows
              .where(LogicalRouterPort.class, "logical_router", gateway.row().getLogicalRouter())
              .stream()
              .allMatch(
                  port ->
                      port.uuid().equals(gateway.uuid())
                          || port.row().containsExternalIds(Mark.UPLINK.key()));
      if (last) {
        removeRouter(rows, draft, gateway.row().getExternalIdsOrDefault(Mark.ROUTER.key(), ""));
      }
    }
  }

  private static void removeRouter(Rows rows, Draft draft, String router) {
    var services =
        rows.marked(LoadBalancer.class, Mark.ROUTER, router).stream()
            .map(service -> service.row().getName());
    Dependents.refuse("router " + router + " still has services", services, "remove them first");
    rows.marked(LogicalSwitchPort.class, Mark.ROUTER, router).forEach(draft::delete);
    rows.marked(LogicalRouter.class, Mark.ROUTER, router).forEach(draft::delete);
    rows.marked(LoadBalancerGroup.class, Mark.ROUTER, router).forEach(draft::delete);
  }
}
