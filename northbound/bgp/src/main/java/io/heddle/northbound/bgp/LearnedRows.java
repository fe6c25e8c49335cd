package io.heddle.northbound.bgp;

import com.google.protobuf.Message;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.gateway.WatchedExits;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.Operation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** One transaction that changes learned routes. UUIDs follow from the contents of the rows. */
final class LearnedRows {
  private record Hops(UUID router, boolean ipv6, SortedMap<String, String> ports) {}

  private final Snapshot snapshot;
  private final List<Operation> operations = new ArrayList<>();
  private final Set<UUID> newSets = new HashSet<>();
  private final Map<UUID, Optional<Message>> changedRoutes = new HashMap<>();

  /** Many routes have the same next hops, whose UUID is a hash. */
  private final Map<Hops, Optional<UUID>> sets = new HashMap<>();

  private int routes;
  private boolean refused;

  LearnedRows(Snapshot snapshot) {
    this.snapshot = snapshot;
    this.routes = snapshot.rows(LearnedRoute.class).size();
  }

  List<Operation> operations() {
    return operations;
  }

  /** The rows of routes after the transaction, by UUID; empty for deleted ones. */
  Map<UUID, Optional<Message>> changedRoutes() {
    return changedRoutes;
  }

  /** Whether a route was left out because of a limit. */
  boolean hasRefused() {
    return refused;
  }

  /**
   * Makes the row of a route have these next hops, or deletes it if there are none.
   *
   * @param limit the number of rows that may exist
   * @return whether the route has a row afterwards
   */
  boolean set(UUID router, Prefix subnet, SortedMap<String, String> hops, int limit) {
    var prefix = subnet.toString();
    var row = row(router, subnet);
    boolean full = !hops.isEmpty() && row.isEmpty() && routes >= limit;
    refused |= full;
    var set =
        hops.isEmpty() || full
            ? Optional.<UUID>empty()
            : sets.computeIfAbsent(new Hops(router, subnet.network().isIpv6(), hops), this::set);
    if (set.isEmpty()) {
      row.ifPresent(uuid -> operations.add(Edit.delete(LearnedRoute.class, uuid)));
      row.ifPresent(uuid -> changedRoutes.put(uuid, Optional.empty()));
      return false;
    }
    var wanted =
        LearnedRoute.newBuilder()
            .setLogicalRouter(router.toString())
            .setIpPrefix(prefix)
            .setNexthops(set.get().toString())
            .build();
    if (!row.flatMap(uuid -> snapshot.get(LearnedRoute.class, uuid)).equals(Optional.of(wanted))) {
      var uuid = row.orElseGet(() -> uuid(router + " " + prefix));
      operations.add(Edit.put(uuid, wanted));
      changedRoutes.put(uuid, Optional.of(wanted));
      routes += row.isEmpty() ? 1 : 0;
    }
    return true;
  }

  /** The stored row of a route. */
  Optional<UUID> row(UUID router, Prefix subnet) {
    return snapshot
        .index(LearnedRoute.class, "logical_router,ip_prefix", router + "," + subnet)
        .stream()
        .findFirst();
  }

  /** Deletes some next hops that no route has. */
  void deleteUnused() {
    var unused = new HashSet<>(snapshot.rows(LearnedNextHops.class).keySet());
    snapshot
        .rows(LearnedNextHops.class)
        .forEach(
            (uuid, row) -> {
              if (!snapshot.index(LearnedRoute.class, "nexthops", uuid.toString()).isEmpty()) {
                withSingles(row.as(LearnedNextHops.class))
                    .forEach(used -> unused.remove(uuid(used)));
                unused.remove(uuid);
              }
            });
    unused.stream()
        .filter(uuid -> !isWatchedSingle(snapshot.get(LearnedNextHops.class, uuid).orElseThrow()))
        .limit(BgpLimits.ROUTES_AT_ONCE)
        .forEach(uuid -> operations.add(Edit.delete(LearnedNextHops.class, uuid)));
  }

  /**
   * Hosts do not install a change at the same moment, and a gateway drops packets with a key that
   * it lacks. So the row of a watched IPv6 neighbour stays while routes avoid it.
   */
  private boolean isWatchedSingle(LearnedNextHops row) {
    var router = UUID.fromString(row.getLogicalRouter());
    return row.getPortsCount() == 1
        && row.getPortsMap().keySet().stream()
            .flatMap(text -> AddressText.address(text).stream())
            .anyMatch(
                ip ->
                    ip.isIpv6() && WatchedExits.portsByNeighbour(router, snapshot).containsKey(ip));
  }

  /** Returns the row of these next hops; empty if the router has too many. */
  private Optional<UUID> set(Hops hops) {
    var router = hops.router();
    var row =
        LearnedNextHops.newBuilder()
            .setLogicalRouter(router.toString())
            .setIpv6(hops.ipv6())
            .putAllPorts(hops.ports())
            .build();
    var uuid = uuid(row);
    if (isMissing(uuid)) {
      int existing =
          snapshot.index(LearnedNextHops.class, "logical_router", router.toString()).size();
      if (existing + newSets.size() >= BgpLimits.NEXT_HOP_SETS) {
        refused = true;
        return Optional.empty();
      }
      for (var one : withSingles(row)) {
        if (isMissing(uuid(one))) {
          newSets.add(uuid(one));
          operations.add(Edit.put(uuid(one), one));
        }
      }
    }
    return Optional.of(uuid);
  }

  private boolean isMissing(UUID set) {
    return !newSets.contains(set) && snapshot.row(LearnedNextHops.class, set).isEmpty();
  }

  /** Tunnels name an IPv6 next hop by the key of a row that has only this one. */
  private static List<LearnedNextHops> withSingles(LearnedNextHops row) {
    var all = new ArrayList<>(List.of(row));
    row.getPortsMap()
        .forEach(
            (address, port) -> {
              if (address.contains(":")) {
                all.add(row.toBuilder().clearPorts().putPorts(address, port).build());
              }
            });
    return all;
  }

  private static UUID uuid(LearnedNextHops row) {
    return uuid(
        row.getLogicalRouter() + " " + row.getIpv6() + " " + new TreeMap<>(row.getPortsMap()));
  }

  private static UUID uuid(String contents) {
    return UUID.nameUUIDFromBytes(("learned " + contents).getBytes(StandardCharsets.UTF_8));
  }
}
