package io.heddle.northbound.grpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.heddle.model.analysis.PacketCaptures;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.Origin;
import io.heddle.v1.StopCaptureRequest;
import io.heddle.v1.StopCaptureResponse;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;

/** Streams the events of captures. A capture ends with its call. */
final class CaptureRequests {
  /** Bytes that may wait for a client. Further packets are counted, but not sent. */
  private static final int BUFFER = 8 << 20;

  private final Reachability reachability;
  private final CounterReader counters;
  private final GrpcErrors refusals;

  CaptureRequests(Reachability reachability, CounterReader counters, GrpcErrors refusals) {
    this.reachability = reachability;
    this.counters = counters;
    this.refusals = refusals;
  }

  void capture(
      CaptureRequest request, Origin origin, ServerCallStreamObserver<CaptureEvent> client) {
    client.setOnReadyThreshold(BUFFER);
    var running = new AtomicReference<CompletableFuture<Void>>();
    client.setOnCancelHandler(
        () -> Optional.ofNullable(running.get()).ifPresent(run -> run.cancel(false)));
    running.set(captures().run(request, origin, counters, event -> send(event, client)));
    BackgroundTasks.whenComplete(
        running.get(),
        (_, failure) -> {
          if (failure == null) {
            client.onCompleted();
          } else if (!client.isCancelled()) {
            client.onError(
                error(failure instanceof CompletionException ? failure.getCause() : failure));
          }
        });
  }

  private static boolean send(CaptureEvent event, ServerCallStreamObserver<CaptureEvent> client) {
    boolean room = !event.hasPackets() || client.isReady();
    if (room) {
      client.onNext(event);
    }
    return room;
  }

  private StatusRuntimeException error(Throwable cause) {
    return switch (cause) {
      case IllegalArgumentException invalid -> refusals.invalid("capture", invalid.getMessage());
      case Store.UnavailableException _ ->
          Status.UNAVAILABLE.withDescription(cause.getMessage()).asRuntimeException();
      default ->
          Status.FAILED_PRECONDITION
              .withDescription(cause.getMessage())
              .withCause(cause)
              .asRuntimeException();
    };
  }

  StopCaptureResponse stop(StopCaptureRequest request) {
    try {
      captures().stop(UUID.fromString(request.getUuid()));
    } catch (IllegalArgumentException _) {
      throw refusals.invalid("uuid", "is not a UUID");
    }
    return StopCaptureResponse.getDefaultInstance();
  }

  private PacketCaptures captures() {
    return reachability
        .captures()
        .orElseThrow(
            () ->
                Status.UNAVAILABLE
                    .withDescription("the compiler has not started yet")
                    .asRuntimeException());
  }
}
