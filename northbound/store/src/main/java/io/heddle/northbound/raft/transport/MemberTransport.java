package io.heddle.northbound.raft.transport;

import io.atomix.cluster.messaging.ManagedMessagingService;
import io.atomix.utils.net.Address;
import io.heddle.runtime.BackgroundTasks;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Common part of Heddle's transports: the handlers by message type. */
public abstract class MemberTransport implements ManagedMessagingService {
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final Address address;
  private final Map<String, BiFunction<Address, byte[], CompletableFuture<byte[]>>> handlers =
      new ConcurrentHashMap<>();

  private volatile Consumer<Address> closeListener = to -> {};

  MemberTransport(Address address) {
    this.address = address;
  }

  /** Sets the listener for the end of connections to other members. It must not block. */
  public final void onClose(Consumer<Address> listener) {
    closeListener = listener;
  }

  final void closed(Address to) {
    closeListener.accept(to);
  }

  /** Sends a message; completes with the reply. */
  abstract CompletableFuture<byte[]> call(
      Address to, String type, byte[] payload, Duration patience);

  /**
   * Opens and closes a TCP connection, and completes with whether it was accepted. The kernel of a
   * reachable member accepts it even while the process stands still.
   */
  public CompletableFuture<Boolean> probe(Address to) {
    return CompletableFuture.completedFuture(false);
  }

  /** Passes a message to its handler; empty if there is none for this type. */
  final Optional<CompletableFuture<byte[]>> answer(Address from, String type, byte[] payload) {
    return Optional.ofNullable(handlers.get(type))
        .map(
            handler -> {
              try {
                return handler.apply(from, payload);
              } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
              }
            });
  }

  @Override
  public final Address address() {
    return address;
  }

  @Override
  public CompletableFuture<Void> sendAsync(
      Address to, String type, byte[] payload, boolean keepAlive) {
    return call(to, type, payload, PATIENCE).thenApply(answer -> null);
  }

  @Override
  public final CompletableFuture<byte[]> sendAndReceive(
      Address to, String type, byte[] payload, boolean keepAlive) {
    return call(to, type, payload, PATIENCE);
  }

  @Override
  public final CompletableFuture<byte[]> sendAndReceive(
      Address to, String type, byte[] payload, boolean keepAlive, Executor executor) {
    return on(executor, call(to, type, payload, PATIENCE));
  }

  @Override
  public final CompletableFuture<byte[]> sendAndReceive(
      Address to, String type, byte[] payload, boolean keepAlive, Duration timeout) {
    return call(to, type, payload, Optional.ofNullable(timeout).orElse(PATIENCE));
  }

  @Override
  public final CompletableFuture<byte[]> sendAndReceive(
      Address to,
      String type,
      byte[] payload,
      boolean keepAlive,
      Duration timeout,
      Executor executor) {
    return on(executor, sendAndReceive(to, type, payload, keepAlive, timeout));
  }

  /** Completes on the executor that the library names, which it expects for failures too. */
  private static CompletableFuture<byte[]> on(Executor executor, CompletableFuture<byte[]> answer) {
    var there = new CompletableFuture<byte[]>();
    BackgroundTasks.whenComplete(
        answer,
        (bytes, failure) ->
            executor.execute(
                () -> {
                  if (failure == null) {
                    there.complete(bytes);
                  } else {
                    there.completeExceptionally(failure);
                  }
                }));
    return there;
  }

  @Override
  public final void registerHandler(
      String type, BiConsumer<Address, byte[]> handler, Executor executor) {
    handlers.put(
        type,
        (from, payload) -> {
          executor.execute(() -> handler.accept(from, payload));
          return CompletableFuture.completedFuture(new byte[0]);
        });
  }

  @Override
  public final void registerHandler(
      String type, BiFunction<Address, byte[], byte[]> handler, Executor executor) {
    handlers.put(
        type,
        (from, payload) ->
            CompletableFuture.supplyAsync(() -> handler.apply(from, payload), executor));
  }

  @Override
  public final void registerHandler(
      String type, BiFunction<Address, byte[], CompletableFuture<byte[]>> handler) {
    handlers.put(type, handler);
  }

  @Override
  public final void unregisterHandler(String type) {
    handlers.remove(type);
  }
}
