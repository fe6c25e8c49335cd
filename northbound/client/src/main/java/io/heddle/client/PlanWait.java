package io.heddle.client;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.heddle.v1.api.GetPlanProgressRequest;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.PlanProgress;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Waits for a call that may need the member's model for plans. While the member builds that model,
 * the time limit begins again. The member has its own limit for that work.
 *
 * @param poll the time between two questions about the progress
 * @param answerTime the time limit of such a question
 * @param listener gets each new progress
 */
record PlanWait(Duration poll, Duration answerTime, Consumer<PlanProgress> listener) {
  private static final Duration POLL = Duration.ofSeconds(3);

  PlanWait(Consumer<PlanProgress> listener) {
    this(POLL, Servers.HEALTH_TIME, listener);
  }

  /**
   * @param call begins a call without a deadline on the channel
   */
  <T> T await(Channel channel, Duration within, Supplier<Future<T>> call) {
    try (var context = Context.current().withCancellation()) {
      var previous = context.attach();
      try {
        return await(channel, within, call.get());
      } finally {
        context.detach(previous);
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StatusRuntimeException failure
          ? failure
          : Status.fromThrowable(e).asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
    }
  }

  private <T> T await(Channel channel, Duration within, Future<T> answer)
      throws ExecutionException, InterruptedException {
    var shown = PlanProgress.getDefaultInstance();
    long since = System.nanoTime();
    while (true) {
      try {
        return answer.get(poll.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException unanswered) {
        var progress = progress(channel);
        if (progress.getTotal() > 0) {
          since = System.nanoTime();
          if (!progress.equals(shown)) {
            shown = progress;
            listener.accept(progress);
          }
        } else if (!answer.isDone() && System.nanoTime() - since > within.toNanos()) {
          throw Status.DEADLINE_EXCEEDED.withDescription("deadline exceeded").asRuntimeException();
        }
      }
    }
  }

  private PlanProgress progress(Channel channel) {
    try {
      return NorthboundGrpc.newBlockingStub(channel)
          .withDeadlineAfter(answerTime)
          .getPlanProgress(GetPlanProgressRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      // A lasting fault also ends the awaited call.
      return PlanProgress.getDefaultInstance();
    }
  }
}
