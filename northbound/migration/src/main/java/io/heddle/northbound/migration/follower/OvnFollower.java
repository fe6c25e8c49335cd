package io.heddle.northbound.migration.follower;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import io.heddle.model.cluster.Membership;
import io.heddle.model.migration.Migrations;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Migration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows OVN on the leader while there is a {@link Migration}. All its state is in the rows of
 * both sides, so any member can continue at any time: it compares them all, and then what changes.
 */
public final class OvnFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OvnFollower.class);
  private static final String SOURCE = "migration";

  /** The pause after a failure, and the longest one without news. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** The shortest pause, in which changes gather. */
  private static final Duration GATHER = Duration.ofMillis(5);

  private static final int FAULT_LENGTH = 1000;

  private final Store store;
  private final Target target;
  private final Membership membership;
  private final Problems problems;
  private final Semaphore news = new Semaphore(0);
  private final Store.Subscription commits;
  private final Membership.Subscription views;
  private final Thread thread = BackgroundTasks.daemon("heddle-ovn-follower").newThread(this::run);
  private volatile boolean closed;

  // Used only by the thread.
  private FollowerMemory memory = FollowerMemory.of(Snapshot.empty());
  private final long number = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

  public OvnFollower(Store store, Membership membership, Problems problems) {
    this.store = store;
    this.target = Target.of(store);
    this.membership = membership;
    this.problems = problems;
    this.commits =
        store.listen(
            (after, changes) -> {
              if (Migrations.row(after).isPresent()) {
                news.release();
              }
            });
    this.views = membership.subscribe(view -> news.release());
    thread.start();
  }

  private void run() {
    try {
      while (!closed) {
        news.drainPermits();
        var migration = led();
        if (migration.isEmpty()) {
          problems.replace(SOURCE, List.of());
          news.acquire();
        } else if (!follow(migration.get())) {
          Thread.sleep(RETRY.toMillis());
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("closed", e);
    }
  }

  /** Returns the migration if this member has to follow OVN. */
  private Optional<Migration> led() {
    return Migrations.of(store.snapshot()).filter(row -> !closed && membership.view().leads());
  }

  /** Returns false after a failure. */
  private boolean follow(Migration migration) throws InterruptedException {
    try {
      if (Migrations.isCancelled(migration)) {
        var refusal = LastEdits.cancel(target);
        refusal.ifPresent(why -> LOG.warn("The cancelled migration cannot be removed: {}", why));
        return refusal.isEmpty();
      }
      if (migration.getFollower() != number) {
        change(row -> row.setFollower(number));
        memory = FollowerMemory.of(store.snapshot());
      }
      try (var ovn = OvnConnections.open(migration, memory.indexes(), news::release);
          var session = new FollowerSession(store, ovn, number, memory, news::release)) {
        LOG.info(
            "Following OVN at {} and {}", migration.getNorthbound(), migration.getSouthbound());
        for (var now = continued(migration); now.isPresent(); now = continued(migration)) {
          boolean succeeded = turn(session, now.get().getState());
          Thread.sleep((succeeded ? GATHER : RETRY).toMillis());
          if (succeeded && news.tryAcquire(RETRY.toMillis(), TimeUnit.MILLISECONDS)) {
            news.drainPermits();
          }
        }
      }
      return true;
    } catch (IOException e) {
      reportFailure(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      LOG.error("Following OVN failed", e);
      reportFailure(e.toString());
    }
    return false;
  }

  /** Returns the migration while the connections that were opened for it still serve it. */
  private Optional<Migration> continued(Migration begun) {
    return led().filter(now -> now.getFollower() == number && source(now).equals(source(begun)));
  }

  private static List<String> source(Migration row) {
    return List.of(
        row.getNorthbound(),
        row.getSouthbound(),
        row.getCertificate(),
        row.getPrivateKey(),
        row.getAuthorities());
  }

  /** Returns whether both sides have accepted all changes. */
  private boolean turn(FollowerSession session, String state) throws IOException {
    if (state.equals(Migrations.FINISHING)) {
      session.awaitAllWrites();
    } else if (!state.equals(Migrations.FOLLOWING)) {
      session.awaitOvn();
    }
    var refusal = session.catchUp();
    if (refusal.isEmpty() && state.equals(Migrations.FINISHING) && isReady()) {
      refusal = LastEdits.finish(target);
    }
    var obstacles = session.obstacles();
    report(refusal.orElse(obstacles.isEmpty() ? "" : Obstacles.text(obstacles)));
    if (refusal.isEmpty()) {
      change(row -> row.getState().equals(state) ? row.setState(Migrations.FOLLOWING) : row);
    }
    return refusal.isEmpty();
  }

  /** A host may have joined OVN since the end was requested. */
  private boolean isReady() {
    return led()
        .filter(
            row -> row.getState().equals(Migrations.FINISHING) && LastEdits.unmoved(row).isEmpty())
        .isPresent();
  }

  private void reportFailure(String fault) {
    try {
      report(fault);
    } catch (IOException e) {
      LOG.debug("the fault is not in the store", e);
    }
  }

  /**
   * @param fault empty for none
   */
  private void report(String fault) throws IOException {
    var text =
        Ascii.truncate(CharMatcher.javaIsoControl().replaceFrom(fault, ' '), FAULT_LENGTH, "…");
    var before = led().filter(row -> !Migrations.isCancelled(row)).map(Migration::getFault);
    var message =
        "Heddle does not follow all of OVN: " + text + "; correct it, and Heddle continues";
    boolean faulty = before.isPresent() && !text.isEmpty();
    problems.replace(
        SOURCE,
        faulty ? List.of(new Problem(Impact.OUTAGE, "Migration", "OVN", message)) : List.of());
    if (faulty && !before.get().equals(text)) {
      LOG.warn("{}", message);
    }
    change(row -> row.getFollower() == number ? row.setFault(text) : row);
  }

  /** Changes the migration while this member leads, unless it is cancelled. */
  private void change(UnaryOperator<Migration.Builder> change) throws IOException {
    while (led().isPresent()) {
      var row =
          Migrations.row(store.snapshot())
              .filter(held -> !Migrations.isCancelled(held.as(Migration.class)));
      var next = row.map(held -> change.apply(held.as(Migration.class).toBuilder()).build());
      if (next.isEmpty() || next.get().equals(row.get().value())) {
        return;
      }
      var refusal = target.refusal(Migrations.replace(row.get(), next.get()));
      if (refusal.isPresent() && row.equals(Migrations.row(store.snapshot()))) {
        throw new IOException(refusal.get());
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    commits.close();
    views.close();
    thread.interrupt();
    problems.replace(SOURCE, List.of());
  }
}
