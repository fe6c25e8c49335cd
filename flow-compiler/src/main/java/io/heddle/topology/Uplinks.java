package io.heddle.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.PortQueue;
import io.heddle.topology.Topology.PortOf;
import io.heddle.topology.Topology.Site;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.UUID;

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
  public static final Relation<UUID, UUID> NETWORK_PORTS =
      new Relation<>(
          "NETWORK_PORTS",
          Domain.keys(Topology.NETWORK_ENDS),
          (uuid, network) ->
              List.of(
                  new Pair<>(network.ask(new PortOf(uuid)).orElseThrow().logicalSwitch(), uuid)));

  /** Where a switch is connected to its physical network. The port with the least key is used. */
  public static final Relation<Site, Uplink> UPLINKS =
      Relation.inOrder(
          new Relation<Site, Uplink>(
              "UPLINKS",
              Domain.keys(Topology.NETWORK_ENDS),
              (uuid, network) -> {
                var port = network.ask(new PortOf(uuid)).orElseThrow();
                boolean queued =
                    port.queued()
                        && network
                            .get(LogicalSwitchPort.class, uuid)
                            .flatMap(PortQueue::of)
                            .isPresent();
                return network.index(PortBinding.class, "logical_port", port.name()).stream()
                    .flatMap(claim -> network.get(PortBinding.class, claim).stream())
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

  /** Chassis that are connected to a switch's physical network. */
  public static final Relation<UUID, UUID> CONNECTED_CHASSIS =
      new Relation<>(
          "CONNECTED_CHASSIS",
          Domain.keys(UPLINKS),
          (site, network) -> List.of(new Pair<>(site.logicalSwitch(), site.chassis())));

  static final List<Relation<?, ?>> RELATIONS = List.of(NETWORK_PORTS, UPLINKS, CONNECTED_CHASSIS);
}
