package io.heddle.compiler;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Roots;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.plan.Layer;
import io.heddle.topology.Presence.NetworksOf;
import io.heddle.topology.Topology.AbilitiesOf;
import io.heddle.topology.Topology.ChassisName;
import io.heddle.topology.Underlay;
import io.heddle.topology.Underlay.Encapsulations;
import io.heddle.v1.Chassis;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The layers that one chassis needs, as a query. */
record Placement(UUID chassis) implements Query<Placement.Layers> {
  static final Roots<UUID, Layers> ROOTS = new Roots<>(Domain.rows(Chassis.class), Placement::new);

  record Layers(Set<Layer> layers, List<Problem> problems) {}

  @Override
  public Layers answer(Reads network) {
    var layers = new HashSet<Layer>();
    layers.add(new Layer.Pipeline());
    layers.add(new Layer.Host(chassis));
    layers.addAll(network.ask(new NetworksOf(chassis)));

    var tunnels = new HashSet<Layer>();
    network.ask(new Encapsulations(chassis)).forEach(type -> tunnels.add(new Layer.Tunnels(type)));
    network.ask(new Underlay.WaysTo(chassis)).forEach(way -> tunnels.add(way.layer()));
    if (network.ask(new Underlay.ClearText(chassis)).isPresent()) {
      tunnels.clear();
    }
    layers.addAll(tunnels);
    layers.stream().filter(Layer.Vteps.class::isInstance).forEach(tunnels::add);
    network.ask(new Underlay.Addresses(chassis)).stream()
        .findFirst()
        .ifPresent(own -> tunnels.forEach(by -> layers.add(new Layer.Addressed(by, own.family()))));
    var abilities = network.ask(new AbilitiesOf(chassis));
    for (var capability : DatapathCapability.values()) {
      boolean capable = abilities.capabilities().contains(capability);
      layers.add(new Layer.Datapaths(capability, capable));
    }
    if (abilities.capabilities().contains(DatapathCapability.CHECK_PKT_LEN)) {
      layers.add(new Layer.Measuring(network.ask(new Underlay.MtuOf(chassis))));
    }
    abilities.missing().forEach(missing -> layers.add(new Layer.Lacking(missing)));
    return new Layers(Set.copyOf(layers), network.ask(new Unreachable(chassis)));
  }

  /** Reports chassis without a common encapsulation. */
  record Unreachable(UUID chassis) implements Query<List<Problem>> {
    @Override
    public List<Problem> answer(Reads network) {
      var own = network.ask(new Encapsulations(chassis));
      if (own.isEmpty()) {
        return List.of();
      }
      return network.related(Underlay.COMBINATIONS, new Domain.Once()).stream()
          .filter(others -> Collections.disjoint(own, others))
          .flatMap(others -> network.related(Underlay.CHASSIS_WITH, others).stream())
          .map(other -> unreachable(network, other))
          .toList();
    }

    private Problem unreachable(Reads network, UUID other) {
      return new Problem(
          Impact.OUTAGE,
          "Chassis",
          network.ask(new ChassisName(chassis)),
          "has no encapsulation in common with chassis "
              + network.ask(new ChassisName(other))
              + ", so there is no tunnel between them; give both the same ovn-encap-type");
    }
  }
}
