package io.heddle.feature.gateway;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.plan.Layer;
import io.heddle.topology.BoundPorts;
import io.heddle.topology.ConnectedDatapaths.DomainOf;
import io.heddle.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.topology.Presence;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.UUID;

/**
 * The chassis on which packets pass a router's port that not all chassis have. They need the flows
 * of both sides of the port.
 */
public final class Passages {
  private Passages() {}

  /**
   * A router's port on one chassis.
   *
   * @param logicalSwitch the switch that it leads to
   */
  public record Passage(UUID routerPort, UUID logicalSwitch, UUID chassis) {}

  /** The passages on gateways and on the hosts of floating addresses, each with its chassis. */
  public static final Relation<Passage, UUID> ALL = Relation.union("PASSAGES");

  /** The layers that a chassis needs for a router's port, besides those of its switch. */
  public static List<Pair<UUID, Layer>> layers(UUID routerPort, UUID chassis, Reads network) {
    return List.of(
        new Pair<>(chassis, new Layer.GatewayPort(routerPort)),
        new Pair<>(chassis, domain(routerPort, network)));
  }

  private static Layer domain(UUID routerPort, Reads network) {
    var row = network.get(LogicalRouterPort.class, routerPort).orElseThrow();
    return network.ask(new RouterDomain(UUID.fromString(row.getLogicalRouter())));
  }

  private static final Relation<UUID, UUID> SWITCHES =
      Presence.SWITCHES.part(
          new Relation<>(
              "SWITCHES_BY_PASSAGE",
              Domain.keys(ALL),
              (at, network) -> List.of(new Pair<>(at.chassis(), at.logicalSwitch()))));

  private static final Relation<UUID, Layer> LAYERS =
      Presence.LAYERS.part(
          new Relation<>(
              "LAYERS_BY_PASSAGE",
              Domain.keys(ALL),
              (at, network) -> layers(at.routerPort(), at.chassis(), network)));

  /** The chassis that have ports of VMs or passages in a domain. */
  static final Relation<Layer, UUID> CHASSIS_IN = Relation.union("CHASSIS_IN_DOMAINS");

  private static final Relation<Layer, UUID> WITH_PORTS =
      CHASSIS_IN.part(
          new Relation<>(
              "CHASSIS_WITH_PORTS",
              Domain.keys(BoundPorts.PORTS_AT),
              (site, network) ->
                  List.of(
                      new Pair<>(
                          network.ask(new DomainOf(site.logicalSwitch())), site.chassis()))));

  private static final Relation<Layer, UUID> WITH_PASSAGES =
      CHASSIS_IN.part(
          new Relation<>(
              "CHASSIS_WITH_PASSAGES",
              Domain.keys(ALL),
              (at, network) ->
                  List.of(
                      new Pair<>(domain(at.routerPort(), network), at.chassis()),
                      new Pair<>(network.ask(new DomainOf(at.logicalSwitch())), at.chassis()))));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(ALL, SWITCHES, LAYERS, WITH_PORTS, WITH_PASSAGES, CHASSIS_IN);
}
