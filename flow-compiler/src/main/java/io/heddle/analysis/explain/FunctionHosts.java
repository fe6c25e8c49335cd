package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.feature.function.FunctionGroups;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.host.PortClaims;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.NetworkFunctionGroup;
import io.heddle.v1.PortBinding;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Carries packets through network functions, as if these forwarded everything. */
record FunctionHosts(Snapshot snapshot, TracedNetwork network) {
  /** The bit of VLAN_TCI that is set if there is a tag. */
  private static final int TAGGED = 0x1000;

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
    return other(function, at).flatMap(port -> send(port, at.packet(), before));
  }

  private Optional<Trace> send(LogicalSwitchPort port, Packet packet, Trace before) {
    var sent = isTagged(port) ? packet.with(Field.VLAN_TCI, tag(port)) : packet;
    return PortClaims.of(port, snapshot)
        .holder()
        .map(claim -> claim.as(PortBinding.class))
        .map(
            exit ->
                Tracer.trace(
                    network,
                    before.learned(),
                    UUID.fromString(exit.getChassis()),
                    exit.getOfport(),
                    sent));
  }

  private Stream<NetworkFunctionGroup> groups() {
    return snapshot.values(NetworkFunctionGroup.class);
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
    return port.filter(own -> PortClaims.carrier(own).equals(at.to().logicalPort()))
        .filter(
            own -> !isTagged(own) || at.packet().get(Field.VLAN_TCI).equals(Optional.of(tag(own))))
        .isPresent();
  }

  private static boolean isTagged(LogicalSwitchPort port) {
    return !port.getParentName().isEmpty();
  }

  private static Bits tag(LogicalSwitchPort port) {
    return Bits.of(TAGGED | port.getTag());
  }
}
