package io.heddle.northbound.raft.transport;

import io.atomix.cluster.messaging.MessagingException.NoRemoteHandler;
import io.atomix.cluster.messaging.MessagingService;
import io.atomix.utils.net.Address;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A transport whose messages a test carries. */
public final class SimulatedTransport extends MemberTransport {
  /** Sends a message, and completes with the reply. */
  public interface Wire {
    CompletableFuture<byte[]> call(String host, String type, byte[] payload, Duration patience);
  }

  private final Wire wire;
  private boolean running;

  public SimulatedTransport(String host, Wire wire) {
    super(Address.from(host, 1));
    this.wire = wire;
  }

  public CompletableFuture<byte[]> receive(String host, String type, byte[] payload) {
    return answer(Address.from(host, 1), type, payload)
        .orElseGet(() -> CompletableFuture.failedFuture(new NoRemoteHandler()));
  }

  @Override
  CompletableFuture<byte[]> call(Address to, String type, byte[] payload, Duration patience) {
    return wire.call(to.host(), type, payload, patience);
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
