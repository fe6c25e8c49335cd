package io.heddle.model.host;

import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The hosts that a host watches in its {@link TransportZones}. All watch the gateways, which may
 * have to replace each other. So that a gateway can tell whether it or the others are cut off, it
 * also watches some hosts that are none ({@link GatewayWitnesses}), and the other gateways over
 * their physical network.
 *
 * @param byTunnel chassis rows
 * @param overLinks chassis rows
 */
public record WatchedHosts(List<Row> byTunnel, List<Row> overLinks) {
  private static final Function<Snapshot, List<Row>> GATEWAYS = WatchedHosts::gateways;
  private static final WatchedHosts NONE = new WatchedHosts(List.of(), List.of());

  public WatchedHosts {
    byTunnel = List.copyOf(byTunnel);
    overLinks = List.copyOf(overLinks);
  }

  /** What the host of a chassis watches. */
  public static WatchedHosts of(Row chassis, Snapshot snapshot) {
    var zones = zones(chassis);
    var gateways =
        snapshot.derived(GATEWAYS).stream().filter(row -> zones.reach(zones(row))).toList();
    if (gateways.isEmpty() || !gateways.contains(chassis)) {
      return gateways.isEmpty() ? NONE : new WatchedHosts(gateways, List.of());
    }
    var byTunnel = new ArrayList<>(gateways);
    byTunnel.addAll(witnesses(zones, snapshot));
    var others =
        gateways.stream()
            .filter(row -> !row.equals(chassis) && key(row) <= WatchPort.MOST_OVER_LINK)
            .filter(row -> !RemoteChassis.is(row))
            .toList();
    return new WatchedHosts(byTunnel, others);
  }

  /** Whether a row of type GatewayChassis or HaChassis names the chassis. */
  public static boolean isGateway(String chassis, Snapshot snapshot) {
    return !snapshot.index(GatewayChassis.class, "chassis_name", chassis).isEmpty()
        || !snapshot.index(HaChassis.class, "chassis_name", chassis).isEmpty();
  }

  /** Whether any host watches the chassis. */
  public static boolean includes(Row chassis, Snapshot snapshot) {
    return isGateway(chassis.name(), snapshot)
        || (candidates(snapshot)
                    .filter(
                        other -> key(other) < key(chassis) && zones(other).equals(zones(chassis)))
                    .filter(other -> !GatewayWitnesses.isLost(other.uuid(), snapshot))
                    .limit(GatewayWitnesses.WORKING)
                    .count()
                < GatewayWitnesses.WORKING
            && !allGateways(snapshot).isEmpty());
  }

  /** Whether a chassis is the first witness of a gateway. */
  public static boolean isFirstWitness(Row chassis, Row gateway, Snapshot snapshot) {
    return isGateway(gateway.name(), snapshot)
        && witnesses(zones(gateway), snapshot).indexOf(chassis) == 0;
  }

  /** The chassis that are named as gateways and that hosts can watch, ordered by key. */
  public static List<Row> allGateways(Snapshot snapshot) {
    return snapshot.derived(GATEWAYS);
  }

  private static List<Row> witnesses(TransportZones zones, Snapshot snapshot) {
    var hosts =
        candidates(snapshot)
            .filter(row -> zones.reach(zones(row)))
            .sorted(Comparator.comparingInt(WatchedHosts::key))
            .map(Row::uuid);
    return GatewayWitnesses.among(hosts, snapshot).stream()
        .map(snapshot.rows(Chassis.class)::get)
        .toList();
  }

  /** The gateways, ordered by key. */
  private static List<Row> gateways(Snapshot snapshot) {
    return named(snapshot)
        .filter(row -> key(row) <= WatchPort.MOST)
        .sorted((a, b) -> Integer.compare(key(a), key(b)))
        .toList();
  }

  /**
   * The chassis that are named as gateways. Reads all chassis or all names, whichever are fewer.
   */
  private static Stream<Row> named(Snapshot snapshot) {
    var all = snapshot.rows(Chassis.class);
    var ofPorts = snapshot.rows(GatewayChassis.class).values();
    var ofGroups = snapshot.rows(HaChassis.class).values();
    if (all.size() <= ofPorts.size() + ofGroups.size()) {
      return all.values().stream().filter(row -> isGateway(row.name(), snapshot));
    }
    return Stream.concat(
            ofPorts.stream().map(row -> row.as(GatewayChassis.class).getChassisName()),
            ofGroups.stream().map(row -> row.as(HaChassis.class).getChassisName()))
        .distinct()
        .flatMap(name -> snapshot.index(Chassis.class, "name", name).stream())
        .map(all::get);
  }

  /** The chassis that can be witnesses. */
  private static Stream<Row> candidates(Snapshot snapshot) {
    return snapshot.rows(Chassis.class).values().stream()
        .filter(row -> key(row) <= WatchPort.MOST && !RemoteChassis.is(row))
        .filter(row -> !isGateway(row.name(), snapshot));
  }

  private static TransportZones zones(Row row) {
    return TransportZones.of(row.as(Chassis.class));
  }

  private static int key(Row row) {
    return row.as(Chassis.class).getChassisKey();
  }
}
