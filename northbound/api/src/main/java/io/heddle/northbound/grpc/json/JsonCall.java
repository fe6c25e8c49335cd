package io.heddle.northbound.grpc.json;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.heddle.northbound.http.HttpExchange;
import io.heddle.northbound.http.HttpReply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP request as a call of a gRPC service. As in gRPC, its listener gets one event at a time,
 * and one last event.
 */
final class JsonCall<Q, A> extends ServerCall<Q, A> {
  private static final Logger LOG = LoggerFactory.getLogger(JsonCall.class);

  private final MethodDescriptor<Q, A> method;
  private final Attributes attributes;
  private final HttpExchange exchange;
  private final Executor events;
  private final Context.CancellableContext context = Context.ROOT.withCancellation();

  private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};
  private boolean finished;

  private Optional<String> reply = Optional.empty();
  private boolean streaming;
  private volatile boolean closed;
  private volatile boolean cancelled;

  JsonCall(
      MethodDescriptor<Q, A> method,
      Attributes attributes,
      HttpExchange exchange,
      Executor threads) {
    this.method = method;
    this.attributes = attributes;
    this.exchange = exchange;
    this.events = MoreExecutors.newSequentialExecutor(threads);
  }

  void start(ServerCallHandler<Q, A> handler, List<Q> requests) {
    event(
        () -> {
          listener = handler.startCall(this, new Metadata());
          requests.stream().takeWhile(request -> !closed).forEach(listener::onMessage);
          if (!closed) {
            listener.onHalfClose();
            listener.onReady();
          }
        });
    exchange.listen(
        () -> event(() -> listener.onReady()),
        () -> cancel(Status.CANCELLED.withDescription("the client has closed the connection")));
  }

  private void event(Runnable event) {
    try {
      events.execute(
          context.wrap(
              () -> {
                try {
                  if (!finished) {
                    event.run();
                  }
                } catch (RuntimeException fault) {
                  LOG.error("A call of {} failed", method.getFullMethodName(), fault);
                  cancel(Status.INTERNAL.withDescription("internal fault; see Heddle's log"));
                }
              }));
    } catch (RejectedExecutionException e) {
      LOG.debug("The server stops during a call", e);
    }
  }

  private synchronized void cancel(Status why) {
    if (!closed) {
      cancelled = true;
      close(why, new Metadata());
    }
  }

  @Override
  public void sendMessage(A message) {
    send(ApiJson.print((Message) message));
  }

  private synchronized void send(String json) {
    if (method.getType().serverSendsOneMessage()) {
      reply = Optional.of(json);
    } else if (!closed) {
      streaming = true;
      exchange.stream(ApiJson.line(200, ApiJson.LINES, json));
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (closed) {
      return;
    }
    var last =
        status.isOk()
            ? reply
                .map(json -> ApiJson.line(200, ApiJson.TYPE, json))
                .orElse(HttpReply.of(200, ApiJson.LINES, ByteString.EMPTY))
            : ApiJson.error(status, trailers);
    closed = true;
    if (streaming) {
      exchange.stream(last);
      exchange.endStream();
    } else {
      exchange.reply(last);
    }
    event(
        () -> {
          finished = true;
          try (context) {
            if (cancelled) {
              listener.onCancel();
            } else {
              listener.onComplete();
            }
          }
        });
  }

  /** The whole body has arrived before the call starts. */
  @Override
  public void request(int messages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public boolean isReady() {
    return !closed && exchange.isReady();
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method;
  }
}
