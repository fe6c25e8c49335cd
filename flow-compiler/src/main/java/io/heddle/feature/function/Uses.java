package io.heddle.feature.function;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.schema.Row;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.NetworkFunctionGroup;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Queries about the switches whose rules name groups of functions, and the functions' ports. */
public final class Uses {
  private Uses() {}

  /** A group in one switch. */
  public record Use(UUID logicalSwitch, UUID group) {}

  /**
   * The ports of a function in one switch. A function that gets copies has its inport in both.
   *
   * @param inner the inport, which faces the ports that rules are about
   * @param outer the outport, which faces the rest of the switch
   */
  record Ends(Port inner, Port outer) {
    boolean taps() {
      return inner.equals(outer);
    }

    Port other(Port port) {
      return port.equals(inner) ? outer : inner;
    }
  }

  /** The rules that name each group. */
  static final Relation<Use, UUID> RULES =
      new Relation<>(
          "FUNCTION_RULES", Domain.rows(Acl.class, Acl::hasNetworkFunctionGroup), Uses::rule);

  /** The functions that each port belongs to, also those that are not active. */
  static final Relation<UUID, Ends> FUNCTIONS =
      new Relation<>("FUNCTIONS_OF_PORT", Domain.keys(RULES), Uses::members);

  private static Collection<Pair<Use, UUID>> rule(UUID uuid, Reads network) {
    var row = network.get(Acl.class, uuid).orElseThrow();
    return FunctionGroups.of(row).stream()
        .filter(group -> network.get(NetworkFunctionGroup.class, group).isPresent())
        .flatMap(
            group ->
                PortGroups.switches(row, network).map(in -> new Pair<>(new Use(in, group), uuid)))
        .toList();
  }

  private static Collection<Pair<UUID, Ends>> members(Use use, Reads network) {
    var group = network.get(NetworkFunctionGroup.class, use.group()).orElseThrow();
    return FunctionGroups.members(group, network).stream()
        .flatMap(function -> ends(function, use, network).stream())
        .flatMap(
            ends ->
                Stream.of(ends.inner(), ends.outer()).map(port -> new Pair<>(port.uuid(), ends)))
        .distinct()
        .toList();
  }

  /**
   * The function that a port has flows for. A port that gets copies as well as frames has the flows
   * for the frames.
   */
  static Ends endsOf(UUID port, Reads network) {
    return network.related(FUNCTIONS, port).stream()
        .min(
            Comparator.comparing(Ends::taps)
                .thenComparingInt(some -> some.inner().key())
                .thenComparingInt(some -> some.outer().key()))
        .orElseThrow();
  }

  /** The function of a group that works, if any does. */
  record ActiveOf(UUID group) implements Query<Optional<Row>> {
    @Override
    public Optional<Row> answer(Reads network) {
      return FunctionGroups.active(
          network.get(NetworkFunctionGroup.class, group).orElseThrow(), network);
    }
  }

  /** The ports that get the frames of a group; empty if none can. */
  static Optional<Ends> active(Use use, Reads network) {
    return network
        .ask(new ActiveOf(use.group()))
        .flatMap(function -> ends(function, use, network))
        .filter(ends -> isPlaced(ends.inner(), network) && isPlaced(ends.outer(), network));
  }

  private static boolean isPlaced(Port port, Reads network) {
    return network.ask(new WhereaboutsOf(port.uuid())).placed().isPresent();
  }

  /** Empty if the function has no ports in the switch, or if their VNIs are not available. */
  private static Optional<Ends> ends(Row function, Use use, Reads network) {
    return ports(function, use, network)
        .filter(ends -> hasWays(ends.inner(), network) && hasWays(ends.outer(), network));
  }

  /** Empty if the function has no ports in the switch. */
  static Optional<Ends> ports(Row row, Use use, Reads network) {
    var function = row.as(NetworkFunction.class);
    var group = network.get(NetworkFunctionGroup.class, use.group()).orElseThrow();
    var outport = FunctionGroups.taps(group) ? function.getInport() : function.getOutport();
    return port(function.getInport(), use.logicalSwitch(), network)
        .flatMap(
            inner ->
                port(outport, use.logicalSwitch(), network).map(outer -> new Ends(inner, outer)));
  }

  /** The port itself if it is in the switch, or else a port there that has it as its parent. */
  private static Optional<Port> port(String reference, UUID logicalSwitch, Reads network) {
    return network
        .ask(new PortOf(UUID.fromString(reference)))
        .flatMap(
            own ->
                own.logicalSwitch().equals(logicalSwitch)
                    ? Optional.of(own)
                    : network.index(LogicalSwitchPort.class, "parent_name", own.name()).stream()
                        .flatMap(child -> network.ask(new PortOf(child)).stream())
                        .filter(child -> child.logicalSwitch().equals(logicalSwitch))
                        .min(Comparator.comparingInt(Port::key)));
  }

  static boolean hasWays(Port port, Reads network) {
    return port.senderKey() != 0
        && Stream.of(port.senderKey(), Way.to(port).key(), Way.from(port).key())
            .noneMatch(key -> Topology.isDatapathKey(key, network));
  }
}
