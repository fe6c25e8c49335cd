package io.heddle.client;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Completes a future with the only response of a call. */
record SingleResponse<T>(CompletableFuture<T> response) implements StreamObserver<T> {
  @Override
  public void onNext(T value) {
    response.complete(value);
  }

  @Override
  public void onError(Throwable failure) {
    response.completeExceptionally(failure);
  }

  @Override
  public void onCompleted() {
    response.completeExceptionally(new IllegalStateException("the server sent no response"));
  }
}
