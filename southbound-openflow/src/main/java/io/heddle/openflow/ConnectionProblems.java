package io.heddle.openflow;

import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.openflow.wire.ChannelEnd;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.tls.TlsFailure;
import io.heddle.tls.TlsPeer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Problems of connections that belong to no chassis. Such connections are short-lived, so their
 * problems stay visible for a while after they end.
 */
final class ConnectionProblems {

  /**
   * Limit on remembered problems, so that repeated connections cannot fill the problem list. The
   * oldest are removed first.
   */
  private static final int MOST = 256;

  private final Problems problems;
  private final Scheduler scheduler;
  private final Set<String> passing = new HashSet<>();
  private final Map<String, Long> since = new LinkedHashMap<>();

  ConnectionProblems(Problems problems, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.problems = problems;
  }

  /**
   * Reports a connection that ended by a fault.
   *
   * @param absenceReported whether another problem tells that the host is away
   */
  void ended(OpenflowConnection connection, ChannelEnd ending, boolean absenceReported) {
    if (ending.passing() && absenceReported) {
      return;
    }
    boolean proved =
        connection.channel().peer().map(p -> !p.equals(TlsPeer.ANONYMOUS)).orElse(true);
    add(
        proved && !ending.passing() ? connection.remote() : connection.address(),
        TlsFailure.advised(ending.reason(), "check the switch or program that connects from there"),
        ending.passing());
  }

  void add(String remote, String message) {
    add(remote, message, false);
  }

  /**
   * @param passes whether a later connection from there ends the problem
   */
  private void add(String remote, String message, boolean passes) {
    if (passes) {
      passing.add(remote);
    } else {
      passing.remove(remote);
    }
    problems.replace(source(remote), List.of(new Problem("connection", remote, message)));
    since.remove(remote);
    since.put(remote, scheduler.nanos());
    while (since.size() > MOST) {
      forget(since.keySet().iterator().next());
    }
  }

  /** Called when a switch has connected from this address. */
  void succeeded(String address) {
    if (passing.contains(address)) {
      forget(address);
    }
  }

  void forget(String remote) {
    passing.remove(remote);
    since.remove(remote);
    problems.replace(source(remote), List.of());
  }

  void forgetOld() {
    long now = scheduler.nanos();
    since.entrySet().stream()
        .filter(e -> now - e.getValue() > Timings.REPORTED.toNanos())
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::forget);
  }

  void forgetAll() {
    List.copyOf(since.keySet()).forEach(this::forget);
  }

  private static String source(String remote) {
    return "openflow/" + remote;
  }
}
