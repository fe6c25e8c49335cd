package io.heddle.feature.acl;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.acl.Filters.Filter;
import io.heddle.feature.acl.Filters.FilterOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.EgressTables.SenderBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.pipeline.Zones;
import io.heddle.framework.pipeline.Zones.SharedZoneOf;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.GroupFlags;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.GroupSet;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.framework.topology.WideGroup;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Flows that send the frames of a switch's ports to its rules, with the port's groups and its
 * connection tracking zone.
 */
final class FilteredPorts {

  private static final int ZONE_OFFSET = Action.Zone.In.REGISTER.offset();

  private FilteredPorts() {}

  /** Returns the flow for frames of ports that are in no group and have no zone. */
  static Flow others(Filter filter, boolean leaving, Match here) {
    return classified(
        filter, leaving, ExitBands.FILTERED_SWITCHES, here, List.of(load(Field.CLASS, 0)));
  }

  private static Action zone(int zone) {
    return load(Field.FLAGS, ZONE_OFFSET, Short.SIZE, zone);
  }

  /**
   * Sends frames to the rules, after writing the port's groups and zone to registers.
   *
   * @param port loads its groups, and its zone if it has one
   */
  private static Flow classified(
      Filter filter, boolean leaving, Priority priority, Match match, List<Action> port) {
    var actions = new ArrayList<Action>();
    if (leaving && filter.has(Need.TRACKING)) {
      // Its connection belongs to the port that it came in by.
      actions.add(Action.ctClear());
    }
    if (filter.has(Need.TRACKING) && port.stream().noneMatch(Action.ZoneOwner.class::isInstance)) {
      actions.add(zone(0));
      if (!leaving) {
        // It may be a reply in another switch that the frame comes from.
        actions.add(Action.clear(Flag.ANSWER));
      }
    }
    actions.add(filter.usual() ? Action.set(Flag.USUAL_FILTER) : Action.clear(Flag.USUAL_FILTER));
    if (filter.flagsGroups()) {
      for (var group : WideGroup.values()) {
        var flag = GroupFlags.of(group);
        if (!port.contains(Action.set(flag))) {
          actions.add(Action.clear(flag));
        }
      }
    }
    actions.addAll(port);
    var table = leaving ? Table.PHYSICAL_OUT : Table.SWITCH_IN_CLASSIFY;
    var flow = Flow.of(table, priority, match, actions);
    if (leaving && filter.has(Need.SENDERS)) {
      return flow.then(Table.SWITCH_OUT_SENDER);
    }
    return filter.has(Need.TRACKING)
        ? flow.then(Tables.stateless(leaving))
        : Tables.untracked(flow, leaving);
  }

  /** Emits the groups and zones of a switch's ports on one chassis. */
  static void emitPorts(Site site, Reads network, Emission.Sink out) {
    var filter = network.ask(new FilterOf(site.logicalSwitch()));
    boolean filters = filter.has(Need.ENTERING) || filter.has(Need.LEAVING);
    if (!filters) {
      return;
    }
    var untracked = new HashSet<GroupSet>();
    for (var uuid : network.related(BoundPorts.PORTS_AT, site)) {
      var placed = network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow();
      var port = placed.port();
      var here =
          placed.each().stream()
              .filter(one -> one.binding().chassis().equals(site.chassis()))
              .findFirst();
      var zone =
          filter.has(Need.TRACKING)
              ? here.flatMap(one -> Zones.at(one, network))
              : Optional.<Action.ZoneOwner>empty();
      if (filter.has(Need.TRACKING) && zone.isEmpty() && port.tag() != 0) {
        emitCutOff(port, new Layer.Host(site.chassis()), out);
        continue;
      }
      emitOwn(port, filter, ExitBands.PORTS, zone, site.chassis(), out);
      if (zone.isPresent() && here.orElseThrow().binding().moved()) {
        MovedConnections.emitPort(port, filter, new Layer.Host(site.chassis()), out);
      }
      if (UntrackedPorts.include(port, filter, network) && untracked.add(port.groupSet())) {
        UntrackedPorts.emit(port, filter, new Layer.Host(site.chassis()), out);
      }
      if (port.ofFunction() && zone.isPresent()) {
        Functions.emitReplies(port, new Layer.Host(site.chassis()), out);
      }
      if (placed.binding().chassis().equals(site.chassis())) {
        emitSender(port, filter, new Layer.Datapath(port.logicalSwitch()), network, out);
      }
    }
  }

  /** Drops the frames of a container without a zone, which would evade rules about connections. */
  private static void emitCutOff(Port port, Layer layer, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, port.datapath());
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_CLASSIFY, ExitBands.PORTS, here.and(Field.INPORT, port.key())));
    out.flow(
        layer, Flow.of(Table.PHYSICAL_OUT, ExitBands.PORTS, here.and(Field.OUTPORT, port.key())));
    out.problem(
        "LogicalSwitchPort",
        port.name(),
        "carries no frames, because all connection tracking zones for containers are taken; delete other container ports");
  }

  /** Emits the groups and zones of the ports that each chassis has for itself. */
  static void emitLocal(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var filter = network.ask(new FilterOf(logicalSwitch));
    if (!filter.has(Need.ENTERING) && !filter.has(Need.LEAVING)) {
      return;
    }
    for (var uuid : network.related(Topology.LOCAL_PORTS, logicalSwitch)) {
      var port = network.ask(new PortOf(uuid)).orElseThrow();
      network
          .values(PortBinding.class, "logical_port", port.name())
          .map(claim -> UUID.fromString(claim.getChassis()))
          .distinct()
          .forEach(chassis -> emitShared(port, chassis, filter, ExitBands.PORTS, network, out));
    }
  }

  /**
   * Emits what differs for a chassis' link into the physical network of a switch. In a switch with
   * services it has a zone.
   */
  static void emitUplink(Site site, Reads network, Emission.Sink out) {
    var filter = network.ask(new FilterOf(site.logicalSwitch()));
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow().port();
    var port = network.ask(new PortOf(uplink)).orElseThrow();
    if (filter.has(Need.SERVICES)) {
      emitShared(port, site.chassis(), filter, ExitBands.PORTS.top(), network, out);
      RoutedFrames.emit(port, filter, new Layer.Host(site.chassis()), network, out);
    }
  }

  /** Emits the groups and the zone of a port that several chassis have, for one of them. */
  private static void emitShared(
      Port port, UUID chassis, Filter filter, Priority priority, Reads network, Emission.Sink out) {
    var zone =
        filter.has(Need.TRACKING)
            ? network.ask(new SharedZoneOf(port.uuid(), chassis))
            : Optional.<Action.ZoneOwner>empty();
    emitOwn(port, filter, priority, zone, chassis, out);
  }

  /** Emits nothing for ports that are in no group and have no zone. */
  private static void emitOwn(
      Port port,
      Filter filter,
      Priority priority,
      Optional<Action.ZoneOwner> zone,
      UUID chassis,
      Emission.Sink out) {
    if (zone.isPresent() || !port.groups().isEmpty()) {
      var actions = new ArrayList<Action>();
      actions.add(load(Field.CLASS, port.groupSet().number()));
      port.groupSet().flags().forEach(group -> actions.add(Action.set(GroupFlags.of(group))));
      zone.ifPresent(owned -> actions.addAll(List.of(owned, zone(owned.zone()))));
      emitPort(port, filter, priority, actions, new Layer.Host(chassis), out);
    }
  }

  private static void emitPort(
      Port port,
      Filter filter,
      Priority priority,
      List<Action> actions,
      Layer layer,
      Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, port.datapath());
    if (filter.has(Need.ENTERING)) {
      var entering = here.and(Field.INPORT, port.key());
      out.flow(layer, classified(filter, false, priority, entering, actions));
    }
    if (filter.has(Need.LEAVING)) {
      var leaving = here.and(Field.OUTPORT, port.key());
      out.flow(layer, classified(filter, true, priority, leaving, actions));
    }
  }

  /**
   * Finds the port of frames without it by their MAC address. They are from routers by VXLAN or
   * GRE, from the controller, or from hosts that the controller has not told yet to send the port.
   */
  private static void emitSender(
      Port port, Filter filter, Layer layer, Reads network, Emission.Sink out) {
    // Frames of a function skip rules, so no other frame may be taken for one of them.
    if (filter.has(Need.SENDERS) && !port.ofFunction()) {
      Addressing.macs(port, network)
          .map(
              mac ->
                  Flow.of(
                      Table.SWITCH_OUT_SENDER,
                      SenderBands.BY_ADDRESS,
                      unknown(port, mac),
                      inport(port)))
          .forEach(flow -> out.flow(layer, flow.proceed()));
    }
  }

  private static Action inport(Port port) {
    return load(Field.INPORT, port.key());
  }

  private static Match unknown(Port port, long mac) {
    return Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, 0).and(Field.ETH_SRC, mac);
  }

  static void emitRouter(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    var filter = network.ask(new FilterOf(port.logicalSwitch()));
    if (!port.router()) {
      return;
    }
    RouterPortZones.report(uuid, network, out);
    if (!filter.has(Need.ENTERING) && !filter.has(Need.LEAVING)) {
      return;
    }
    emitLink(uuid, network, out);
    if (filter.has(Need.TRACKING)) {
      Answers.emitStandbys(port, network, out);
    }
    Presence.ofFrames(port, network)
        .forEach(layer -> emitRouter(port, filter, layer, network, out));
  }

  private static void emitRouter(
      Port port, Filter filter, Layer layer, Reads network, Emission.Sink out) {
    if (filter.has(Need.TRACKING) && Answers.followsTunnels(port, network)) {
      out.flow(layer, Answers.sent(Match.of(Field.DATAPATH, port.datapath()), port.key()));
    }
    emitSender(port, filter, layer, network, out);
    if (filter.has(Need.ENTERING)) {
      var known = new ArrayList<Action>(ofLink(port, filter, network));
      known.add(inport(port));
      Addressing.macs(port, network)
          .map(mac -> classified(filter, false, ExitBands.PORTS, unknown(port, mac), known))
          .forEach(flow -> out.flow(layer, flow));
    }
  }

  private static List<Action> ofLink(Port port, Filter filter, Reads network) {
    var actions = new ArrayList<Action>(List.of(load(Field.CLASS, port.groupSet().number())));
    zoneOfLink(port, filter, network)
        .ifPresent(owned -> actions.addAll(List.of(owned, zone(owned.zone()))));
    return actions;
  }

  private static Optional<Action.ZoneOwner> zoneOfLink(Port port, Filter filter, Reads network) {
    return port.router() && filter.has(Need.TRACKING)
        ? network.ask(new RouterPortZones.ZoneOf(port.uuid()))
        : Optional.empty();
  }

  /**
   * Emits the groups and the zone of a port that leads to a router, another switch or a physical
   * network.
   */
  static void emitLink(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    if (port.groups().isEmpty() && !port.router()) {
      return;
    }
    var filter = network.ask(new FilterOf(port.logicalSwitch()));
    if (!port.groups().isEmpty() || zoneOfLink(port, filter, network).isPresent()) {
      for (var layer : Presence.ofFrames(port, network)) {
        emitPort(port, filter, ExitBands.PORTS, ofLink(port, filter, network), layer, out);
      }
    }
  }
}
