package io.heddle.explain;

import io.heddle.model.PortClaims;
import io.heddle.model.state.Snapshot;
import io.heddle.topology.FunctionGroups;
import io.heddle.trace.Trace;
import io.heddle.trace.Trace.Delivery;
import io.heddle.trace.TracedNetwork;
import io.heddle.trace.Tracer;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.NetworkFunctionGroup;
import io.heddle.v1.PortBinding;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Carries packets through network functions, as if these forwarded everything. */
record FunctionHosts(Snapshot snapshot, TracedNetwork network) {
  /** Whether a function has got the packet or a copy. */
  boolean got(Delivery at) {
    return groups().flatMap(this::members).anyMatch(function -> other(function, at).isPresent());
  }

  /** Returns what happens after a function has sent the packet; empty if none has got it. */
  Optional<Trace> carry(Trace trace) {
    return groups()
        .filter(group -> !FunctionGroups.taps(group))
        .flatMap(this::members)
        .flatMap(
            function ->
                trace.arrivals().stream().flatMap(at -> carry(function, at, trace).stream()))
        .findFirst();
  }

  private Optional<Trace> carry(NetworkFunction function, Delivery at, Trace before) {
    return other(function, at)
        .flatMap(port -> PortClaims.of(port, snapshot).holder())
        .map(claim -> claim.as(PortBinding.class))
        .map(
            exit ->
                Tracer.trace(
                    network,
                    before.learned(),
                    UUID.fromString(exit.getChassis()),
                    exit.getOfport(),
                    at.packet()));
  }

  private Stream<NetworkFunctionGroup> groups() {
    return snapshot.rows(NetworkFunctionGroup.class).values().stream()
        .map(row -> row.as(NetworkFunctionGroup.class));
  }

  private Stream<NetworkFunction> members(NetworkFunctionGroup group) {
    return FunctionGroups.members(group, snapshot).stream()
        .map(row -> row.as(NetworkFunction.class));
  }

  /** The function's other port, if one of them has got the packet. */
  private Optional<LogicalSwitchPort> other(NetworkFunction function, Delivery at) {
    var inport = FunctionGroups.port(function.getInport(), snapshot);
    var outport = FunctionGroups.port(function.getOutport(), snapshot);
    if (has(inport, at)) {
      return outport;
    }
    return has(outport, at) ? inport : Optional.empty();
  }

  private static boolean has(Optional<LogicalSwitchPort> port, Delivery at) {
    return port.map(PortClaims::carrier).equals(Optional.of(at.to().logicalPort()));
  }
}
