package io.heddle.topology;

import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.plan.Layer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The networks that each chassis takes part in, and so the layers of flows that it needs. A chassis
 * takes part in the switches of its ports. Topics add further reasons as parts of these unions.
 */
public final class Presence {
  /** Further switches whose flows a chassis needs. */
  public static final Relation<UUID, UUID> SWITCHES = Relation.union("NEEDED_SWITCHES");

  /** Further layers that each chassis with the flows of a switch needs. */
  public static final Relation<UUID, Layer> SWITCH_LAYERS = Relation.union("LAYERS_OF_SWITCHES");

  /** Further layers that a chassis needs. */
  public static final Relation<UUID, Layer> LAYERS = Relation.union("LAYERS_OF_CHASSIS");

  /** Each chassis in a domain also needs the flows of these switches. */
  public static final Relation<Layer, UUID> DOMAIN_SWITCHES = Relation.union("SWITCHES_OF_DOMAINS");

  /** Further layers that these chassis need. */
  public static final Relation<Layer, Layer> DOMAIN_LAYERS = Relation.union("LAYERS_OF_DOMAINS");

  /** The chassis that take part in each switch. */
  private static final Relation<UUID, UUID> IN_SWITCH =
      Relation.derived(
          "CHASSIS_IN_SWITCHES",
          List.of(
              Derivation.inverse(BoundPorts.SWITCHES_OF),
              Derivation.inverse(Machines.SWITCHES_BY_MACHINE),
              Derivation.inverse(SWITCHES)));

  private static final Relation<UUID, Layer> BY_SWITCH =
      new Relation<>(
          "LAYERS_BY_SWITCH",
          Domain.keys(IN_SWITCH),
          (uuid, network) ->
              layers(uuid, network).stream().map(layer -> new Pair<>(uuid, layer)).toList());

  /** The chassis that need each layer, apart from the needs of their domains. */
  private static final Relation<Layer, UUID> DIRECT =
      Relation.derived(
          "CHASSIS_IN_LAYERS",
          List.of(Derivation.join(BY_SWITCH, IN_SWITCH, Pair::new), Derivation.inverse(LAYERS)));

  private static final Relation<Layer, Layer> BY_DOMAIN =
      new Relation<>(
          "LAYERS_BY_DOMAIN",
          Domain.keys(DOMAIN_SWITCHES),
          (domain, network) ->
              network.related(DOMAIN_SWITCHES, domain).stream()
                  .flatMap(uuid -> layers(uuid, network).stream())
                  .map(layer -> new Pair<>(domain, layer))
                  .toList());

  /**
   * The chassis that need each layer of a network. No query lists the layers of a chassis, because
   * a gateway has some for each tenant.
   */
  public static final Relation<Layer, UUID> CHASSIS =
      Relation.derived(
          "CHASSIS_WITH_LAYERS",
          List.of(
              Derivation.each(DIRECT, (layer, chassis) -> List.of(new Pair<>(layer, chassis))),
              Derivation.join(BY_DOMAIN, DIRECT, Pair::new),
              Derivation.join(DOMAIN_LAYERS, DIRECT, Pair::new),
              Derivation.each(
                  PortGroups.SETS_AT,
                  (chassis, set) -> List.of(new Pair<>(new Layer.Groups(set), chassis)))));

  /** The layers of VTEPs that each chassis needs. */
  public static final Relation<UUID, Layer.Vteps> VTEPS =
      Relation.derived(
          "VTEP_LAYERS",
          List.of(
              Derivation.each(
                  CHASSIS,
                  (layer, chassis) ->
                      layer instanceof Layer.Vteps vteps
                          ? List.of(new Pair<>(chassis, vteps))
                          : List.of())));

  /** The relations that are updated after the unions. */
  public static final List<Relation<?, ?>> RELATIONS =
      List.of(IN_SWITCH, BY_SWITCH, DIRECT, BY_DOMAIN, CHASSIS, VTEPS);

  private Presence() {}

  /** The chassis that have a layer. */
  public static Stream<UUID> with(Layer layer, Reads network) {
    return network.related(CHASSIS, layer).stream().sorted();
  }

  private static Set<Layer> layers(UUID logicalSwitch, Reads network) {
    var layers = new HashSet<Layer>();
    for (var member : network.ask(new Segments.Members(logicalSwitch))) {
      layers.add(new Layer.Datapath(member));
      layers.addAll(network.related(SWITCH_LAYERS, member));
    }
    layers.add(network.ask(new ConnectedDatapaths.DomainOf(logicalSwitch)));
    return layers;
  }
}
