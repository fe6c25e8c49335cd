package io.heddle.client;

import com.google.common.collect.Lists;
import io.heddle.model.schema.ModelLimits;
import io.heddle.runtime.Timings;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.Difference;
import io.heddle.v1.Receipt;
import io.heddle.v1.RowId;
import io.heddle.v1.RowRef;
import io.heddle.v1.Transaction;
import io.heddle.v1.Verification;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.DiffRequest;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.GetActivityRequest;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.ListBgpPathsRequest;
import io.heddle.v1.api.ListCountersRequest;
import io.heddle.v1.api.ListCountersResponse;
import io.heddle.v1.api.ListHistoryRequest;
import io.heddle.v1.api.ListHistoryResponse;
import io.heddle.v1.api.ListProblemsRequest;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.NorthboundGrpc.NorthboundBlockingStub;
import io.heddle.v1.api.NorthboundGrpc.NorthboundFutureStub;
import io.heddle.v1.api.PlanRequest;
import io.heddle.v1.api.PlanResponse;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.Stage;
import io.heddle.v1.api.SystemStatus;
import io.heddle.v1.api.TraceRequest;
import io.heddle.v1.api.TraceResponse;
import io.heddle.v1.api.VerifyRequest;
import io.heddle.v1.api.WaitForRequest;
import io.heddle.v1.api.WatchEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.function.Function;

/** The calls of the service {@code heddle.v1.Northbound}; a part of {@link HeddleClient}. */
public final class NorthboundClient {
  private final Servers servers;
  private final PlanWait plans;

  NorthboundClient(Servers servers, PlanWait plans) {
    this.servers = servers;
    this.plans = plans;
  }

  /**
   * Commits a transaction exactly once, even if it has to be sent several times. A transaction
   * without a request ID gets a random one.
   */
  public Receipt commit(Transaction transaction) {
    var once =
        transaction.getRequestId().isEmpty()
            ? transaction.toBuilder().setRequestId(UUID.randomUUID().toString()).build()
            : transaction;
    var within = transaction.getKeepObserved() ? HeddleClient.PLAN_TIME : Timings.CALL;
    return Servers.repeating(() -> ask(within, api -> api.commit(once)));
  }

  /** Asks what a transaction would do. */
  public PlanResponse plan(PlanRequest request) {
    return analyse(api -> api.plan(request));
  }

  public ListHistoryResponse history(ListHistoryRequest request) {
    return ask(Timings.CALL, api -> api.listHistory(request));
  }

  public Difference diff(DiffRequest request) {
    return ask(Timings.CALL, api -> api.diff(request));
  }

  public RowMessage get(RowRef row) {
    return ask(Timings.CALL, api -> api.get(request(row).build()));
  }

  /** The row as the contacted member knows it, which may be outdated. */
  public RowMessage getStale(RowRef row) {
    return ask(Timings.CALL, api -> api.get(request(row).setStaleOk(true).build()));
  }

  private static GetRequest.Builder request(RowRef row) {
    return GetRequest.newBuilder()
        .setKind(row.getKind())
        .setUuid(row.getUuid())
        .setName(row.getName());
  }

  /** All matching rows of the kind, at a single revision and sorted by name. */
  public List<RowMessage> list(String kind, List<Filter> filters) {
    return list(kind, filters, false);
  }

  /**
   * @param staleOk accepts the rows of the contacted member, which needs no majority
   */
  public List<RowMessage> list(String kind, List<Filter> filters, boolean staleOk) {
    return allPages(
        ListRequest.newBuilder().setKind(kind).addAllFilters(filters).setStaleOk(staleOk));
  }

  /** All rows of the kind as the contacted member knows them, which needs no majority. */
  public List<RowMessage> listStale(String kind) {
    return list(kind, List.of(), true);
  }

  private List<RowMessage> allPages(ListRequest.Builder request) {
    var rows = new ArrayList<RowMessage>();
    do {
      var page = ask(Timings.CALL, api -> api.list(request.build()));
      rows.addAll(page.getRowsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return rows;
  }

  /**
   * Returns events until the caller's {@link io.grpc.Context} is cancelled or no server answers any
   * more. If a server fails, the watch continues with the next one. A revision that was only partly
   * received is then sent again.
   */
  public Iterator<WatchEvent> watch(long fromRevision, List<String> kinds) {
    return new WatchEvents(servers, fromRevision, kinds);
  }

  public void waitFor(long revision, Stage stage, Duration within) {
    var request = WaitForRequest.newBuilder().setRevision(revision).setStage(stage).build();
    ask(within, api -> api.waitFor(request));
  }

  public List<ProblemMessage> problems() {
    var problems = new ArrayList<ProblemMessage>();
    var request = ListProblemsRequest.newBuilder();
    do {
      var page = ask(Timings.CALL, api -> api.listProblems(request.build()));
      problems.addAll(page.getProblemsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return problems;
  }

  /** The problems of some rows, the most severe first. */
  public List<ProblemMessage> problems(List<RowId> rows) {
    var problems = new LinkedHashSet<ProblemMessage>();
    for (var part : Lists.partition(rows, ModelLimits.OPERATIONS_PER_TRANSACTION)) {
      var request = ListProblemsRequest.newBuilder().addAllRows(part).build();
      problems.addAll(ask(Timings.CALL, api -> api.listProblems(request)).getProblemsList());
    }
    return List.copyOf(problems);
  }

  /** Starts a capture of real packets, and returns when the hosts copy them. */
  public RunningCapture capture(CaptureRequest request) {
    return servers.ask(channel -> new RunningCapture(channel, request));
  }

  /** Asks whether a port reaches another one. */
  public TraceResponse trace(TraceRequest request) {
    var watched = Duration.ofSeconds(Integer.toUnsignedLong(request.getWatchSeconds()));
    return ask(Timings.CALL.plus(watched), api -> api.trace(request));
  }

  /**
   * All matching rows with their counters, and the chassis that are missing in the sums.
   *
   * @param request without a page token
   */
  public ListCountersResponse counters(ListCountersRequest request) {
    var all = ListCountersResponse.newBuilder();
    var silent = new TreeSet<String>();
    var next = request.toBuilder();
    do {
      var page = ask(Timings.CALL, api -> api.listCounters(next.build()));
      all.addAllRows(page.getRowsList()).setRevision(page.getRevision());
      silent.addAll(page.getSilentChassisList());
      next.setPageToken(page.getNextPageToken());
    } while (!next.getPageToken().isEmpty());
    return all.addAllSilentChassis(silent).build();
  }

  /** The results of all guards, and the ACLs that can never match. */
  public Verification verify() {
    return analyse(api -> api.verify(VerifyRequest.getDefaultInstance()));
  }

  /** What all members and hosts do at the moment. */
  public Activity activity() {
    return ask(Timings.CALL, api -> api.getActivity(GetActivityRequest.getDefaultInstance()));
  }

  public BgpPaths bgpPaths(ListBgpPathsRequest request) {
    return ask(Timings.CALL, api -> api.listBgpPaths(request));
  }

  /** The connections that hosts have recently accepted or refused. */
  public ConnectionReport connections(ConnectionQuery query) {
    return ask(Timings.CALL, api -> api.listConnections(query));
  }

  public SystemStatus status() {
    return ask(Timings.CALL, api -> api.getStatus(GetStatusRequest.getDefaultInstance()));
  }

  private <T> T analyse(Function<NorthboundFutureStub, Future<T>> call) {
    return servers.ask(
        channel ->
            plans.await(
                channel,
                HeddleClient.PLAN_TIME,
                () -> call.apply(NorthboundGrpc.newFutureStub(channel))));
  }

  private <T> T ask(Duration within, Function<NorthboundBlockingStub, T> call) {
    return servers.ask(
        channel -> call.apply(NorthboundGrpc.newBlockingStub(channel).withDeadlineAfter(within)));
  }
}
