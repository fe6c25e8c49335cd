package io.heddle.kubernetes;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import io.heddle.kubernetes.api.ClusterObjects;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.activity.RepeatedLists;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalSwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a Kubernetes cluster, and writes its rows while this member is the leader. Followers
 * translate the objects too, so that they can take over at once. It takes objects only while all
 * kinds are completely listed and watched. So an API server that fails deletes no row, and no pod
 * gets a port before its policies are known.
 */
public final class Watcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Watcher.class);
  private static final String SOURCE = "kubernetes";
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The time after which refused rows are tried again. */
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The time that a new leader gives its watches to catch up with the store. */
  private static final Duration CATCHING_UP = Duration.ofSeconds(1);

  /** The time after which a follower that contradicts the store lists all objects again. */
  private static final Duration FIRST_PATIENCE = Duration.ofSeconds(30);

  /** That time doubles up to this one, because a leader of another release writes other rows. */
  private static final Duration LAST_PATIENCE = Duration.ofMinutes(16);

  private static final Duration STOP = Duration.ofSeconds(3);

  private final Store store;
  private final Membership membership;
  private final Problems problems;
  private final ClusterObjects.Source location;
  private final ClusterSettings settings;
  private final Scheduler scheduler;
  private final Loop thread;
  private final AtomicBoolean due = new AtomicBoolean();
  private final Membership.Subscription views;

  // Used only by the thread.
  private Optional<Term> term = Optional.empty();
  private String reported = "";
  private boolean listed;
  private Duration patience = FIRST_PATIENCE;

  /** Whether a turn waits for the store, or pauses after a failure. */
  private boolean busy;

  public Watcher(
      Store store,
      Membership membership,
      Problems problems,
      ClusterObjects.Source location,
      ClusterSettings settings,
      Scheduler scheduler) {
    this.store = store;
    this.membership = membership;
    this.problems = problems;
    this.location = location;
    this.settings = settings;
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-kubernetes");
    // The client finds its parts through this loader, and its threads inherit it.
    thread.execute(
        () -> Thread.currentThread().setContextClassLoader(Watcher.class.getClassLoader()));
    this.views = membership.subscribe(view -> wake());
    thread.repeat(Duration.ZERO, PAUSE, this::wake);
  }

  @Override
  public void close() {
    views.close();
    scheduler.await(CompletableFuture.runAsync(this::stop, thread), STOP);
  }

  private void stop() {
    thread.close();
    endTerm();
    problems.replace(SOURCE, List.of());
  }

  private void wake() {
    if (due.compareAndSet(false, true)) {
      thread.execute(this::turn);
    }
  }

  private void turn() {
    if (busy || !due.getAndSet(false)) {
      return;
    }
    busy = true;
    try {
      BackgroundTasks.whenComplete(work(), (nothing, failure) -> ended(failure), thread);
    } catch (RuntimeException | Error failure) {
      ended(failure);
    }
  }

  private CompletableFuture<Void> work() {
    var view = membership.view();
    if (term.filter(running -> running.continuesIn(view)).isEmpty()) {
      endTerm();
      if (listed) {
        RepeatedLists.count(RepeatedLists.ALL);
      }
      term = Optional.of(new Term(view));
      listed = true;
      problems.replace(SOURCE, List.of());
    }
    return term.orElseThrow().work(view);
  }

  private void ended(Throwable failure) {
    if (failure == null) {
      resume();
      return;
    }
    thread.after(PAUSE, this::resume);
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof RowWriter.UnwrittenException
        || cause instanceof Store.UnavailableException) {
      var why = "rows cannot be written: " + cause.getMessage();
      problems.replace(SOURCE, List.of(outage(why + "; check heddlectl cluster")));
      return;
    }
    if (!reported.equals(cause.toString())) {
      LOG.error("Cannot follow Kubernetes; starting again", cause);
    }
    reported = cause.toString();
    problems.replace(SOURCE, List.of(outage("the watcher fails: " + cause + "; see the log")));
    endTerm();
  }

  private void resume() {
    busy = false;
    turn();
  }

  private void endTerm() {
    var ended = term;
    term = Optional.empty();
    ended.ifPresent(Term::close);
  }

  private Set<ObjectKind> expected() {
    var snapshot = store.snapshot();
    var owners =
        Stream.concat(
                snapshot.rows(Acl.class).values().stream()
                    .map(row -> row.as(Acl.class).getExternalIdsMap()),
                snapshot.rows(AddressSet.class).values().stream()
                    .map(row -> row.as(AddressSet.class).getExternalIdsMap()))
            .map(ids -> ids.getOrDefault(OwnedRows.OWNER, ""))
            .toList();
    boolean attached =
        snapshot.rows(LogicalSwitchPort.class).values().stream()
            .anyMatch(
                row ->
                    row.as(LogicalSwitchPort.class)
                        .containsExternalIds(KubernetesMarks.ATTACHMENT));
    return Stream.of(ObjectKind.values())
        .filter(ObjectKind::isOptional)
        .filter(
            kind ->
                kind == ObjectKind.ATTACHMENT_DEFINITION
                    ? attached
                    : owners.stream().anyMatch(owner -> owner.startsWith(kind.text() + " ")))
        .collect(Collectors.toSet());
  }

  private void report(ClusterObjects server, List<Fault> faults, List<Fault> ofProblems) {
    server.report(Stream.concat(faults.stream(), ofProblems.stream()).toList());
    var ofObjects =
        faults.stream()
            .map(one -> new Problem(Impact.FAILURE, "Kubernetes", one.owner(), one.message()));
    problems.replace(
        SOURCE, Stream.concat(server.fault().map(Watcher::outage).stream(), ofObjects).toList());
  }

  private static Problem outage(String message) {
    return new Problem(Impact.OUTAGE, "Kubernetes", "watcher", message);
  }

  /**
   * One connection to the API server. It lasts while this member follows, and then for at most one
   * term as the leader.
   */
  private final class Term {
    private final Reconciler rows;
    private final ClusterObjects server;

    /** The term in which it writes, or in which it has listed the objects as the leader. */
    private OptionalLong elected;

    private boolean writes;
    private boolean spent;
    private long retried;

    /** The rows that have contradicted the store without a break, and since when. */
    private Set<UUID> contradictions = Set.of();

    private long contradicted;

    /** When it first could not take over. */
    private OptionalLong refused = OptionalLong.empty();

    Term(Membership.View view) {
      var author = new RowWriter.Author(view.self(), scheduler.clock(), thread);
      this.elected = view.leads() ? OptionalLong.of(view.term()) : OptionalLong.empty();
      // The reconciler comes first, so that it sees each commit that the lists may not reflect.
      this.rows = new Reconciler(store, settings, author, RowWriter.OPERATIONS, Watcher.this::wake);
      try {
        this.server = location.open(expected(), Watcher.this::wake);
      } catch (RuntimeException failure) {
        rows.close();
        throw failure;
      }
    }

    /** In another term, another member may have allocated addresses meanwhile. */
    boolean continuesIn(Membership.View view) {
      return !spent
          && !server.isDead()
          && (elected.isEmpty() || (view.leads() && view.term() == elected.getAsLong()));
    }

    CompletableFuture<Void> work(Membership.View view) {
      if (writes) {
        return update(server.isCurrent() ? server.take() : Map.of());
      } else if (view.leads() && server.isCurrent()) {
        // The addresses of pods must be those that the former leader has committed last.
        return store.fresh().thenComposeAsync(newest -> begin(view, newest), thread);
      } else if (!server.isCurrent()) {
        rows.takeCommits();
        if (view.leads()) {
          report(server, List.of(), List.of());
        } else {
          problems.replace(SOURCE, List.of());
        }
      } else {
        follow();
      }
      return CompletableFuture.completedFuture(null);
    }

    void close() {
      rows.close();
      server.close();
    }

    private void follow() {
      problems.replace(SOURCE, List.of());
      refused = OptionalLong.empty();
      var now = rows.follow(server.take());
      contradictions = Set.copyOf(Sets.intersection(contradictions, now));
      if (contradictions.isEmpty()) {
        contradictions = now;
        contradicted = scheduler.nanos();
      } else if (scheduler.nanos() - contradicted >= patience.toNanos()) {
        patience = Comparators.min(patience.multipliedBy(2), LAST_PATIENCE);
        giveUp();
      }
    }

    /** Whether its objects are as new as those from which the former leader has written. */
    private boolean hasCaughtUp(Snapshot newest) {
      if (elected.isPresent()
          || ((rows.isUncontradicted() || rows.follow(server.take()).isEmpty())
              && rows.revision() >= newest.revision())) {
        return true;
      }
      if (refused.isEmpty()) {
        refused = OptionalLong.of(scheduler.nanos());
        thread.after(CATCHING_UP, Watcher.this::wake);
      } else if (scheduler.nanos() - refused.getAsLong() >= CATCHING_UP.toNanos()) {
        giveUp();
      }
      return false;
    }

    private void giveUp() {
      LOG.info("Lists all objects again, because its rows differ from those in the store");
      spent = true;
      wake();
    }

    private CompletableFuture<Void> begin(Membership.View view, Snapshot newest) {
      var now = membership.view();
      boolean stillLeads = continuesIn(now) && now.leads() && now.term() == view.term();
      if (!stillLeads || !server.isCurrent() || !hasCaughtUp(newest)) {
        return CompletableFuture.completedFuture(null);
      }

      elected = OptionalLong.of(view.term());
      writes = true;
      patience = FIRST_PATIENCE;
      retried = scheduler.nanos();
      LOG.info("Follows Kubernetes at {}", server);
      return update(server.take());
    }

    private CompletableFuture<Void> update(Map<ObjectId, Optional<ClusterObject>> objects) {
      if (scheduler.nanos() - retried > RETRY.toNanos()) {
        retried = scheduler.nanos();
        rows.retry();
      }
      var written = rows.update(objects);
      var unwritten = server.write(rows.patches());
      return written.thenRun(
          () ->
              report(
                  server,
                  Stream.concat(rows.faults().stream(), unwritten.stream()).toList(),
                  rows.faultsAmong(problems.byRow())));
    }
  }
}
