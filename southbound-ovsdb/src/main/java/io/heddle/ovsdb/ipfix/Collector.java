package io.heddle.ovsdb.ipfix;

import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Store;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The IPFIX collector of a member. Its port is open only while a part of the network is observed.
 * Any thread may use this class.
 */
public final class Collector implements AutoCloseable {
  private static final String SOURCE = "ovsdb/ipfix";

  /**
   * Where a host sends its samples.
   *
   * @param token identifies the host in each record
   */
  public record Target(int port, String token) {}

  private final InetSocketAddress listen;
  private final Store store;
  private final Problems problems;
  private final Observations observations;
  private Optional<Receiver> receiver = Optional.empty();
  private boolean failed;
  private boolean closed;

  /**
   * @param listen port 0 takes any free port
   */
  public Collector(
      InetSocketAddress listen, Store store, Problems problems, Observations observations) {
    this.listen = listen;
    this.store = store;
    this.problems = problems;
    this.observations = observations;
  }

  /** Returns the target for a host; empty if nothing is observed or the port is not available. */
  public synchronized Optional<Target> target(UUID chassis) {
    update();
    return receiver.map(open -> new Target(open.port(), open.token(chassis)));
  }

  /**
   * Opens or closes the port as the store requires.
   *
   * @return whether the port is open now after it was not available, so that hosts need a target
   */
  public synchronized boolean retry() {
    boolean before = failed;
    failed = false;
    update();
    if (before && !failed) {
      problems.replace(SOURCE, List.of());
    }
    return before && receiver.isPresent();
  }

  /** Whether the port is needed, but was not available. */
  public synchronized boolean hasFailed() {
    return failed;
  }

  private void update() {
    var snapshot = store.snapshot();
    if (closed || !ObservationOptions.anywhere(snapshot)) {
      receiver.ifPresent(Receiver::close);
      receiver = Optional.empty();
    } else if (receiver.isEmpty() && !failed) {
      open();
    }
    if (!failed) {
      observations.receiving(snapshot);
    }
  }

  private void open() {
    try {
      receiver = Optional.of(new Receiver(listen, store, observations));
    } catch (SocketException e) {
      failed = true;
      var why =
          "no connections are observed: cannot listen on UDP port %d (ipfix.port, HEDDLE_IPFIX_PORT): %s; choose a free port"
              .formatted(listen.getPort(), e.getMessage());
      problems.replace(SOURCE, List.of(new Problem(Impact.DEGRADED, "IPFIX", "port", why)));
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    retry();
  }
}
