package io.heddle.feature.migration;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.PortClaims;
import io.heddle.plan.Layer;
import io.heddle.topology.Presence;
import io.heddle.topology.Topology;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.PortOf;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Ports of VMs that migrate, and of their containers, by the chassis that the VMs move to. These
 * chassis get the flows of the ports' networks before the VMs arrive, because a large network has
 * many.
 */
final class AwaitedPorts {
  private static final Relation<UUID, UUID> AWAITED_AT =
      new Relation<>(
          "AWAITED_AT", Domain.keys(Topology.CONTESTED_PORTS), AwaitedPorts::ofContestedPort);

  private static final Relation<UUID, UUID> SWITCHES =
      Presence.SWITCHES.part(ofPorts("AWAITED_SWITCHES", port -> Stream.of(port.logicalSwitch())));

  private static final Relation<UUID, Layer> GROUPS =
      Presence.LAYERS.part(
          ofPorts(
              "AWAITED_GROUPS",
              port ->
                  port.groups().isEmpty()
                      ? Stream.empty()
                      : Stream.of(new Layer.Groups(port.groupSet()))));

  static final List<Relation<?, ?>> RELATIONS = List.of(AWAITED_AT, SWITCHES, GROUPS);

  private AwaitedPorts() {}

  private static <V> Relation<UUID, V> ofPorts(String name, Function<Port, Stream<V>> values) {
    return new Relation<>(
        name,
        Domain.keys(AWAITED_AT),
        (chassis, network) ->
            network.related(AWAITED_AT, chassis).stream()
                .flatMap(uuid -> values.apply(network.ask(new PortOf(uuid)).orElseThrow()))
                .distinct()
                .map(value -> new Pair<>(chassis, value))
                .toList());
  }

  private static Collection<Pair<UUID, UUID>> ofContestedPort(UUID uuid, Reads network) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    if (!port.enabled() || port.requested().chassis().size() < 2) {
      return List.of();
    }
    var containers = network.index(LogicalSwitchPort.class, "parent_name", port.name());
    return PortClaims.of(port.name(), port.carrier(), port.requested(), network).accepted().stream()
        .skip(1)
        .map(claim -> UUID.fromString(claim.as(PortBinding.class).getChassis()))
        .distinct()
        .flatMap(
            chassis ->
                Stream.concat(Stream.of(uuid), containers.stream())
                    .map(awaited -> new Pair<>(chassis, awaited)))
        .toList();
  }
}
