package io.heddle.feature.l2;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.feature.l2.Floods.Quota;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.topology.Segments.CarryingPorts;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.PortOf;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** Flows that copy a frame for several ports of a switch. */
public final class Copies {
  private Copies() {}

  /**
   * The flow that copies frames for a group of ports: once for this chassis, once for all others,
   * and once into each linked switch.
   *
   * @param first actions before these copies
   */
  public static Flow everywhere(
      UUID logicalSwitch, Match match, List<Action> first, Reads network) {
    return everywhere(logicalSwitch, LocateBands.GROUPS, match, first, network);
  }

  /** The same for some of these frames, with another priority. */
  public static Flow everywhere(
      UUID logicalSwitch, Priority priority, Match match, List<Action> first, Reads network) {
    var links = network.ask(new CarryingPorts(logicalSwitch));
    return everywhere(priority, match, first, links);
  }

  /** The same with copies for only some of the switch's links. */
  public static Flow everywhere(
      Priority priority, Match match, List<Action> first, List<Topology.Port> ports) {
    var here = Action.clone(resubmit(Stage.DELIVERY));
    var others = load(Field.CHASSIS, ReservedPorts.EVERYWHERE);
    var links = toLinks(ports);
    if (links.isEmpty()) {
      var all = Stream.concat(first.stream(), Stream.of(here, others)).toList();
      return Flow.of(Table.LOCATE, priority, match, all).then(Stage.TRANSMISSION);
    }
    // Links come last: if a neighbour solicitation is answered there, Open vSwitch 3.1 does not
    // restore the whole packet before the next copy.
    var near = Stream.of(here, Action.clone(others, resubmit(Stage.TRANSMISSION)));
    var all = Stream.of(first.stream(), near, links.stream()).flatMap(copies -> copies).toList();
    return Flow.of(Table.LOCATE, priority, match, all);
  }

  /** The same without a copy for other chassis. */
  public static Flow here(
      Priority priority, Match match, List<Action> first, List<Topology.Port> links) {
    if (links.isEmpty()) {
      return Flow.of(Table.LOCATE, priority, match, first).then(Stage.DELIVERY);
    }
    var all = new ArrayList<>(first);
    all.add(Action.clone(resubmit(Stage.DELIVERY)));
    all.addAll(toLinks(links));
    return Flow.of(Table.LOCATE, priority, match, all);
  }

  private static List<Action> toLinks(List<Topology.Port> links) {
    return each(links.stream().map(Topology.Port::key), Quota.PLAIN, Field.OUTPORT, Stage.LINKS);
  }

  /**
   * Copies for the ports by which this chassis serves its VMs. Others have interfaces of their own.
   */
  public static List<Action> toLocalPorts(UUID logicalSwitch, Reads network) {
    var ports =
        network.related(Topology.LOCAL_PORTS, logicalSwitch).stream()
            .map(port -> network.ask(new PortOf(port)).orElseThrow().key());
    return each(ports, Quota.PLAIN, Field.OUTPORT, Stage.EGRESS);
  }

  /**
   * One copy for each port of this chassis, up to the quota. None is lost because the limit of
   * another port is exceeded.
   */
  public static List<Action> toPorts(
      UUID logicalSwitch, Stream<Integer> ports, Quota quota, Reads network) {
    if (!Need.LIMITED_LEAVING.in(logicalSwitch, network)) {
      return each(ports, quota, Field.OUTPORT, Stage.EGRESS);
    }
    return each(
        ports,
        quota,
        port ->
            Action.clone(load(Field.OUTPORT, port), resubmit(Stage.EGRESS), new Action.Isolate()));
  }

  /** One copy for each key, up to the quota; sorted, so that equal sets make equal flows. */
  public static List<Action> each(Stream<Integer> keys, Quota quota, Field field, Stage stage) {
    return each(keys, quota, key -> Action.clone(load(field, key), resubmit(stage)));
  }

  private static List<Action> each(
      Stream<Integer> keys, Quota quota, Function<Integer, Action> copy) {
    return keys.sorted().limit(quota.most()).map(copy).toList();
  }
}
