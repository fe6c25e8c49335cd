package io.heddle.feature.l2;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.ConnectedDatapaths.Routed;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.problem.Impact;
import io.heddle.v1.ForwardingGroup;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Addresses whose frames several ports of a switch share, such as those of routers that replace
 * each other. Each connection stays at one port while the group has the same ports.
 */
public final class ForwardingGroups implements Feature {

  /** A group; the oldest one has an address that several contain. */
  private record Group(long created, UUID uuid) implements Comparable<Group> {
    @Override
    public int compareTo(Group other) {
      return Comparator.comparingLong(Group::created)
          .thenComparing(Group::uuid)
          .compare(this, other);
    }
  }

  private static final Relation<Mac, Group> MACS =
      ofGroups("FORWARDED_MACS", row -> to -> new Mac(to, mac(row)));

  private static final Relation<SwitchAddress, Group> IPS =
      ofGroups("FORWARDED_IPS", row -> to -> new SwitchAddress(to, ip(row)));

  private static <K> Relation<K, Group> ofGroups(
      String name, Function<ForwardingGroup, Function<UUID, K>> key) {
    return Relation.inOrder(
        new Relation<K, Group>(
            name,
            ForwardingGroup.class,
            (uuid, network) -> {
              var found = network.row(ForwardingGroup.class, uuid).orElseThrow();
              var row = found.as(ForwardingGroup.class);
              var group = new Group(found.created(), uuid);
              return row.getSwitchesList().stream()
                  .map(to -> new Pair<>(key.apply(row).apply(UUID.fromString(to)), group))
                  .toList();
            }));
  }

  private static long mac(ForwardingGroup row) {
    return AddressText.mac(row.getVmac()).orElseThrow().low();
  }

  private static Address ip(ForwardingGroup row) {
    return AddressText.address(row.getVip()).orElseThrow();
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(MACS, IPS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(MACS), ForwardingGroups::emitLookup),
        Rule.forEach(Domain.keys(IPS), ForwardingGroups::emitReply),
        Rule.forEach(Domain.rows(ForwardingGroup.class), ForwardingGroups::report));
  }

  private static void emitReply(SwitchAddress vip, Reads network, Emission.Sink out) {
    var group = network.first(IPS, vip).orElseThrow();
    var row = network.get(ForwardingGroup.class, group.uuid()).orElseThrow();
    int datapath = network.ask(new DatapathKey(vip.logicalSwitch()));
    var ip = vip.ip();
    out.flow(
        new Layer.Datapath(vip.logicalSwitch()),
        new NeighbourReply(datapath, 0, mac(row), false)
            .flow(ReplyBands.HELD_ADDRESSES.plus(1), ip, ip.bits()));
    if (!network.ask(new Routed(vip.logicalSwitch()))) {
      return;
    }
    for (var match :
        MixedHops.to(ip, vip.logicalSwitch(), Match.of(Field.DATAPATH, datapath), network)) {
      out.flow(
          new Layer.Datapath(vip.logicalSwitch()),
          Flow.of(
                  Table.NEIGHBOUR,
                  NeighbourBands.FORWARDING_GROUPS,
                  match,
                  load(Field.ETH_DST, mac(row)),
                  load(Field.OUTPORT, 0),
                  clear(Flag.FROM_TUNNEL))
              .then(SwitchNeeds.afterRouters(vip.logicalSwitch(), network)));
    }
  }

  private static void emitLookup(Mac vmac, Reads network, Emission.Sink out) {
    if (!network.related(Addressing.PORTS_WITH_MAC, vmac).isEmpty()) {
      return;
    }
    var group = network.first(MACS, vmac).orElseThrow().uuid();
    var ports = ports(group, vmac.logicalSwitch(), network);
    var layer = new Layer.Datapath(vmac.logicalSwitch());
    var frames =
        Match.of(Field.DATAPATH, network.ask(new DatapathKey(vmac.logicalSwitch())))
            .and(Field.ETH_DST, vmac.address());
    if (ports.size() < 2) {
      var to = ports.stream().map(port -> load(Field.OUTPORT, port.key())).toList();
      var flow = Flow.of(Table.SWITCH_IN_LOOKUP, LookupBands.FORWARDING_GROUPS, frames, to);
      out.flow(layer, ports.isEmpty() ? flow : flow.then(Stage.AFTER_LOOKUP));
      return;
    }
    var choice = new Action.Multipath(ports.size(), Field.FORWARDING_MEMBER);
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_LOOKUP, LookupBands.FORWARDING_GROUPS, frames, choice)
            .then(Table.FORWARDING));
    if (network.get(ForwardingGroup.class, group).orElseThrow().getLiveness()) {
      new LiveMembers(frames, ports).emit(layer, network, out);
      return;
    }
    for (int i = 0; i < ports.size(); i++) {
      var chosen = frames.and(Field.FORWARDING_MEMBER, i);
      var to = load(Field.OUTPORT, ports.get(i).key());
      out.flow(layer, Flow.of(Table.FORWARDING, 100, chosen, to).then(Stage.AFTER_LOOKUP));
    }
  }

  /** The group's ports that can receive, in the order of the row. */
  private static List<Port> ports(UUID group, UUID logicalSwitch, Reads network) {
    return network.get(ForwardingGroup.class, group).orElseThrow().getChildPortList().stream()
        .distinct()
        .flatMap(name -> port(name, logicalSwitch, network).stream())
        .filter(port -> receives(port, network))
        .toList();
  }

  private static Optional<Port> port(String name, UUID logicalSwitch, Reads network) {
    return network.index(LogicalSwitchPort.class, "name", name).stream()
        .flatMap(uuid -> network.ask(new PortOf(uuid)).stream())
        .filter(port -> port.logicalSwitch().equals(logicalSwitch))
        .findFirst();
  }

  private static boolean receives(Port port, Reads network) {
    return port.enabled()
        && (!port.behind().ofVms()
            || network.ask(new WhereaboutsOf(port.uuid())).placed().isPresent());
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(ForwardingGroup.class, uuid).orElseThrow();
    var faults = new ArrayList<String>();
    for (var text : row.getSwitchesList()) {
      var to = UUID.fromString(text);
      row.getChildPortList().stream()
          .filter(name -> port(name, to, network).isEmpty())
          .forEach(
              name ->
                  faults.add(
                      "its switch has no port "
                          + name
                          + "; create it or remove it from child_port"));
      if (!network.related(Addressing.PORTS_WITH_MAC, new Mac(to, mac(row))).isEmpty()) {
        faults.add("a port has its MAC address " + row.getVmac() + "; set another vmac");
      } else if (!network.first(MACS, new Mac(to, mac(row))).orElseThrow().uuid().equals(uuid)) {
        faults.add("another group has its MAC address " + row.getVmac() + "; set another vmac");
      }
    }
    var name = row.getName().isEmpty() ? uuid.toString() : row.getName();
    faults.stream().distinct().forEach(fault -> out.problem("ForwardingGroup", name, fault));
    if (row.getLiveness()) {
      row.getSwitchesList().stream()
          .flatMap(to -> ports(uuid, UUID.fromString(to), network).stream())
          .flatMap(port -> LiveMembers.unwatched(port, network).stream())
          .distinct()
          .map(host -> network.ask(new ChassisName(host)))
          .forEach(
              host ->
                  out.problem(
                      Impact.DEGRADED,
                      "ForwardingGroup",
                      name,
                      "liveness has no effect for the ports on "
                          + host
                          + ", which no host watches; add it to any HA chassis group"));
    }
  }
}
