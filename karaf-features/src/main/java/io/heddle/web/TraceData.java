package io.heddle.web;

import io.heddle.model.analysis.Reachability;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The way of a packet and of its reply. */
final class TraceData {
  private TraceData() {}

  /** Parameters: "from", and either "packet" or "to", "protocol" and "port". */
  static CompletableFuture<Page.Trace> of(WebSources sources, Request request) {
    var packet = request.text("packet");
    var words =
        Stream.of("from", "to", "protocol", "port")
            .map(name -> request.text(name).strip())
            .filter(word -> !word.isEmpty())
            .toList();
    return (packet.isEmpty()
            ? sources.reachability().ask(words, Optional.empty())
            : sources.reachability().trace(request.text("from"), packet, List.of()))
        .thenApply(answer -> of(answer, sources.store().snapshot()));
  }

  private static Page.Trace of(Reachability.Answer answer, Snapshot snapshot) {
    var trace =
        Page.Trace.newBuilder()
            .setWorks(answer.works())
            .setVerdict(answer.verdict())
            .addAllAssumptions(answer.assumptions());
    for (var step : answer.steps()) {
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
    return trace.build();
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
