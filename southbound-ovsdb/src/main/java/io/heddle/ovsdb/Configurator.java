package io.heddle.ovsdb;

import io.heddle.model.relation.Operation;
import io.heddle.ovsdb.host.HostEdit;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.host.HostState;
import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.ovsdb.wire.RowEdits;
import io.heddle.ovsdb.wire.TransactionRefusedException;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies one host's edits, one transaction at a time. ovsdb-server sends the update that a
 * transaction causes before the reply, so the next edits can follow at once. Methods are called on
 * the host's executor.
 */
final class Configurator {
  private static final Logger LOG = LoggerFactory.getLogger(Configurator.class);

  /** Limit on edits per transaction; the rest follows in the next one. */
  private static final int EDITS_PER_TRANSACTION = 250;

  /**
   * Transactions allowed at once, and then per second. Limits the load if another program on the
   * host reverts each of them.
   */
  private static final int BURST = 50;

  private static final int PER_SECOND = 2;

  /**
   * The same for transactions that follow ports or the store; {@link FactWriter} limits the rate of
   * ports.
   */
  private static final int FOLLOWING_BURST = 200;

  private static final int FOLLOWING_PER_SECOND = 50;

  /** Shortest and longest pause after the host's database refused a transaction. */
  private static final Duration RETRY_MIN = Duration.ofSeconds(1);

  private static final Duration RETRY_MAX = Duration.ofSeconds(30);

  private final SessionContext context;
  private final OvsdbConnection connection;
  private final Executor executor;
  private final Runnable reevaluate;
  private final TokenBucket pace;
  private final TokenBucket following;
  private Optional<String> failure = Optional.empty();
  private final Backoff backoff = new Backoff(RETRY_MIN, RETRY_MAX);
  private Optional<OpenVSwitch> root = Optional.empty();

  /** The next_cfg that ovs-vswitchd must reach; the largest number while it is not known yet. */
  private long awaited;

  private boolean expected;
  private boolean busy;
  private boolean keepsChanging;

  Configurator(
      SessionContext context, OvsdbConnection connection, Executor executor, Runnable reevaluate) {
    this.context = context;
    this.pace = new TokenBucket(BURST, PER_SECOND, context.scheduler());
    this.following = new TokenBucket(FOLLOWING_BURST, FOLLOWING_PER_SECOND, context.scheduler());
    this.connection = connection;
    this.executor = executor;
    this.reevaluate = reevaluate;
  }

  /** Why the host's configuration is not as required. */
  Optional<String> failure() {
    return keepsChanging
        ? Optional.of(
            "its configuration keeps changing; check whether another controller, such as"
                + " ovn-controller, still runs there")
        : failure;
  }

  /** Handles an update from the host's database. */
  void changed(HostState host) {
    if (root.isEmpty()) {
      // The host's former owner may have left changes.
      awaited = host.root().map(OpenVSwitch::requested).orElse(0L);
    }
    root = host.root();
  }

  /** Records that the store causes the next edits, and no program that reverts earlier ones. */
  void expectEdits() {
    expected = true;
  }

  /** Whether ovs-vswitchd has applied all transactions. */
  boolean isApplied() {
    return root.filter(row -> row.applied() < awaited).isEmpty();
  }

  void apply(List<HostEdit> edits) {
    if (busy) {
      return;
    }
    if (edits.isEmpty()) {
      // Nothing is missing any more, so earlier difficulties no longer matter.
      failure = Optional.empty();
      keepsChanging = false;
      expected = false;
      return;
    }
    boolean follows = expected || edits.stream().allMatch(HostEdit::followsPorts);
    var wait = (follows ? following : pace).take();
    keepsChanging = !wait.isZero();
    if (keepsChanging) {
      resume(wait);
    } else {
      transact(edits.stream().limit(EDITS_PER_TRANSACTION).toList());
    }
  }

  private void transact(List<HostEdit> edits) {
    busy = true;
    expected = false;
    var operations = new ArrayList<Operation>();
    operations.add(new Operation.Comment("heddle: " + edits.size() + " changes"));
    for (int i = 0; i < edits.size(); i++) {
      operations.addAll(edits.get(i).operations(i));
    }
    long before = awaited;
    boolean counted = root.isPresent() && edits.stream().anyMatch(HostEdit::affectsSwitch);
    if (counted) {
      operations.add(RowEdits.increment("Open_vSwitch", root.get().uuid(), "next_cfg"));
      awaited = Long.MAX_VALUE;
    }
    LOG.debug("{}: {}", connection, edits);
    BackgroundTasks.whenComplete(
        connection.transact(operations),
        (nothing, failure) -> {
          busy = false;
          boolean raised = counted && failure == null;
          awaited = root.filter(row -> raised).map(OpenVSwitch::requested).orElse(before);
          if (failure == null) {
            succeeded();
          } else {
            failed(failure instanceof CompletionException e ? e.getCause() : failure);
          }
        });
  }

  private void succeeded() {
    failure = Optional.empty();
    backoff.reset();
    reevaluate.run();
  }

  private void failed(Throwable cause) {
    if (!(cause instanceof TransactionRefusedException)) {
      connection.close(
          ConnectionEnd.fault("it did not answer a transaction; check ovsdb-server on the host"));
      return;
    }
    failure =
        Optional.of(
            "its database refuses the configuration: "
                + cause.getMessage()
                + "; update Open vSwitch, or report this");
    resume(backoff.next());
    reevaluate.run();
  }

  private void resume(Duration wait) {
    busy = true;
    context.later(
        wait,
        () ->
            executor.execute(
                () -> {
                  busy = false;
                  reevaluate.run();
                }));
  }
}
