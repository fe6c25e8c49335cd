package io.heddle.ovsdb;

import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Backoff;
import io.heddle.v1.Chassis;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Keeps a connection to every chassis that has a target. Uses TLS if hosts that connect to Heddle
 * must use it too.
 */
final class Dialer {
  private static final String ENCRYPTED = "ssl:";

  /** Opens connections, with TLS if it is configured, and creates their sessions. */
  interface Connector {
    CompletableFuture<OvsdbConnection> connect(InetSocketAddress host, Duration timeout);

    HostSession session(OvsdbConnection connection, UUID chassis, Runnable ended);
  }

  /** The connection to one chassis, or the attempts to open it. */
  private final class Call {
    private final UUID chassis;
    private final String target;
    private final Backoff backoff =
        new Backoff(
            context.settings().timing().reconnectMin(), context.settings().timing().reconnectMax());
    private Optional<HostSession> session = Optional.empty();
    private String failure = "";
    private boolean wanted = true;

    Call(UUID chassis, String target) {
      this.chassis = chassis;
      this.target = target;
    }

    void dial() {
      synchronized (Dialer.this) {
        if (!wanted || objection(target).isPresent()) {
          return;
        }
      }
      BackgroundTasks.whenComplete(
          connector.connect(address(target), context.settings().timing().handshake()),
          this::answered);
    }

    private void answered(OvsdbConnection connection, Throwable failed) {
      synchronized (Dialer.this) {
        if (failed != null) {
          failure = why(failed);
          retry();
          return;
        }
        failure = "";
        session = Optional.of(connector.session(connection, chassis, this::disconnected));
        if (!wanted) {
          session.get().close("its chassis no longer has this target");
        }
      }
    }

    private void disconnected() {
      synchronized (Dialer.this) {
        boolean lived = session.filter(s -> s.shown().state().known()).isPresent();
        if (lived) {
          backoff.reset();
        }
        session = Optional.empty();
        failure = "the connection ended";
        retry();
      }
    }

    private void retry() {
      if (wanted) {
        context.later(backoff.next(), this::dial);
      }
    }

    void disconnect() {
      wanted = false;
      session.ifPresent(s -> s.close("its chassis no longer has this target"));
    }
  }

  private final SessionContext context;
  private final Connector connector;
  private final Map<UUID, Call> calls = new HashMap<>();

  Dialer(SessionContext context, Connector connector) {
    this.context = context;
    this.connector = connector;
  }

  /** Connects to new targets and closes the connections whose target was removed or changed. */
  synchronized void reconcile() {
    var targets = new HashMap<UUID, String>();
    context
        .store()
        .snapshot()
        .rows(Chassis.class)
        .forEach((uuid, row) -> targets.put(uuid, row.as(Chassis.class).getTarget()));
    targets.values().removeIf(String::isEmpty);
    calls.entrySet().removeIf(call -> isOver(call, targets));
    targets.forEach(
        (uuid, target) -> {
          if (!calls.containsKey(uuid)) {
            var call = new Call(uuid, target);
            calls.put(uuid, call);
            call.dial();
          }
        });
  }

  private static boolean isOver(Map.Entry<UUID, Call> call, Map<UUID, String> targets) {
    boolean over = !call.getValue().target.equals(targets.get(call.getKey()));
    if (over) {
      call.getValue().disconnect();
    }
    return over;
  }

  synchronized void close() {
    calls.values().forEach(Call::disconnect);
    calls.clear();
  }

  /** Why Heddle has no connection to a chassis with a target. */
  synchronized Optional<String> failure(UUID chassis) {
    return Optional.ofNullable(calls.get(chassis))
        .filter(call -> call.session.isEmpty())
        .map(
            call ->
                objection(call.target)
                    .orElseGet(
                        () ->
                            "cannot connect to "
                                + call.target
                                + (call.failure.isEmpty() ? "" : ": " + call.failure)
                                + "; check its ovsdb-server and the network"));
  }

  /**
   * Why Heddle does not connect to the target at all. Without TLS any machine could pose as the
   * host.
   */
  private Optional<String> objection(String target) {
    boolean encrypted = context.settings().tls().isPresent();
    if (encrypted == target.startsWith(ENCRYPTED)) {
      return Optional.empty();
    }
    return Optional.of(
        "Heddle does not connect to "
            + target
            + (encrypted
                ? ": with ovsdb.tls the host must listen with pssl: and its target must begin with"
                    + " ssl:; correct both"
                : ": connecting by TLS requires ovsdb.tls; set it"));
  }

  private static String why(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  /** The store has checked the format. A numeric address needs no name lookup. */
  static InetSocketAddress address(String target) {
    var text = target.substring(target.indexOf(':') + 1);
    int colon = text.lastIndexOf(':');
    try {
      return new InetSocketAddress(
          InetAddress.getByName(text.substring(0, colon)),
          Integer.parseInt(text.substring(colon + 1)));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(target + " is not an OVSDB target", e);
    }
  }
}
