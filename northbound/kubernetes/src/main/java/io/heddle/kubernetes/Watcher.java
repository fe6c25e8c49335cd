package io.heddle.kubernetes;

import com.google.common.util.concurrent.Uninterruptibles;
import io.heddle.kubernetes.api.ApiServer;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.rows.Translation;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Acl;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
  private final ApiServer.Location location;
  private final Translation.Settings settings;
  private final Semaphore wakeUps = new Semaphore(0);
  private final Membership.Subscription views;
  private final Thread thread = BackgroundTasks.daemon("heddle-kubernetes").newThread(this::run);

  public Watcher(
      Store store,
      Membership membership,
      Problems problems,
      ApiServer.Location location,
      Translation.Settings settings) {
    this.store = store;
    this.membership = membership;
    this.problems = problems;
    this.location = location;
    this.settings = settings;
    this.views = membership.subscribe(view -> wakeUps.release());
    // The client finds its parts through this loader, and its threads inherit it.
    thread.setContextClassLoader(Watcher.class.getClassLoader());
    thread.start();
  }

  private void run() {
    var reported = "";
    try {
      while (true) {
        try {
          if (membership.view().leads()) {
            lead(membership.view());
          }
          problems.replace(SOURCE, List.of());
          pause();
        } catch (ExecutionException | RuntimeException failure) {
          if (!reported.equals(failure.toString())) {
            LOG.error("Cannot follow Kubernetes; starting again", failure);
          }
          reported = failure.toString();
          problems.replace(
              SOURCE, List.of(outage("the watcher fails: " + failure + "; see the log")));
          Thread.sleep(PAUSE.toMillis());
        }
      }
    } catch (InterruptedException closed) {
      problems.replace(SOURCE, List.of());
    }
  }

  private void lead(Membership.View elected) throws InterruptedException, ExecutionException {
    try (var server = new ApiServer(location, expected(), wakeUps::release)) {
      while (leads(elected) && !server.isCurrent()) {
        report(server, List.of());
        pause();
      }
      if (!leads(elected)) {
        return;
      }
      // The addresses of pods must be those that the former leader has committed last.
      store.fresh().get();
      try (var reconciler =
          new Reconciler(store, settings, elected.self(), RowWriter.OPERATIONS, wakeUps::release)) {
        LOG.info("Follows Kubernetes at {}", server);
        follow(elected, server, reconciler);
      }
    }
  }

  private Set<ObjectKind> expected() {
    var kind = ObjectKind.CLUSTER_POLICY;
    return store.snapshot().rows(Acl.class).values().stream()
            .map(row -> row.as(Acl.class).getExternalIdsOrDefault(OwnedRows.OWNER, ""))
            .anyMatch(owner -> owner.startsWith(kind.text() + " "))
        ? Set.of(kind)
        : Set.of();
  }

  private void follow(Membership.View elected, ApiServer server, Reconciler reconciler)
      throws InterruptedException {
    var objects = server.take();
    long retried = System.nanoTime();
    while (leads(elected) && !server.isDead()) {
      if (System.nanoTime() - retried > RETRY.toNanos()) {
        retried = System.nanoTime();
        reconciler.retry();
      }
      try {
        reconciler.update(objects);
        report(server, reconciler.faults());
        pause();
      } catch (ExecutionException failure) {
        var why = "rows cannot be written: " + failure.getCause().getMessage();
        problems.replace(SOURCE, List.of(outage(why + "; check heddlectl cluster")));
        Thread.sleep(PAUSE.toMillis());
      }
      objects = server.isCurrent() ? server.take() : Map.of();
    }
  }

  /** In another term, another member may have allocated addresses meanwhile. */
  private boolean leads(Membership.View elected) {
    var view = membership.view();
    return view.leads() && view.term() == elected.term();
  }

  private void pause() throws InterruptedException {
    if (wakeUps.tryAcquire(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
      wakeUps.drainPermits();
    }
  }

  private void report(ApiServer server, List<Fault> faults) {
    server.report(faults);
    var ofObjects =
        faults.stream()
            .map(one -> new Problem(Impact.FAILURE, "Kubernetes", one.owner(), one.message()));
    problems.replace(
        SOURCE, Stream.concat(server.fault().map(Watcher::outage).stream(), ofObjects).toList());
  }

  private static Problem outage(String message) {
    return new Problem(Impact.OUTAGE, "Kubernetes", "watcher", message);
  }

  @Override
  public void close() {
    views.close();
    thread.interrupt();
    Uninterruptibles.joinUninterruptibly(thread, STOP);
  }
}
