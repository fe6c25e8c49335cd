package io.heddle.feature.multicast;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.l2.Copies;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Segments.CarryingPorts;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;

/**
 * Multicast for the physical network and the links of a switch that snoops, as in OVN. A link gets
 * the groups that were joined behind it, and the reports if a querier is there. The physical
 * network also leads to the other hosts, so the members and queriers at all ports count for it.
 * With {@code mcast_flood} a port gets all groups, and with {@code mcast_flood_reports} the
 * reports.
 */
public final class NetworkMembers implements Feature {
  /** The ports that belong to an audience by their messages, in switches with such exits. */
  private static final Relation<Audience, UUID> JOINED =
      new Relation<>("GROUPS_OF_NETWORKS", IgmpGroup.class, NetworkMembers::joined);

  /** The remote chassis with ports of a switch that snoops. */
  private static final Relation<UUID, UUID> REMOTE =
      new Relation<>(
          "REMOTE_LISTENERS",
          Domain.keys(Audiences.CONFIGURED_PORTS),
          (part, network) ->
              Remotes.isRemote(part.chassis(), network)
                  ? List.of(new Pair<>(part.audience().logicalSwitch(), part.chassis()))
                  : List.of());

  /** Whether a switch has such exits, and keeps some multicast from them. */
  private record Selective(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new Audiences.Snoops(logicalSwitch))
          && !(network.related(Uplinks.NETWORK_PORTS, logicalSwitch).isEmpty()
              && network.ask(new CarryingPorts(logicalSwitch)).isEmpty());
    }
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(JOINED, REMOTE);
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(JOINED), NetworkMembers::emit));
  }

  /** Returns the flow that copies an audience's packets on the chassis of their sender. */
  static Flow copies(Audience audience, Reads network) {
    var in = audience.logicalSwitch();
    Priority priority =
        audience.group().isPresent() ? LocateBands.GROUPS.top() : LocateBands.GROUPS;
    var packets = audience.packets(network);
    var local = LocalMembers.copies(audience, network);
    if (!network.ask(new Selective(in))) {
      return Copies.everywhere(in, priority, packets, local, network);
    }
    var joined = network.related(JOINED, audience);
    var links =
        network.ask(new CarryingPorts(in)).stream()
            .filter(link -> joined.contains(link.uuid()) || getsAll(link.uuid(), audience, network))
            .toList();
    return !joined.isEmpty() || alwaysLeaves(audience.always(), network)
        ? Copies.everywhere(priority, packets, local, links)
        : Copies.here(priority, packets, local, links);
  }

  /**
   * Whether packets without members leave their host. Tunnels select their receivers themselves. A
   * physical network must carry them to remote chassis, whose members are unknown, and reports to
   * the gateway of a router that forwards them.
   */
  private static boolean alwaysLeaves(Audience audience, Reads network) {
    var uplinks = network.related(Uplinks.NETWORK_PORTS, audience.logicalSwitch());
    return uplinks.isEmpty()
        || uplinks.stream().anyMatch(port -> getsAll(port, audience, network))
        || !network.related(REMOTE, audience.logicalSwitch()).isEmpty()
        || network.related(Relays.OF_SWITCH, audience.logicalSwitch()).stream()
            .flatMap(side -> network.related(Relays.OF_ROUTER, side.router()).stream())
            .anyMatch(side -> audience.outport() == ReservedPorts.REPORTS && side.floods());
  }

  private static boolean getsAll(UUID port, Audience audience, Reads network) {
    return Snooping.isTrue(
        network.get(LogicalSwitchPort.class, port).orElseThrow().getOptionsMap(),
        audience.outport() == ReservedPorts.REPORTS ? "mcast_flood_reports" : "mcast_flood");
  }

  private static List<Pair<Audience, UUID>> joined(UUID membership, Reads network) {
    var row = network.get(IgmpGroup.class, membership).orElseThrow();
    var port = UUID.fromString(row.getPort());
    return network
        .ask(new PortOf(port))
        .map(Port::logicalSwitch)
        .filter(in -> network.ask(new Selective(in)))
        .flatMap(in -> Audience.ofMembership(row.getAddress(), in))
        .map(audience -> new Pair<>(audience, port))
        .stream()
        .toList();
  }

  private static void emit(Audience audience, Reads network, Emission.Sink out) {
    // Reports, and groups with members among the local ports, have these flows already.
    if (audience.group().isPresent()
        && network.related(Audiences.LOCAL_PORTS, audience).isEmpty()) {
      emitGroup(audience, network, out);
    }
  }

  /** Emits the flows of a group that may have no member among the VMs. */
  static void emitGroup(Audience audience, Reads network, Emission.Sink out) {
    out.flow(new Layer.Datapath(audience.logicalSwitch()), copies(audience, network));
    if (network.related(Audiences.REPORTED_CHASSIS, audience).isEmpty()) {
      MulticastSnooping.emitGroup(audience, network, out);
    }
  }
}
