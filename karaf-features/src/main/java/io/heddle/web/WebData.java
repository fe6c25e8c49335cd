package io.heddle.web;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.heddle.model.change.PastChanges;
import io.heddle.northbound.page.Page;
import io.heddle.northbound.page.Page.Answer.DataCase;
import io.heddle.northbound.view.ConnectionsView;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.Difference;
import io.heddle.v1.GuardResult;
import io.heddle.v1.HistoryEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Answers the page's requests for data with the messages of page.proto, as JSON. */
final class WebData {
  private static final JsonFormat.Printer JSON =
      JsonFormat.printer()
          .preservingProtoFieldNames()
          .alwaysPrintFieldsWithNoPresence()
          .omittingInsignificantWhitespace();

  private final WebSources sources;
  private final Search search = new Search();
  private final Semaphore slow = new Semaphore(WebLimits.SLOW_REQUESTS);
  private final SystemData system;

  private Optional<Judged> guards = Optional.empty();

  private record Judged(long configuration, CompletableFuture<List<GuardResult>> results) {}

  WebData(WebSources sources) {
    this.sources = sources;
    this.system = new SystemData(sources);
  }

  /**
   * @throws Refusal if there is no answer
   * @throws IllegalArgumentException if a parameter is invalid
   */
  String answer(String name, Request request) {
    var field = Page.Answer.getDescriptor().findFieldByName(name);
    var data = field == null ? DataCase.DATA_NOT_SET : DataCase.forNumber(field.getNumber());
    try {
      return JSON.print((Message) answer(data, request).getField(field));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the answer has no JSON form", e);
    }
  }

  private Page.Answer.Builder answer(DataCase data, Request request) {
    var answer = Page.Answer.newBuilder();
    var store = sources.store();
    return switch (data) {
      case PULSE -> answer.setPulse(system.pulse());
      case PROBLEMS -> answer.setProblems(system.problems(request));
      case HOSTS -> answer.setHosts(await(system::hosts));
      case PEERS ->
          answer.setPeers(Page.Peers.newBuilder().addAllPeers(await(() -> BgpData.peers(sources))));
      case ROUTES -> answer.setRoutes(await(() -> BgpData.routes(sources, request)));
      case SEARCH -> answer.setSearch(search.find(store.snapshot(), request));
      case ROW -> answer.setRow(RowData.of(sources, request));
      case COUNTER -> answer.setCounter(await(() -> RowData.counter(sources, request)));
      case TOPOLOGY -> answer.setTopology(TopologyData.of(store.snapshot()));
      case PORTS -> answer.setPorts(PortData.page(store.snapshot(), request));
      case TRACE -> answer.setTrace(await(() -> TraceData.of(sources, request)));
      case CAPTURE -> answer.setCapture(await(() -> TraceData.counted(sources, request)));
      case CONNECTIONS -> answer.setConnections(await(() -> connections(request)));
      case TRAFFIC ->
          answer.setTraffic(
              TrafficData.of(await(sources.connections()::traffic), store.snapshot(), request));
      case BANDWIDTH ->
          answer.setBandwidth(
              BandwidthData.of(sources.activity().traffic(), store.snapshot(), request));
      case GUARDS -> answer.setGuards(Page.Guards.newBuilder().addAllGuards(await(this::guards)));
      case COMMITS -> answer.setCommits(Page.Commits.newBuilder().addAllCommits(commits(request)));
      case COMMIT -> answer.setCommit(commit(request));
      case DATA_NOT_SET -> throw new Refusal(404, "There is no such data.");
    };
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
                .build())
        .thenApply(report -> DeletedRows.unlinked(report, sources.store().snapshot()));
  }

  /** Commits wait for the same analysis, so all browsers share one answer for a configuration. */
  private synchronized CompletableFuture<List<GuardResult>> guards() {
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
    return new PastChanges(sources.store().snapshot());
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
  private <T> T await(Supplier<CompletableFuture<T>> work) {
    if (!slow.tryAcquire()) {
      throw new Refusal(503, "The controller is busy.");
    }
    try {
      return CompletableFuture.completedFuture(work)
          .thenCompose(Supplier::get)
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
