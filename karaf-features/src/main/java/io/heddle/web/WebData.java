package io.heddle.web;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonSerializer;
import com.google.protobuf.Message;
import io.heddle.model.change.PastChanges;
import io.heddle.northbound.view.ConnectionsView;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.Difference;
import io.heddle.v1.HistoryEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers the page's requests for data, as JSON. The format belongs to the page of the same version
 * (karaf-features/web/src/data.ts), and is no API.
 */
final class WebData {
  private static final Gson GSON =
      new GsonBuilder()
          .registerTypeHierarchyAdapter(
              Message.class, (JsonSerializer<Message>) (message, type, c) -> RowJson.of(message))
          .registerTypeHierarchyAdapter(
              Optional.class,
              (JsonSerializer<Optional<?>>) (value, type, c) -> c.serialize(value.orElse(null)))
          .create();

  private final WebSources sources;
  private final Search search = new Search();
  private final Semaphore slow = new Semaphore(WebLimits.SLOW_REQUESTS);
  private final Map<String, Function<Request, Object>> answers;

  private Optional<Judged> guards = Optional.empty();

  private record Judged(long configuration, CompletableFuture<?> results) {}

  WebData(WebSources sources) {
    this.sources = sources;
    var store = sources.store();
    var system = new SystemData(sources);
    this.answers =
        Map.ofEntries(
            Map.entry("pulse", request -> system.pulse()),
            Map.entry("problems", system::problems),
            Map.entry("hosts", request -> await(system::hosts)),
            Map.entry("peers", request -> await(() -> BgpData.peers(sources))),
            Map.entry("routes", request -> await(() -> BgpData.routes(sources, request))),
            Map.entry("search", request -> search.find(store.snapshot(), request)),
            Map.entry("row", request -> RowData.of(sources, request)),
            Map.entry("counter", request -> await(() -> RowData.counter(sources, request))),
            Map.entry("topology", request -> TopologyData.of(store.snapshot())),
            Map.entry("ports", request -> PortData.page(store.snapshot(), request)),
            Map.entry("trace", request -> await(() -> TraceData.of(sources, request))),
            Map.entry("connections", request -> await(() -> connections(request))),
            Map.entry("guards", request -> await(this::guards)),
            Map.entry("commits", this::commits),
            Map.entry("commit", this::commit));
  }

  /**
   * @throws Refusal if there is no answer
   * @throws IllegalArgumentException if a parameter is invalid
   */
  String answer(String name, Request request) {
    if (!answers.containsKey(name)) {
      throw new Refusal(404, "There is no such data.");
    }
    return GSON.toJson(answers.get(name).apply(request));
  }

  private CompletableFuture<ConnectionReport> connections(Request request) {
    return sources
        .connections()
        .read(
            ConnectionQuery.newBuilder()
                .setPort(request.text("port").strip())
                .setAddress(request.text("address").strip())
                .setPod(request.text("pod").strip())
                .setRule(request.text("rule").strip())
                .setNetwork(request.text("network").strip())
                .addAllVerdicts(ConnectionsView.verdicts(request.text("verdict")))
                .setLimit((int) Math.min(request.number("limit"), Integer.MAX_VALUE))
                .build());
  }

  /** Commits wait for the same analysis, so all browsers share one answer for a configuration. */
  private synchronized CompletableFuture<?> guards() {
    var snapshot = sources.store().snapshot();
    long configuration = snapshot.history.newest();
    if (guards.isEmpty()
        || guards.get().configuration() != configuration
        || guards.get().results().isCompletedExceptionally()) {
      guards = Optional.of(new Judged(configuration, sources.analysis().guards(snapshot)));
    }
    return guards.get().results();
  }

  private PastChanges past() {
    var past = new PastChanges(sources.store().snapshot());
    if (past.lack().isPresent()) {
      throw new Refusal(409, past.lack().get());
    }
    return past;
  }

  private List<HistoryEntry> commits(Request request) {
    return past().list(request.number("before"), WebLimits.PAGE).stream()
        .map(entry -> request.audits() ? entry : PastChanges.anonymous(entry))
        .toList();
  }

  private Difference commit(Request request) {
    var all = past().of(request.number("revision"));
    var shown = all.getRowsList().stream().limit(WebLimits.LIST).map(Secrets::shown).toList();
    return all.toBuilder().clearRows().addAllRows(shown).build();
  }

  /**
   * Waits for the compiler or for other members. Work that outlasts its request keeps its place, so
   * browsers cannot queue work for the compiler, and threads remain for quick requests.
   */
  private Object await(Supplier<CompletableFuture<?>> work) {
    if (!slow.tryAcquire()) {
      throw new Refusal(503, "The controller is busy.");
    }
    try {
      return CompletableFuture.completedFuture(work)
          .thenCompose(begin -> begin.get().thenApply(Object.class::cast))
          .whenComplete((answer, failure) -> slow.release())
          .get(WebLimits.ANSWER_TIME.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IllegalArgumentException invalid
          ? invalid
          : new Refusal(503, String.valueOf(e.getCause().getMessage()));
    } catch (TimeoutException e) {
      throw new Refusal(503, "The controller is busy.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Refusal(503, "The controller is stopping.");
    }
  }
}
