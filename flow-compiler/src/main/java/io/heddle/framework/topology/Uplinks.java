package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.host.PortQueue;
import io.heddle.model.host.RemoteChassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Ports of switches that lead to physical networks, and the chassis connected to these. */
public final class Uplinks {
  private Uplinks() {}

  /**
   * The interface of a chassis into a switch's physical network.
   *
   * @param key the key of the switch's port
   * @param queue the ID of the port's queue; 0 if it has none
   */
  public record Uplink(int key, int ofport, UUID port, int queue) implements Comparable<Uplink> {
    @Override
    public int compareTo(Uplink other) {
      return Integer.compare(key, other.key);
    }
  }

  /** Enabled ports of a switch that lead to physical networks, normally one or none. */
  public static final Relation<UUID, UUID> NETWORK_PORTS = Topology.NETWORK_PORTS;

  /** Where a switch is connected to its physical network. The port with the least key is used. */
  public static final Relation<Site, Uplink> UPLINKS =
      Relation.inOrder(
          new Relation<Site, Uplink>(
              "UPLINKS",
              Topology.NETWORK_ENDS,
              (uuid, network) -> {
                var port = network.ask(new PortOf(uuid)).orElseThrow();
                boolean queued =
                    port.queued()
                        && network
                            .get(LogicalSwitchPort.class, uuid)
                            .flatMap(PortQueue::of)
                            .isPresent();
                return claims(port, network)
                    .map(
                        claim ->
                            new Pair<>(
                                new Site(port.logicalSwitch(), UUID.fromString(claim.getChassis())),
                                new Uplink(
                                    port.key(),
                                    claim.getOfport(),
                                    uuid,
                                    queued ? claim.getCtZone() : 0)))
                    .toList();
              }));

  /**
   * The interfaces of a port. A chassis with OVN's dialect has one for each of its networks, also
   * if it reports none.
   */
  private static Stream<PortBinding> claims(Topology.Port port, Reads network) {
    var claims =
        network.rows(PortBinding.class, "logical_port", port.name()).stream()
            .map(claim -> claim.as(PortBinding.class))
            .toList();
    if (!network.ask(new Remotes.Any())) {
      return claims.stream();
    }
    var row = network.get(LogicalSwitchPort.class, port.uuid()).orElseThrow();
    var reported = claims.stream().map(PortBinding::getChassis).collect(Collectors.toSet());
    var assumed =
        network.related(Remotes.IN_NETWORK, row.getOptionsOrDefault("network_name", "")).stream()
            .map(UUID::toString)
            .filter(chassis -> !reported.contains(chassis))
            .map(
                chassis ->
                    PortBinding.newBuilder()
                        .setChassis(chassis)
                        .setOfport(RemoteChassis.UNKNOWN_OFPORT)
                        .build());
    return Stream.concat(claims.stream(), assumed);
  }

  /** Chassis that are connected to a switch's physical network. */
  public static final Relation<UUID, UUID> CONNECTED_CHASSIS =
      new Relation<>(
          "CONNECTED_CHASSIS",
          Domain.keys(UPLINKS),
          (site, network) -> List.of(new Pair<>(site.logicalSwitch(), site.chassis())));

  static final List<Relation<?, ?>> RELATIONS = List.of(NETWORK_PORTS, UPLINKS, CONNECTED_CHASSIS);

  /** Whether a router's port leads to a switch with a physical network. */
  public static boolean leadsOut(UUID routerPort, Reads network) {
    return Routing.switchBehind(routerPort, network)
        .filter(to -> !network.related(NETWORK_PORTS, to).isEmpty())
        .isPresent();
  }
}
