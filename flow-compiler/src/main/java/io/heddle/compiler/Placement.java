package io.heddle.compiler;

import com.google.common.collect.ImmutableSet;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Roots;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Topology.AbilitiesOf;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Underlay;
import io.heddle.framework.topology.Underlay.Encapsulations;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The layers that a chassis needs for its own tunnels and datapath. {@link OfLayer} adds those of
 * its networks, which are of other types.
 */
record Placement(UUID chassis) implements Query<Placement.Layers> {
  static final List<Roots<?, ?>> ROOTS =
      List.of(
          new Roots<>(Domain.rows(Chassis.class), Placement::new),
          new Roots<>(Domain.keys(Presence.CHASSIS), OfLayer::new),
          new Roots<>(Domain.keys(Presence.WITH_SETS), OfLayer::new),
          new Roots<>(Domain.keys(TunnelPeers.CHASSIS), OfLayer::new));

  record Holders(Set<UUID> chassis) {}

  /** The chassis that need a layer of a network, of address sets or of a peer. */
  record OfLayer(Layer layer) implements Query<Holders> {
    @Override
    public Holders answer(Reads network) {
      var all =
          switch (layer) {
            case Layer.Peer _ -> TunnelPeers.CHASSIS;
            case Layer.Sets _ -> Presence.WITH_SETS;
            default -> Presence.CHASSIS;
          };
      return new Holders(ImmutableSet.copyOf(network.related(all, layer)));
    }
  }

  /**
   * @param asPeer see {@link TunnelPeers#asPeer}
   */
  record Layers(
      Set<Layer> layers, List<Problem> problems, TunnelPeers.End end, Optional<UUID> asPeer) {}

  @Override
  public Layers answer(Reads network) {
    var layers = new ArrayList<Layer>();
    layers.add(new Layer.Pipeline());
    layers.add(new Layer.Host(chassis));
    var end = network.ask(new TunnelPeers.EndOf(chassis));
    layers.addAll(end.tunnels());
    layers.add(new Layer.Ends(end.tunnels()));
    layers.addAll(
        TunnelPeers.addressed(network.related(Presence.VTEPS, chassis), chassis, network));
    var abilities = network.ask(new AbilitiesOf(chassis));
    for (var capability : DatapathCapability.values()) {
      boolean capable = abilities.capabilities().contains(capability);
      layers.add(new Layer.Datapaths(capability, capable));
    }
    if (abilities.capabilities().contains(DatapathCapability.CHECK_PKT_LEN)) {
      layers.add(new Layer.Measuring(network.ask(new Underlay.MtuOf(chassis))));
      network
          .ask(new Underlay.UnprobedMtuOf(chassis))
          .ifPresent(mtu -> layers.add(new Layer.Unprobed(mtu)));
    }
    if (abilities.userspace()) {
      layers.add(new Layer.Userspace());
    }
    abilities.missing().forEach(missing -> layers.add(new Layer.Lacking(missing)));
    return new Layers(
        ImmutableSet.copyOf(layers),
        network.ask(new Unreachable(chassis)),
        end,
        TunnelPeers.asPeer(chassis, network));
  }

  /** Reports chassis without a common encapsulation. */
  record Unreachable(UUID chassis) implements Query<List<Problem>> {
    @Override
    public List<Problem> answer(Reads network) {
      var own = network.ask(new Encapsulations(chassis));
      if (own.isEmpty()) {
        return List.of();
      }
      var combinations = network.related(Underlay.COMBINATIONS, new Domain.Once());
      if (combinations.size() == 1 && combinations.contains(own)) {
        return List.of();
      }
      return combinations.stream()
          .filter(others -> Collections.disjoint(own, others))
          .flatMap(others -> network.related(Underlay.CHASSIS_WITH, others).stream())
          .filter(
              other ->
                  network
                      .ask(new TunnelPeers.ZonesOf(chassis))
                      .reach(network.ask(new TunnelPeers.ZonesOf(other))))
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
