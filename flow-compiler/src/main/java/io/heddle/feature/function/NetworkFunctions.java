package io.heddle.feature.function;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.function.Uses.Ends;
import io.heddle.feature.function.Uses.Use;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.FunctionBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.HairpinBands;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Segments.CarryingPorts;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.NetworkFunctionGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Sends the frames that an access rule accepts, and the replies to them, through the active
 * function of the rule's group. Frames that enter the switch go to the function's inport, frames
 * that leave it to its outport. A group with the mode vtap sends copies of both to the inport.
 * Frames to a group address pass no function, because each receiver would cause another flood.
 */
public final class NetworkFunctions implements Feature {

  private static final String CLOSED = "no network function of the group %s works";
  private static final String OPEN = "accepted, although no network function of the group %s works";

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(Uses.RULES, Uses.FUNCTIONS, Receivers.INPORTS, Receivers.OWNERS);
  }

  @Override
  public Coverage coverage() {
    return new Coverage.Doubted(new Bypasses());
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Uses.RULES), NetworkFunctions::emit),
        Rule.forEach(Domain.keys(Uses.RULES), FunctionFaults::reportUse),
        Rule.forEach(Domain.keys(Uses.FUNCTIONS), FunctionPorts::emit),
        Rule.forEach(Domain.keys(Receivers.OWNERS), Receivers::emitOwner),
        Rule.forEach(Domain.rows(NetworkFunctionGroup.class), FunctionFaults::reportGroup));
  }

  private static void emit(Use use, Reads network, Emission.Sink out) {
    var group = network.get(NetworkFunctionGroup.class, use.group()).orElseThrow();
    var layer = ConnectedDatapaths.ofFrames(use.logicalSwitch(), network);
    var frames =
        Match.of(Field.DATAPATH, network.ask(new DatapathKey(use.logicalSwitch())))
            .and(Register.of(Field.FUNCTION), group.getId())
            .and(Field.ETH_DST, Bits.ZERO, Bits.of(PortAddresses.GROUP));
    var active = Uses.active(use, network);
    for (var table : List.of(Table.SWITCH_IN_HAIRPIN, Table.SWITCH_OUT_FUNCTION)) {
      if (active.isPresent()) {
        out.flow(layer, redirect(table, frames, active.get()), passes(use, active.get(), network));
      } else if (FunctionFaults.failsOpen(group)) {
        var flow = Flow.of(table, FunctionBands.REDIRECTED, frames).proceed();
        out.flow(layer, flow, Decision.without(OPEN.formatted(group.getName())));
      } else {
        var flow = Flow.of(table, FunctionBands.REDIRECTED, frames);
        out.flow(layer, flow, Decision.dropped(CLOSED.formatted(group.getName())));
      }
    }
    if (active.isPresent() && !active.get().taps()) {
      var decision = passes(use, active.get(), network);
      var links = links(use.logicalSwitch(), network);
      links.forEach(link -> emitLink(link, frames, active.get(), layer, decision, out));
      if (network.ask(new Receivers.Uncertain(use.logicalSwitch()))) {
        out.flow(layer, Receivers.keeping(active.get().inner(), group.getId()));
        links.forEach(link -> out.flow(layer, fromLink(link, frames, active.get()), decision));
      }
    }
  }

  /** The ports that lead to physical networks and to other switches. */
  private static List<Port> links(UUID logicalSwitch, Reads network) {
    var physical =
        network.related(Uplinks.NETWORK_PORTS, logicalSwitch).stream()
            .map(uuid -> network.ask(new PortOf(uuid)).orElseThrow());
    return Stream.concat(physical, network.ask(new CarryingPorts(logicalSwitch)).stream()).toList();
  }

  private static Flow redirect(Table table, Match frames, Ends ends) {
    var way = Way.to(table == Table.SWITCH_IN_HAIRPIN ? ends.inner() : ends.outer()).taken();
    return ends.taps()
        ? Flow.of(table, FunctionBands.REDIRECTED, frames, new Action.Clone(way)).proceed()
        : Flow.of(table, FunctionBands.REDIRECTED, frames, way);
  }

  private static Decision passes(Use use, Ends ends, Reads network) {
    var function = network.ask(new Uses.ActiveOf(use.group())).orElseThrow().name();
    return Decision.without(
        (ends.taps() ? "copied to" : "sent through") + " the network function " + function);
  }

  /**
   * Keeps frames from returning into the link that they came by, which the function's port hides.
   * So frames from a link go to the function only if another port has their destination.
   */
  private static void emitLink(
      Port link, Match frames, Ends ends, Layer layer, Decision decision, Emission.Sink out) {
    var from = frames.and(Field.INPORT, link.key());
    var to = frames.and(Field.OUTPORT, link.key());
    var back = from.and(Field.OUTPORT, link.key());
    out.flow(
        layer, Flow.of(Table.SWITCH_IN_HAIRPIN, HairpinBands.REDIRECTED.plus(1), from).proceed());
    out.flow(layer, Flow.of(Table.LOCATE, LocateBands.TO_FUNCTIONS.plus(1), back));
    out.flow(
        layer,
        Flow.of(
            Table.LOCATE,
            LocateBands.TO_FUNCTIONS.plus(1),
            from.and(Field.OUTPORT, ReservedPorts.UNKNOWN)));
    for (var family : Family.values()) {
      var way = Way.to(ends.inner()).taken();
      out.flow(
          layer, Flow.of(Table.LOCATE, LocateBands.TO_FUNCTIONS, family.of(from), way), decision);
    }
    var leaving = new ArrayList<>(List.of(Returns.remembered()));
    leaving.addAll(Way.to(ends.outer()).taken());
    out.flow(layer, Flow.of(Table.SWITCH_OUT_FUNCTION, FunctionBands.REDIRECTED.plus(3), back));
    out.flow(
        layer,
        Flow.of(Table.SWITCH_OUT_FUNCTION, FunctionBands.REDIRECTED.plus(2), to, leaving),
        decision);
  }

  /**
   * The sender of a frame for a VM may have been on this side of the link before. Then the frame
   * would return from the function into the link, and could circle between two hosts.
   */
  private static Flow fromLink(Port link, Match frames, Ends ends) {
    var actions = new ArrayList<>(List.of(Returns.forgotten()));
    actions.addAll(Way.to(ends.outer()).taken());
    return Flow.of(
        Table.SWITCH_OUT_FUNCTION,
        FunctionBands.REDIRECTED.plus(1),
        frames.and(Field.INPORT, link.key()),
        actions);
  }

  private record Bypasses() implements Query<List<Coverage.Doubt>> {
    @Override
    public List<Coverage.Doubt> answer(Reads network) {
      var verb = "carries the packets of other ports through a network function";
      return network
          .values(NetworkFunction.class)
          .flatMap(function -> Stream.of(function.getInport(), function.getOutport()))
          .flatMap(port -> network.row(LogicalSwitchPort.class, UUID.fromString(port)).stream())
          .flatMap(
              row ->
                  Stream.concat(
                      Stream.of(row.uuid()),
                      network.index(LogicalSwitchPort.class, "parent_name", row.name()).stream()))
          .flatMap(
              port ->
                  Stream.of(Coverage.Bypass.SENDER, Coverage.Bypass.RECEIVER)
                      .map(bypass -> new Coverage.Doubt(bypass, port, verb)))
          .toList();
    }
  }
}
