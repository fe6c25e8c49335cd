package io.heddle.topology;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.plan.Layer;
import io.heddle.v1.Chassis;
import java.util.HashSet;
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

  private Presence() {}

  /** The layers of the networks that a chassis takes part in. */
  public record NetworksOf(UUID chassis) implements Query<Set<Layer>> {
    @Override
    public Set<Layer> answer(Reads network) {
      var switches = new HashSet<>(network.related(BoundPorts.SWITCHES_OF, chassis));
      switches.addAll(network.related(Machines.SWITCHES_BY_MACHINE, chassis));
      switches.addAll(network.related(SWITCHES, chassis));
      var layers = new HashSet<>(network.related(LAYERS, chassis));
      switches.forEach(logicalSwitch -> add(logicalSwitch, layers, network));
      for (var domain : layers.stream().filter(Layer.Domain.class::isInstance).toList()) {
        network.related(DOMAIN_SWITCHES, domain).forEach(more -> add(more, layers, network));
        layers.addAll(network.related(DOMAIN_LAYERS, domain));
      }
      for (long groups : network.related(PortGroups.SETS_AT, chassis)) {
        layers.add(new Layer.Groups(groups));
      }
      return Set.copyOf(layers);
    }

    private static void add(UUID logicalSwitch, Set<Layer> layers, Reads network) {
      for (var member : network.ask(new Segments.Members(logicalSwitch))) {
        layers.add(new Layer.Datapath(member));
        layers.addAll(network.related(SWITCH_LAYERS, member));
      }
      layers.add(network.ask(new ConnectedDatapaths.DomainOf(logicalSwitch)));
    }
  }

  /** The chassis that have a layer. */
  public static Stream<UUID> with(Layer layer, Reads network) {
    return network.all(Chassis.class).stream()
        .filter(chassis -> network.ask(new NetworksOf(chassis)).contains(layer))
        .sorted();
  }
}
