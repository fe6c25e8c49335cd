package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.UnaryCalls.answer;
import static io.heddle.northbound.grpc.UnaryCalls.answerLater;
import static io.heddle.northbound.grpc.UnaryCalls.cancellable;
import static io.heddle.northbound.grpc.UnaryCalls.guarded;

import io.grpc.stub.StreamObserver;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.store.Store;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.Difference;
import io.heddle.v1.Receipt;
import io.heddle.v1.StopCaptureRequest;
import io.heddle.v1.StopCaptureResponse;
import io.heddle.v1.Transaction;
import io.heddle.v1.Verification;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.DiffRequest;
import io.heddle.v1.api.GetActivityRequest;
import io.heddle.v1.api.GetPlanProgressRequest;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.ListBgpPathsRequest;
import io.heddle.v1.api.ListCountersRequest;
import io.heddle.v1.api.ListCountersResponse;
import io.heddle.v1.api.ListHistoryRequest;
import io.heddle.v1.api.ListHistoryResponse;
import io.heddle.v1.api.ListProblemsRequest;
import io.heddle.v1.api.ListProblemsResponse;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.ListResponse;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.PlanProgress;
import io.heddle.v1.api.PlanRequest;
import io.heddle.v1.api.PlanResponse;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.SystemStatus;
import io.heddle.v1.api.TraceRequest;
import io.heddle.v1.api.TraceResponse;
import io.heddle.v1.api.VerifyRequest;
import io.heddle.v1.api.WaitForRequest;
import io.heddle.v1.api.WaitForResponse;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;

/** The service {@code heddle.v1.Northbound}: passes each call to the class that handles it. */
final class NorthboundService extends NorthboundGrpc.NorthboundImplBase {
  private final Store store;
  private final CallThreads threads;
  private final CommitRequests commits;
  private final ChangeRequests changes;
  private final ReadRequests reads;
  private final ListRequests lists;
  private final CounterRequests counters;
  private final TraceRequests traces;
  private final CaptureRequests captures;
  private final AccessAnalysis analysis;
  private final ActivityRequests activity;
  private final Watchers watchers;
  private final Waiters waiters;

  NorthboundService(
      Store store,
      CallThreads threads,
      CommitRequests commits,
      ChangeRequests changes,
      ReadRequests reads,
      ListRequests lists,
      CounterRequests counters,
      TraceRequests traces,
      CaptureRequests captures,
      AccessAnalysis analysis,
      ActivityRequests activity,
      Watchers watchers,
      Waiters waiters) {
    this.store = store;
    this.threads = threads;
    this.commits = commits;
    this.changes = changes;
    this.reads = reads;
    this.lists = lists;
    this.counters = counters;
    this.traces = traces;
    this.captures = captures;
    this.analysis = analysis;
    this.activity = activity;
    this.watchers = watchers;
    this.waiters = waiters;
  }

  @Override
  public void commit(Transaction request, StreamObserver<Receipt> client) {
    cancellable(client).setOnCancelHandler(() -> {});
    guarded(client, () -> commits.commit(request, threads, client));
  }

  @Override
  public void plan(PlanRequest request, StreamObserver<PlanResponse> client) {
    answerLater(
        client, () -> changes.plan(request, Caller.current(), cancellable(client)::isCancelled));
  }

  @Override
  public void getPlanProgress(GetPlanProgressRequest request, StreamObserver<PlanProgress> client) {
    var progress = PlanProgress.newBuilder();
    analysis.firstPlan().ifPresent(percent -> progress.setDone(percent).setTotal(100));
    answer(client, progress::build);
  }

  @Override
  public void listHistory(ListHistoryRequest request, StreamObserver<ListHistoryResponse> client) {
    answerLater(client, () -> changes.history(request, Caller.current()));
  }

  @Override
  public void diff(DiffRequest request, StreamObserver<Difference> client) {
    answerLater(client, () -> changes.diff(request));
  }

  @Override
  public void get(GetRequest request, StreamObserver<RowMessage> client) {
    UnaryCalls.read(client, store, request.getStaleOk(), snapshot -> reads.get(snapshot, request));
  }

  @Override
  public void list(ListRequest request, StreamObserver<ListResponse> client) {
    if (request.getPageToken().isEmpty()) {
      UnaryCalls.read(
          client, store, request.getStaleOk(), snapshot -> lists.first(snapshot, request));
    } else {
      answer(client, () -> lists.page(request));
    }
  }

  @Override
  public void getActivity(GetActivityRequest request, StreamObserver<Activity> client) {
    answerLater(client, activity::get);
  }

  @Override
  public void listBgpPaths(ListBgpPathsRequest request, StreamObserver<BgpPaths> client) {
    answer(client, () -> activity.paths(request));
  }

  @Override
  public void listConnections(ConnectionQuery query, StreamObserver<ConnectionReport> client) {
    answerLater(client, () -> activity.connections(query));
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchEvent> client) {
    guarded(client, () -> watchers.watch(request, Caller.current(), cancellable(client)));
  }

  @Override
  public void waitFor(WaitForRequest request, StreamObserver<WaitForResponse> client) {
    guarded(client, () -> waiters.waitFor(request, cancellable(client)));
  }

  @Override
  public void listProblems(
      ListProblemsRequest request, StreamObserver<ListProblemsResponse> client) {
    answer(client, () -> reads.problems(request));
  }

  @Override
  public void getStatus(GetStatusRequest request, StreamObserver<SystemStatus> client) {
    answerLater(client, reads::status);
  }

  @Override
  public void listCounters(
      ListCountersRequest request, StreamObserver<ListCountersResponse> client) {
    answerLater(client, () -> counters.list(request));
  }

  @Override
  public void trace(TraceRequest request, StreamObserver<TraceResponse> client) {
    answerLater(client, () -> traces.trace(request));
  }

  @Override
  public void capture(CaptureRequest request, StreamObserver<CaptureEvent> client) {
    guarded(
        client, () -> captures.capture(request, Caller.current().origin(), cancellable(client)));
  }

  @Override
  public void stopCapture(StopCaptureRequest request, StreamObserver<StopCaptureResponse> client) {
    answer(client, () -> captures.stop(request));
  }

  @Override
  public void verify(VerifyRequest request, StreamObserver<Verification> client) {
    answerLater(
        client,
        () ->
            store
                .fresh()
                .thenCompose(analysis::verify)
                .exceptionally(
                    failure -> {
                      throw GrpcErrors.unavailable(failure);
                    }));
  }
}
