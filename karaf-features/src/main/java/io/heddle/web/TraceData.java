package io.heddle.web;

import io.heddle.model.analysis.Reachability;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.Acl;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.CaptureResult;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** The way of a packet and of its reply. */
final class TraceData {
  private TraceData() {}

  /** Parameters: "from", and either "packet" or "to", "protocol" and "port". */
  static CompletableFuture<Page.Trace> of(WebSources sources, Request request) {
    var snapshot = sources.store().snapshot();
    var from = end(request.text("from"), snapshot);
    var to = end(request.text("to"), snapshot);
    var packet = request.text("packet").strip();
    if (from.isEmpty() || (to.isEmpty() && packet.isEmpty())) {
      throw new IllegalArgumentException("name the " + (from.isEmpty() ? "sender" : "receiver"));
    }
    if (!packet.isEmpty()) {
      return sources
          .reachability()
          .trace(from, packet, List.of())
          .thenApply(answer -> of(answer, answer.steps(), snapshot).build());
    }
    var words =
        Stream.of(from, to, request.text("protocol").strip(), request.text("port").strip())
            .filter(word -> !word.isEmpty())
            .toList();
    return sources
        .reachability()
        .ask(words, Optional.empty())
        .thenApply(answer -> between(from, to, answer, snapshot));
  }

  /** Counts real packets along the way, with the parameters of a trace. */
  static CompletableFuture<CaptureResult> counted(WebSources sources, Request request) {
    var snapshot = sources.store().snapshot();
    var origin =
        request
            .administrator()
            .orElseThrow(
                () -> new IllegalArgumentException("counting real packets needs the role admin"));
    var capture =
        CaptureRequest.newBuilder()
            .setFrom(end(request.text("from"), snapshot))
            .setTo(end(request.text("to"), snapshot))
            .setProtocol(request.text("protocol").strip())
            .setPort((int) Math.min(request.number("port"), Integer.MAX_VALUE))
            .setSeconds((int) WebLimits.COUNTING_TIME.toSeconds())
            .setOnlyResult(true);
    var last = new AtomicReference<CaptureEvent>();
    return sources
        .reachability()
        .captures()
        .orElseThrow(() -> new IllegalStateException("the compiler has not started yet"))
        .run(
            capture.build(),
            origin,
            sources.counters(),
            event -> {
              last.set(event);
              return true;
            })
        .thenApply(_ -> last.get().getResult());
  }

  /** Spaces around a name are a slip, unless a port has exactly this name. */
  private static String end(String typed, Snapshot snapshot) {
    return snapshot.byName(LogicalSwitchPort.class, typed).isPresent() ? typed : typed.strip();
  }

  /** For a port on no host, the answer has the steps for an assumed host. No packet takes them. */
  private static Page.Trace between(
      String from, String to, Reachability.Answer answer, Snapshot snapshot) {
    var request = answer.steps().stream().filter(step -> !step.reply()).toList();
    var sender = down(from, snapshot);
    var down =
        sender
            .or(() -> down(to, snapshot))
            .or(() -> receiver(request).flatMap(name -> down(name, snapshot)));
    if (answer.works() || down.isEmpty()) {
      return of(answer, answer.steps(), snapshot).build();
    }
    var real = sender.isPresent() ? List.<Reachability.Step>of() : beforeLastHost(request);
    return of(answer, real, snapshot).setDown(RowNames.of(down.get())).build();
  }

  private static Optional<Row> down(String name, Snapshot snapshot) {
    return row("LogicalSwitchPort", name, snapshot)
        .filter(
            row -> {
              var port = row.as(LogicalSwitchPort.class);
              var carrier = port.getParentName().isEmpty() ? port.getName() : port.getParentName();
              return port.getType().isEmpty()
                  && !port.getUp()
                  && snapshot.index(PortBinding.class, "logical_port", carrier).isEmpty();
            });
  }

  private static Optional<String> receiver(List<Reachability.Step> steps) {
    var delivered =
        steps.stream()
            .filter(step -> step.kind() == StepKind.DELIVERY)
            .map(step -> step.text().replaceFirst("(?s)^delivered to (.*) as .*", "$1"))
            .toList();
    return delivered.size() == 1 ? Optional.of(delivered.getFirst()) : Optional.empty();
  }

  /** The steps up to the last switch before the last tunnel. */
  private static List<Reachability.Step> beforeLastHost(List<Reachability.Step> steps) {
    var kinds = steps.stream().map(Reachability.Step::kind).toList();
    int tunnel = kinds.lastIndexOf(StepKind.TUNNEL);
    var before = tunnel < 0 ? kinds : kinds.subList(0, tunnel);
    return steps.subList(0, before.lastIndexOf(StepKind.SWITCH) + 1);
  }

  private static Page.Trace.Builder of(
      Reachability.Answer answer, List<Reachability.Step> steps, Snapshot snapshot) {
    var trace =
        Page.Trace.newBuilder()
            .setWorks(answer.works())
            .setVerdict(
                answer.verdict().replace("with --packet", "with the protocol \"Any packet\""))
            .addAllAssumptions(answer.assumptions());
    for (var step : steps) {
      var row = row(step, snapshot);
      var refusing = row.filter(found -> !answer.works() && refuses(found));
      var shown =
          Page.Step.newBuilder()
              .setReply(step.reply())
              .setHost(step.host())
              .setKind(step.kind().name().toLowerCase(Locale.ROOT))
              .setText(step.text())
              .setRefuses(refusing.isPresent())
              .addAllFlows(step.flows());
      row.map(RowNames::of).ifPresent(shown::setRow);
      refusing.map(Search::hit).ifPresent(trace::setRefusing);
      trace.addSteps(shown);
    }
    return trace;
  }

  /** The row that decided, or the switch or router that the text names. */
  private static Optional<Row> row(Reachability.Step step, Snapshot snapshot) {
    var name = step.text().substring(step.text().indexOf(' ') + 1);
    return switch (step.kind()) {
      case SWITCH -> row("LogicalSwitch", name, snapshot);
      case ROUTER -> row("LogicalRouter", name, snapshot);
      default -> step.row().flatMap(id -> row(id.getKind(), id.getUuid(), snapshot));
    };
  }

  private static Optional<Row> row(String kind, String id, Snapshot snapshot) {
    return RowData.kind(kind).flatMap(known -> RowData.named(known, id, snapshot));
  }

  /** Policies and routes appear in traces only if they drop the packet. */
  private static boolean refuses(Row row) {
    return row.value() instanceof Acl acl
        ? Set.of("drop", "reject").contains(acl.getAction())
        : row.value() instanceof LogicalRouterPolicy || row.value() instanceof StaticRoute;
  }
}
