package io.heddle.northbound.http;

import io.heddle.runtime.BackgroundTasks;
import io.netty.channel.Channel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Passes a response from any thread to the I/O thread of its connection, in order. */
final class QueuedExchange implements HttpExchange {
  /** Runs on the I/O thread, while the connection is open. */
  interface Connection {
    void reply(HttpReply reply);

    void stream(HttpReply piece, Runnable taken);

    void endStream();
  }

  private final Channel channel;
  private final Connection connection;
  private final AtomicInteger pieces = new AtomicInteger();
  private final CompletableFuture<Void> gone = new CompletableFuture<>();
  private volatile Optional<Runnable> ready = Optional.empty();
  private volatile boolean complete;

  QueuedExchange(Channel channel, Connection connection) {
    this.channel = channel;
    this.connection = connection;
  }

  @Override
  public void reply(HttpReply reply) {
    complete = true;
    queue(() -> connection.reply(reply));
  }

  @Override
  public void stream(HttpReply piece) {
    pieces.incrementAndGet();
    queue(
        () ->
            connection.stream(
                piece,
                () -> {
                  if (pieces.decrementAndGet() == 0) {
                    ready.ifPresent(Runnable::run);
                  }
                }));
  }

  @Override
  public void endStream() {
    complete = true;
    queue(connection::endStream);
  }

  @Override
  public boolean isReady() {
    return pieces.get() == 0;
  }

  @Override
  public void listen(Runnable onReady, Runnable onGone) {
    ready = Optional.of(onReady);
    BackgroundTasks.whenComplete(gone, (nothing, failure) -> onGone.run());
    // A piece may have been taken already.
    onReady.run();
  }

  /** Whether the service works on the response, and wants to stop if the client leaves. */
  boolean isWaiting() {
    return ready.isPresent() && !complete;
  }

  void clientIsGone() {
    gone.complete(null);
  }

  private void queue(Runnable step) {
    if (channel.isOpen()) {
      channel
          .eventLoop()
          .execute(
              () -> {
                if (channel.isOpen()) {
                  step.run();
                }
              });
    }
  }
}
