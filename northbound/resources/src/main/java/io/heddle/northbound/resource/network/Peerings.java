package io.heddle.northbound.resource.network;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Connects networks behind different routers. Two routers share one link without addresses. Each
 * has a route to the subnets of the peers, and policies that admit only the peered networks to it.
 * So neither its other networks nor its uplink reach a peer.
 */
public final class Peerings {
  private static final String PURPOSE = "peering";

  /** The key of a link's external_ids with the router at its other end. */
  private static final String FAR_ROUTER = "heddle-far-router";

  /** The policies of other clients come first. */
  private static final int DROP_PRIORITY = 1;

  private final Draft draft;
  private final Rows rows;

  /** The peers of each network, whichever of the two names the other. */
  private final SetMultimap<String, String> peers = TreeMultimap.create();

  public Peerings(Draft draft) {
    this.draft = draft;
    this.rows = draft.rows();
    for (var network : rows.withKey(LogicalSwitch.class, Network.PEERS)) {
      for (var peer : network.words(Network.PEERS)) {
        peers.put(network.id(Mark.NETWORK), peer);
        peers.put(peer, network.id(Mark.NETWORK));
      }
    }
  }

  /** Checks the peers that a network names. */
  static void check(Network network, List<String> peers, List<String> former, Draft draft) {
    for (var peer : peers) {
      network.neededRouter();
      Network.read(draft.rows(), peer).neededRouter();
      if (peer.equals(network.name())) {
        throw CommandFailure.invalid("peers: a network cannot be its own peer");
      }
    }
    if (!peers.isEmpty()) {
      Consent.checkSwitches(
          Mark.NETWORK, () -> peers.stream().filter(peer -> !former.contains(peer)), draft);
    }
  }

  /** The next network with this name would become the peer. */
  static void refuseNaming(String name, Draft draft) {
    draft.later(
        Phase.CHECKS,
        () -> {
          var naming =
              draft.rows().withKey(LogicalSwitch.class, Network.PEERS).stream()
                  .filter(other -> other.words(Network.PEERS).contains(name));
          Dependents.refuse(
              "networks peer with network " + name,
              naming.map(other -> other.id(Mark.NETWORK)),
              "remove it from their peers first");
        });
  }

  /** Writes the rows of all routers that a change of these networks can concern. */
  public void write(Collection<String> networks) {
    var own = new TreeSet<String>();
    networks.forEach(
        name ->
            own.addAll(List.of(Network.router(draft.base(), name), Network.router(rows, name))));
    var concerned = new TreeSet<String>();
    for (var router : own) {
      var uuid = draft.base().first(LogicalRouter.getDefaultInstance(), Mark.ROUTER, router).uuid();
      links(uuid, draft.base())
          .forEach(link -> concerned.addAll(List.of(router, link.id(FAR_ROUTER))));
    }
    for (var name : networks) {
      peers
          .get(name)
          .forEach(
              peer ->
                  concerned.addAll(
                      List.of(Network.router(rows, name), Network.router(rows, peer))));
    }
    concerned.stream()
        .filter(name -> !rows.marked(LogicalRouter.class, Mark.ROUTER, name).isEmpty())
        .forEach(name -> draft.later(Phase.IMPLIED, () -> write(Router.read(rows, name))));
  }

  private static List<Stored<LogicalRouterPort>> links(String router, Rows rows) {
    return Implied.among(rows.where(LogicalRouterPort.class, "logical_router", router), PURPOSE);
  }

  private void write(Router router) {
    var links = new LinkedHashSet<LogicalRouterPort>();
    var routes = new LinkedHashSet<StaticRoute>();
    var policies = new LinkedHashSet<LogicalRouterPolicy>();
    var reached = new HashMap<Prefix, String>();
    for (var name : router.networks().toList()) {
      for (var peer : peers.get(name)) {
        var far = Network.router(rows, peer);
        if (far.isEmpty() || far.equals(router.name())) {
          continue;
        }
        links.add(link(router, far));
        for (var gateway : Network.gateways(rows, peer)) {
          if (Gateway.ofVersion(Network.gateways(rows, name), gateway.isIpv6()).isPresent()) {
            checkApart(router, peer, gateway.subnet(), reached);
            routes.add(route(router, far, gateway.subnet()));
            var match = (gateway.isIpv6() ? "ip6" : "ip4") + ".dst == " + gateway.subnet();
            policies.add(policy(router, DROP_PRIORITY, match, "drop"));
            policies.add(
                policy(
                    router,
                    DROP_PRIORITY + 1,
                    "inport == \"" + name + "-gateway\" && " + match,
                    "allow"));
          }
        }
      }
    }
    draft.replaceShared(links(router.uuid(), rows), links, LogicalRouterPort::getName);
    draft.replaceShared(
        Implied.among(rows.where(StaticRoute.class, "logical_router", router.uuid()), PURPOSE),
        routes,
        StaticRoute::getIpPrefix);
    draft.replaceShared(
        Implied.among(
            rows.where(LogicalRouterPolicy.class, "logical_router", router.uuid()), PURPOSE),
        policies,
        LogicalRouterPolicy::getMatch);
  }

  /**
   * @param reached the subnets of the router's other peers; gets this one
   */
  private void checkApart(Router router, String peer, Prefix subnet, Map<Prefix, String> reached) {
    var rivals = new ArrayList<String>();
    router.ports().stream()
        .flatMap(port -> Addresses.subnets(port.getNetworksList()))
        .filter(subnet::overlaps)
        .forEach(own -> rivals.add("its subnet " + own));
    Addresses.subnets(
            Routes.ofRouter(router.uuid(), rows).stream()
                .map(route -> route.row().getIpPrefix())
                .toList())
        .filter(subnet::contains)
        .forEach(to -> rivals.add("its route to " + to));
    reached.forEach(
        (other, name) -> {
          if (!name.equals(peer) && other.overlaps(subnet)) {
            rivals.add(other + " of its peer " + name);
          }
        });
    Dependents.refuse(
        Reason.OTHER,
        "router %s cannot reach %s of network %s, which overlaps"
            .formatted(router.name(), subnet, peer),
        rivals.stream(),
        "change a subnet, or end the peering");
    reached.put(subnet, peer);
  }

  /** No name of a resource has a colon. */
  private static String linkName(String near, String far) {
    return "peer:" + near + ":" + far;
  }

  private static LogicalRouterPort link(Router router, String far) {
    var name = linkName(router.name(), far);
    return LogicalRouterPort.newBuilder()
        .setName(name)
        .setLogicalRouter(router.uuid())
        .setMac(Addresses.mac(name))
        .setPeer(linkName(far, router.name()))
        .putExternalIds(Implied.KEY, PURPOSE)
        .putExternalIds(FAR_ROUTER, far)
        .build();
  }

  private static StaticRoute route(Router router, String far, Prefix subnet) {
    var farMac = AddressText.mac(Addresses.mac(linkName(far, router.name()))).orElseThrow();
    return StaticRoute.newBuilder()
        .setLogicalRouter(router.uuid())
        .setIpPrefix(subnet.toString())
        .setNexthop(Address.linkLocal(farMac.low()).toString())
        .setOutputPort(linkName(router.name(), far))
        .putOptions("dynamic-routing-advertise", "false")
        .putExternalIds(Implied.KEY, PURPOSE)
        .build();
  }

  private static LogicalRouterPolicy policy(
      Router router, int priority, String match, String action) {
    return LogicalRouterPolicy.newBuilder()
        .setLogicalRouter(router.uuid())
        .setPriority(priority)
        .setMatch(match)
        .setAction(action)
        .putExternalIds(Implied.KEY, PURPOSE)
        .build();
  }
}
