package io.heddle.feature.observation;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.model.observation.Mark;
import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.problem.Impact;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Makes hosts sample new connections and dropped packets, in the whole network or in some switches
 * and their routers. Packets experience no difference.
 *
 * <p>While anything is observed, each flow that decides the fate of packets ({@link Causes}) first
 * hands a copy to {@link Table#OBSERVE}. So other features need no code for it, and their flows
 * stay the same for all switches.
 */
public final class Observation implements Feature {
  /**
   * The switches that have the option, as keys. They come from an index, so others cost no query.
   */
  private static final Relation<UUID, Boolean> SWITCHES =
      new Relation<>(
          "OBSERVED_SWITCHES",
          new Domain.Once(),
          (once, network) ->
              switches(network).stream().map(uuid -> new Relation.Pair<>(uuid, true)).toList());

  /** These switches by their routers. */
  private static final Relation<UUID, UUID> ROUTERS =
      Relation.toSubjects(
          "OBSERVED_ROUTERS",
          Domain.keys(SWITCHES),
          (uuid, network) ->
              Nodes.routerPorts(uuid, network).map(port -> port.router()).distinct());

  private record Options() implements Query<ObservationOptions> {
    @Override
    public ObservationOptions answer(Reads network) {
      return ObservationOptions.of(options(network));
    }
  }

  private record Anywhere() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new Options()).everywhere() || !switches(network).isEmpty();
    }
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(SWITCHES, ROUTERS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(new Domain.Once(), (once, network, out) -> emitShared(network, out)),
        Rule.forEach(Domain.keys(SWITCHES), Observation::emitSwitch),
        Rule.forEach(Domain.keys(ROUTERS), Observation::emitRouter));
  }

  @Override
  public List<Finisher> finishers() {
    return List.of((network, out) -> out.change(flow -> observed(flow, network, out)));
  }

  private static Set<UUID> switches(Reads network) {
    return network.index(LogicalSwitch.class, DerivedIndexes.OBSERVED, "");
  }

  private static Function<String, Optional<String>> options(Reads network) {
    return key -> network.related(GlobalOptions.OPTIONS, key).stream().findFirst();
  }

  private static void emitShared(Reads network, Emission.Sink out) {
    ObservationOptions.faults(options(network))
        .forEach(fault -> out.problem(Impact.DEGRADED, "NbGlobal", "options", fault));
    if (!network.ask(new Anywhere())) {
      return;
    }
    var layer = new Layer.Pipeline();
    Causes.withoutMissFlow().forEach(table -> out.flow(layer, Flow.dropOnMiss(table)));
    Housekeeping.flows().forEach(flow -> out.flow(layer, flow));
    var options = network.ask(new Options());
    for (int share = 0; options.everywhere() && share < SampleFlows.SHARES; share++) {
      var some = Match.ALL.and(Field.DATAPATH, Bits.of(share), SampleFlows.SHARED_BY);
      SampleFlows.of(some, share, options).forEach(flow -> out.flow(layer, flow));
    }
  }

  /** Routers drop packets in the name of a switch on any host of its domain. */
  private static void emitSwitch(UUID uuid, Reads network, Emission.Sink out) {
    emit(network.ask(new DatapathKey(uuid)), network.ask(new DomainOf(uuid)), network, out);
  }

  private static void emitRouter(UUID uuid, Reads network, Emission.Sink out) {
    int datapath = network.ask(new RouterOf(uuid)).datapath();
    emit(datapath, network.ask(new RouterDomain(uuid)), network, out);
  }

  private static void emit(int datapath, Layer layer, Reads network, Emission.Sink out) {
    var options = network.ask(new Options());
    if (!options.everywhere()) {
      SampleFlows.of(Match.of(Field.DATAPATH, datapath), datapath % SampleFlows.SHARES, options)
          .forEach(flow -> out.flow(layer, flow));
    }
  }

  private static Flow observed(Flow flow, Reads network, Emission.Sink out) {
    var cause = Causes.of(flow, out::decision);
    if (cause.isEmpty() || !network.ask(new Anywhere())) {
      return flow;
    }
    long mark = Mark.source(cause.get(), out.decision(flow).flatMap(Decision::row));
    var copy = new ArrayList<>(List.of(Action.load(Field.ETH_SRC, mark)));
    unknown(flow.table()).forEach(register -> copy.add(Action.load(register, 0)));
    // In that table, the bit of these flags is REVERSED.
    Stream.of(Flag.HAS_OPTION, Flag.KERNEL_ERROR)
        .filter(flag -> flag.isAliveIn(flow.table()))
        .forEach(flag -> copy.add(Action.clear(flag)));
    copy.add(Action.resubmit(Table.OBSERVE));
    copy.add(new Action.Isolate());
    var actions = Stream.concat(Stream.of(new Action.Clone(copy)), flow.actions().stream());
    return flow.with(flow.match(), actions.toList());
  }

  /** The registers of a {@link Mark} that are not set yet, or still are from the last datapath. */
  private static List<Field> unknown(Table table) {
    if (table == Table.PHYSICAL_IN || table == Table.VTEP_IN) {
      return List.of(Field.DATAPATH, Field.OUTPORT);
    }
    boolean found = table.compareTo(Table.LOCATE) >= 0 && table.compareTo(Table.ROUTER_ERROR) < 0;
    return found ? List.of() : List.of(Field.OUTPORT);
  }
}
