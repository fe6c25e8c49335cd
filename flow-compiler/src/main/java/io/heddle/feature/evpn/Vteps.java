package io.heddle.feature.evpn;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.Field;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.bgp.EvpnSwitch;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.v1.EvpnRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** What the routes of EVPN say about the other tunnel endpoints (VTEPs) of each switch. */
final class Vteps {
  private Vteps() {}

  /** A VTEP in the network of a switch. */
  record Vtep(UUID logicalSwitch, Address address) {}

  /**
   * One row. Of several for an address, the first in this order is right (RFC 7432 section 15.1).
   *
   * @param mac empty for flooded frames
   */
  record Route(
      UUID row,
      Vtep vtep,
      int vni,
      Optional<Long> mac,
      Optional<Address> ip,
      long sequence,
      boolean sticky,
      boolean lastResort,
      Dialect dialect)
      implements Comparable<Route> {
    private static final Comparator<Route> ORDER =
        Comparator.<Route, Boolean>comparing(route -> !route.sticky)
            .thenComparingLong(route -> -route.sequence)
            .thenComparing(Route::lastResort)
            .thenComparing(route -> route.vtep.address().high(), Long::compareUnsigned)
            .thenComparing(route -> route.vtep.address().low(), Long::compareUnsigned)
            .thenComparing(Route::row);

    /** The actions that send a frame to the VTEP. */
    List<Action> send() {
      var actions = new ArrayList<>(AddressActions.tunnelDestination(vtep.address()));
      actions.add(Action.load(Field.TUNNEL_ID, vni));
      actions.add(Action.output(EvpnHost.OFPORT));
      return actions;
    }

    @Override
    public int compareTo(Route other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * What VTEPs expect of routes, as their own routes show. Junos and others take only routes with
   * the VNI as Ethernet tag, and derive other route targets than FRR.
   */
  record Dialect(boolean tagged, List<Long> targets) {
    /** The Ethernet tags, for each of which a route is announced. */
    List<Long> tags(int vni) {
      return tagged && vni != 0 ? List.of(0L, (long) vni) : List.of(0L);
    }
  }

  /** The dialect that serves all VTEPs of a switch. */
  record DialectOf(UUID logicalSwitch) implements Query<Dialect> {
    @Override
    public Dialect answer(Reads network) {
      var all = network.related(FLOODED, logicalSwitch).stream().map(Route::dialect).toList();
      return new Dialect(
          all.stream().anyMatch(Dialect::tagged),
          all.stream()
              .flatMap(one -> one.targets().stream())
              .distinct()
              .sorted()
              .limit(EvpnSwitch.MOST_TARGETS)
              .toList());
    }
  }

  private record RouteOf(UUID uuid) implements Query<Route> {
    @Override
    public Route answer(Reads network) {
      var row = network.get(EvpnRoute.class, uuid).orElseThrow();
      return new Route(
          uuid,
          new Vtep(UUID.fromString(row.getLogicalSwitch()), ip(row.getVtep()).orElseThrow()),
          row.getVni(),
          AddressText.mac(row.getMac()).map(mac -> mac.low()),
          ip(row.getIp()),
          Integer.toUnsignedLong(row.getSequence()),
          row.getSticky(),
          row.getLastResort(),
          new Dialect(
              row.getTagged(), EvpnCommunities.target(row.getDerivedTarget()).stream().toList()));
    }

    private static Optional<Address> ip(String text) {
      return AddressText.address(text);
    }
  }

  private static final Facts<UUID, Route> ROUTES =
      new Facts<>(Domain.rows(EvpnRoute.class), RouteOf::new);

  /** The routes of each VTEP that has any. */
  static final Relation<Vtep, Route> KNOWN =
      by("ROUTES_OF_VTEP", route -> Optional.of(route.vtep()));

  /** The VTEPs that want the floods of a switch. */
  static final Relation<UUID, Route> FLOODED =
      by(
          "FLOODED_VTEPS",
          route -> Optional.of(route.vtep().logicalSwitch()).filter(any -> route.mac().isEmpty()));

  static final Relation<Mac, Route> WITH_MAC =
      by(
          "VTEPS_WITH_MAC",
          route -> route.mac().map(mac -> new Mac(route.vtep().logicalSwitch(), mac)));

  static final Relation<Addressing.SwitchAddress, Route> WITH_IP =
      by(
          "VTEPS_WITH_IP",
          route ->
              route
                  .ip()
                  .filter(ip -> route.mac().isPresent())
                  .map(ip -> new Addressing.SwitchAddress(route.vtep().logicalSwitch(), ip)));

  static final List<Relation<?, ?>> RELATIONS = List.of(KNOWN, FLOODED, WITH_MAC, WITH_IP);

  private static <K> Relation<K, Route> by(String name, Function<Route, Optional<K>> key) {
    Function<Route, Collection<Pair<K, Route>>> pairs =
        route -> key.apply(route).map(found -> new Pair<>(found, route)).stream().toList();
    return Relation.inOrder(new Relation<K, Route>(name, ROUTES, pairs));
  }
}
