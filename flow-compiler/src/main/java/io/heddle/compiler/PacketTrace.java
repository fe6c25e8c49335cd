package io.heddle.compiler;

import io.heddle.analysis.explain.Explainer;
import io.heddle.analysis.explain.UnboundPorts;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TraceText;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.packet.Packet;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.analysis.Reachability.Step;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The way of one packet that a logical port sends, through the compiled flows.
 *
 * @param revision the revision of the flows
 * @param snapshot the rows, with the bindings that are assumed
 * @param assumptions where the ports are assumed to be that the packet needs and no host has
 */
public record PacketTrace(
    long revision, Snapshot snapshot, TracedNetwork fabric, Trace trace, List<String> assumptions) {
  /** Number of hosts that are tried for a frame from a physical network. */
  private static final int HOSTS = 16;

  /**
   * Traces a packet.
   *
   * @param states the states of the packet's connection, as in "est,rpl": one for each look-up, and
   *     the last for all others. None means a new connection
   * @throws IllegalArgumentException if there is no such port, or it cannot be bound, or it is on a
   *     remote chassis
   */
  public static PacketTrace of(Network network, String port, Packet packet, List<String> states) {
    var learned =
        LearnedState.NOTHING.assuming(states.stream().map(ConnectionState::parse).toList());
    var hosts =
        AssumedHosts.none(network)
            .completed(
                network,
                some -> {
                  var unbound = new UnboundPorts(some.snapshot());
                  var sender = unbound.named(port);
                  return sender.isEmpty()
                      ? unbound.receivers(trace(some, port, packet, learned))
                      : sender;
                });
    return new PacketTrace(
        network.snapshot().revision(),
        hosts.snapshot(),
        hosts.fabric(),
        trace(hosts, port, packet, learned),
        hosts.places());
  }

  private static Trace trace(AssumedHosts hosts, String port, Packet packet, LearnedState learned) {
    var snapshot = hosts.snapshot();
    var fabric = hosts.fabric();
    var traces = new ArrayList<Trace>();
    for (var binding : bindings(snapshot, port)) {
      var trace =
          Tracer.trace(
              fabric, learned, UUID.fromString(binding.getChassis()), binding.getOfport(), packet);
      if (trace.delivered()) {
        return trace;
      }
      traces.add(trace);
    }
    return Collections.max(
        traces,
        Comparator.comparingLong(
            trace -> trace.hops().stream().flatMap(Trace.Hop::allSteps).count()));
  }

  /**
   * The interfaces of a port. Many hosts have one into a physical network, but only some of them
   * accept a given frame; gateways are the most likely ones.
   */
  private static List<PortBinding> bindings(Snapshot snapshot, String port) {
    var holder = binding(snapshot, port).as(PortBinding.class);
    if (RemoteChassis.is(UUID.fromString(holder.getChassis()), snapshot)) {
      throw new IllegalArgumentException("Port " + port + " is on a remote chassis.");
    }
    boolean physical =
        snapshot
            .values(LogicalSwitchPort.class, "name", port)
            .anyMatch(row -> row.getType().equals(ProviderPort.LOCALNET));
    if (!physical) {
      return List.of(holder);
    }
    var gateways =
        GatewayChoice.all(snapshot).stream()
            .flatMap(
                uuid ->
                    GatewayChoice.of(
                        uuid, snapshot.get(LogicalRouterPort.class, uuid).orElseThrow(), snapshot)
                        .active(snapshot)
                        .stream())
            .map(UUID::toString)
            .collect(Collectors.toSet());
    var all =
        snapshot
            .values(PortBinding.class, "logical_port", port)
            .sorted(
                Comparator.comparing(
                        (PortBinding binding) -> !gateways.contains(binding.getChassis()))
                    .thenComparing(PortBinding::getChassis));
    return Stream.concat(Stream.of(holder), all).distinct().limit(HOSTS).toList();
  }

  private static Row binding(Snapshot snapshot, String port) {
    var row =
        snapshot
            .byName(LogicalSwitchPort.class, port)
            .orElseThrow(
                () -> new IllegalArgumentException("There is no logical port " + port + "."));
    return PortClaims.of(row, snapshot)
        .holder()
        .orElseThrow(
            () -> new IllegalArgumentException("Port " + port + " is bound to no chassis."));
  }

  /** Describes the trace for users. */
  Reachability.Answer answer() {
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
    if (delivered && trace.deliveries().stream().allMatch(Trace.Delivery::toVtep)) {
      end = "the packet is sent to a VTEP";
    }
    var once = assumptions.isEmpty() ? "" : " once its ports are bound";
    return new Reachability.Answer(
        revision,
        arrives,
        arrives ? end + once : Explainer.loss(snapshot, fabric, trace, "the packet"),
        steps,
        TraceText.of(fabric, trace),
        assumptions,
        Optional.empty());
  }
}
