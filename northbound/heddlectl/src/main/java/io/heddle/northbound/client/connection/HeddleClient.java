package io.heddle.northbound.client.connection;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.heddle.model.schema.ModelLimits;
import io.heddle.runtime.Timings;
import io.heddle.tls.Tls;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.Difference;
import io.heddle.v1.Receipt;
import io.heddle.v1.RowId;
import io.heddle.v1.RowRef;
import io.heddle.v1.Transaction;
import io.heddle.v1.Verification;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.AuditGrpc;
import io.heddle.v1.api.BackupPiece;
import io.heddle.v1.api.BackupRequest;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.DiffRequest;
import io.heddle.v1.api.EnrolmentGrpc;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.GetActivityRequest;
import io.heddle.v1.api.GetMembersRequest;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.ListBgpPathsRequest;
import io.heddle.v1.api.ListCommitsRequest;
import io.heddle.v1.api.ListCommitsResponse;
import io.heddle.v1.api.ListCountersRequest;
import io.heddle.v1.api.ListCountersResponse;
import io.heddle.v1.api.ListHistoryRequest;
import io.heddle.v1.api.ListHistoryResponse;
import io.heddle.v1.api.ListProblemsRequest;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.LostConnections;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.NorthboundGrpc.NorthboundBlockingStub;
import io.heddle.v1.api.NorthboundGrpc.NorthboundFutureStub;
import io.heddle.v1.api.PlanProgress;
import io.heddle.v1.api.PlanRequest;
import io.heddle.v1.api.PlanResponse;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.ReadLogRequest;
import io.heddle.v1.api.ReadLogResponse;
import io.heddle.v1.api.RemoveMemberRequest;
import io.heddle.v1.api.RestoreResponse;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.SetLogLevelRequest;
import io.heddle.v1.api.Stage;
import io.heddle.v1.api.SystemStatus;
import io.heddle.v1.api.TraceRequest;
import io.heddle.v1.api.TraceResponse;
import io.heddle.v1.api.VerifyRequest;
import io.heddle.v1.api.WaitForRequest;
import io.heddle.v1.api.WatchEvent;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A blocking Java client for the gRPC API. Calls throw {@link StatusRuntimeException} on failure.
 */
public final class HeddleClient implements AutoCloseable {
  /** The server's address unless the user specifies another one. */
  public static final String DEFAULT_SERVER = ServerAddresses.DEFAULT;

  /** Number of attempts to send a commit before it fails. */
  public static final int COMMIT_ATTEMPTS = 4;

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  static final Duration PLAN_TIME = Duration.ofMinutes(5);

  private static final int PIECE_BYTES = 1 << 20;
  static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(250);
  private static final int MESSAGE_BYTES = 64 << 20;
  private static final int METADATA_BYTES = 64 << 10;

  private final Servers servers;
  private Duration resourceTime = Duration.ZERO;
  private PlanWait plans = new PlanWait(progress -> {});

  /**
   * Connects with plain TCP.
   *
   * @param servers "HOST:PORT", "HOST" for the default port, or another gRPC target; for a cluster
   *     the comma-separated addresses of its members. If a server does not answer, the client uses
   *     the next one
   * @throws IllegalArgumentException if an address is invalid
   */
  public HeddleClient(String servers) {
    this(servers, Optional.empty());
  }

  /**
   * Connects with plain TCP.
   *
   * @param token authenticates the client
   */
  public HeddleClient(String servers, Optional<String> token) {
    this.servers = servers(servers, token, false, NettyChannelBuilder::usePlaintext);
  }

  public HeddleClient(String servers, Tls tls, Optional<String> serverName) {
    this(servers, tls, serverName, Optional.empty());
  }

  /**
   * @param serverName the name in the server's certificate, if it differs from the host's name
   * @param token authenticates the client, in addition to its certificate
   */
  public HeddleClient(
      String servers, Tls tls, Optional<String> serverName, Optional<String> token) {
    var context = context(tls);
    this.servers =
        servers(
            servers,
            token,
            true,
            builder -> {
              serverName.ifPresent(builder::overrideAuthority);
              return builder.sslContext(context);
            });
  }

  private static Servers servers(
      String servers,
      Optional<String> token,
      boolean encrypted,
      UnaryOperator<NettyChannelBuilder> security) {
    var headers = new Metadata();
    token.ifPresent(t -> headers.put(AUTHORIZATION, "Bearer " + t));
    var authentication = MetadataUtils.newAttachHeadersInterceptor(headers);
    var addresses = ServerAddresses.parse(servers);
    return new Servers(
        addresses,
        addresses.stream()
            .map(
                server ->
                    NettyChannelBuilder.forTarget(server)
                        .maxInboundMessageSize(MESSAGE_BYTES)
                        .maxInboundMetadataSize(METADATA_BYTES)
                        .intercept(authentication, new LostConnections()))
            .map(builder -> security.apply(builder).build())
            .toList(),
        encrypted);
  }

  private static SslContext context(Tls tls) {
    var http2 =
        new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    return new JdkSslContext(
        tls.context(),
        true,
        null,
        IdentityCipherSuiteFilter.INSTANCE,
        http2,
        ClientAuth.NONE,
        Tls.protocols(),
        false);
  }

  /**
   * Tries one server after the other until one answers, beginning with the one that answered last.
   */
  private <T> T ask(Duration within, Function<NorthboundBlockingStub, T> call) {
    return servers.ask(channel -> call.apply(api(channel, within)));
  }

  private static NorthboundBlockingStub api(ManagedChannel channel, Duration within) {
    return NorthboundGrpc.newBlockingStub(channel)
        .withDeadlineAfter(within.toMillis(), TimeUnit.MILLISECONDS);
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
    var within = transaction.getKeepObserved() ? PLAN_TIME : Timings.CALL;
    return repeating(() -> ask(within, api -> api.commit(once)));
  }

  /** Repeats a call with a request ID while its outcome is unknown. */
  static <T> T repeating(Supplier<T> call) {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.get();
      } catch (StatusRuntimeException e) {
        boolean silent = e instanceof UnusableServer fault && fault.isSilence();
        if (attempt == COMMIT_ATTEMPTS || silent || e.getStatus().getCode() != Code.UNAVAILABLE) {
          throw e;
        }
        LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos() * attempt);
      }
    }
  }

  /** Asks what a transaction would do. */
  public PlanResponse plan(PlanRequest request) {
    return analyse(api -> api.plan(request));
  }

  /** Reports the progress of later calls that wait for a member's first plan. */
  public void onPlanProgress(Consumer<PlanProgress> listener) {
    plans = new PlanWait(listener);
  }

  private <T> T analyse(Function<NorthboundFutureStub, Future<T>> call) {
    return servers.ask(
        channel ->
            plans.await(
                channel, PLAN_TIME, () -> call.apply(NorthboundGrpc.newFutureStub(channel))));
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

  /** The address of the server that has answered last. */
  public String server() {
    return servers.address();
  }

  /** Raises the time limit of later changes and plans of resources. */
  public void allowForResources(Duration time) {
    resourceTime = time;
  }

  public ResourceClient resources() {
    return new ResourceClient(servers, resourceTime, plans, () -> members().getVersion());
  }

  public MigrationClient migration() {
    return new MigrationClient(servers);
  }

  /** Lists commits and who made them. */
  public ListCommitsResponse commits(ListCommitsRequest request) {
    return servers.ask(
        channel ->
            AuditGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Timings.CALL.toMillis(), TimeUnit.MILLISECONDS)
                .listCommits(request));
  }

  /** The members of the cluster, as seen by the member that answers. */
  public GetMembersResponse members() {
    return servers.ask(
        channel -> cluster(channel).getMembers(GetMembersRequest.getDefaultInstance()));
  }

  /** Removes a member from the cluster that has failed for good. */
  public void removeMember(String name) {
    var request = RemoveMemberRequest.newBuilder().setName(name).build();
    servers.ask(channel -> cluster(channel).removeMember(request));
  }

  /** Calls the service that invites and revokes. */
  public <T> T enrolment(Function<EnrolmentGrpc.EnrolmentBlockingStub, T> call) {
    return servers.ask(
        channel ->
            call.apply(
                EnrolmentGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Timings.CALL.toMillis(), TimeUnit.MILLISECONDS)));
  }

  /** Sets a log level of the member that answers, until its next start. */
  public void setLogLevel(String logger, String level) {
    var request = SetLogLevelRequest.newBuilder().setLogger(logger).setLevel(level).build();
    servers.ask(channel -> cluster(channel).setLogLevel(request));
  }

  /** Lines of the log of the member that answers. */
  public ReadLogResponse readLog(ReadLogRequest request) {
    return servers.ask(channel -> cluster(channel).readLog(request));
  }

  /** A backup file with all rows. */
  public byte[] backup() {
    return backup(false);
  }

  /**
   * @param staleOk accepts the rows of one member, even if it cannot reach the others
   */
  public byte[] backup(boolean staleOk) {
    var request = BackupRequest.newBuilder().setStaleOk(staleOk).build();
    return servers.ask(
        channel -> {
          var file = new ByteArrayOutputStream();
          cluster(channel)
              .backup(request)
              .forEachRemaining(piece -> file.writeBytes(piece.getData().toByteArray()));
          return file.toByteArray();
        });
  }

  /**
   * Replaces the configuration with that of a backup file, and returns the new revision. If a
   * server fails meanwhile, the next one is asked; restoring twice has the same result.
   */
  public long restore(byte[] file) {
    return servers.ask(
        channel -> {
          var stub = ClusterGrpc.newStub(channel).withDeadlineAfter(Timings.RESTORE);
          try {
            return HeddleClient.<RestoreResponse>upload(file, stub::restore).join().getRevision();
          } catch (CompletionException e) {
            throw e.getCause() instanceof StatusRuntimeException refused ? refused : e;
          }
        });
  }

  /** Asks what {@link #restore} would do. */
  public ChangePlan planRestore(byte[] file) {
    return servers.ask(
        channel ->
            plans.<ChangePlan>await(
                channel,
                Timings.RESTORE,
                () -> upload(file, ClusterGrpc.newStub(channel)::planRestore)));
  }

  private static <T> CompletableFuture<T> upload(
      byte[] file, Function<StreamObserver<T>, StreamObserver<BackupPiece>> call) {
    var answer = new CompletableFuture<T>();
    var pieces = call.apply(new SingleResponse<>(answer));
    for (int from = 0; from < file.length && !answer.isDone(); from += PIECE_BYTES) {
      int length = Math.min(PIECE_BYTES, file.length - from);
      pieces.onNext(
          BackupPiece.newBuilder().setData(ByteString.copyFrom(file, from, length)).build());
    }
    pieces.onCompleted();
    return answer;
  }

  private static ClusterGrpc.ClusterBlockingStub cluster(ManagedChannel channel) {
    return ClusterGrpc.newBlockingStub(channel)
        .withDeadlineAfter(Timings.CALL.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    servers.close();
  }
}
