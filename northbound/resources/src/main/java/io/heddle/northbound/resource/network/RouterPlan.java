package io.heddle.northbound.resource.network;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.northbound.resource.topology.Uplink;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Writes the rows of one router, once for all its networks in a change. */
public final class RouterPlan {
  private final String name;
  private final List<NetworkResource> members = new ArrayList<>();
  private String uuid = "";
  private String services = "";
  private boolean connected;
  private Stored<LogicalRouterPort> outside =
      new Stored<>("", LogicalRouterPort.getDefaultInstance());

  /** The request that has given the router its first uplink. */
  private Optional<NetworkResource> connector = Optional.empty();

  RouterPlan(String name) {
    this.name = name;
  }

  String name() {
    return name;
  }

  public String uuid() {
    return uuid;
  }

  /** The UUID of the LoadBalancerGroup that the router and its switches share. */
  String services() {
    return services;
  }

  /** Its port in the uplink, from {@link Phase#SNAT} on. */
  public Stored<LogicalRouterPort> outside() {
    return outside;
  }

  Optional<NetworkResource> connector() {
    return connector;
  }

  void add(NetworkResource wanted, Draft draft) {
    if (members.isEmpty()) {
      write(draft);
    }
    members.add(wanted);
    draft.later(
        Phase.ROUTERS,
        () -> {
          if (!connected
              && (!wanted.getUplink().isEmpty()
                  || members.stream().allMatch(other -> other.getUplink().isEmpty()))) {
            connected = true;
            connect(wanted, draft);
          }
        });
  }

  private void write(Draft draft) {
    var rows = draft.rows();
    var group = rows.first(LoadBalancerGroup.getDefaultInstance(), Mark.ROUTER, name);
    services =
        draft.saveShared(
            group,
            group.row().toBuilder()
                .setName(name + "-services")
                .putExternalIds(Mark.ROUTER.key(), name));
    var old = rows.first(LogicalRouter.getDefaultInstance(), Mark.ROUTER, name);
    var router = old.row().toBuilder().setName(name).putExternalIds(Mark.ROUTER.key(), name);
    if (!router.getLoadBalancerGroupList().contains(services)) {
      router.addLoadBalancerGroup(services);
    }
    if (draft.rights().exact() && !router.getEnabled()) {
      router.clearEnabled();
    }
    uuid = draft.saveShared(old, router);
  }

  private void connect(NetworkResource wanted, Draft draft) {
    var rows = draft.rows();
    var ports = rows.where(LogicalRouterPort.class, "logical_router", uuid);
    var old = Router.outside(ports);
    var others =
        ports.stream()
            .flatMap(port -> Fields.given(port.id(Mark.NETWORK)).stream())
            .filter(network -> !draft.whole().writes("network " + network))
            .toList();
    var former = old.id(Mark.UPLINK);
    boolean unwanted =
        draft.rights().exact()
            || members.stream().allMatch(member -> member.getOutsideList().equals(List.of("")));
    var uplink =
        Fields.given(wanted.getUplink()).orElse(unwanted && others.isEmpty() ? "" : former);
    if (!uplink.equals(former)) {
      checkChange(wanted, former, others, draft);
      connector = Optional.of(wanted).filter(any -> former.isEmpty());
      disconnect(draft, name, old, uplink.isEmpty());
    }
    if (!uplink.isEmpty()) {
      outside = plug(Uplink.read(rows, uplink), uplink.equals(former) ? old : outside, draft);
    }
    if (!uplink.equals(former)
        || !outside.row().getNetworksList().equals(old.row().getNetworksList())) {
      others.forEach(other -> draft.follow(NetworkResource.newBuilder().setName(other).build()));
      Routers.followAddresses(draft, name, uuid);
    }
  }

  /** An uplink affects all networks of the router, also those that the change does not name. */
  private void checkChange(
      NetworkResource wanted, String former, List<String> others, Draft draft) {
    boolean joins = !Network.router(draft.base(), wanted.getName()).equals(name);
    if (!others.isEmpty() && (joins || !former.isEmpty())) {
      throw CommandFailure.refused(
          former.isEmpty()
              ? "router "
                  + name
                  + " has no uplink; heddlectl network connect adds one for all its networks"
              : "router %s has the uplink %s already, also for network %s"
                  .formatted(name, former, others.get(0)));
    }
    if (!former.isEmpty() && !joins && !draft.rights().rebuilds()) {
      throw CommandFailure.refused(
          "network %s has the uplink %s already; only the file of its owner can change that"
              .formatted(wanted.getName(), former));
    }
    for (var other : others) {
      var owner =
          draft.rows().first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, other).owner();
      draft
          .whole()
          .checkOwner("network " + other + " of the same router", owner, draft.rights().owner());
    }
  }

  /**
   * Deletes a router's port in the uplink.
   *
   * @param routes whether the default routes through it go too
   */
  static void disconnect(
      Draft draft, String router, Stored<LogicalRouterPort> port, boolean routes) {
    if (port.exists()) {
      draft.delete(port);
      if (routes) {
        defaultRoutes(draft.rows(), port.row().getLogicalRouter()).stream()
            .filter(route -> ledThrough(route.row(), port.id(Mark.UPLINK), draft.base()))
            .forEach(draft::delete);
      }
      draft.rows().marked(LogicalSwitchPort.class, Mark.ROUTER, router).forEach(draft::delete);
    }
  }

  /**
   * Routes have no mark. Heddle's are those to a next hop that the uplink had before the change.
   */
  public static boolean ledThrough(StaticRoute route, String uplink, Rows base) {
    var hop = AddressText.address(route.getNexthop());
    var former = base.first(LogicalSwitch.getDefaultInstance(), Mark.UPLINK, uplink);
    return Gateway.in(List.of(former.id(Uplink.GATEWAYS).split(" ", -1))).stream()
        .anyMatch(next -> hop.equals(Optional.of(next.address())));
  }

  private static List<Stored<StaticRoute>> defaultRoutes(Rows rows, String router) {
    return rows.where(StaticRoute.class, "logical_router", router).stream()
        .filter(route -> route.row().getIpPrefix().endsWith("/0"))
        .filter(route -> route.row().getRouteTable().isEmpty() && route.id(Mark.NETWORK).isEmpty())
        .filter(route -> !route.row().getPolicy().equals("src-ip"))
        .toList();
  }

  private Stored<LogicalRouterPort> plug(
      Uplink uplink, Stored<LogicalRouterPort> old, Draft draft) {
    var rows = draft.rows();
    var port =
        old.row().toBuilder()
            .setName(name + "-" + uplink.name())
            .setLogicalRouter(uuid)
            .setHaChassisGroup(rows.part(HaChassisGroup.class, Mark.UPLINK, uplink.name()).uuid())
            .putExternalIds(Mark.UPLINK.key(), uplink.name())
            .putExternalIds(Mark.ROUTER.key(), name);
    var networks =
        uplink.gateways().stream()
            .map(next -> new Gateway(address(uplink, next, old, draft), next.subnet()).toString())
            .toList();
    if (!Set.copyOf(networks).equals(Set.copyOf(port.getNetworksList()))) {
      port.clearNetworks().addAllNetworks(networks);
    }
    if (!Addresses.in(old.row().getNetworksList()).contains(Addresses.in(networks).get(0))) {
      // A reused address keeps its MAC address, which machines outside may still remember.
      port.setMac(Addresses.mac(uplink.uuid() + networks.get(0)));
    }
    if (draft.rights().exact() && !port.getEnabled()) {
      port.clearEnabled();
    }
    writeRoutes(uplink, draft);
    var saved = new Stored<>(draft.saveShared(old, port), port.build());
    var linkName = linkName(uplink.name(), name);
    var link =
        Stored.first(
            rows.marked(LogicalSwitchPort.class, Mark.ROUTER, name).stream()
                .filter(one -> one.row().getName().equals(linkName))
                .toList(),
            LogicalSwitchPort.getDefaultInstance());
    draft.saveShared(
        link,
        Routers.link(link, linkName, uplink.uuid(), port.getName(), draft)
            .putOptions("nat-addresses", "router")
            .putExternalIds(Mark.ROUTER.key(), name));
    return saved;
  }

  /** The name of the uplink's port that leads to a router. */
  static String linkName(String uplink, String router) {
    return uplink + "-" + router;
  }

  /** Default routes of other clients stay, beside the one through the uplink or instead of it. */
  private void writeRoutes(Uplink uplink, Draft draft) {
    var routes = defaultRoutes(draft.rows(), uuid);
    var port = Router.outside(draft.base().where(LogicalRouterPort.class, "logical_router", uuid));
    var former = port.exists() ? port.id(Mark.UPLINK) : uplink.name();
    for (boolean ipv6 : List.of(false, true)) {
      var all =
          routes.stream().filter(one -> one.row().getIpPrefix().contains(":") == ipv6).toList();
      var next = Gateway.ofVersion(uplink.gateways(), ipv6).map(Gateway::address);
      var others = new ArrayList<>(all);
      boolean needed =
          next.isPresent()
              && !others.removeIf(one -> AddressText.address(one.row().getNexthop()).equals(next));
      var outdated =
          others.stream().filter(one -> ledThrough(one.row(), former, draft.base())).toList();
      if (!needed) {
        outdated.forEach(draft::delete);
      } else if (all.isEmpty() || !outdated.isEmpty()) {
        var route = Stored.first(outdated, StaticRoute.getDefaultInstance());
        draft.saveShared(
            route,
            route.row().toBuilder()
                .setLogicalRouter(uuid)
                .setIpPrefix(Prefix.containing(next.get(), 0).toString())
                .setNexthop(next.get().toString())
                .clearOutputPort());
        outdated.stream().skip(1).forEach(draft::delete);
      } else {
        draft.note(
            "router %s keeps its default route via %s, and gets none via %s of uplink %s"
                .formatted(name, all.get(0).row().getNexthop(), next.get(), uplink.name()));
      }
    }
  }

  private Address address(Uplink uplink, Gateway next, Stored<LogicalRouterPort> old, Draft draft) {
    var book = uplink.book(draft.rows());
    boolean ipv6 = next.isIpv6();
    var former = Addresses.ofVersion(Addresses.in(old.row().getNetworksList()), ipv6);
    var kept = former.filter(book::fits);
    var asked =
        members.stream()
            .flatMap(member -> Fields.nonEmpty("outside", member.getOutsideList()).stream())
            .map(Addresses::parse)
            .filter(address -> address.isIpv6() == ipv6)
            .findFirst();
    if (asked.isPresent() && !asked.equals(kept)) {
      if (!draft.rights().owner().isEmpty() || (kept.isEmpty() && book.isFree(asked.get(), uuid))) {
        kept.ifPresent(own -> draft.keep("router " + name, "outside", own, asked.get()));
        book.take(asked.get(), uuid, draft);
        return asked.get();
      }
      draft.note("router " + name + " does not get the outside address " + asked.get());
    }
    if (kept.isPresent()) {
      return kept.get();
    }
    former.ifPresent(own -> draft.keep("router " + name, "outside", own, next.subnet()));
    // SNAT rules still have the address of a port that another client has deleted.
    var earlier =
        draft.rows().unrecorded().where(Nat.class, "routers", uuid).stream()
            .filter(nat -> nat.row().getType().equals("snat"))
            .flatMap(nat -> AddressText.address(nat.row().getExternalIp()).stream())
            .filter(own -> own.isIpv6() == ipv6 && book.isFree(own, uuid))
            .filter(own -> !draft.whole().claims().contains(uplink.name(), own))
            .findFirst();
    earlier.ifPresent(own -> book.take(own, uuid, draft));
    return earlier.orElseGet(() -> book.free(ipv6, draft));
  }
}
