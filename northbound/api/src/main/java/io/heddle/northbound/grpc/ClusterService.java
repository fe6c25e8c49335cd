package io.heddle.northbound.grpc;

import com.google.rpc.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.heddle.model.activity.LogLevels;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.BackupPiece;
import io.heddle.v1.api.BackupRequest;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.GetMembersRequest;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.MemberStatus;
import io.heddle.v1.api.ReadLogRequest;
import io.heddle.v1.api.ReadLogResponse;
import io.heddle.v1.api.RemoveMemberRequest;
import io.heddle.v1.api.RemoveMemberResponse;
import io.heddle.v1.api.RestoreResponse;
import io.heddle.v1.api.SetLogLevelRequest;
import io.heddle.v1.api.SetLogLevelResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The service {@code heddle.v1.Cluster}. */
final class ClusterService extends ClusterGrpc.ClusterImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterService.class);

  private final Store store;
  private final Cluster cluster;
  private final ChangeRequests changes;
  private final LogLevels logLevels;
  private final Optional<LogFile> log;
  private final GrpcErrors refusals;
  private final ApiLimits limits;
  private final Semaphore backups;
  private final Semaphore restores;

  /**
   * @param log the messages of this member, if they are in a file
   */
  ClusterService(
      Store store,
      Cluster cluster,
      ChangeRequests changes,
      LogLevels logLevels,
      Optional<LogFile> log,
      GrpcErrors refusals,
      ApiLimits limits) {
    this.refusals = refusals;
    this.store = store;
    this.cluster = cluster;
    this.changes = changes;
    this.logLevels = logLevels;
    this.log = log;
    this.limits = limits;
    this.backups = new Semaphore(limits.backups());
    this.restores = new Semaphore(limits.restores());
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> client) {
    var response =
        GetMembersResponse.newBuilder()
            .setCluster(cluster.id().toString())
            .setSelf(cluster.self())
            .setTerm(cluster.term())
            .setVersion(FormatVersion.of(store.snapshot()));
    cluster.members().forEach(member -> response.addMembers(status(member)));
    client.onNext(response.build());
    client.onCompleted();
  }

  private static MemberStatus status(Cluster.Member member) {
    var status =
        MemberStatus.newBuilder()
            .setName(member.name())
            .setAddress(member.address().orElse(""))
            .setVotes(member.votes())
            .setLive(member.live())
            .setLeads(member.leads());
    member
        .told()
        .ifPresent(
            t -> status.setRevision(t.revision()).setEntry(t.entry()).setVersion(t.version()));
    return status.build();
  }

  @Override
  public void removeMember(
      RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> client) {
    var removed =
        cluster
            .remove(request.getName())
            .thenApply(nothing -> RemoveMemberResponse.getDefaultInstance());
    UnaryCalls.answerChange(client, removed, LOG, "Removed " + request.getName());
  }

  @Override
  public void setLogLevel(SetLogLevelRequest request, StreamObserver<SetLogLevelResponse> client) {
    try {
      logLevels.set(
          request.getLogger().isEmpty() ? "ROOT" : request.getLogger(), request.getLevel());
    } catch (IllegalArgumentException e) {
      client.onError(GrpcErrors.plain(Code.INVALID_ARGUMENT, e.getMessage()));
      return;
    }
    client.onNext(SetLogLevelResponse.getDefaultInstance());
    client.onCompleted();
  }

  @Override
  public void readLog(ReadLogRequest request, StreamObserver<ReadLogResponse> client) {
    ((ServerCallStreamObserver<ReadLogResponse>) client).setOnCancelHandler(() -> {});
    try {
      int most = ListRequests.pageSize(request.getPageSize(), limits, refusals);
      var file = log.orElseThrow(() -> unreadable("it has none"));
      var page = file.read(request.getAfter(), most);
      client.onNext(
          ReadLogResponse.newBuilder()
              .addAllLines(page.lines())
              .setPosition(page.position())
              .setMore(page.more())
              .setMember(cluster.self())
              .build());
      client.onCompleted();
    } catch (StatusRuntimeException refused) {
      client.onError(refused);
    } catch (IOException e) {
      client.onError(unreadable(e.toString()));
    }
  }

  private StatusRuntimeException unreadable(String why) {
    return GrpcErrors.plain(
        Code.FAILED_PRECONDITION,
        "the log file of %s cannot be read: %s".formatted(cluster.self(), why));
  }

  @Override
  public void backup(BackupRequest request, StreamObserver<BackupPiece> client) {
    if (!backups.tryAcquire()) {
      client.onError(GrpcErrors.exhausted("backups", limits.backups()));
      return;
    }
    var call = (ServerCallStreamObserver<BackupPiece>) client;
    var sending = new BackupSender(call, limits.pageBytes());
    call.setOnCancelHandler(backups::release);
    call.setOnCloseHandler(backups::release);
    call.setOnReadyHandler(sending);
    var snapshot =
        request.getStaleOk() ? CompletableFuture.completedFuture(store.snapshot()) : store.fresh();
    BackgroundTasks.whenComplete(
        snapshot,
        (state, failure) -> {
          if (failure == null) {
            sending.begin(state);
          } else {
            client.onError(GrpcErrors.unavailable(failure));
          }
        });
  }

  @Override
  public StreamObserver<BackupPiece> restore(StreamObserver<RestoreResponse> client) {
    return receive(
        client,
        backup -> {
          var commit = store.commit(backup);
          return BackgroundTasks.cancelling(commit.thenApply(this::restored), commit);
        });
  }

  private RestoreResponse restored(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refusal) {
      throw refusals.of(refusal, Transaction.getDefaultInstance());
    }
    return RestoreResponse.newBuilder()
        .setRevision(((Outcome.Committed) outcome).receipt().getRevision())
        .build();
  }

  @Override
  public StreamObserver<BackupPiece> planRestore(StreamObserver<ChangePlan> client) {
    return receive(client, changes::planRestore);
  }

  private <T> StreamObserver<BackupPiece> receive(
      StreamObserver<T> client, Function<Transaction, CompletableFuture<T>> action) {
    var call = (ServerCallStreamObserver<T>) client;
    if (!restores.tryAcquire()) {
      client.onError(GrpcErrors.exhausted("restores", limits.restores()));
      return new RestoreRequest.Ignored();
    }
    return new RestoreRequest<>(action, limits, call, restores::release);
  }
}
