package io.heddle.topology;

import io.heddle.engine.Partition;
import io.heddle.engine.Relation;
import java.util.List;
import java.util.stream.Stream;

/** Relations and partitions that several features read. */
public final class Relations {
  /** All relations, each after those that it reads. */
  public static final List<Relation<?, ?>> ALL =
      Stream.of(
              List.of(GlobalOptions.OPTIONS),
              AddressSets.RELATIONS,
              Topology.FIRST_RELATIONS,
              Mirroring.FIRST_RELATIONS,
              Routing.FIRST_RELATIONS,
              Underlay.RELATIONS,
              Topology.RELATIONS,
              List.of(AwaitedPorts.AWAITED_AT),
              Mirroring.RELATIONS,
              Uplinks.RELATIONS,
              PortGroups.RELATIONS,
              ServiceScopes.RELATIONS,
              ProtocolLimit.RELATIONS,
              Services.RELATIONS,
              Filters.RELATIONS,
              Addressing.RELATIONS,
              List.of(Machines.MACHINES, Machines.SWITCHES_BY_MACHINE),
              Segments.RELATIONS,
              Nodes.RELATIONS,
              Routing.RELATIONS,
              Gateways.RELATIONS,
              BalancingRouters.RELATIONS,
              LocalBackends.RELATIONS,
              Translations.RELATIONS,
              LocalRouting.RELATIONS,
              GatewayPeers.RELATIONS,
              Monitoring.RELATIONS,
              Routes.RELATIONS,
              NeighbourMacs.RELATIONS)
          .<Relation<?, ?>>flatMap(List::stream)
          .toList();

  public static final List<Partition<?>> PARTITIONS =
      List.of(ConnectedDatapaths.CONNECTED, Segments.SEGMENTS);

  private Relations() {}
}
