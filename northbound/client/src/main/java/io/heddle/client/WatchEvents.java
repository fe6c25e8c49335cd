package io.heddle.client;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * The events of a server. If it fails or stops answering, the watch continues with the next server.
 */
final class WatchEvents implements Iterator<WatchEvent> {
  /**
   * Maximum number of consecutive failures that a watch survives once it has had events. Without
   * any events it fails when every server has been tried.
   */
  private static final int ATTEMPTS = 20;

  /**
   * Such a watch also fails after this time without a server, because silent servers take long to
   * detect.
   */
  private static final Duration OUTAGE = Duration.ofSeconds(45);

  /** After this time without an event the watch checks the server's health. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  /** Number of health checks in a row that must fail before a watch of a single server fails. */
  private static final int PATIENCE = 3;

  private final Servers servers;
  private final WatchRequest.Builder request;
  private final List<StatusRuntimeException> failures = new ArrayList<>();
  private BlockingClientCall<?, WatchEvent> call;
  private WatchEvent next;
  private long outageBegan;
  private boolean begun;

  WatchEvents(Servers servers, long fromRevision, List<String> kinds) {
    this.servers = servers;
    request = WatchRequest.newBuilder().setFromRevision(fromRevision).addAllKinds(kinds);
    call = begin();
  }

  private BlockingClientCall<?, WatchEvent> begin() {
    return NorthboundGrpc.newBlockingV2Stub(servers.current()).watch(request.build());
  }

  @Override
  public boolean hasNext() {
    while (next == null) {
      try {
        next = read();
        if (next == null) {
          return false;
        }
      } catch (StatusRuntimeException failure) {
        var e = servers.explained(failure);
        call.cancel("the watch continues at another server", e);
        if (failures.isEmpty()) {
          outageBegan = System.nanoTime();
        }
        failures.add(e);
        if (e.getStatus().getCode() != Code.UNAVAILABLE) {
          throw e;
        }
        if (servers.alone() || isHopeless()) {
          throw Servers.best(failures);
        }
        LockSupport.parkNanos(Servers.BETWEEN_ATTEMPTS.toNanos() * (failures.size() - 1));
        servers.next();
        call = begin();
      }
    }
    return true;
  }

  private boolean isHopeless() {
    boolean late = System.nanoTime() - outageBegan > OUTAGE.toNanos();
    return failures.size() > ATTEMPTS || (failures.size() >= servers.size() && (!begun || late));
  }

  /** The next event, or null if the server ended the watch without an error. */
  private WatchEvent read() {
    if (servers.alone() && !begun) {
      servers.awaitConnection();
    }
    for (int unhealthy = 0; ; ) {
      try {
        return call.read(QUIET.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        unhealthy = isHealthy(unhealthy + 1) ? 0 : unhealthy + 1;
      } catch (StatusException e) {
        throw e.getStatus().asRuntimeException(e.getTrailers());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
      }
    }
  }

  private boolean isHealthy(int attempt) {
    try {
      servers.checkHealth();
      return true;
    } catch (StatusRuntimeException e) {
      if (!servers.alone() || attempt == PATIENCE) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public WatchEvent next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    var event = next;
    next = null;
    failures.clear();
    begun = true;
    if (event.getComplete()) {
      request.setFromRevision(event.getRevision());
    }
    return event;
  }
}
