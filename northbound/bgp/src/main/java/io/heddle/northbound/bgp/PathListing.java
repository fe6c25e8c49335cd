package io.heddle.northbound.bgp;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.net.Community;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.BgpPath;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Describes the first routes that overlap with a network. */
final class PathListing {
  private static final Comparator<Destination> ORDER =
      Comparator.comparing(Destination::vrf)
          .thenComparing(to -> to.key().family())
          .thenComparing(
              to -> to.key().subnet(), Comparators.emptiesFirst(Comparator.<Prefix>naturalOrder()))
          .thenComparing(to -> to.key().toString());

  private final Snapshot snapshot;
  private final Optional<Prefix> network;
  private final int limit;
  private final Supplier<EvpnImport> evpn;

  PathListing(Snapshot snapshot, Optional<Prefix> network, int limit) {
    this.snapshot = snapshot;
    this.network = network;
    this.limit = limit;
    this.evpn = Suppliers.memoize(() -> EvpnImport.of(snapshot));
  }

  BgpPaths of(Announcements announcements) {
    var peers =
        snapshot.rows(BgpPeer.class).values().stream()
            .map(row -> PeerProfile.of(row.as(BgpPeer.class)))
            .toList();
    return list(
        announcements.destinations(),
        to ->
            announcements.of(to).stream()
                .distinct()
                .map(
                    one ->
                        path(to, one.nlri(), one.attributes())
                            .setSource(one.source())
                            .addAllPeers(
                                peers.stream()
                                    .filter(peer -> gets(peer, to))
                                    .map(PeerProfile::name)
                                    .sorted()
                                    .toList())));
  }

  BgpPaths of(ReceivedRoutes received) {
    var routers =
        snapshot.rows(LearnedNextHops.class).values().stream()
            .map(row -> UUID.fromString(row.as(LearnedNextHops.class).getLogicalRouter()))
            .distinct()
            .flatMap(uuid -> snapshot.row(LogicalRouter.class, uuid).stream())
            .sorted(Comparator.comparing(Row::name))
            .toList();
    return list(
        received.destinations(), to -> received.of(to).stream().map(one -> path(to, one, routers)));
  }

  private BgpPaths list(
      Set<Destination> all, Function<Destination, Stream<BgpPath.Builder>> paths) {
    var wanted = all.stream().filter(this::overlaps).toList();
    var first = wanted.stream().collect(Comparators.least(limit, ORDER));
    var answer = BgpPaths.newBuilder().setDestinations(wanted.size()).setListed(first.size());
    var bestFirst =
        Comparator.<BgpPath.Builder>comparingLong(path -> Integer.toUnsignedLong(path.getMetric()))
            .thenComparing(BgpPath.Builder::getNextHop);
    first.forEach(to -> paths.apply(to).sorted(bestFirst).forEach(answer::addPaths));
    return answer.build();
  }

  private boolean overlaps(Destination to) {
    return network.isEmpty()
        || to.key()
            .subject()
            .filter(own -> own.contains(network.get()) || network.get().contains(own))
            .isPresent();
  }

  private static boolean gets(PeerProfile peer, Destination to) {
    return peer.enabled()
        && peer.transport().vrf().equals(to.vrf())
        && peer.transport().families().contains(to.key().family())
        && to.key().subnet().map(peer.export().filter()::passes).orElse(true);
  }

  private BgpPath.Builder path(Destination to, ReceivedRoutes.Received route, List<Row> routers) {
    var path = path(to, route.nlri(), route.path().attributes());
    snapshot.row(BgpPeer.class, route.peer()).ifPresent(peer -> path.addPeers(peer.name()));
    route.path().asPath().forEach(as -> path.addAsPath(as.intValue()));
    if (route.path().localPreference().isPresent()
        || route.path().has(Community.GRACEFUL_SHUTDOWN)) {
      path.setLocalPreference((int) route.path().preference());
    }
    routers.stream()
        .filter(router -> uses(router, to, path.getNextHop()))
        .map(Row::name)
        .forEach(path::addRouters);
    if (to.key() instanceof EvpnNlri && to.vrf().isEmpty()) {
      evpn.get().of(route).stream()
          .filter(imported -> imported.network().isEmpty())
          .flatMap(
              imported ->
                  snapshot
                      .row(LogicalSwitch.class, UUID.fromString(imported.row().getLogicalSwitch()))
                      .stream())
          .map(Row::name)
          .sorted()
          .forEach(path::addSwitches);
    }
    return path;
  }

  private boolean uses(Row router, Destination to, String nextHop) {
    var vrf = RoutingOptions.of(router.as(LogicalRouter.class)).map(RoutingOptions::vrf);
    var key = router.uuid() + "," + to.key().subject().map(Prefix::toString).orElse("");
    return (vrf.equals(Optional.of(to.vrf())) || to.key() instanceof EvpnNlri)
        && snapshot
            .values(LearnedRoute.class, "logical_router,ip_prefix", key)
            .flatMap(
                row ->
                    snapshot
                        .get(LearnedNextHops.class, UUID.fromString(row.getNexthops()))
                        .stream())
            .anyMatch(hops -> hops.containsPorts(nextHop));
  }

  private static BgpPath.Builder path(Destination to, Nlri nlri, Attributes attributes) {
    return BgpPath.newBuilder()
        .setVrf(to.vrf())
        .setDestination(nlri.toString())
        .setNextHop(attributes.nextHop().toString())
        .setMetric((int) attributes.metric())
        .addAllCommunities(attributes.communities().stream().map(Community::toString).toList())
        .addAllCommunities(EvpnCommunities.texts(attributes).toList());
  }
}
