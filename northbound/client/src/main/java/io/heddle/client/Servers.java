package io.heddle.client;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/** The members of a cluster. Calls go to the member that answered last, until it fails. */
final class Servers implements AutoCloseable {
  /** A server that does not answer a health check in this time counts as unavailable. */
  static final Duration HEALTH_TIME = Duration.ofSeconds(5);

  static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(250);

  /** Number of attempts to send a commit before it fails. */
  static final int COMMIT_ATTEMPTS = 4;

  /**
   * The standard health check. Its request and reply are not read, so their classes are not needed.
   */
  private static final MethodDescriptor<Empty, Empty> HEALTH =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  /** If there is only one server, it counts as silent when connecting takes longer than this. */
  private static final Duration CONNECTION_TIME = Duration.ofSeconds(10);

  /** A server that answered within this time is called without a check. */
  private static final Duration TRUST = Duration.ofSeconds(2);

  private final List<String> addresses;
  private final List<ManagedChannel> channels;
  private final boolean encrypted;
  private volatile int current;
  private volatile long trustedUntil = System.nanoTime();

  /**
   * @param addresses the servers' names in messages
   * @param channels one for each address
   * @param encrypted whether the channels use TLS
   */
  Servers(List<String> addresses, List<ManagedChannel> channels, boolean encrypted) {
    this.addresses = addresses;
    this.channels = channels;
    this.encrypted = encrypted;
  }

  /**
   * Calls one server after the other until one answers. A silent server that has completed its
   * connection by the end was only slow, or this program was, and gets a second chance.
   *
   * @throws StatusRuntimeException the error that a server returned, or the most informative
   *     failure if none answered
   */
  <T> T ask(Function<ManagedChannel, T> call) {
    var failures = new ArrayList<StatusRuntimeException>();
    var silent = new ArrayList<Integer>();
    while (true) {
      try {
        if (System.nanoTime() - trustedUntil >= 0) {
          check();
        }
        var answer = call.apply(current());
        trustedUntil = System.nanoTime() + TRUST.toNanos();
        return answer;
      } catch (StatusRuntimeException answered) {
        var e = explained(answered);
        if (e.getStatus().getCode() != Code.UNAVAILABLE) {
          throw e;
        }
        failures.add(e);
        if (failures.size() <= size() && e instanceof UnusableServer fault && fault.isSilence()) {
          silent.add(current);
        }
        next();
        if (failures.size() >= size()) {
          silent.removeIf(one -> channels.get(one).getState(false) != ConnectivityState.READY);
          if (silent.isEmpty()) {
            throw best(failures);
          }
          current = silent.removeFirst();
        }
      }
    }
  }

  /** Repeats a call with a request ID while its outcome is unknown. */
  static <T> T repeating(Supplier<T> call) {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.get();
      } catch (StatusRuntimeException e) {
        boolean silent = e instanceof UnusableServer fault && fault.isSilence();
        if (attempt == COMMIT_ATTEMPTS || silent || e.getStatus().getCode() != Code.UNAVAILABLE) {
          throw e;
        }
        LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos() * attempt);
      }
    }
  }

  /** The current server's failure, with a specific message if the cause is known. */
  StatusRuntimeException explained(StatusRuntimeException failure) {
    return UnusableServer.of(failure, addresses.get(current), encrypted);
  }

  /**
   * With several servers, the current one must answer a health check. A single server only needs a
   * connection, which saves a call.
   */
  private void check() {
    if (alone()) {
      awaitConnection();
    } else {
      checkHealth();
    }
  }

  /**
   * Waits until the current server is connected or the connection has failed. In the second case
   * the next call reports the cause.
   *
   * @throws UnusableServer if the server accepts the connection but sends nothing
   */
  void awaitConnection() {
    long end = System.nanoTime() + raised(CONNECTION_TIME).toNanos();
    var state = current().getState(true);
    while (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
      var changed = new CountDownLatch(1);
      current().notifyWhenStateChanged(state, changed::countDown);
      try {
        if (!changed.await(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          throw UnusableServer.silence(addresses.get(current));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
      }
      state = current().getState(true);
    }
  }

  /** A property raises the limits, because a busy machine may use them up by loading classes. */
  private static Duration raised(Duration limit) {
    return Duration.ofSeconds(
        Math.max(limit.toSeconds(), Integer.getInteger("heddle.connect.seconds", 0)));
  }

  String address() {
    return addresses.get(current);
  }

  int size() {
    return channels.size();
  }

  boolean alone() {
    return channels.size() == 1;
  }

  ManagedChannel current() {
    return channels.get(current);
  }

  /** Switches to the next server. */
  void next() {
    current = (current + 1) % channels.size();
    trustedUntil = System.nanoTime();
  }

  /**
   * Returns if the current server answers a health check, whatever the result is.
   *
   * @throws StatusRuntimeException with the code UNAVAILABLE if it does not answer
   */
  void checkHealth() {
    try {
      var options = CallOptions.DEFAULT.withDeadlineAfter(raised(HEALTH_TIME));
      ClientCalls.blockingUnaryCall(current(), HEALTH, options, Empty.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      var failure = explained(e);
      if (failure.getStatus().getCode() == Code.UNAVAILABLE) {
        throw failure;
      }
      if (e.getStatus().getCode() == Code.DEADLINE_EXCEEDED) {
        throw UnusableServer.silence(addresses.get(current));
      }
    }
  }

  /** The most informative failure; the first one if several are equally informative. */
  static StatusRuntimeException best(List<StatusRuntimeException> failures) {
    return failures.stream().min(Comparator.comparingInt(Servers::rank)).orElseThrow();
  }

  /**
   * Errors returned by a server come first, then certificate errors, because both last until they
   * are fixed. Refused connections, silent servers and unknown host names follow.
   */
  private static int rank(StatusRuntimeException failure) {
    var causes = new ArrayList<Throwable>();
    for (var cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      causes.add(cause);
    }
    if (causes.isEmpty()) {
      return failure instanceof UnusableServer fault && fault.isSilence() ? 3 : 0;
    }
    if (causes.stream().anyMatch(SSLException.class::isInstance)) {
      return 1;
    }
    return causes.stream().anyMatch(UnknownHostException.class::isInstance) ? 4 : 2;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
