package io.heddle.feature.l2;

import static io.heddle.framework.flow.Action.load;

import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.l2.Floods.ShareOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.EgressTables.DeliverBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.UnknownBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.ReplicateBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.EvpnSwitches;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.bgp.EvpnLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Floods frames to all ports of a switch, or to all ports that accept frames for unknown addresses.
 * A frame goes once to each chassis that has such ports, and there to each of them except its
 * source. The chassis where a frame entered the network also sends it into linked switches. Frames
 * from tunnels are not flooded again. VMs with {@code receive_multicast=false} get no such frames.
 */
public final class Flooding implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(BoundPorts.CHASSIS_OF), Flooding::emitAll),
        Rule.forEach(Domain.keys(BoundPorts.UNKNOWN_CHASSIS_OF), Flooding::emitUnknown),
        Rule.forEach(Domain.keys(Segments.LINKS_OF), Flooding::emitWithoutPorts),
        Rule.forEach(Domain.keys(Uplinks.NETWORK_PORTS), Flooding::emitToNetwork),
        toPorts(BoundPorts.PORTS_AT, ReservedPorts.FLOOD),
        toPorts(BoundPorts.UNKNOWN_PORTS_AT, ReservedPorts.UNKNOWN),
        Rule.forEach(Domain.keys(EvpnSwitches.CONNECTED), Flooding::emitToNetwork));
  }

  private static void emitAll(UUID logicalSwitch, Reads network, Emission.Sink out) {
    emit(logicalSwitch, BoundPorts.CHASSIS_OF, ReservedPorts.FLOOD, network, out);
  }

  /** Floods frames for unknown addresses to the ports that accept them. */
  private static void emitUnknown(UUID logicalSwitch, Reads network, Emission.Sink out) {
    emit(logicalSwitch, BoundPorts.UNKNOWN_CHASSIS_OF, ReservedPorts.UNKNOWN, network, out);
    out.flow(
        new Layer.Datapath(logicalSwitch),
        Flow.of(
                Table.SWITCH_IN_UNKNOWN,
                UnknownBands.FLOOD,
                to(logicalSwitch, 0, network),
                load(Field.OUTPORT, ReservedPorts.UNKNOWN))
            .proceed());
  }

  /**
   * Emits the flows of a switch with a physical network or VTEPs, unless another rule emits them.
   */
  private static void emitToNetwork(UUID logicalSwitch, Reads network, Emission.Sink out) {
    if (network.related(Segments.LINKS_OF, logicalSwitch).isEmpty()) {
      emitWithoutPorts(logicalSwitch, network, out);
    }
  }

  /** Emits the flows of a switch that has no such ports itself. */
  private static void emitWithoutPorts(UUID logicalSwitch, Reads network, Emission.Sink out) {
    if (network.related(BoundPorts.CHASSIS_OF, logicalSwitch).isEmpty()) {
      emitAll(logicalSwitch, network, out);
    }
    if (network.related(BoundPorts.UNKNOWN_CHASSIS_OF, logicalSwitch).isEmpty()) {
      emitUnknown(logicalSwitch, network, out);
    }
  }

  private static void emit(
      UUID logicalSwitch,
      Relation<UUID, UUID> members,
      int group,
      Reads network,
      Emission.Sink out) {
    var layer = new Layer.Datapath(logicalSwitch);
    var match = to(logicalSwitch, group, network);
    var share = network.ask(new ShareOf(logicalSwitch));
    var near =
        group == ReservedPorts.FLOOD
            ? Copies.toLocalPorts(logicalSwitch, network)
            : List.<Action>of();
    out.flow(layer, Copies.everywhere(logicalSwitch, match, near, network));
    var chassis =
        network.related(members, logicalSwitch).stream().map(c -> network.ask(new ChassisKey(c)));
    var copies = Copies.each(chassis, share.chassis(), Field.CHASSIS, Stage.TUNNELS);
    boolean vteps = EvpnSwitches.of(logicalSwitch, network).isPresent();
    var quota = share.chassis().leaving(vteps ? EvpnLimits.FLOODED_VTEPS : 0);
    var actions =
        new ArrayList<>(
            new Batches(Table.REPLICATE_BATCH, logicalSwitch, group, layer)
                .of(copies, quota, network, out));
    if (vteps) {
      var toVteps = load(Field.CHASSIS, ReservedPorts.VTEP_CHASSIS);
      actions.add(Action.clone(toVteps, Action.resubmit(Stage.TUNNELS)));
    }
    out.flow(layer, Flow.of(Table.REPLICATE, ReplicateBands.GROUPS, match, actions));
  }

  private static Rule<Site> toPorts(Relation<Site, UUID> members, int group) {
    return Rule.forEach(
        Domain.keys(members),
        (site, network, out) -> {
          var quota = network.ask(new ShareOf(site.logicalSwitch())).ports();
          var keys =
              network.related(members, site).stream()
                  .map(p -> network.ask(new PortOf(p)).orElseThrow())
                  .filter(Port::flooded)
                  .map(Port::key);
          var copies = Copies.toPorts(site.logicalSwitch(), keys, quota, network);
          var match = to(site.logicalSwitch(), group, network);
          var layer = new Layer.Host(site.chassis());
          var actions =
              new Batches(Table.DELIVER_BATCH, site.logicalSwitch(), group, layer)
                  .of(copies, quota, network, out);
          out.flow(layer, Flow.of(Table.DELIVER, DeliverBands.GROUPS, match, actions));
        });
  }

  /** The flows that make the copies of a large flood, one for each batch. */
  private record Batches(Table table, UUID logicalSwitch, int group, Layer layer) {
    /** Emits these flows if there are many copies, and returns the actions that make all copies. */
    List<Action> of(List<Action> copies, Floods.Quota quota, Reads network, Emission.Sink out) {
      if (copies.size() <= quota.direct()) {
        return copies;
      }
      var starts = new ArrayList<Action>();
      for (var batch : Lists.partition(copies, quota.batch())) {
        int number = (starts.size() + 1) << Short.SIZE | group;
        var actions =
            new ArrayList<>(List.of(new Action.Recirculate(), load(Field.OUTPORT, group)));
        actions.addAll(batch);
        out.flow(layer, Flow.of(table, 100, to(logicalSwitch, number, network), actions));
        starts.add(Action.clone(load(Field.OUTPORT, number), new Action.Apart(table)));
      }
      return starts;
    }
  }

  private static Match to(UUID logicalSwitch, int outport, Reads network) {
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    return Match.of(Field.DATAPATH, datapath).and(Field.OUTPORT, outport);
  }
}
