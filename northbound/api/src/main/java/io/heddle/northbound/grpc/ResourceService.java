package io.heddle.northbound.grpc;

import com.google.common.collect.Iterables;
import com.google.rpc.Code;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.schema.Secrets;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.ResourceCommit;
import io.heddle.northbound.resource.Resources;
import io.heddle.northbound.suggestion.Suggestion;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Operation;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceList;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.PlanRequest;
import io.heddle.v1.api.ResourcesGrpc;
import io.heddle.v1.api.SuggestRulesRequest;
import io.heddle.v1.api.SuggestRulesResponse;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The service {@code heddle.v1.Resources}. */
final class ResourceService extends ResourcesGrpc.ResourcesImplBase {
  private static final long IDLE_SECONDS = 10;

  private final Store store;
  private final CommitRequests commits;
  private final ChangeRequests changes;
  private final ConnectionReader observed;
  private final Executor threads;
  private final GrpcErrors refusals;

  /** One change at a time, because simultaneous ones would choose the same addresses. */
  private final Executor changing;

  ResourceService(
      Store store,
      CommitRequests commits,
      ChangeRequests changes,
      ConnectionReader observed,
      Executor threads,
      ApiLimits limits,
      GrpcErrors refusals) {
    this.store = store;
    this.commits = commits;
    this.changes = changes;
    this.observed = observed;
    this.threads = threads;
    this.refusals = refusals;
    this.changing =
        new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(limits.commits()),
            BackgroundTasks.daemon("grpc-resources"),
            (task, pool) -> {
              throw GrpcErrors.busy("commits", limits.commits());
            });
  }

  @Override
  public void changeResources(ResourceChange change, StreamObserver<ResourceResult> client) {
    var caller = Caller.current();
    var call = Context.current();
    Supplier<ResourceResult> work =
        () ->
            ResourceCommit.run(
                change,
                () -> fresh(call),
                UUID::randomUUID,
                transaction -> commits.submit(transaction, caller, call).join(),
                refused -> refusals.of(refused, Transaction.getDefaultInstance()));
    answer(client, Code.FAILED_PRECONDITION, () -> CompletableFuture.supplyAsync(work, changing));
  }

  private Snapshot fresh(Context call) {
    if (call.isCancelled()) {
      throw new CancellationException();
    }
    return store.fresh().join();
  }

  @Override
  public void planResources(ResourceChange change, StreamObserver<ChangePlan> client) {
    var caller = Caller.current();
    var call = Context.current();
    answer(
        client,
        Code.FAILED_PRECONDITION,
        () ->
            read(rows ->
                    ResourceCommit.of(
                        caller.hasRole(Role.WRITE) ? change : withRandomSecrets(change),
                        rows,
                        UUID::randomUUID))
                .thenCompose(
                    commit ->
                        changes
                            .plan(
                                PlanRequest.newBuilder().setTransaction(commit.planned()).build(),
                                caller,
                                call::isCancelled)
                            .thenApply(response -> commit.explained(response.getPlan(), change))));
  }

  /** Each secret then counts as changed, so that a reader's plans cannot try passwords. */
  private static ResourceChange withRandomSecrets(ResourceChange change) {
    var blind = change.toBuilder();
    for (var one :
        Iterables.concat(blind.getResourcesBuilderList(), blind.getAbsentBuilderList())) {
      if (one.hasRow()) {
        one.setRow(
            Secrets.randomIn(Edit.transaction(Operation.newBuilder().setPut(one.getRow()).build()))
                .getOperations(0)
                .getPut());
      }
    }
    var built = blind.build();
    if (change.getSavePlan() && !built.equals(change)) {
      throw CommandFailure.refused("only the role write can save a plan with passwords");
    }
    return built;
  }

  @Override
  public void getResource(Resource wanted, StreamObserver<Resource> client) {
    answer(client, Code.NOT_FOUND, () -> read(rows -> Resources.get(wanted, rows)));
  }

  @Override
  public void listResources(Resource selection, StreamObserver<ResourceList> client) {
    answer(
        client,
        Code.FAILED_PRECONDITION,
        () ->
            read(
                rows ->
                    ResourceList.newBuilder()
                        .addAllResources(Resources.list(selection, rows))
                        .build()));
  }

  @Override
  public void suggestRules(
      SuggestRulesRequest request, StreamObserver<SuggestRulesResponse> client) {
    answer(
        client,
        Code.FAILED_PRECONDITION,
        () ->
            observed
                .traffic()
                .thenCompose(traffic -> read(rows -> Suggestion.of(request, traffic, rows))));
  }

  private <T> CompletableFuture<T> read(Function<Snapshot, T> reading) {
    return store.fresh().thenApplyAsync(reading, threads);
  }

  /**
   * @param refused the code if the present rows do not allow the request
   */
  private <T> void answer(
      StreamObserver<T> client, Code refused, Supplier<CompletableFuture<T>> work) {
    UnaryCalls.answerLater(
        client,
        () ->
            work.get()
                .exceptionally(
                    failure -> {
                      throw error(failure, refused);
                    }));
  }

  private StatusRuntimeException error(Throwable failure, Code refused) {
    if (failure.getCause() instanceof CommandFailure fault) {
      return refusals.ofMistakes(
          fault.isRefused() ? refused : Code.INVALID_ARGUMENT,
          fault.lines(),
          switch (fault.reason()) {
            case INVALID, OTHER -> "RESOURCE";
            default -> "RESOURCE_" + fault.reason();
          });
    }
    return failure.getCause() instanceof CancellationException
        ? GrpcErrors.plain(Code.CANCELLED, "the client has cancelled the call")
        : CommitRequests.failed(failure);
  }
}
