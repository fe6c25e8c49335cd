package io.heddle.compiler;

import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Plans;
import io.heddle.framework.plan.Plans.Follower;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.analysis.Forecast;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.problem.DifferentMacs;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.problem.UnmatchedInterfaces;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Workers;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the store on its own thread: compiles the newest snapshot with the changes of all commits
 * since the last one, and sends the results to the followers. Under load commits are merged ({@link
 * Pace}) instead of queued. While the flows do not fit into the heap, followers get no plans.
 */
public final class CompileLoop implements Plans, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CompileLoop.class);

  /** The rows that the leader writes for the routes of BGP peers. */
  private static final Set<Class<?>> LEARNED =
      Set.of(LearnedRoute.class, LearnedNextHops.class, EvpnRoute.class);

  private final List<Feature> features;
  private final Progress progress;
  private final Problems problems;
  private final Announcements announcements;
  private final Scheduler scheduler;
  private final HeapGuard heap;
  private final Loop thread;
  private final PlanFollowers followers;
  private final Store.Subscription subscription;
  private final Object arrivals = new Object();
  private Snapshot newest;
  private List<Change> pending = new ArrayList<>();
  private volatile Network network;
  private volatile Optional<HeapShortage> shortage = Optional.empty();

  /**
   * The snapshot of the last run. This and the following fields are used only on the compiler's
   * thread.
   */
  private Snapshot compiled = Snapshot.empty();

  private final RowProblems rowProblems = new RowProblems();
  private final UnmatchedInterfaces interfaces = new UnmatchedInterfaces();
  private final DifferentMacs macs = new DifferentMacs();
  private final CompilePacing pace = new CompilePacing();

  /** Whether {@link #announcements} and {@link #problems} have those of {@link #network}. */
  private boolean announced;

  /** Whether {@link #network} has lost its plans, which no follower may get. */
  private boolean isDiscarded;

  /** For a compiler that belongs to no member. */
  public CompileLoop(
      Store store,
      List<Feature> features,
      Progress progress,
      Problems problems,
      Announcements announcements,
      Scheduler scheduler) {
    this(store, features, progress, problems, announcements, scheduler, new HeapGuard("local"));
  }

  public CompileLoop(
      Store store,
      List<Feature> features,
      Progress progress,
      Problems problems,
      Announcements announcements,
      Scheduler scheduler,
      HeapGuard heap) {
    this.heap = heap;
    this.followers = new PlanFollowers(progress);
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-compiler");
    this.announcements = announcements;
    this.features = List.copyOf(features);
    this.progress = progress;
    this.problems = problems;
    this.network = new Network(this.features, heap);

    synchronized (arrivals) {
      this.subscription = store.subscribe(this::arrived);
      this.newest = subscription.from();
      this.pending.addAll(Network.all(newest));
    }
    thread.execute(this::compile);
  }

  private void arrived(Snapshot after, List<Change> changes) {
    synchronized (arrivals) {
      newest = after;
      boolean idle = pending.isEmpty();
      pending.addAll(changes);
      if (!idle) {
        return;
      }
    }
    thread.execute(this::compileSoon);
  }

  private void compileSoon() {
    long pause = pace.pause(scheduler.nanos());
    if (pause > 0) {
      thread.after(Duration.ofNanos(pause), this::compile);
    } else {
      compile();
    }
  }

  private void compile() {
    long begun = scheduler.nanos();
    Snapshot snapshot;
    List<Change> changes;
    synchronized (arrivals) {
      snapshot = newest;
      changes = pending;
      pending = new ArrayList<>();
    }
    var valid = snapshot.valid();
    var validChanges = compiled.validChanges(snapshot, changes);
    long commits = snapshot.revision() - compiled.revision();
    compiled = snapshot;
    var step = step(validChanges, begun);
    rowProblems
        .follow(snapshot, changes)
        .ifPresent(now -> problems.replaceCommon(RowProblems.SOURCE, now));
    rowProblems.unlogged().forEach(CompileLoop::log);
    interfaces
        .follow(snapshot, changes)
        .ifPresent(now -> problems.replaceCommon("interfaces", now));
    macs.follow(valid, validChanges).ifPresent(now -> problems.replaceCommon("macs", now));
    step.ifPresent(done -> publish(done, begun));
    int learned = (int) changes.stream().filter(one -> LEARNED.contains(one.kind().type())).count();
    pace.ran(begun, scheduler.nanos(), commits, changes.size() - learned, learned);
  }

  private void publish(Network.Step step, long begun) {
    if (announced) {
      problems.changeCommon("compiler", step.problems().removed(), step.problems().added());
    } else {
      problems.replaceCommon("compiler", network.problems());
    }
    progress.ran(scheduler.nanos() - begun);
    followers.compiled(network, step, compiled.revision());
    announce(step, compiled.revision());
  }

  private void announce(Network.Step step, long revision) {
    if (announced) {
      announcements.change(step.routes(), revision);
    } else {
      announcements.replace(network.announcements(), revision);
    }
    announced = true;
  }

  /**
   * Replaces control characters: clients choose names and keys, which must not be able to forge log
   * lines.
   */
  private static void log(Problem problem) {
    var line = problem.kind() + " " + problem.name() + ": " + problem.message();
    LOG.warn("{} (logged once for all such rows)", line.replaceAll("\\p{Cntrl}", "\uFFFD"));
  }

  /**
   * Compiles the whole network again if the engine fails, which is slow but correct. Empty while
   * the flows do not fit into the heap.
   */
  private Optional<Network.Step> step(List<Change> changes, long begun) {
    if (isDiscarded) {
      boolean waits = shortage.filter(last -> !last.permitsAttempt(compiled, begun)).isPresent();
      return waits ? Optional.empty() : replaceEngine();
    }
    try {
      return Optional.of(
          network.queriesRun() == 0
              ? compileAll(network, compiled.valid(), changes)
              : network.update(compiled.valid(), changes));
    } catch (RuntimeException | HeapGuard.Full fault) {
      discard(fault);
      if (fault instanceof HeapGuard.Full && progress.compiled() == 0) {
        // This was a compilation of the whole network already.
        stop(begun);
        return Optional.empty();
      }
      return replaceEngine();
    }
  }

  private void discard(Throwable fault) {
    isDiscarded = true;
    network.discard();
    LOG.error("an update failed at revision {}", compiled.revision(), fault);
  }

  /** Sends the whole plans itself, so the step has no changes. */
  private Optional<Network.Step> replaceEngine() {
    long begun = scheduler.nanos();
    LOG.info("compiling the whole network again at revision {}", compiled.revision());
    try {
      network = whole(compiled.valid());
    } catch (HeapGuard.Full _) {
      stop(begun);
      return Optional.empty();
    }
    isDiscarded = false;
    shortage = Optional.empty();
    progress.compilerStopped(false);
    problems.replace(HeapShortage.SOURCE, List.of());
    announced = false;
    followers.restart(network);
    return Optional.of(
        new Network.Step(
            Map.of(), Map.of(), new Network.ProblemChanges(), new Announcements.Changes()));
  }

  private Network whole(Snapshot snapshot) {
    var replacement = new Network(features, heap);
    var unused = compileAll(replacement, snapshot, Network.all(snapshot));
    return replacement;
  }

  private Network.Step compileAll(Network empty, Snapshot snapshot, List<Change> changes) {
    try (var workers = Workers.of(scheduler, "heddle-compiler-worker", scheduler.processors())) {
      return empty.update(snapshot, changes, workers);
    }
  }

  /** Reports that the flows do not fit, and arranges for the next attempt. */
  private void stop(long begun) {
    var found = HeapShortage.of(compiled, begun, scheduler.nanos());
    shortage = Optional.of(found);
    progress.compilerStopped(true);
    LOG.error("Member {}: {}", heap.member(), found.message());
    problems.replace(HeapShortage.SOURCE, List.of(found.problem(heap.member())));
    thread.after(found.pause(), this::compile);
    thread.after(found.pause().plus(HeapShortage.RETRY), this::compile);
  }

  @Override
  public Following follow(UUID chassis, Follower follower) {
    thread.execute(
        () -> {
          if (isDiscarded) {
            followers.addWaiting(chassis, follower);
          } else {
            followers.add(network, chassis, follower);
          }
        });
    return () -> thread.execute(() -> followers.remove(chassis, follower));
  }

  /** Runs a function on the compiler's thread, where the rows do not change meanwhile. */
  public <T> CompletableFuture<T> read(Function<Network, T> reading) {
    return thread.supply(() -> readNow(reading));
  }

  /** The same, once the revision is compiled. */
  <T> CompletableFuture<T> read(long revision, Function<Network, T> reading) {
    return shortage.isPresent()
        ? CompletableFuture.failedFuture(unavailable())
        : progress.whenCompiled(revision).thenCompose(done -> read(reading));
  }

  private <T> T readNow(Function<Network, T> reading) {
    if (isDiscarded) {
      throw unavailable();
    }
    try {
      return reading.apply(network);
    } catch (RuntimeException fault) {
      recover(fault);
      throw fault;
    } catch (HeapGuard.Full full) {
      recover(full);
      throw Store.UnavailableException.untouched(
          "the flows after this change do not fit into the heap of member %s; raise HEDDLE_HEAP"
              .formatted(heap.member()));
    }
  }

  private void recover(Throwable fault) {
    if (network.isAstray()) {
      discard(fault);
      var unused = replaceEngine();
    }
  }

  private RuntimeException unavailable() {
    var why = shortage.map(HeapShortage::message).orElse("its compiler has failed; see its log");
    return Store.UnavailableException.untouched("member " + heap.member() + ": " + why);
  }

  /** Tells what a transaction would do, once the revision is compiled. Commits wait meanwhile. */
  CompletableFuture<Forecast> forecast(Transaction transaction, long revision) {
    return read(
        revision,
        now -> {
          var result = StateMachine.preview(compiled, transaction);
          var changes = compiled.validChanges(result.snapshot(), result.changes());
          return now.tryOut(result.snapshot().valid(), changes).forecast(compiled, result);
        });
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /** See {@link Network#arePeers}. */
  public boolean arePeers(UUID one, UUID other) {
    return network.arePeers(one, other);
  }

  /** See {@link Network#accepts}. */
  boolean accepts(UUID chassis, PuntedPacket packet) {
    return network.accepts(chassis, packet);
  }

  @Override
  public void close() {
    subscription.close();
    thread.finish();
  }
}
