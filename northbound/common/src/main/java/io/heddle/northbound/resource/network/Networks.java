package io.heddle.northbound.resource.network;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.heddle.model.net.Address;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.nat.FloatingIps;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.rule.Groups;
import io.heddle.northbound.resource.rule.LostAcls;
import io.heddle.northbound.resource.rule.Party;
import io.heddle.northbound.resource.rule.Rule;
import io.heddle.northbound.resource.rule.Rules;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Claims;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.northbound.resource.value.IpVersion;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.NetworkResourceOrBuilder;
import io.heddle.v1.PortGroup;
import io.heddle.v1.PortResource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Switches with DHCP behind routers. */
public final class Networks implements ResourceKind<NetworkResource> {
  /** Keys of the switch's external_ids, with settings that lost rows would hide. */
  private static final String SUBNETS = "heddle-subnets";

  private static final String ROUTED = "heddle-routed";

  @Override
  public Phase phase() {
    return Phase.NETWORKS;
  }

  @Override
  public String name(NetworkResource wanted) {
    return wanted.getName();
  }

  @Override
  public Stream<NetworkResource> remains(NetworkResource selection, Rows rows) {
    return Stream.concat(
            rows.all(LogicalSwitch.class).stream(), rows.all(LogicalRouterPort.class).stream())
        .flatMap(row -> Fields.given(row.id(Mark.NETWORK)).stream())
        .distinct()
        .map(name -> NetworkResource.newBuilder().setName(name).build());
  }

  @Override
  public Stream<NetworkResource> all(NetworkResource selection, Rows rows) {
    return rows.all(LogicalRouterPort.class).stream()
        .filter(one -> one.row().containsExternalIds(Mark.NETWORK.key()))
        .map(one -> describe(one, rows))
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
    network.setCreateRouter(!Network.router(rows, network.getRouter()).equals(network.getRouter()));
    mtu(port, name, rows).ifPresent(network::setMtu);
    network.addAllDns(dns(name, rows));
    var out =
        rows.cached(
            LogicalRouterPort.class,
            port.getLogicalRouter(),
            () ->
                Router.outside(
                        rows.where(
                            LogicalRouterPort.class, "logical_router", port.getLogicalRouter()))
                    .row());
    network
        .setUplink(out.getExternalIdsOrDefault(Mark.UPLINK.key(), ""))
        .addAllOutside(Addresses.texts(Addresses.in(out.getNetworksList())));
    var own = rows.first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, name);
    network.addAllSharedWith(Consent.sharedWith(own.row()));
    if (Boolean.parseBoolean(own.id(UplinkBarrier.REACHABLE))) {
      network.setReachable(true);
    }
    if (own.row().containsExternalIds(ROUTED) && !network.getUplink().isEmpty()) {
      return network
          .addAllRouted(Splitter.on(' ').omitEmptyStrings().split(own.id(ROUTED)))
          .build();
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

  private static Optional<Integer> mtu(LogicalRouterPort port, String name, Rows rows) {
    var mtu = port.getIpv6RaConfigsOrDefault("mtu", "");
    for (var dhcp : rows.marked(DhcpOptions.class, Mark.NETWORK, name)) {
      mtu = dhcp.row().getOptionsOrDefault("mtu", mtu);
    }
    return Optional.ofNullable(Ints.tryParse(mtu));
  }

  private static List<String> dns(String name, Rows rows) {
    return Addresses.texts(
        rows.marked(DhcpOptions.class, Mark.NETWORK, name).stream()
            .flatMap(dhcp -> Leases.servers(dhcp.row()).stream())
            .sorted(Comparator.comparing(Address::isIpv6))
            .toList());
  }

  private static Set<IpVersion> routed(List<String> texts) {
    return Fields.nonEmpty("routed", texts).stream()
        .map(text -> Fields.choice(IpVersion.class, "routed", text))
        .collect(Sets.toImmutableEnumSet());
  }

  public static boolean createsRouter(NetworkResource wanted) {
    return wanted.getCreateRouter()
        || wanted.getRouter().isEmpty()
        || wanted.getRouter().equals(wanted.getName());
  }

  @Override
  public List<Stored<?>> mainRows(NetworkResource wanted, Rows rows) {
    var all =
        new ArrayList<Stored<?>>(rows.marked(LogicalSwitch.class, Mark.NETWORK, wanted.getName()));
    all.addAll(rows.marked(LogicalRouterPort.class, Mark.NETWORK, wanted.getName()));
    return all;
  }

  @Override
  public CommandFailure taken(NetworkResource wanted) {
    return Rows.taken("network", wanted.getName());
  }

  @Override
  public void claim(NetworkResource wanted, Rows rows, Claims claims) {
    claims.add(Claims.ANYWHERE, wanted.getOutsideList());
  }

  @Override
  public void write(NetworkResource wanted, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    var old =
        rows.only(LogicalSwitch.class, LogicalSwitch.getDefaultInstance(), Mark.NETWORK, name);
    var oldPort = rows.first(LogicalRouterPort.getDefaultInstance(), Mark.NETWORK, name);
    if (!old.exists()) {
      Mark.NETWORK.checkName(name);
      rows.checkUnused(LogicalSwitch.class, name);
      Party.checkUnused(rows, name);
    }
    var gateways = gateways(wanted, old, oldPort, draft);
    var formerRouter = oldPort.id(Mark.ROUTER);
    var router = router(wanted, formerRouter, draft);
    var row = old.row().toBuilder().setName(name).putExternalIds(Mark.NETWORK.key(), name);
    var formerServices =
        rows.first(LoadBalancerGroup.getDefaultInstance(), Mark.ROUTER, formerRouter);
    if (!row.getLoadBalancerGroupList().contains(router.services())) {
      var others =
          old.row().getLoadBalancerGroupList().stream()
              .filter(one -> !one.equals(formerServices.uuid()));
      row.clearLoadBalancerGroup()
          .addAllLoadBalancerGroup(others.toList())
          .addLoadBalancerGroup(router.services());
    }
    if (draft.records(old, SUBNETS)) {
      row.putExternalIds(SUBNETS, Addresses.text(gateways));
    }
    if (wanted.getReachable()
        || ((wanted.hasReachable() || draft.rights().exact() || !old.exists())
            && Implied.areWritten(rows))) {
      row.putExternalIds(UplinkBarrier.REACHABLE, "" + wanted.getReachable());
    }
    Consent.write(wanted.getSharedWithList(), row::putExternalIds, row::removeExternalIds, draft);
    var network = new Network(name, draft.save(old, row), router.name(), gateways);
    writeGateway(wanted, network, oldPort, router, draft);
    var oldGroup = rows.first(PortGroup.getDefaultInstance(), Mark.NETWORK, name);
    var groupRow = Groups.rowFor(oldGroup, Mark.NETWORK, name, rows);
    var group = draft.save(oldGroup, groupRow);
    var acls = rows.marked(Acl.class, Mark.NETWORK, name);
    var dhcp =
        Stored.first(
            acls.stream()
                .filter(acl -> acl.id(Mark.RULE).isEmpty() && !Implied.has(acl.row()))
                .toList(),
            Acl.getDefaultInstance());
    draft.save(
        dhcp, Rule.onto(dhcp.row(), Rule.forDhcp(name, gateways).addSwitches(network.uuid())));

    boolean moved = !router.name().equals(formerRouter);
    boolean reshaped = moved || !gateways.equals(Gateway.in(oldPort.row().getNetworksList()));
    if (reshaped) {
      draft.note(
          "network %s has the router %s at %s"
              .formatted(name, router.name(), Addresses.text(gateways)));
      Routers.followServices(draft, formerRouter);
    }
    if (moved && oldPort.exists()) {
      Routers.release(draft, formerRouter);
    }
    if (reshaped || !groupRow.getName().equals(oldGroup.row().getName())) {
      Rules.follow(draft, name, acls);
    }
    // The rules of the network protect only the ports in its group.
    for (var port :
        (reshaped ? rows : rows.unrecorded())
            .where(LogicalSwitchPort.class, "logical_switch", old.uuid())) {
      if (!port.id(Mark.PORT).isEmpty()
          && (reshaped || !port.row().getPortGroupsList().contains(group))) {
        draft.follow(PortResource.newBuilder().setName(port.id(Mark.PORT)).build());
      }
    }
    draft.later(Phase.SNAT, () -> leadOut(wanted, network, router, draft));
    draft.whole().implyNetwork(name);
    draft.later(
        Phase.CHECKS,
        () -> {
          if (draft.changed() || draft.rights().follows()) {
            Router.read(rows, router.name()).checkApart(rows, name + "-gateway", gateways);
          }
        });
  }

  private static List<Gateway> gateways(
      NetworkResource wanted,
      Stored<LogicalSwitch> old,
      Stored<LogicalRouterPort> port,
      Draft draft) {
    var actual = Gateway.in(port.row().getNetworksList());
    var recorded = Gateway.in(List.of(old.id(SUBNETS).split(" ", -1)));
    var present = recorded.isEmpty() ? actual : recorded;
    if (wanted.getSubnetsCount() == 0) {
      return Gateway.parse(Addresses.texts(actual.isEmpty() ? recorded : actual));
    }
    var gateways = Gateway.parse(wanted.getSubnetsList(), present);
    if (!Gateway.extend(gateways, present) && !gateways.equals(actual)) {
      draft.keep("network " + wanted.getName(), "subnets", present, gateways);
    }
    return gateways;
  }

  private static RouterPlan router(NetworkResource wanted, String former, Draft draft) {
    var rows = draft.rows();
    var given = Fields.given(wanted.getRouter());
    var name = given.orElse(draft.rights().exact() || former.isEmpty() ? wanted.getName() : former);
    if (!former.isEmpty()) {
      draft.keep("network " + wanted.getName(), "router", former, name);
    }
    if (!name.equals(former)) {
      var router =
          rows.only(LogicalRouter.class, LogicalRouter.getDefaultInstance(), Mark.ROUTER, name);
      if (!router.exists() && !createsRouter(wanted)) {
        throw rows.absent(LogicalRouter.class, Mark.ROUTER, name);
      }
      Mark.ROUTER.checkName(name);
      // A network joins others only if the request says so.
      if (given.isEmpty()
          && (!former.isEmpty()
              || draft.base().marked(LogicalSwitch.class, Mark.NETWORK, name).isEmpty())
          && rows.where(LogicalRouterPort.class, "logical_router", router.uuid()).stream()
              .flatMap(port -> Fields.given(port.id(Mark.NETWORK)).stream())
              .anyMatch(other -> !draft.whole().writes("network " + other))) {
        throw Rows.taken("router", name);
      }
    }
    var plan = draft.whole().once(RouterPlan.class, name, () -> new RouterPlan(name));
    plan.add(wanted, draft);
    return plan;
  }

  /** Writes the router's port in the network, and the DHCP options. */
  private static void writeGateway(
      NetworkResource wanted,
      Network network,
      Stored<LogicalRouterPort> old,
      RouterPlan router,
      Draft draft) {
    var rows = draft.rows();
    var name = network.name();
    var gateways = network.gateways();
    boolean exact = draft.rights().exact();
    var kept = mtu(old.row(), name, rows);
    var mtu = wanted.hasMtu() ? Optional.of(wanted.getMtu()) : kept;
    boolean checked =
        mtu.isPresent() && mtu.equals(kept) && gateways.size() == old.row().getNetworksCount();
    var leases =
        new Leases(
            Leases.servers(
                wanted.getDnsCount() > 0 || exact ? wanted.getDnsList() : dns(name, rows),
                gateways),
            checked ? mtu.get() : Leases.size(mtu, rows, gateways));
    var port =
        old.row().toBuilder()
            .setName(name + "-gateway")
            .setLogicalRouter(router.uuid())
            .setMac(old.exists() ? old.row().getMac() : Addresses.mac(name + gateways))
            .putExternalIds(Mark.NETWORK.key(), name)
            .putExternalIds(Mark.ROUTER.key(), router.name());
    if (!Set.copyOf(port.getNetworksList()).equals(Set.copyOf(Addresses.texts(gateways)))) {
      port.clearNetworks().addAllNetworks(Addresses.texts(gateways));
    }
    if (exact && !port.getEnabled()) {
      port.clearEnabled();
    }
    if (Gateway.ofVersion(gateways, true).isPresent()) {
      // With SLAAC, VMs would choose addresses that port security drops.
      port.putIpv6RaConfigs("address_mode", "dhcpv6_stateful")
          .putIpv6RaConfigs("send_periodic", "true")
          .putIpv6RaConfigs("mtu", "" + leases.mtu());
    } else {
      port.clearIpv6RaConfigs();
    }
    draft.save(old, port);
    var options = rows.marked(DhcpOptions.class, Mark.NETWORK, name);
    for (boolean ipv6 : List.of(false, true)) {
      var own = options.stream().filter(one -> one.row().getCidr().contains(":") == ipv6).toList();
      var dhcp = Stored.first(own, DhcpOptions.getDefaultInstance());
      Gateway.ofVersion(gateways, ipv6)
          .ifPresentOrElse(
              gateway ->
                  draft.save(
                      dhcp,
                      leases
                          .row(dhcp.row(), gateway, port.getMac())
                          .putExternalIds(Mark.NETWORK.key(), name)),
              () -> own.forEach(draft::delete));
    }
    var link = link(name, network.uuid(), rows);
    draft.save(link, Routers.link(link, name + "-router", network.uuid(), port.getName(), draft));
  }

  /** Whether it is the port to a network's router, which has no mark. */
  public static boolean isLink(LogicalSwitchPort port) {
    var gateway = port.getOptionsOrDefault("router-port", "");
    return port.getName().equals(gateway.replaceFirst("-gateway$", "-router"));
  }

  private static Stored<LogicalSwitchPort> link(String name, String logicalSwitch, Rows rows) {
    return Stored.first(
        rows.where(LogicalSwitchPort.class, "name", name + "-router").stream()
            .filter(port -> port.row().getLogicalSwitch().equals(logicalSwitch))
            .toList(),
        LogicalSwitchPort.getDefaultInstance());
  }

  /** Writes the SNAT rules. */
  private void leadOut(NetworkResource wanted, Network network, RouterPlan router, Draft draft) {
    var rows = draft.rows();
    var name = network.name();
    var outside = router.outside();
    var uplink = outside.id(Mark.UPLINK);
    if (!wanted.getUplink().isEmpty() && !wanted.getUplink().equals(uplink)) {
      throw CommandFailure.refused(
          "router %s has the uplink %s; leave out --uplink or --router"
              .formatted(router.name(), uplink));
    }
    if (!outside.exists() && !routed(wanted.getRoutedList()).isEmpty()) {
      throw CommandFailure.invalid("--routed needs --uplink");
    }
    var before = draft.base().first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, name);
    var routed = routed(outside.exists() ? routed(wanted, before, router, draft) : List.of());
    if (draft.records(before, ROUTED)) {
      var own = rows.named(LogicalSwitch.class, Mark.NETWORK, name);
      draft.save(
          own,
          own.row().toBuilder()
              .putExternalIds(ROUTED, Addresses.text(routed).toLowerCase(Locale.ROOT)));
    }
    if (draft.rights().follows()
        && router.connector().filter(NetworkResource::getReachable).isPresent()) {
      draft.later(Phase.SNAT, () -> UplinkBarrier.open(name, draft));
    }
    var rules = translations(name, rows);
    for (var version : IpVersion.values()) {
      boolean ipv6 = version == IpVersion.IPV6;
      var old = new ArrayList<>(rules);
      old.removeIf(nat -> nat.row().getLogicalIp().contains(":") != ipv6);
      var subnet = Gateway.ofVersion(network.gateways(), ipv6).map(Gateway::subnet);
      var source = Addresses.ofVersion(Addresses.in(outside.row().getNetworksList()), ipv6);
      if (subnet.isPresent() && source.isPresent() && !routed.contains(version)) {
        var nat = Stored.first(old, Nat.getDefaultInstance());
        old.remove(nat);
        draft.save(
            nat,
            FloatingIps.rule(
                    nat, router.uuid(), "snat", source.get(), subnet.get().toString(), draft)
                .putExternalIds(Mark.NETWORK.key(), name));
      }
      old.forEach(draft::delete);
      if (subnet.isPresent() && outside.exists() && draft.changed()) {
        draft.note(
            source.isEmpty()
                ? subnet.get()
                    + " has no way out, because the uplink has no "
                    + Addresses.version(ipv6)
                : routed.contains(version)
                    ? "the outside needs a route to " + subnet.get() + " via " + source.get()
                    : subnet.get() + " reaches the outside as " + source.get());
      }
    }
  }

  private List<String> routed(
      NetworkResource wanted, Stored<LogicalSwitch> before, RouterPlan router, Draft draft) {
    if (wanted.getRoutedCount() > 0 || draft.rights().exact() || !before.exists()) {
      return wanted.getRoutedList();
    }
    var present = find(wanted, draft.base()).orElse(wanted);
    if (present.getUplink().isEmpty()
        && router.connector().filter(one -> one.getRoutedCount() > 0).isPresent()) {
      return router.connector().get().getRoutedList();
    }
    return before.row().containsExternalIds(ROUTED)
        ? List.of(before.id(ROUTED).split(" ", -1))
        : present.getRoutedList();
  }

  /** Floating IPs have the network's mark too. */
  private static List<Stored<Nat>> translations(String name, Rows rows) {
    return rows.marked(Nat.class, Mark.NETWORK, name).stream()
        .filter(nat -> nat.id(Mark.PORT).isEmpty())
        .toList();
  }

  @Override
  public void checkPlace(NetworkResource wanted, NetworkResource present, Rows rows) {
    var subject = "network " + wanted.getName();
    Fields.checkPlace(subject, "router", wanted.getRouter(), present.getRouter());
    checkSubnets(subject, wanted.getSubnetsList(), present.getSubnetsList());
  }

  /** Refuses a deletion whose subnets have no address in common with the present ones. */
  static void checkSubnets(String subject, List<String> wanted, List<String> present) {
    if (Addresses.subnets(wanted)
        .noneMatch(subnet -> Gateway.in(present).stream().anyMatch(own -> own.overlaps(subnet)))) {
      Fields.checkPlace(subject, "subnets", Addresses.text(wanted), Addresses.text(present));
    }
  }

  @Override
  public void delete(NetworkResource wanted, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    // Other clients may have deleted some of the rows.
    var own =
        rows.only(LogicalSwitch.class, LogicalSwitch.getDefaultInstance(), Mark.NETWORK, name);
    if (own.exists()) {
      LostAcls.checkSwitch(draft, "network " + name, own.uuid());
      // The switch gives up its name now. It holds the ports until they have moved.
      draft.saveShared(own, own.row().toBuilder().clearName().clearExternalIds());
      Optional.of(link(name, own.uuid(), rows)).filter(Stored::exists).ifPresent(draft::delete);
      draft.later(
          Phase.LEFTOVERS,
          () -> {
            var ports =
                rows.where(LogicalSwitchPort.class, "logical_switch", own.uuid()).stream()
                    .map(port -> new Port(port).name());
            Dependents.refuse("network " + name + " still has ports", ports, "remove them first");
            draft.delete(own);
          });
    }
    Rules.deleteWithTarget(
        draft,
        rows.marked(Acl.class, Mark.NETWORK, name).stream()
            .filter(acl -> acl.id(Mark.PORT).isEmpty())
            .toList());
    Rules.refuseNaming(draft, Mark.NETWORK, name);
    rows.marked(DhcpOptions.class, Mark.NETWORK, name).forEach(draft::delete);
    for (var group : rows.marked(PortGroup.class, Mark.NETWORK, name)) {
      LostAcls.checkGroup(draft, "network " + name, group.uuid());
      draft.delete(group);
    }
    translations(name, rows).forEach(draft::delete);
    for (var gateway : rows.marked(LogicalRouterPort.class, Mark.NETWORK, name)) {
      draft.delete(gateway);
      Routers.release(draft, gateway.id(Mark.ROUTER));
    }
  }
}
