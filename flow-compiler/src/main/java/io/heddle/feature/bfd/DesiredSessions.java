package io.heddle.feature.bfd;

import io.heddle.feature.neighbour.Links;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.gateway.WatchedExits;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Bfd;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.StaticRoute;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The sessions that rows ask for. After a change, only the rows that depend on it are read again.
 * For one thread at a time.
 */
final class DesiredSessions {
  private final Links links = new Links();
  private final PeerChassis peers = new PeerChassis();
  private final DependencyIndex<UUID, SessionDependency> dependencyIndex = new DependencyIndex<>();
  private final Map<UUID, DesiredSession> sessions = new HashMap<>();
  private final Set<UUID> outdated = new HashSet<>();

  void begin(Snapshot snapshot) {
    outdated.addAll(snapshot.rows(Bfd.class).keySet());
  }

  /**
   * @param after a snapshot with this change, and maybe later ones
   */
  void follow(Snapshot before, Snapshot after, Change change) {
    links.follow(change);
    peers.follow(after, change).forEach(this::markDependents);
    var type = change.kind().type();
    if (type == ClusterVersion.class || Drain.isToggledBy(change)) {
      outdated.addAll(sessions.keySet());
    } else if (!sessions.isEmpty()) {
      // A port can have the gateway of another port of its router.
      GatewayChoice.affected(before, after, change).stream()
          .flatMap(port -> after.get(LogicalRouterPort.class, port).stream())
          .map(LogicalRouterPort::getLogicalRouter)
          .distinct()
          .forEach(router -> markRouter(after, router));
    }
    if (type == Bfd.class) {
      outdated.add(change.uuid());
    } else if (type == Chassis.class) {
      markDependents(new SessionDependency.Host(change.uuid()));
    } else if (type == StaticRoute.class) {
      change
          .sides()
          .map(row -> row.as(StaticRoute.class).getBfd())
          .filter(session -> !session.isEmpty())
          .forEach(session -> outdated.add(UUID.fromString(session)));
    } else if (type == LogicalRouterPolicy.class) {
      change
          .sides()
          .flatMap(row -> row.as(LogicalRouterPolicy.class).getBfdSessionsList().stream())
          .forEach(session -> outdated.add(UUID.fromString(session)));
    } else if (type == LogicalRouter.class) {
      markRouter(after, change.uuid().toString());
    } else {
      change.before().flatMap(Links::routerPort).ifPresent(port -> markPort(after, port));
      change.after().flatMap(Links::routerPort).ifPresent(port -> markPort(after, port));
    }
  }

  private void markDependents(SessionDependency sessionDependency) {
    outdated.addAll(dependencyIndex.dependents(sessionDependency));
  }

  private void markRouter(Snapshot after, String router) {
    after
        .streamRows(LogicalRouterPort.class, "logical_router", router)
        .forEach(port -> markPort(after, port.name()));
  }

  private void markPort(Snapshot after, String routerPort) {
    after.index(Bfd.class, "logical_port", routerPort).forEach(outdated::add);
  }

  /** Whether there is anything to {@link #update}. */
  boolean outdated() {
    return !outdated.isEmpty();
  }

  /**
   * Reads the affected rows again.
   *
   * @param snapshot the state after the last change
   * @return the affected rows, including deleted ones
   */
  Set<UUID> update(Snapshot snapshot) {
    var updated = Set.copyOf(outdated);
    outdated.clear();
    for (var uuid : updated) {
      snapshot
          .get(Bfd.class, uuid)
          .ifPresentOrElse(
              row -> sessions.put(uuid, session(snapshot, uuid, row)), () -> forget(uuid));
    }
    if (sessions.isEmpty()) {
      peers.forget();
    }
    return updated;
  }

  /** All rows that have been read and exist. */
  Set<UUID> rows() {
    return Collections.unmodifiableSet(sessions.keySet());
  }

  Optional<DesiredSession> of(UUID row) {
    return Optional.ofNullable(sessions.get(row));
  }

  private void forget(UUID uuid) {
    sessions.remove(uuid);
    dependencyIndex.put(uuid, Set.of());
  }

  private DesiredSession session(Snapshot snapshot, UUID uuid, Bfd row) {
    dependencyIndex.put(uuid, Set.of());
    // Older members would keep writing that no route needs the session.
    boolean ofExit =
        FormatVersion.of(snapshot) >= FormatVersion.WATCHED_EXITS
            && WatchedExits.includes(row, snapshot);
    if (!ofExit && !Monitoring.used(snapshot, uuid, row)) {
      return new DesiredSession.Unused();
    }
    var peer = Neighbour.of(row.getLogicalPort(), row.getDstIp()).ip();
    var link = links.named(snapshot, row.getLogicalPort());
    var source = link.flatMap(l -> l.source(peer));
    if (source.isEmpty()) {
      return new DesiredSession.Impossible();
    }
    var place =
        peers.place(snapshot, link.get().logicalSwitch(), peer, uplink(snapshot, link.get()));
    var dependencies = new HashSet<>(place.dependencies());
    place.chassis().map(SessionDependency.Host::new).ifPresent(dependencies::add);
    dependencyIndex.put(uuid, dependencies);
    var timing = BfdTiming.of(row, (field, why) -> {});
    return place
        .chassis()
        .<DesiredSession>map(
            chassis -> new DesiredSession.Watch(link.get(), source.get(), peer, chassis, timing))
        .orElseGet(DesiredSession.Impossible::new);
  }

  /** The chassis by which a router's port reaches the physical network of its switch, if any. */
  private static Optional<UUID> uplink(Snapshot snapshot, Links.Link link) {
    var designated = PhysicalNetworks.designated(link.logicalSwitch().toString(), snapshot);
    return snapshot
        .rowByName(LogicalRouterPort.class, link.name())
        .filter(port -> designated.isPresent())
        .map(port -> GatewayChoice.of(port.uuid(), port.as(LogicalRouterPort.class), snapshot))
        .flatMap(
            choice ->
                choice.origin() == GatewayChoice.Origin.NONE
                    ? designated
                    : choice.active(snapshot));
  }
}
