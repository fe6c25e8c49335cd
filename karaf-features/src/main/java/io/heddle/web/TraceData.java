package io.heddle.web;

import io.heddle.model.analysis.Reachability;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.NamedRow;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The way of a packet and of its reply.
 *
 * @param refusing the row that dropped or rejected the packet, if one did
 */
record TraceData(
    boolean works,
    String verdict,
    List<Step> steps,
    List<String> assumptions,
    Optional<Search.Hit> refusing) {

  /**
   * @param kind a {@link Reachability.StepKind} in lower case
   * @param refuses whether it is the decision of that row
   */
  record Step(
      boolean reply,
      String host,
      String kind,
      String text,
      Optional<NamedRow> row,
      boolean refuses,
      List<String> flows) {}

  /** Parameters: "from", and either "packet" or "to", "protocol" and "port". */
  static CompletableFuture<TraceData> of(WebSources sources, Request request) {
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

  private static TraceData of(Reachability.Answer answer, Snapshot snapshot) {
    var steps = new ArrayList<Step>();
    var refusing = Optional.<Row>empty();
    for (var step : answer.steps()) {
      var row = row(step, snapshot);
      boolean refuses = !answer.works() && row.filter(TraceData::refuses).isPresent();
      refusing = refuses ? row : refusing;
      steps.add(
          new Step(
              step.reply(),
              step.host(),
              step.kind().name().toLowerCase(Locale.ROOT),
              step.text(),
              row.map(RowNames::of),
              refuses,
              step.flows()));
    }
    return new TraceData(
        answer.works(),
        answer.verdict(),
        steps,
        answer.assumptions(),
        refusing.map(row -> new Search.Hit(RowNames.of(row), Search.detail(row))));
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
