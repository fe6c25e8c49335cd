package io.heddle.framework.topology;

import io.heddle.engine.Partition;
import io.heddle.engine.Relation;
import java.util.List;

/** The relations and partitions of this package. Those of topics are updated after them. */
public final class Relations {
  /** All relations, each after those that it reads. */
  public static final List<Relation<?, ?>> ALL =
      Relation.all(
          List.of(GlobalOptions.OPTIONS, GlobalOptions.IPSEC),
          Topology.RELATIONS,
          BoundPorts.RELATIONS,
          Routing.RELATIONS,
          Remotes.RELATIONS,
          Underlay.RELATIONS,
          Uplinks.RELATIONS,
          PortGroups.RELATIONS,
          Addressing.RELATIONS,
          List.of(Machines.MACHINES, Machines.SWITCHES_BY_MACHINE),
          Segments.RELATIONS,
          Nodes.RELATIONS,
          EvpnSwitches.RELATIONS,
          List.of(ConnectedDatapaths.HOMES));

  /** The unions that topics contribute to. */
  public static final List<Relation<?, ?>> UNIONS =
      List.of(
          Presence.SWITCHES,
          Presence.SWITCH_LAYERS,
          Presence.LAYERS,
          Presence.DOMAIN_SWITCHES,
          Presence.DOMAIN_LAYERS,
          Presence.GATEWAY_LAYERS,
          Presence.GATEWAYS);

  public static final List<Partition<?>> PARTITIONS =
      List.of(ConnectedDatapaths.CONNECTED, ConnectedDatapaths.DOMAINS, Segments.SEGMENTS);

  private Relations() {}
}
