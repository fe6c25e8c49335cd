package io.heddle.northbound.resource.network;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.draft.Settings;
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
import io.heddle.northbound.resource.value.Range;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.PortGroup;
import io.heddle.v1.PortResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Switches, by default with DHCP and behind routers. */
public final class Networks implements ResourceKind<NetworkResource> {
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
    return StoredNetworks.all(rows);
  }

  @Override
  public Optional<NetworkResource> find(NetworkResource wanted, Rows rows) {
    return StoredNetworks.find(wanted.getName(), rows);
  }

  @Override
  public CommandFailure absent(NetworkResource wanted, Rows rows) {
    return rows.absent(LogicalSwitch.class, Mark.NETWORK, wanted.getName());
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

  /** A file that joins a router reaches its networks, so their owners must consent, once. */
  private static void checkNeighbours(Network network, Draft draft) {
    var owner = draft.rights().owner();
    var rows = draft.rows();
    Consent.checkSwitches(
        Mark.NETWORK,
        () -> {
          var others =
              Router.read(rows, network.router())
                  .networks()
                  .filter(one -> !one.equals(network.name()))
                  .toList();
          boolean present =
              others.stream()
                  .flatMap(one -> rows.marked(LogicalSwitch.class, Mark.NETWORK, one).stream())
                  .anyMatch(one -> one.owner().equals(owner) && !draft.whole().creates(one.uuid()));
          return owner.isEmpty() || present ? Stream.empty() : others.stream();
        },
        draft);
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
    var formerGateways = Network.gateways(rows, name);
    var settings = new Settings(old, draft);
    var attachment = Attachment.of(wanted, old, settings, draft);
    var router =
        Optional.of(wanted)
            .filter(any -> attachment.hasRouter())
            .map(any -> router(wanted, formerRouter, draft));
    boolean dhcp =
        settings
            .text(Leases.OFF, Fields.given(wanted.hasDhcp(), wanted.getDhcp() ? "" : "true"))
            .isEmpty();
    var domain =
        settings.text(
            DnsNames.DOMAIN,
            Fields.given(wanted.hasDomain(), wanted.getDomain()).map(DnsNames::domain));
    checkPool(settings.list(Network.POOL, "pool", wanted.getPoolList(), Range::parse), gateways);
    var peers = settings.list(Network.PEERS, "peers", wanted.getPeersList(), peer -> peer);
    var row = old.row().toBuilder().setName(name).putExternalIds(Mark.NETWORK.key(), name);
    setServices(row, formerRouter, router, rows);
    if (draft.records(old, Network.SUBNETS) || router.isEmpty()) {
      row.putExternalIds(Network.SUBNETS, Addresses.text(gateways));
    }
    if (wanted.getReachable()
        || ((wanted.hasReachable() || draft.rights().exact() || !old.exists())
            && Implied.areWritten(rows))) {
      row.putExternalIds(UplinkBarrier.REACHABLE, "" + wanted.getReachable());
    }
    Consent.write(wanted.getSharedWithList(), row::putExternalIds, row::removeExternalIds, draft);
    if (router.isEmpty()) {
      row.removeExternalIds(Snat.ROUTED);
    }
    settings.writeTo(row::putExternalIds, row::removeExternalIds);
    var network =
        new Network(name, draft.save(old, row), router.map(RouterPlan::name).orElse(""), gateways);
    if (router.isPresent() && !network.router().equals(formerRouter)) {
      checkNeighbours(network, draft);
    }
    boolean named = DnsNames.writeRecords(wanted, draft) || !domain.isEmpty();
    var leases =
        dhcp
            ? Optional.of(Leases.of(wanted, network, oldPort, formerGateways, attachment, draft))
            : Leases.none(wanted, draft);
    var mac =
        router.isPresent() && oldPort.exists()
            ? oldPort.row().getMac()
            : Addresses.mac(name + gateways);
    if (router.isPresent()) {
      writeGateway(network, oldPort, mac, router.get(), leases, draft);
    } else {
      removeGateway(name, network.uuid(), draft);
    }
    leases.ifPresent(
        own ->
            own.write(
                network, mac, new Leases.Names(named, domain, old.id(DnsNames.DOMAIN)), draft));
    attachment.write(network, draft);
    var oldGroup = rows.first(PortGroup.getDefaultInstance(), Mark.NETWORK, name);
    var groupRow = Groups.rowFor(oldGroup, Mark.NETWORK, name, rows);
    var group = draft.save(oldGroup, groupRow);
    var acls = rows.marked(Acl.class, Mark.NETWORK, name);
    if (draft.rights().exact()) {
      draft.whole().implyTargets(acls);
    }
    var forDhcp =
        Stored.first(
            acls.stream()
                .filter(acl -> acl.id(Mark.RULE).isEmpty() && !Implied.has(acl.row()))
                .toList(),
            Acl.getDefaultInstance());
    draft.save(
        forDhcp,
        Rule.onto(forDhcp.row(), Rule.forDhcp(name, gateways).addSwitches(network.uuid())));
    boolean moved = !network.router().equals(formerRouter);
    boolean reshaped = moved || !gateways.equals(formerGateways);
    if (reshaped) {
      router.ifPresent(
          own ->
              draft.note(
                  "network %s has the router %s at %s"
                      .formatted(name, own.name(), Addresses.text(gateways))));
      Routers.followServices(draft, formerRouter);
    }
    if (moved && oldPort.exists()) {
      Routers.release(draft, formerRouter);
    }
    if (reshaped || !groupRow.getName().equals(oldGroup.row().getName())) {
      Rules.follow(draft, name, acls);
    }
    followPorts(old, group, reshaped || (dhcp && !old.id(Leases.OFF).isEmpty()), draft);
    draft.later(Phase.RULES, () -> Routes.write(wanted, network, draft));
    draft.later(Phase.RULES, () -> Peerings.check(network, peers, old.words(Network.PEERS), draft));
    draft.whole().implyNetwork(name);
    router.ifPresent(
        own -> {
          draft.later(Phase.SNAT, () -> Snat.write(wanted, network, own, draft));
          draft.later(
              Phase.CHECKS,
              () -> {
                if (draft.changed() || draft.rights().follows()) {
                  var stored = Router.read(rows, own.name());
                  stored.checkApart(rows, name + "-gateway", gateways);
                  Routes.check(stored, rows);
                }
              });
        });
  }

  /** The rules of the network protect only the ports in its group. */
  private static void followPorts(
      Stored<LogicalSwitch> old, String group, boolean all, Draft draft) {
    for (var port :
        (all ? draft.rows() : draft.rows().unrecorded())
            .where(LogicalSwitchPort.class, "logical_switch", old.uuid())) {
      if (!port.id(Mark.PORT).isEmpty()
          && (all || !port.row().getPortGroupsList().contains(group))) {
        draft.follow(PortResource.newBuilder().setName(port.id(Mark.PORT)).build());
      }
    }
  }

  /** Gives the switch the services of its router, instead of those of the former one. */
  private static void setServices(
      LogicalSwitch.Builder row, String formerRouter, Optional<RouterPlan> router, Rows rows) {
    var former = rows.first(LoadBalancerGroup.getDefaultInstance(), Mark.ROUTER, formerRouter);
    var own = router.map(RouterPlan::services);
    if (own.filter(row.getLoadBalancerGroupList()::contains).isEmpty()) {
      var others =
          row.getLoadBalancerGroupList().stream()
              .filter(one -> !one.equals(former.uuid()))
              .toList();
      row.clearLoadBalancerGroup().addAllLoadBalancerGroup(others);
      own.ifPresent(row::addLoadBalancerGroup);
    }
  }

  private static void checkPool(List<Range> pool, List<Gateway> gateways) {
    for (var range : pool) {
      if (gateways.stream()
          .map(own -> Range.hosts(own.subnet()))
          .noneMatch(hosts -> hosts.contains(range.first()) && hosts.contains(range.last()))) {
        throw CommandFailure.invalid("pool: " + range + " is outside the network's subnets");
      }
    }
  }

  private static List<Gateway> gateways(
      NetworkResource wanted,
      Stored<LogicalSwitch> old,
      Stored<LogicalRouterPort> port,
      Draft draft) {
    var actual = Gateway.in(port.row().getNetworksList());
    var recorded = Gateway.in(List.of(old.id(Network.SUBNETS).split(" ", -1)));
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
        throw CommandFailure.refused(
            Reason.NOT_FOUND,
            rows.absent(LogicalRouter.class, Mark.ROUTER, name).getMessage()
                + "; a network without \"router\" gets a router with its own name, and in a file \"create_router: true\" creates this one");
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

  /** Writes the router's port in the network. */
  private static void writeGateway(
      Network network,
      Stored<LogicalRouterPort> old,
      String mac,
      RouterPlan router,
      Optional<Leases> leases,
      Draft draft) {
    var name = network.name();
    var gateways = network.gateways();
    var port =
        old.row().toBuilder()
            .setName(name + "-gateway")
            .setLogicalRouter(router.uuid())
            .setMac(mac)
            .putExternalIds(Mark.NETWORK.key(), name)
            .putExternalIds(Mark.ROUTER.key(), router.name());
    if (!Set.copyOf(port.getNetworksList()).equals(Set.copyOf(Addresses.texts(gateways)))) {
      port.clearNetworks().addAllNetworks(Addresses.texts(gateways));
    }
    if (draft.rights().exact() && !port.getEnabled()) {
      port.clearEnabled();
    }
    if (Gateway.ofVersion(gateways, true).isPresent() && leases.isPresent()) {
      // With SLAAC, VMs would choose addresses that port security drops.
      port.putIpv6RaConfigs("address_mode", "dhcpv6_stateful")
          .putIpv6RaConfigs("send_periodic", "true")
          .putIpv6RaConfigs("mtu", "" + leases.get().mtu());
    } else {
      port.clearIpv6RaConfigs();
    }
    draft.save(old, port);
    var link = link(name, network.uuid(), draft.rows());
    draft.save(link, Routers.link(link, name + "-router", network.uuid(), port.getName(), draft));
  }

  /** Disconnects a network that had a router. */
  private static void removeGateway(String name, String uuid, Draft draft) {
    var rows = draft.rows();
    Optional.of(link(name, uuid, rows)).filter(Stored::exists).ifPresent(draft::delete);
    Snat.translations(name, rows).forEach(draft::delete);
    rows.marked(LogicalRouterPort.class, Mark.NETWORK, name).forEach(draft::delete);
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
      Attachment.stored(own.uuid(), rows).forEach(draft::delete);
      draft.later(
          Phase.LEFTOVERS,
          () -> {
            var ports =
                rows.where(LogicalSwitchPort.class, "logical_switch", own.uuid()).stream()
                    .filter(port -> !Implied.has(port.row()))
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
    Peerings.refuseNaming(name, draft);
    Routes.stored(name, rows).forEach(draft::delete);
    DnsNames.stored(name, rows).forEach(draft::delete);
    draft.whole().implyNetwork(name);
    rows.marked(DhcpOptions.class, Mark.NETWORK, name).forEach(draft::delete);
    for (var group : rows.marked(PortGroup.class, Mark.NETWORK, name)) {
      LostAcls.checkGroup(draft, "network " + name, group.uuid());
      draft.delete(group);
    }
    Snat.translations(name, rows).forEach(draft::delete);
    for (var gateway : rows.marked(LogicalRouterPort.class, Mark.NETWORK, name)) {
      draft.delete(gateway);
      Routers.release(draft, gateway.id(Mark.ROUTER));
    }
  }
}
