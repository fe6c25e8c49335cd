package io.heddle.northbound.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number of simultaneous calls, the size of their requests ({@link RequestBytes}) and
 * the time in which a request must arrive, because the server keeps incomplete messages in memory.
 * For streams, the time applies to each message.
 */
final class CallLimiter implements ServerInterceptor {
  private final ApiLimits limits;
  private final ScheduledExecutorService timer;
  private final Semaphore calls;

  CallLimiter(ApiLimits limits, ScheduledExecutorService timer) {
    this.limits = limits;
    this.timer = timer;
    this.calls = new Semaphore(limits.calls());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!calls.tryAcquire()) {
      call.close(exhausted("calls", limits.calls()), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    var admitted = new Admitted<>(call);
    var arrival = RequestBytes.current();
    arrival.boundBy(() -> admitted.giveUp(exhausted("incoming_bytes", limits.incomingBytes())));
    var request = new Request<Q>(next.startCall(admitted, headers), admitted, arrival);
    request.await();
    return request;
  }

  private static Status exhausted(String limit, long value) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "the limit " + limit + " of " + value + " is reached");
  }

  /**
   * A call that the gate may end while a service answers it. Later messages of the service are
   * dropped.
   */
  private static final class Admitted<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private boolean arrived;
    private boolean ended;

    Admitted(ServerCall<Q, A> call) {
      super(call);
    }

    /** Ends the call, unless the request is complete. */
    synchronized void giveUp(Status why) {
      if (!arrived) {
        close(why, new Metadata());
      }
    }

    /** Marks the request as complete; returns false if the call has already been ended. */
    synchronized boolean arrived() {
      arrived = true;
      return !ended;
    }

    synchronized boolean ended() {
      return ended;
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!ended) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(A message) {
      if (!ended) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!ended) {
        ended = true;
        super.close(status, trailers);
      }
    }
  }

  /** Receives the client's messages. */
  private final class Request<Q> extends SimpleForwardingServerCallListener<Q> {
    private final Admitted<Q, ?> call;
    private final RequestBytes.Arrival arrival;
    private final boolean stream;
    private Future<?> timeout;

    Request(ServerCall.Listener<Q> listener, Admitted<Q, ?> call, RequestBytes.Arrival arrival) {
      super(listener);
      this.call = call;
      this.arrival = arrival;
      this.stream = !call.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    void await() {
      timeout =
          timer.schedule(this::giveUp, limits.requestTime().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void giveUp() {
      call.giveUp(
          Status.DEADLINE_EXCEEDED.withDescription(
              "the request did not arrive within the limit request_time of "
                  + limits.requestTime()));
    }

    @Override
    public void onMessage(Q message) {
      if (stream) {
        timeout.cancel(false);
        arrival.taken();
      }
      if (!call.ended()) {
        super.onMessage(message);
      }
      if (stream && !call.ended()) {
        await();
      }
    }

    @Override
    public void onHalfClose() {
      timeout.cancel(false);
      if (call.arrived()) {
        super.onHalfClose();
      }
    }

    @Override
    public void onCancel() {
      finished();
      super.onCancel();
    }

    @Override
    public void onComplete() {
      finished();
      super.onComplete();
    }

    private void finished() {
      timeout.cancel(false);
      calls.release();
    }
  }
}
