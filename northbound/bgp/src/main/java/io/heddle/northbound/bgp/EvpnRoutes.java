package io.heddle.northbound.bgp;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.Table;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.net.Prefix;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.bgp.EvpnImport.Imported;
import io.heddle.northbound.bgp.LearningRouter.Offer;
import io.heddle.northbound.bgp.ReceivedRoutes.Received;
import io.heddle.northbound.bgp.wire.Path;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of the {@link RouteLearner} for EVPN. It turns received routes into {@code EvpnRoute}
 * rows, and into networks that it offers to routers. Only {@link #changed}, {@link #committed} and
 * {@link #hasNews} may be called by other threads than the learner's.
 */
final class EvpnRoutes {
  /** A network at a router's port. */
  record Target(String routerPort, Prefix network) {}

  private record Meaning(Imported imported, UUID peer, Path path) {
    Stream<Target> targets() {
      return imported.network().stream()
          .flatMap(
              network -> imported.routerPorts().stream().map(port -> new Target(port, network)));
    }
  }

  private static final Comparator<EvpnRoute> NEWEST =
      Comparator.comparing(EvpnRoute::getSticky)
          .thenComparingLong(row -> Integer.toUnsignedLong(row.getSequence()))
          .thenComparing(row -> !row.getLastResort())
          .thenComparingInt(EvpnRoute::getVni)
          .thenComparing(EvpnRoute::getTagged)
          .thenComparing(EvpnRoute::getDerivedTarget);

  private final ReceivedRoutes received;
  private final int limit;

  // What other threads have noticed.
  private final Queue<Destination> changed = new ConcurrentLinkedQueue<>();
  private final Queue<UUID> written = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean reconfigured = new AtomicBoolean();

  /** Whether a switch has had a VNI. Until then, other rows do not matter. */
  private volatile boolean used;

  /** Whether the peers had sent all their routes when these were last taken in. */
  private boolean complete;

  private Optional<EvpnImport> rules = Optional.empty();
  private final Map<Destination, List<Meaning>> meanings = new HashMap<>();

  /** The versions of each row that routes ask for. Thousands of networks share that of a VTEP. */
  private final Map<UUID, Multiset<EvpnRoute>> wanted = new HashMap<>();

  private final Map<String, ListMultimap<Prefix, Offer>> offers = new HashMap<>();

  /** The routes that each switch ignores although they have its VNI, each with a description. */
  private final Table<Destination, UUID, String> mismatched = HashBasedTable.create();

  /** The problems about these; empty after a change. */
  private Optional<List<Problem>> mismatches = Optional.empty();

  private final Set<UUID> unchecked = new LinkedHashSet<>();
  private final Set<UUID> withoutRoom = new LinkedHashSet<>();

  /**
   * @param limit the number of rows that may exist
   */
  EvpnRoutes(ReceivedRoutes received, int limit) {
    this.received = received;
    this.limit = limit;
  }

  void changed(Set<Destination> destinations) {
    destinations.stream().filter(EvpnRoutes::isUsed).forEach(changed::add);
  }

  void committed(Change change) {
    if (change.kind().type() == EvpnRoute.class) {
      written.add(change.uuid());
    } else if (EvpnImport.changesSwitches(change) || (used && EvpnImport.changesEnds(change))) {
      used = true;
      reconfigured.set(true);
    }
  }

  /** Whether other threads have noticed changes. */
  boolean hasNews() {
    return !changed.isEmpty() || !written.isEmpty() || reconfigured.get();
  }

  boolean isBusy() {
    return hasNews() || !unchecked.isEmpty();
  }

  List<Problem> problems(Snapshot snapshot) {
    if (mismatches.isEmpty()) {
      mismatches =
          Optional.of(
              mismatched.columnKeySet().stream()
                  .flatMap(uuid -> snapshot.row(LogicalSwitch.class, uuid).stream())
                  .map(this::mismatch)
                  .toList());
    }
    return Stream.concat(mismatches.get().stream(), problems().stream()).toList();
  }

  private Problem mismatch(Row logicalSwitch) {
    return new Problem(
        "LogicalSwitch",
        logicalSwitch.name(),
        "ignores routes with its VNI, such as %s; add their target to other_config:evpn-route-targets, and let the VTEP use VXLAN with the Ethernet tag 0 or the VNI"
            .formatted(Collections.min(mismatched.column(logicalSwitch.uuid()).values())),
        Impact.NOTICE,
        Optional.of(logicalSwitch.uuid()));
  }

  /** The problems about limits. */
  List<Problem> problems() {
    var fault =
        "some routes of EVPN are not used: all switches together may have %d; remove VNIs that are not in use, or let the peers send fewer routes"
            .formatted(limit);
    return withoutRoom.isEmpty() ? List.of() : List.of(new Problem("EvpnRoute", "all", fault));
  }

  /** Drops all knowledge, so that the next {@link #follow} compares everything. */
  void forget() {
    rules = Optional.empty();
    reconfigured.set(false);
    Stream.of(changed, written, unchecked, withoutRoom).forEach(Collection::clear);
    Stream.of(meanings, wanted, offers).forEach(Map::clear);
    mismatched.clear();
    mismatches = Optional.empty();
  }

  /** Takes in what has changed, and returns the networks whose offers may differ now. */
  Set<Target> follow(Store store) {
    complete = received.isComplete();
    var targets = new HashSet<Target>();
    // Taken before the snapshot, which then has the hosts whose routes have returned.
    var destinations = new HashSet<Destination>();
    Stream.generate(changed::poll).takeWhile(Objects::nonNull).forEach(destinations::add);
    Stream.generate(written::poll).takeWhile(Objects::nonNull).forEach(unchecked::add);
    if (reconfigured.getAndSet(false) || rules.isEmpty()) {
      var snapshot = store.snapshot();
      var now = EvpnImport.of(snapshot);
      if (!used && now.hasSwitches()) {
        // Changes since the snapshot have gone unnoticed.
        used = true;
        reconfigured.set(true);
      }
      if (rules.filter(now::hasSwitchesOf).isEmpty()) {
        received.destinations().stream().filter(EvpnRoutes::isUsed).forEach(destinations::add);
        unchecked.addAll(snapshot.rows(EvpnRoute.class).keySet());
      }
      rules = Optional.of(now);
    }
    destinations.forEach(destination -> follow(destination, targets));
    complete &= received.isComplete();
    return targets;
  }

  /** Whether a network that is not offered is known not to exist. */
  boolean isComplete() {
    return complete;
  }

  /** The networks that are offered to a router. */
  Stream<Prefix> networks(LearningRouter router) {
    return router.ports().stream().flatMap(port -> offers(port).keySet().stream());
  }

  Stream<Offer> offers(LearningRouter router, Prefix network) {
    return router.ports().stream().flatMap(port -> offers(port).get(network).stream());
  }

  /** Returns the next changes of rows. */
  List<Operation> edits(Snapshot snapshot) {
    var edits = new ArrayList<Operation>();
    int room = limit - snapshot.rows(EvpnRoute.class).size();
    withoutRoom.stream().limit(Math.max(0, room)).forEach(unchecked::add);
    for (var rows = unchecked.iterator();
        rows.hasNext() && edits.size() < BgpLimits.ROUTES_AT_ONCE; ) {
      var uuid = rows.next();
      rows.remove();
      withoutRoom.remove(uuid);
      var stored = snapshot.get(EvpnRoute.class, uuid);
      var row =
          Optional.ofNullable(wanted.get(uuid))
              .map(versions -> Collections.max(versions.elementSet(), NEWEST))
              .filter(
                  one ->
                      snapshot
                          .row(LogicalSwitch.class, UUID.fromString(one.getLogicalSwitch()))
                          .isPresent());
      if (row.isEmpty()) {
        stored
            .filter(any -> complete)
            .ifPresent(any -> edits.add(Edit.delete(EvpnRoute.class, uuid)));
      } else if (stored.isEmpty() && room <= 0) {
        withoutRoom.add(uuid);
      } else if (!stored.equals(row)) {
        room -= stored.isEmpty() ? 1 : 0;
        edits.add(Edit.put(uuid, row.get()));
      }
    }
    return edits;
  }

  private static boolean isUsed(Destination destination) {
    return destination.key() instanceof EvpnNlri && destination.vrf().isEmpty();
  }

  private ListMultimap<Prefix, Offer> offers(String routerPort) {
    return offers.getOrDefault(routerPort, ImmutableListMultimap.of());
  }

  private void follow(Destination destination, Set<Target> targets) {
    var now = new ArrayList<Meaning>(1);
    if (mismatched.rowMap().remove(destination) != null) {
      mismatches = Optional.empty();
    }
    for (Received route : ReceivedRoutes.best(received.of(destination))) {
      rules
          .orElseThrow()
          .of(route)
          .forEach(one -> now.add(new Meaning(one, route.peer(), route.path())));
      rules
          .get()
          .mismatched(route)
          .ifPresent(
              uuid -> {
                var marks =
                    EvpnCommunities.texts(route.path().attributes())
                        .collect(Collectors.joining(" "));
                mismatched.put(destination, uuid, route.nlri() + " with " + marks);
                mismatches = Optional.empty();
              });
    }
    var before = meanings.getOrDefault(destination, List.of());
    if (before.equals(now)) {
      return;
    }
    meanings.compute(destination, (same, old) -> now.isEmpty() ? null : now);
    before.forEach(meaning -> count(meaning, false, targets));
    now.forEach(meaning -> count(meaning, true, targets));
  }

  private void count(Meaning meaning, boolean added, Set<Target> targets) {
    var row = meaning.imported().row();
    var key =
        String.join(" ", "evpn", row.getLogicalSwitch(), row.getVtep(), row.getMac(), row.getIp());
    var uuid = UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
    var versions = wanted.computeIfAbsent(uuid, same -> HashMultiset.create(1));
    versions.setCount(row, versions.count(row) + (added ? 1 : -1));
    if (versions.isEmpty()) {
      wanted.remove(uuid);
    }
    unchecked.add(uuid);
    for (var target : meaning.targets().toList()) {
      var offer = new Offer(meaning.peer(), row.getVtep(), target.routerPort(), meaning.path());
      var ofPort = offers.computeIfAbsent(target.routerPort(), port -> ArrayListMultimap.create());
      if (added) {
        ofPort.put(target.network(), offer);
      } else if (ofPort.remove(target.network(), offer) && ofPort.isEmpty()) {
        offers.remove(target.routerPort());
      }
      targets.add(target);
    }
  }
}
