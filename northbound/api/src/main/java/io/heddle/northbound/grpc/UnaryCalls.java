package io.heddle.northbound.grpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Ends calls with one response, or with the error that their work throws. */
final class UnaryCalls {
  private UnaryCalls() {}

  static <T> void answer(StreamObserver<T> client, Supplier<T> answer) {
    guarded(
        client,
        () -> {
          client.onNext(answer.get());
          client.onCompleted();
        });
  }

  /** The work continues if the client cancels the call, which then just gets no answer. */
  static <T> void answerLater(StreamObserver<T> client, Supplier<CompletableFuture<T>> work) {
    cancellable(client).setOnCancelHandler(() -> {});
    guarded(
        client, () -> answerWhenDone(client, work.get(), Function.identity(), GrpcErrors::thrown));
  }

  /**
   * Answers from the cluster's newest snapshot, or with {@code staleOk} from that of this member.
   */
  static <T> void read(
      StreamObserver<T> client, Store store, boolean staleOk, Function<Snapshot, T> reading) {
    cancellable(client).setOnCancelHandler(() -> {});
    var snapshot = staleOk ? CompletableFuture.completedFuture(store.snapshot()) : store.fresh();
    answerWhenDone(client, snapshot, reading, GrpcErrors::unavailable);
  }

  /**
   * Answers an administrator's change, and logs it with the caller. Cancelling does not undo it.
   */
  static <T> void answerChange(
      StreamObserver<T> client, CompletableFuture<T> change, Logger log, String done) {
    var caller = Caller.current().identity();
    cancellable(client).setOnCancelHandler(() -> {});
    Function<T, T> logged =
        response -> {
          caller.ifPresent(identity -> log.info("{} for {}", done, identity));
          return response;
        };
    answerWhenDone(client, change, logged, GrpcErrors::invalidOrUnavailable);
  }

  static void guarded(StreamObserver<?> client, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      client.onError(GrpcErrors.thrown(e));
    }
  }

  static <T> ServerCallStreamObserver<T> cancellable(StreamObserver<T> client) {
    return (ServerCallStreamObserver<T>) client;
  }

  private static <R, T> void answerWhenDone(
      StreamObserver<T> client,
      CompletableFuture<R> work,
      Function<R, T> response,
      Function<Throwable, StatusRuntimeException> error) {
    BackgroundTasks.whenComplete(
        work,
        (result, failure) -> {
          if (failure == null) {
            answer(client, () -> response.apply(result));
          } else {
            client.onError(error.apply(failure));
          }
        });
  }
}
