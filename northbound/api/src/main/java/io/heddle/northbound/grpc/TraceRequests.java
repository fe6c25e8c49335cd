package io.heddle.northbound.grpc;

import io.grpc.Status;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.LivePath;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problems;
import io.heddle.v1.api.LiveFlow;
import io.heddle.v1.api.LiveHost;
import io.heddle.v1.api.LiveTrace;
import io.heddle.v1.api.TraceRequest;
import io.heddle.v1.api.TraceResponse;
import io.heddle.v1.api.TraceStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Explains whether a port reaches another one. */
final class TraceRequests {
  private final Reachability reachability;
  private final CounterReader counters;
  private final Problems problems;
  private final GrpcErrors refusals;

  TraceRequests(
      Reachability reachability, CounterReader counters, Problems problems, GrpcErrors refusals) {
    this.reachability = reachability;
    this.counters = counters;
    this.problems = problems;
    this.refusals = refusals;
  }

  CompletableFuture<TraceResponse> trace(TraceRequest request) {
    var words = words(request);
    boolean packet = !request.getPacket().isEmpty();
    if (packet && (words.size() > 2 || !request.getTo().isEmpty() || request.getLive())) {
      throw refusals.invalid("packet", "cannot be combined with to, protocol, port, size and live");
    }
    return (packet
            ? reachability.trace(
                request.getFrom(), request.getPacket(), request.getConnectionStatesList())
            : reachability.ask(words, watch(request)))
        .thenApply(answer -> response(answer, request.getFlows()))
        .exceptionally(
            failure -> {
              var cause = failure instanceof CompletionException ? failure.getCause() : failure;
              if (cause instanceof IllegalArgumentException invalid) {
                throw refusals.invalid(
                    packet ? "from, packet, connection_states" : "from, to, protocol, port, size",
                    invalid.getMessage());
              }
              throw Status.FAILED_PRECONDITION
                  .withDescription(cause.getMessage())
                  .withCause(cause)
                  .asRuntimeException();
            });
  }

  private static List<String> words(TraceRequest request) {
    var words = new ArrayList<String>();
    words.add(request.getFrom());
    words.add(request.getTo());
    if (!request.getProtocol().isEmpty()) {
      words.add(request.getProtocol());
    }
    if (request.getPort() != 0) {
      words.add(Integer.toUnsignedString(request.getPort()));
    }
    if (request.getSize() != 0) {
      words.add("size");
      words.add(Integer.toUnsignedString(request.getSize()));
    }
    return words;
  }

  private Optional<Reachability.Watch> watch(TraceRequest request) {
    var time = Duration.ofSeconds(Integer.toUnsignedLong(request.getWatchSeconds()));
    if (time.compareTo(CounterLimits.WATCH_TIME) > 0) {
      throw refusals.invalid(
          "watch_seconds", "must be at most " + CounterLimits.WATCH_TIME.toSeconds());
    }
    return request.getLive()
        ? Optional.of(new Reachability.Watch(counters, time))
        : Optional.empty();
  }

  private TraceResponse response(Reachability.Answer answer, boolean flows) {
    var response =
        TraceResponse.newBuilder()
            .setRevision(answer.revision())
            .setWorks(answer.works())
            .setVerdict(answer.verdict() + (answer.works() ? fault(answer) : ""))
            .addAllSteps(Reachability.lines(answer.steps()))
            .addAllAssumptions(answer.assumptions())
            .setFlows(flows ? answer.flows() : "");
    answer.steps().forEach(step -> response.addPath(step(step, flows)));
    answer.live().ifPresent(live -> response.setLive(live(live, flows)));
    return response.build();
  }

  /** The worst problem of a host on the way, which its flows do not show. */
  private String fault(Reachability.Answer answer) {
    if (answer.live().isPresent()) {
      return "";
    }
    var hosts = answer.steps().stream().map(Reachability.Step::host).collect(Collectors.toSet());
    return problems.byRow().stream()
        .filter(problem -> problem.impact() == Impact.OUTAGE && problem.kind().equals("Chassis"))
        .filter(problem -> hosts.contains(problem.name()))
        .findFirst()
        .map(problem -> "; but %s has a problem: %s".formatted(problem.name(), problem.message()))
        .orElse("");
  }

  private static TraceStep step(Reachability.Step step, boolean flows) {
    var message = TraceStep.newBuilder().addAllFlows(flows ? step.flows() : List.of());
    step.row().ifPresent(message::setRow);
    return message
        .setReply(step.reply())
        .setHost(step.host())
        .setKind(
            switch (step.kind()) {
              case SWITCH -> TraceStep.Kind.SWITCH;
              case ROUTER -> TraceStep.Kind.ROUTER;
              case DECISION -> TraceStep.Kind.DECISION;
              case TUNNEL -> TraceStep.Kind.TUNNEL;
              case PHYSICAL -> TraceStep.Kind.PHYSICAL;
              case DELIVERY -> TraceStep.Kind.DELIVERY;
            })
        .setText(step.text())
        .build();
  }

  private static LiveTrace live(LivePath live, boolean flows) {
    var trace = LiveTrace.newBuilder().setWorks(live.works()).setVerdict(live.verdict());
    for (var host : live.hosts()) {
      var shown =
          LiveHost.newBuilder()
              .setReply(host.reply())
              .setHost(host.name())
              .setFault(host.fault())
              .setPackets(host.packets());
      host.flows().stream()
          .filter(flow -> flows || flow.missing())
          .forEach(flow -> shown.addFlows(flow(flow)));
      trace.addHosts(shown.setFlowCount(host.flows().size()));
    }
    return trace.build();
  }

  private static LiveFlow flow(LivePath.Flow flow) {
    return LiveFlow.newBuilder()
        .setFlow(flow.text())
        .setMissing(flow.missing())
        .setPackets(flow.packets())
        .setRecent(flow.recent())
        .build();
  }
}
