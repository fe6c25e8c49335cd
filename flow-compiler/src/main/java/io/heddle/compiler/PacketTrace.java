package io.heddle.compiler;

import io.heddle.explain.Explainer;
import io.heddle.flow.ConnectionState;
import io.heddle.model.PortClaims;
import io.heddle.model.Reachability;
import io.heddle.model.Reachability.Step;
import io.heddle.model.Reachability.StepKind;
import io.heddle.model.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.packet.Packet;
import io.heddle.trace.LearnedState;
import io.heddle.trace.Trace;
import io.heddle.trace.TraceText;
import io.heddle.trace.TracedNetwork;
import io.heddle.trace.Tracer;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The way of one packet that a logical port sends, through the compiled flows.
 *
 * @param revision the revision of the flows
 */
public record PacketTrace(long revision, TracedNetwork fabric, Trace trace) {
  /**
   * Traces a packet.
   *
   * @param states the states of the packet's connection, as in "est,rpl": one for each look-up, and
   *     the last for all others. None means a new connection
   * @throws IllegalArgumentException if there is no such port, or it is on no chassis or a remote
   *     one
   */
  public static PacketTrace of(Network network, String port, Packet packet, List<String> states) {
    var snapshot = network.snapshot();
    var binding = binding(snapshot, port).as(PortBinding.class);
    if (RemoteChassis.is(UUID.fromString(binding.getChassis()), snapshot)) {
      throw new IllegalArgumentException("Port " + port + " is on a remote chassis.");
    }
    var fabric = TracedNetwork.of(snapshot, chassis -> network.plan(chassis).toList());
    var trace =
        Tracer.trace(
            fabric,
            LearnedState.NOTHING.assuming(states.stream().map(ConnectionState::parse).toList()),
            UUID.fromString(binding.getChassis()),
            binding.getOfport(),
            packet);
    return new PacketTrace(snapshot.revision(), fabric, trace);
  }

  private static Row binding(Snapshot snapshot, String port) {
    var row =
        snapshot.index(LogicalSwitchPort.class, "name", port).stream()
            .findFirst()
            .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid))
            .orElseThrow(
                () -> new IllegalArgumentException("There is no logical port " + port + "."));
    return PortClaims.of(row, snapshot)
        .holder()
        .orElseThrow(
            () -> new IllegalArgumentException("Port " + port + " is bound to no chassis."));
  }

  /**
   * Describes the trace for users.
   *
   * @param snapshot the one whose flows were used
   */
  Reachability.Answer answer(Snapshot snapshot) {
    var steps = new ArrayList<Step>();
    // The text of the whole trace has the flows, with more details.
    Explainer.steps(snapshot, fabric, trace).forEach(step -> steps.add(step.withFlows(List.of())));
    trace
        .drops()
        .forEach(
            drop ->
                steps.add(new Step(false, "", StepKind.DECISION, TraceText.drop(fabric, drop))));
    boolean delivered = !trace.deliveries().isEmpty();
    boolean arrives = delivered || !trace.departures().isEmpty();
    var end = delivered ? "the packet is delivered" : "the packet is sent to a remote chassis";
    return new Reachability.Answer(
        revision,
        arrives,
        arrives ? end : Explainer.loss(snapshot, fabric, trace),
        steps,
        TraceText.of(fabric, trace));
  }
}
