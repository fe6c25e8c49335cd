package io.heddle.feature.multicast;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.DeliverBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.AskBands;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.LookupTables.QuestionBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Segments.CarryingPorts;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Sends IP multicast only to the ports that want it, in switches with {@code mcast_snoop} (RFC
 * 4541). VMs say which groups they join by IGMP and MLD. The switch forwards these messages by
 * itself, and the controller gets copies and learns the members from them. So an absent controller
 * delays only changes.
 *
 * <p>Reports of VMs go only to ports that need them, such as those of multicast routers. VMs do not
 * see each other's reports, because a VM that hears another one does not report its own membership
 * (RFC 2236 section 3). Queries go to all ports. For linked switches and physical networks see
 * {@link NetworkMembers}. The groups that {@link Groups#FLOODED} lists have no members; their
 * packets go to all ports.
 */
public final class MulticastSnooping implements Feature {
  private static final Priority QUERIES = LookupBands.SPECIAL_GROUPS.plus(12);
  private static final Priority REPORTS = LookupBands.SPECIAL_GROUPS.plus(10);
  private static final Priority FLOODED_GROUPS = LookupBands.SPECIAL_GROUPS.plus(6);
  private static final Priority KNOWN_GROUPS = LookupBands.SPECIAL_GROUPS.plus(4);
  private static final Priority OTHER_GROUPS = LookupBands.SPECIAL_GROUPS;

  private static final Bits GROUP_BIT = Bits.of(0x0100_0000_0000L);

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Audiences.SNOOPING, MulticastSnooping::emit),
        Rule.forEach(Domain.keys(Relays.OF_SWITCH), MulticastSnooping::emitRelayed),
        Rule.forEach(Audiences.SNOOPED_PORTS, MulticastSnooping::emitPort),
        Rule.forEach(Domain.keys(Uplinks.UPLINKS), MulticastSnooping::emitUplink),
        Rule.forEach(Domain.keys(Audiences.REPORTED_CHASSIS), MulticastSnooping::emitGroup),
        Rule.forEach(Domain.keys(Topology.LOCAL_PORTS), LocalMembers::emitReports),
        Rule.forEach(Domain.keys(Audiences.LOCAL_PORTS), LocalMembers::emit));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.MULTICAST_GROUPS), MembershipWatch::new));
  }

  private static void emitRelayed(UUID uuid, Reads network, Emission.Sink out) {
    if (!network.ask(new Audiences.Snoops(uuid))) {
      emitFlood(uuid, network, out);
    }
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitch.class, uuid).orElseThrow();
    boolean relayed = !network.related(Relays.OF_SWITCH, uuid).isEmpty();
    var settings =
        Snooping.of(
            row, fault -> out.problem(Impact.DEGRADED, "LogicalSwitch", row.getName(), fault));
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(uuid)));
    var layer = new Layer.Datapath(uuid);
    var copied = load(Field.PUNT, Punt.MULTICAST_GROUPS.number());
    Messages.all(here)
        .map(match -> Flow.of(Table.SWITCH_IN_QUESTIONS, QuestionBands.MULTICAST, match, copied))
        .forEach(flow -> out.flow(layer, flow.then(Table.SWITCH_IN_ASK)));
    for (var link : network.ask(new CarryingPorts(uuid))) {
      out.flow(
          layer, copy(link.datapath(), link.key(), PortShare.withoutZone(link), uuid, network));
    }
    var next = relayed ? Stage.MULTICAST : Stage.AFTER_LOOKUP;
    emitLookup(here, settings, next, layer, out);
    for (int outport : List.of(ReservedPorts.MEMBERS, ReservedPorts.REPORTS)) {
      var packets = here.and(Field.OUTPORT, outport);
      out.flow(
          layer, NetworkMembers.copies(new Audience(uuid, outport, Optional.empty()), network));
      // For chassis without such ports.
      out.flow(Relays.layer(uuid, network), Flow.of(Table.DELIVER, DeliverBands.NO_PORTS, packets));
    }
  }

  /** Sends packets that go to all ports to the routers that forward multicast, too. */
  private static void emitFlood(UUID uuid, Reads network, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(uuid)));
    var layer = new Layer.Datapath(uuid);
    for (var range : Groups.ALL) {
      out.flow(layer, lookup(OTHER_GROUPS, range.to(here), ReservedPorts.FLOOD, Stage.MULTICAST));
    }
    for (var range : Groups.UNROUTED) {
      out.flow(layer, flood(FLOODED_GROUPS, range.to(here)));
    }
  }

  private static void emitLookup(
      Match here, Snooping settings, Stage next, Layer layer, Emission.Sink out) {
    var flooded = Groups.FLOODED.stream().map(range -> range.to(here));
    int others = settings.floodsUnregistered() ? ReservedPorts.FLOOD : ReservedPorts.MEMBERS;
    Messages.queries(here).forEach(match -> out.flow(layer, flood(QUERIES, match)));
    Messages.reports(here)
        .forEach(match -> out.flow(layer, lookup(REPORTS, match, ReservedPorts.REPORTS, next)));
    flooded.forEach(match -> out.flow(layer, flood(FLOODED_GROUPS, match)));
    Groups.ALL.forEach(
        range -> out.flow(layer, lookup(OTHER_GROUPS, range.to(here), others, next)));
  }

  private static Flow flood(Priority priority, Match match) {
    return lookup(priority, match, ReservedPorts.FLOOD, Stage.AFTER_LOOKUP);
  }

  private static Flow lookup(Priority priority, Match match, int outport, Stage next) {
    // Incomplete advertisements have a flow of their own, with a lower priority.
    var frames = match.and(Field.ETH_DST, GROUP_BIT, GROUP_BIT).and(Flag.INCOMPLETE, false);
    return Flow.of(Table.SWITCH_IN_LOOKUP, priority, frames, load(Field.OUTPORT, outport))
        .then(next);
  }

  /**
   * In switches that flood the packets of other groups, those of groups with members go to them.
   */
  static void emitGroup(Audience audience, Reads network, Emission.Sink out) {
    if (audience.group().isEmpty()
        || !network.ask(new Audiences.FloodsOthers(audience.logicalSwitch()))) {
      return;
    }
    var ip = audience.group().get();
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(audience.logicalSwitch())));
    var packets = here.andDestination(ip);
    var next =
        network.related(Relays.OF_SWITCH, audience.logicalSwitch()).isEmpty()
            ? Stage.AFTER_LOOKUP
            : Stage.MULTICAST;
    out.flow(
        new Layer.Datapath(audience.logicalSwitch()),
        lookup(KNOWN_GROUPS, packets, ReservedPorts.MEMBERS, next));
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow();
    var port = placed.port();
    int share = PortShare.of(uuid, network);
    var copy = copy(port.datapath(), port.key(), share, port.logicalSwitch(), network);
    placed.hosts().forEach(layer -> out.flow(layer, copy));
  }

  /** Hosts of physical networks may ask VMs for their groups. */
  private static void emitUplink(Site site, Reads network, Emission.Sink out) {
    if (network.ask(new Audiences.Snoops(site.logicalSwitch()))) {
      int key = network.first(Uplinks.UPLINKS, site).orElseThrow().key();
      int datapath = network.ask(new DatapathKey(site.logicalSwitch()));
      int share = PortShare.withoutZone(datapath, key);
      out.flow(
          new Layer.Host(site.chassis()),
          copy(datapath, key, share, site.logicalSwitch(), network));
    }
  }

  /** Sends the controller copies of a port's messages, with a limit for each port. */
  static Flow copy(int datapath, int port, int share, UUID logicalSwitch, Reads network) {
    var messages =
        Match.of(Field.DATAPATH, datapath)
            .and(Field.INPORT, port)
            .and(Field.PUNT, Punt.MULTICAST_GROUPS.number());
    return Flow.of(
            Table.SWITCH_IN_ASK,
            AskBands.QUESTIONS,
            messages,
            new ProtocolLimit(logicalSwitch, Protocol.IGMP)
                .punt(Punt.MULTICAST_GROUPS, share, network))
        .proceed();
  }
}
