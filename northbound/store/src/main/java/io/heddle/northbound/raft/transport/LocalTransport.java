package io.heddle.northbound.raft.transport;

import io.atomix.cluster.messaging.MessagingService;
import io.atomix.utils.net.Address;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The transport of a single member. It delivers messages only to the member itself and opens no
 * port, so the log cannot be reached from outside.
 */
final class LocalTransport extends MemberTransport {
  private volatile boolean running;

  LocalTransport(Address address) {
    super(address);
  }

  @Override
  CompletableFuture<byte[]> call(Address to, String type, byte[] payload, Duration patience) {
    var refused = new ConnectException(to + " has no handler for " + type);
    return running && to.equals(address())
        ? answer(to, type, payload).orElseGet(() -> CompletableFuture.failedFuture(refused))
        : CompletableFuture.failedFuture(refused);
  }

  @Override
  public CompletableFuture<MessagingService> start() {
    running = true;
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public CompletableFuture<Void> stop() {
    running = false;
    return CompletableFuture.completedFuture(null);
  }
}
