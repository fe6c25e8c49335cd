package io.heddle.northbound.grpc;

import com.google.rpc.Code;
import io.heddle.model.change.PastChanges;
import io.heddle.model.change.Planner;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.schema.Secrets;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.northbound.access.Role;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Difference;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.DiffRequest;
import io.heddle.v1.api.ListHistoryRequest;
import io.heddle.v1.api.ListHistoryResponse;
import io.heddle.v1.api.PlanRequest;
import io.heddle.v1.api.PlanResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Answers Plan, PlanRestore, ListHistory and Diff. */
final class ChangeRequests {
  private static final long IDLE_SECONDS = 10;

  private final Store store;
  private final Planner planner;
  private final ConnectionReader observed;
  private final CommitRequests commits;
  private final Executor threads;
  private final ApiLimits limits;
  private final GrpcErrors refusals;

  /** One plan at a time, so that the compiler gets to the commits between two of them. */
  private final Executor planning =
      new ThreadPoolExecutor(
          0,
          1,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          BackgroundTasks.daemon("grpc-plan"));

  ChangeRequests(
      Store store,
      Planner planner,
      ConnectionReader observed,
      CommitRequests commits,
      Executor threads,
      ApiLimits limits,
      GrpcErrors refusals) {
    this.store = store;
    this.planner = planner;
    this.observed = observed;
    this.commits = commits;
    this.threads = threads;
    this.limits = limits;
    this.refusals = refusals;
  }

  /**
   * @param cancelled whether the client has given up
   */
  CompletableFuture<PlanResponse> plan(
      PlanRequest request, EndpointClient caller, BooleanSupplier cancelled) {
    var refusal = commits.refusal(request.getTransaction());
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    return answer(
        planning,
        past -> {
          if (cancelled.getAsBoolean()) {
            throw GrpcErrors.plain(Code.CANCELLED, "the client has cancelled the call");
          }
          return plan(request, caller.hasRole(Role.WRITE), past.snapshot().revision());
        });
  }

  /**
   * @param seesSecrets otherwise each secret counts as changed, so that plans cannot try passwords
   */
  private PlanResponse plan(PlanRequest request, boolean seesSecrets, long revision) {
    var asked = request.getTransaction();
    try {
      var shown = seesSecrets ? asked : Secrets.randomIn(asked);
      var traffic = observed.traffic();
      var forecast = planner.forecast(shown, revision).join();
      var tried = planner.plan(shown, forecast, traffic.join(), System::nanoTime).join();
      var planned = new Planner.Planned(tried.plan(), asked, tried.receipt());
      var response = PlanResponse.newBuilder().setPlan(planned.plan());
      return (request.getSave() ? response.setSaved(planned.saved()) : response).build();
    } catch (Planner.RefusedException refused) {
      throw refusals.of(refused.refusal(), request.getTransaction());
    } catch (CompletionException failure) {
      throw GrpcErrors.unavailable(failure);
    }
  }

  CompletableFuture<ChangePlan> planRestore(Transaction backup) {
    var request = PlanRequest.newBuilder().setTransaction(backup).build();
    return answer(planning, past -> plan(request, true, past.snapshot().revision()).getPlan());
  }

  CompletableFuture<ListHistoryResponse> history(
      ListHistoryRequest request, EndpointClient caller) {
    int limit = ListRequests.limit(request.getLimit(), limits, refusals);
    boolean audits = caller.hasRole(Role.ADMIN);
    return answer(
        threads,
        past -> {
          var response =
              ListHistoryResponse.newBuilder()
                  .setCompleteAfter(past.snapshot().history.completeAfter());
          past.list(request.getBefore(), limit)
              .forEach(entry -> response.addCommits(audits ? entry : PastChanges.anonymous(entry)));
          return response.build();
        });
  }

  CompletableFuture<Difference> diff(DiffRequest request) {
    return answer(
        threads,
        past -> {
          long to = request.getTo() == 0 ? past.snapshot().revision() : request.getTo();
          try {
            return request.hasTo()
                ? past.between(request.getRevision(), to)
                : past.of(request.getRevision());
          } catch (PastChanges.UnknownRevisionException unknown) {
            throw GrpcErrors.plain(Code.NOT_FOUND, unknown.getMessage());
          }
        });
  }

  private <T> CompletableFuture<T> answer(Executor executor, Function<PastChanges, T> reading) {
    return store
        .fresh()
        .handleAsync(
            (fresh, failure) -> {
              if (failure != null) {
                throw GrpcErrors.unavailable(failure);
              }
              return reading.apply(new PastChanges(fresh));
            },
            executor);
  }
}
