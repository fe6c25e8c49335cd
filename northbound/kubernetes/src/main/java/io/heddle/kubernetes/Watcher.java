package io.heddle.kubernetes;

import io.heddle.kubernetes.api.ClusterObjects;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a Kubernetes cluster while this member is the leader. It takes objects only while all
 * kinds are completely listed and watched. So an API server that fails deletes no row, and no pod
 * gets a port before its policies are known.
 */
public final class Watcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Watcher.class);
  private static final String SOURCE = "kubernetes";
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The time after which refused rows are tried again. */
  private static final Duration RETRY = Duration.ofSeconds(30);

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
      term = Optional.of(view).filter(Membership.View::leads).map(Term::new);
      problems.replace(SOURCE, List.of());
    }
    return term.map(Term::work).orElseGet(() -> CompletableFuture.completedFuture(null));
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

  /** One connection to the API server, in one term of this member as the leader. */
  private final class Term {
    private final Membership.View elected;
    private final ClusterObjects server = location.open(expected(), Watcher.this::wake);
    private Optional<Reconciler> reconciler = Optional.empty();
    private long retried;

    Term(Membership.View elected) {
      this.elected = elected;
    }

    /** In another term, another member may have allocated addresses meanwhile. */
    boolean continuesIn(Membership.View view) {
      return view.leads() && view.term() == elected.term() && !server.isDead();
    }

    CompletableFuture<Void> work() {
      if (reconciler.isPresent()) {
        return update(reconciler.get(), server.isCurrent() ? server.take() : Map.of());
      }
      if (server.isCurrent()) {
        // The addresses of pods must be those that the former leader has committed last.
        return store.fresh().thenComposeAsync(newest -> begin(), thread);
      }
      report(server, List.of(), List.of());
      return CompletableFuture.completedFuture(null);
    }

    void close() {
      reconciler.ifPresent(Reconciler::close);
      server.close();
    }

    private CompletableFuture<Void> begin() {
      if (!continuesIn(membership.view())) {
        return CompletableFuture.completedFuture(null);
      }
      var author = new RowWriter.Author(elected.self(), scheduler.clock(), thread);
      var rows = new Reconciler(store, settings, author, RowWriter.OPERATIONS, Watcher.this::wake);
      reconciler = Optional.of(rows);
      retried = scheduler.nanos();
      LOG.info("Follows Kubernetes at {}", server);
      return update(rows, server.take());
    }

    private CompletableFuture<Void> update(
        Reconciler rows, Map<ObjectId, Optional<ClusterObject>> objects) {
      if (scheduler.nanos() - retried > RETRY.toNanos()) {
        retried = scheduler.nanos();
        rows.retry();
      }
      var written = rows.update(objects);
      var refused = server.write(rows.patches());
      return written.thenRun(
          () ->
              report(
                  server,
                  Stream.concat(rows.faults().stream(), refused.stream()).toList(),
                  rows.faultsAmong(problems.byRow())));
    }
  }
}
