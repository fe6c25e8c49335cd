package io.heddle.model.gateway;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.RowSource;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.RareBranch;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LostGateway;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The chassis that can be the gateway of a router's port, that is, the only chassis on which
 * packets pass the port (ovn-nb(5), Logical_Router_Port).
 *
 * @param candidates names of chassis, the preferred one first, and those in a {@link Drain} last
 */
public record GatewayChoice(Origin origin, List<String> candidates) {
  /** The row that names the gateway. */
  public enum Origin {
    /** {@code options:chassis} of the router, for all its ports. */
    ROUTER,
    /** {@code ha_chassis_group} or {@code gateway_chassis} of the port. */
    PORT,
    /**
     * The only other port of the router with a gateway, because of {@code
     * reside-on-redirect-chassis}. It counts only if the port's switch has a physical network.
     */
    OTHER_PORT,
    /** The port has no gateway of its own. */
    NONE
  }

  /** The key in a port's status with the name of the chassis that is its gateway now. */
  public static final String HOSTING_CHASSIS = "hosting-chassis";

  private static final GatewayChoice NONE = new GatewayChoice(Origin.NONE, List.of());
  private static final String GROUP = "ha_chassis_group";

  private record Takeover(UUID candidate, UUID preferred) {}

  private record Candidate(int priority, String chassis) {}

  /** OVN's order: of two candidates with the same priority, the last name is preferred. */
  private static final Comparator<Candidate> PREFERRED_FIRST =
      Comparator.comparingInt(Candidate::priority).thenComparing(Candidate::chassis).reversed();

  /** As in OVN, {@code gateway_chassis} has no effect beside {@code ha_chassis_group}. */
  public static GatewayChoice of(UUID uuid, LogicalRouterPort port, RowSource rows) {
    var written = written(uuid, port, rows);
    return new GatewayChoice(written.origin, drainedLast(written.candidates, rows));
  }

  /** The choice without regard to drains. Reads no chassis. */
  public static GatewayChoice written(UUID uuid, LogicalRouterPort port, RowSource rows) {
    var ofRouter = ofRouter(UUID.fromString(port.getLogicalRouter()), rows);
    if (ofRouter.isPresent()) {
      return new GatewayChoice(Origin.ROUTER, List.of(ofRouter.get()));
    }
    var own = own(uuid, port, rows);
    return own.origin() == Origin.NONE && resides(port) ? ofOtherPort(port, rows) : own;
  }

  /** Whether a port asks for the gateways of its router's other port. */
  public static boolean resides(LogicalRouterPort port) {
    return port.getOptionsOrDefault("reside-on-redirect-chassis", "").equalsIgnoreCase("true");
  }

  /** The written choice of the router port behind a switch's port; empty if there is none. */
  static Optional<GatewayChoice> behind(LogicalSwitchPort toRouter, RowSource rows) {
    return AnnouncedAddresses.end(toRouter)
        .flatMap(name -> rows.rowByName(LogicalRouterPort.class, name))
        .map(row -> written(row.uuid(), row.as(LogicalRouterPort.class), rows));
  }

  /** The gateways that the port itself names, by their priorities alone. */
  public static GatewayChoice own(UUID uuid, LogicalRouterPort port, RowSource rows) {
    if (port.hasHaChassisGroup()) {
      return among(members(port.getHaChassisGroup(), rows));
    }
    var candidates = ofPort(uuid, rows);
    return candidates.isEmpty() ? NONE : among(candidates);
  }

  /** Whether the origin of a port's choice is the port or its router. Reads no chassis. */
  public static boolean namesGateways(UUID uuid, LogicalRouterPort port, RowSource rows) {
    return port.hasHaChassisGroup()
        || !rows.rows(GatewayChassis.class, "router_ports", uuid.toString()).isEmpty()
        || ofRouter(UUID.fromString(port.getLogicalRouter()), rows).isPresent();
  }

  /** The choice among the chassis of a group. */
  public static GatewayChoice ofGroup(String group, RowSource rows) {
    return new GatewayChoice(
        Origin.PORT, drainedLast(among(members(group, rows)).candidates, rows));
  }

  private static GatewayChoice among(List<Candidate> candidates) {
    return new GatewayChoice(
        Origin.PORT,
        candidates.stream().sorted(PREFERRED_FIRST).map(Candidate::chassis).distinct().toList());
  }

  /** Moves the names of drained chassis to the end, where they keep their order. */
  public static List<String> drainedLast(List<String> names, RowSource rows) {
    return names.size() < 2
        ? names
        : names.stream().sorted(Comparator.comparing(name -> isDrained(name, rows))).toList();
  }

  private static boolean isDrained(String name, RowSource rows) {
    for (var chassis : rows.index(Chassis.class, "name", name)) {
      if (Drain.is(chassis, rows)) {
        return true;
      }
    }
    return false;
  }

  private static GatewayChoice ofOtherPort(LogicalRouterPort port, RowSource rows) {
    var gateways =
        rows.streamRows(LogicalRouterPort.class, "logical_router", port.getLogicalRouter())
            .map(row -> own(row.uuid(), row.as(LogicalRouterPort.class), rows))
            .filter(GatewayChoice::isOfPort)
            .toList();
    return gateways.size() == 1
        ? new GatewayChoice(Origin.OTHER_PORT, gateways.get(0).candidates())
        : NONE;
  }

  /** Returns the name of the only chassis that has the router's ports, if it has such an option. */
  public static Optional<String> ofRouter(UUID router, RowSource rows) {
    return rows.row(LogicalRouter.class, router)
        .map(row -> row.as(LogicalRouter.class).getOptionsOrDefault("chassis", ""))
        .filter(name -> !name.isEmpty());
  }

  private static List<Candidate> members(String group, RowSource rows) {
    var all = new ArrayList<Candidate>();
    for (var uuid : rows.index(HaChassis.class, "groups", group)) {
      rows.get(HaChassis.class, uuid)
          .ifPresent(row -> all.add(new Candidate(row.getPriority(), row.getChassisName())));
    }
    return all;
  }

  private static List<Candidate> ofPort(UUID port, RowSource rows) {
    var all = new ArrayList<Candidate>();
    for (var found : rows.rows(GatewayChassis.class, "router_ports", port.toString())) {
      var row = found.as(GatewayChassis.class);
      all.add(new Candidate(row.getPriority(), row.getChassisName()));
    }
    return all;
  }

  /**
   * Whether a router tracks connections at its ports without a gateway, because it has no other
   * place to translate or balance them. The ports where it does so have to be on one chassis.
   */
  public static boolean isTracking(UUID router, RowSource rows) {
    boolean tracks =
        !rows.index(Nat.class, "routers", router.toString()).isEmpty()
            || rows.get(LogicalRouter.class, router)
                .filter(row -> row.getLoadBalancerCount() + row.getLoadBalancerGroupCount() > 0)
                .isPresent();
    return tracks
        && rows.streamRows(LogicalRouterPort.class, "logical_router", router.toString())
            .noneMatch(row -> own(row.uuid(), row.as(LogicalRouterPort.class), rows).isOfPort());
  }

  /** Whether the port has a gateway of its own, a distributed gateway port in OVN. */
  public boolean isOfPort() {
    return origin == Origin.PORT;
  }

  /**
   * Returns the chassis that is the gateway now: the preferred one of those that exist, unless it
   * has failed. Empty if none exists.
   */
  public Optional<UUID> active(AllRows rows) {
    return choose(rows, pair -> replaces(pair, rows));
  }

  /**
   * Like {@link #active}. All hosts report a failed gateway, and queries share the work for each
   * report.
   */
  public Optional<UUID> sharedActive(AllRows rows) {
    return choose(rows, pair -> rows.shared(GatewayChoice::replaces, pair));
  }

  private Optional<UUID> choose(RowSource rows, Predicate<Takeover> happened) {
    var active = Optional.<UUID>empty();
    for (var name : candidates) {
      for (var chassis : rows.index(Chassis.class, "name", name)) {
        if (active.isEmpty() || happened.test(new Takeover(chassis, active.get()))) {
          active.ifPresent(failed -> RareBranch.GATEWAY_REPLACED.reach());
          active = Optional.of(chassis);
        }
      }
    }
    return active;
  }

  /**
   * Whether a candidate has taken over from a preferred one: it does not reach that one, and that
   * one {@linkplain #isWorse is missed more}. So the last reports of a failed chassis, and a
   * failure between these two alone, change nothing. A remote candidate reports nothing itself.
   */
  private static boolean replaces(Takeover pair, AllRows rows) {
    var candidate = pair.candidate();
    var preferred = pair.preferred();
    return (!rows.index(LostGateway.class, "chassis,gateway", candidate + "," + preferred).isEmpty()
            || RemoteChassis.is(candidate, rows))
        && isWorse(preferred, candidate, rows);
  }

  /**
   * Whether a gateway has failed, so that routes avoid it: another gateway does not reach it, and
   * it {@linkplain #isWorse is missed more} than that one. So a host that is cut off itself
   * condemns no other.
   *
   * @param watched tests whether hosts watch a chassis
   */
  public static boolean hasFailed(UUID chassis, Predicate<UUID> watched, AllRows rows) {
    return GatewayReports.reporters(chassis, rows)
        .anyMatch(other -> watched.test(other) && isWorse(chassis, other, rows));
  }

  /** Whether more hosts miss a chassis than miss another one, by confirmed reports. */
  private static boolean isWorse(UUID chassis, UUID other, AllRows rows) {
    return GatewayReports.about(chassis, rows) > GatewayReports.about(other, rows)
        && GatewayReports.areConfirmed(chassis, rows);
  }

  /** Whether rows name the chassis as one of the gateways of a port. */
  public static boolean isCandidate(String chassis, RowSource rows) {
    return !rows.index(GatewayChassis.class, "chassis_name", chassis).isEmpty()
        || !rows.index(HaChassis.class, "chassis_name", chassis).isEmpty();
  }

  /**
   * Returns the router ports whose gateway may have changed.
   *
   * @param after the snapshot after the change
   */
  public static Set<UUID> affected(Snapshot after, Change change) {
    var ports = reassigned(after, change);
    // A port that has lost its last gateway is not among all.
    return GatewayReports.dependOn(change.kind().type(), after)
        ? Stream.concat(ports.stream(), all(after).stream()).collect(Collectors.toSet())
        : ports;
  }

  /** The same without regard to failures: the ports whose candidates may have changed. */
  public static Set<UUID> reassigned(Snapshot after, Change change) {
    var type = change.kind().type();
    Stream<UUID> ports = Stream.of();
    if (type == LogicalRouterPort.class) {
      ports = Stream.of(change.uuid());
    } else if (type == LogicalRouter.class) {
      ports = ofRouterChange(after, change);
    } else if (type == GatewayChassis.class) {
      ports =
          change
              .sides()
              .flatMap(row -> row.as(GatewayChassis.class).getRouterPortsList().stream())
              .map(UUID::fromString);
    } else if (type == HaChassis.class) {
      ports =
          change
              .sides()
              .flatMap(row -> row.as(HaChassis.class).getGroupsList().stream())
              .flatMap(group -> ports(after, GROUP, group));
    } else if (Drain.isToggledBy(change)
        || (type == Chassis.class
            && change.changesName()
            && change.sides().anyMatch(row -> isNamed(row.name(), after)))) {
      return all(after);
    }
    return ports.collect(Collectors.toSet());
  }

  private static Stream<UUID> ofRouterChange(Snapshot after, Change change) {
    var names =
        change
            .sides()
            .map(row -> row.as(LogicalRouter.class).getOptionsOrDefault("chassis", ""))
            .toList();
    boolean same = names.size() == 2 && names.get(0).equals(names.get(1));
    return same ? Stream.of() : ports(after, "logical_router", change.uuid().toString());
  }

  /** Whether rows name the chassis as a gateway. */
  private static boolean isNamed(String chassis, Snapshot snapshot) {
    return isCandidate(chassis, snapshot)
        || !snapshot.index(LogicalRouter.class, DerivedIndexes.ROUTER_CHASSIS, chassis).isEmpty();
  }

  /** Returns all router ports with a gateway of their own or of their router. */
  public static Set<UUID> all(Snapshot snapshot) {
    var ofRouters =
        snapshot.rows(LogicalRouter.class).values().stream()
            .filter(row -> row.as(LogicalRouter.class).containsOptions("chassis"))
            .flatMap(row -> ports(snapshot, "logical_router", row.uuid().toString()));
    var own =
        snapshot.rows(GatewayChassis.class).values().stream()
            .flatMap(row -> row.as(GatewayChassis.class).getRouterPortsList().stream())
            .map(UUID::fromString);
    var ofGroups =
        snapshot.rows(HaChassisGroup.class).keySet().stream()
            .flatMap(group -> ports(snapshot, GROUP, group.toString()));
    return Stream.of(ofRouters, own, ofGroups).flatMap(ports -> ports).collect(Collectors.toSet());
  }

  private static Stream<UUID> ports(Snapshot snapshot, String index, String value) {
    return snapshot.index(LogicalRouterPort.class, index, value).stream();
  }

  /** Whether a router port has gateways of its own, or belongs to a gateway router. */
  public static boolean hasGateway(UUID port, RowSource rows) {
    var choice = of(port, rows.get(LogicalRouterPort.class, port).orElseThrow(), rows);
    return choice.isOfPort() || choice.origin() == Origin.ROUTER;
  }
}
