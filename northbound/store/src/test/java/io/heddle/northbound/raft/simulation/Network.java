package io.heddle.northbound.raft.simulation;

import io.heddle.runtime.Loop;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Carries the encoded messages between members. It can lose, delay, repeat and reorder them. */
final class Network {
  /** Longer than the time limit of a request, and than an election. */
  static final Duration LONGEST_DELAY = Duration.ofSeconds(4);

  /** A request, or the reply to one. */
  record Message(String from, String to, String type, boolean reply) {
    boolean touches(String member) {
      return from.equals(member) || to.equals(member);
    }

    /** Whether it belongs to Raft, and not to the failure detector. */
    boolean isRaft() {
      return !type.equals("heddle-roll-call");
    }

    boolean is(String request) {
      return type.equals("heddle-" + request);
    }
  }

  private final SimulatedCluster cluster;
  private final Loop wire;
  private final List<Predicate<Message>> cuts = new ArrayList<>();

  /** The shares of messages that are lost, late and repeated. */
  double lost;

  double late;
  double repeated;

  Network(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.wire = cluster.time.process().loop("network");
  }

  /** Drops the matching messages until the result is run. */
  Runnable cut(Predicate<Message> dropped) {
    cuts.add(dropped);
    return () -> cuts.remove(dropped);
  }

  Runnable isolate(String member) {
    return cut(message -> message.touches(member));
  }

  void heal() {
    cuts.clear();
    lost = 0;
    late = 0;
    repeated = 0;
  }

  CompletableFuture<byte[]> call(
      MemberProcess from, String to, String type, byte[] payload, Duration patience) {
    var reply = new CompletableFuture<byte[]>();
    var timeout =
        from.loop.after(patience, () -> reply.completeExceptionally(new TimeoutException()));
    BiConsumer<byte[], Throwable> answer =
        (bytes, failure) ->
            carry(
                new Message(to, from.name, type, true),
                () ->
                    from.loop.execute(
                        () -> {
                          timeout.cancel();
                          if (failure == null) {
                            reply.complete(bytes);
                          } else {
                            reply.completeExceptionally(failure);
                          }
                        }));
    Runnable arrival =
        () ->
            cluster
                .running(to)
                .ifPresentOrElse(
                    process -> process.receive(from.name, type, payload, answer),
                    () -> answer.accept(null, new ConnectException("refused")));
    if (from.isAlive()) {
      do {
        carry(new Message(from.name, to, type, false), arrival);
      } while (cluster.random.nextDouble() < repeated);
    }
    return reply;
  }

  private void carry(Message message, Runnable arrival) {
    var random = cluster.random;
    for (var cut : cuts) {
      if (cut.test(message)) {
        return;
      }
    }
    if (random.nextDouble() >= lost) {
      long nanos =
          random.nextDouble() < late
              ? random.nextLong(LONGEST_DELAY.toNanos()) >> random.nextInt(6)
              : random.nextLong(500_000, 3_000_000);
      wire.after(Duration.ofNanos(nanos), arrival);
    }
  }
}
