package io.heddle.ovsdb;

import io.heddle.model.problem.Problem;
import io.heddle.ovsdb.host.HostComparison;
import io.heddle.ovsdb.host.HostRows;
import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.ovsdb.wire.SocketAddresses;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What operators see of one session: its state and its problems. Changes on the host's executor.
 */
final class HostStatus {
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final String source = "ovsdb/" + NUMBERS.incrementAndGet();
  private final SessionContext context;
  private final OvsdbConnection connection;
  private final HostComparison comparison;
  private final Instant since;
  private volatile OvsdbHost shown;
  private List<String> unheard = List.of();

  HostStatus(SessionContext context, OvsdbConnection connection, HostComparison comparison) {
    this.context = context;
    this.connection = connection;
    this.comparison = comparison;
    this.since = context.scheduler().clock().instant();
    this.shown = describe("", OvsdbHost.State.JOINING, 0);
  }

  OvsdbHost shown() {
    return shown;
  }

  /** Counts the connection as joining until its host is known. */
  void opened() {
    context.joining().add(connection.peer().getAddress());
  }

  void show(String name, OvsdbHost.State state, int tunnels) {
    var peer = connection.peer();
    if (state.known() && !shown.state().known()) {
      context.drops().succeeded(SocketAddresses.address(peer));
      context.joining().remove(peer.getAddress());
    } else if (!state.known() && shown.state().known()) {
      context.joining().add(peer.getAddress());
    }
    shown = describe(name, state, tunnels);
  }

  /** Takes effect with the next {@link #show}. */
  void unheard(List<String> gateways) {
    unheard = gateways;
  }

  /** Replaces the problems of the session. */
  void publish(Optional<String> chassis, HostProblems problems) {
    var subject = chassis.orElseGet(connection::toString);
    context.problems().replace(source, problems.of(kind(chassis), subject));
  }

  void publish(Problem only) {
    context.problems().replace(source, List.of(only));
  }

  void forgetProblems() {
    context.problems().replace(source, List.of());
  }

  void closed(Optional<String> chassis, ConnectionEnd ending) {
    if (!shown.state().known()) {
      context.joining().remove(connection.peer().getAddress());
    }
    // The owner reports a host that all members have lost. A waiting one is not the chassis.
    if (ending.fault()
        && shown.state() != OvsdbHost.State.STANDBY
        && shown.state() != OvsdbHost.State.WAITING) {
      context
          .drops()
          .add(
              kind(chassis),
              chassis.orElseGet(() -> SocketAddresses.address(connection.peer())),
              "the connection from "
                  + connection
                  + " was dropped: "
                  + ending.why()
                  + (ending.why().contains("; ") ? "" : "; check the host and the network to it"));
    }
    forgetProblems();
  }

  private static String kind(Optional<String> chassis) {
    return chassis.isPresent() ? "Chassis" : "connection";
  }

  private OvsdbHost describe(String name, OvsdbHost.State state, int tunnels) {
    return new OvsdbHost(
        name,
        state,
        connection.toString(),
        SocketAddresses.text(connection.local()),
        since,
        tunnels,
        comparison.host().root().map(HostRows.OpenVSwitch::version).orElse(""),
        unheard);
  }
}
