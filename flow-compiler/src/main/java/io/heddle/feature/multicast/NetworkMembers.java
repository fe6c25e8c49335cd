package io.heddle.feature.multicast;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.l2.Copies;
import io.heddle.flow.TransmissionTables.LocateBands;
import io.heddle.plan.Coverage;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.plan.Feature.Rule;
import io.heddle.plan.Layer;
import io.heddle.topology.Segments.CarryingPorts;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.PortOf;
import io.heddle.topology.Uplinks;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;

/**
 * Multicast for the physical network of a switch that snoops. As in OVN, it gets only the groups
 * that a VM or one of its machines has joined, unless its port has {@code mcast_flood}.
 */
public final class NetworkMembers implements Feature {
  /** The groups that have members in such switches, each with its switch. */
  private static final Relation<Audience, UUID> JOINED =
      new Relation<>("GROUPS_OF_NETWORKS", IgmpGroup.class, NetworkMembers::joined);

  /**
   * Whether a switch keeps other groups out of its physical network. That network also carries them
   * to linked switches and to ports with {@code mcast_flood} on other hosts.
   */
  record Selective(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var ports = network.related(Uplinks.NETWORK_PORTS, logicalSwitch);
      return !ports.isEmpty()
          && network.ask(new Audiences.Snoops(logicalSwitch))
          && network.ask(new LearnsAllGroups())
          && ports.stream()
              .map(port -> network.get(LogicalSwitchPort.class, port).orElseThrow())
              .noneMatch(port -> Snooping.isTrue(port.getOptionsMap(), "mcast_flood"))
          && network.ask(new CarryingPorts(logicalSwitch)).isEmpty()
          && Audiences.chassisOf(Audience.ofAllGroups(logicalSwitch), network).isEmpty();
    }
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(JOINED);
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(JOINED), NetworkMembers::emit));
  }

  private static List<Pair<Audience, UUID>> joined(UUID membership, Reads network) {
    var row = network.get(IgmpGroup.class, membership).orElseThrow();
    return network
        .ask(new PortOf(UUID.fromString(row.getPort())))
        .map(Port::logicalSwitch)
        .filter(in -> network.ask(new Selective(in)))
        .flatMap(
            in ->
                Groups.read(row.getAddress())
                    .map(group -> new Pair<>(Audience.ofGroup(in, group), in)))
        .stream()
        .toList();
  }

  private static void emit(Audience audience, Reads network, Emission.Sink out) {
    // A group with members among the local ports has this flow already.
    if (network.related(Audiences.LOCAL_PORTS, audience).isEmpty()) {
      var in = audience.logicalSwitch();
      out.flow(
          new Layer.Datapath(in),
          Copies.everywhere(
              in, LocateBands.GROUPS.top(), audience.packets(network), List.of(), network));
    }
  }
}
