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
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the store on its own thread: compiles the newest snapshot with the changes of all commits
 * since the last one, and sends the results to the followers. Under load commits are merged ({@link
 * Pace}) instead of queued.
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
  private final Loop thread;
  private final PlanFollowers followers;
  private final Store.Subscription subscription;
  private final Object arrivals = new Object();
  private Snapshot newest;
  private List<Change> pending = new ArrayList<>();
  private volatile Network network;

  /**
   * The last compiled snapshot. This and the following fields are used only on the compiler's
   * thread.
   */
  private Snapshot compiled = Snapshot.empty();

  private final RowProblems rowProblems = new RowProblems();
  private final UnmatchedInterfaces interfaces = new UnmatchedInterfaces();
  private final DifferentMacs macs = new DifferentMacs();
  private final CompilePacing pace = new CompilePacing();

  /** Whether {@link #announcements} and {@link #problems} have those of {@link #network}. */
  private boolean announced;

  public CompileLoop(
      Store store,
      List<Feature> features,
      Progress progress,
      Problems problems,
      Announcements announcements,
      Scheduler scheduler) {
    this.followers = new PlanFollowers(progress);
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-compiler");
    this.announcements = announcements;
    this.features = List.copyOf(features);
    this.progress = progress;
    this.problems = problems;
    this.network = new Network(this.features);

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
    var step = step(valid, validChanges);
    long commits = snapshot.revision() - compiled.revision();
    compiled = snapshot;
    rowProblems
        .follow(snapshot, changes)
        .ifPresent(now -> problems.replaceCommon(RowProblems.SOURCE, now));
    rowProblems.unlogged().forEach(CompileLoop::log);
    interfaces
        .follow(snapshot, changes)
        .ifPresent(now -> problems.replaceCommon("interfaces", now));
    macs.follow(valid, validChanges).ifPresent(now -> problems.replaceCommon("macs", now));
    if (announced) {
      problems.changeCommon("compiler", step.problems().removed(), step.problems().added());
    } else {
      problems.replaceCommon("compiler", network.problems());
    }
    progress.ran(scheduler.nanos() - begun);
    followers.compiled(network, step, snapshot.revision());
    announce(step, snapshot.revision());
    int learned = (int) changes.stream().filter(one -> LEARNED.contains(one.kind().type())).count();
    pace.ran(begun, scheduler.nanos(), commits, changes.size() - learned, learned);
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

  /** Compiles the whole network again if the engine fails, which is slow but correct. */
  private Network.Step step(Snapshot snapshot, List<Change> changes) {
    try {
      return network.update(snapshot, changes);
    } catch (RuntimeException fault) {
      replaceEngine(snapshot, fault);
      return new Network.Step(
          Map.of(), Map.of(), new Network.ProblemChanges(), new Announcements.Changes());
    }
  }

  private void replaceEngine(Snapshot snapshot, RuntimeException fault) {
    LOG.error(
        "an update failed at revision {}; compiling the whole network again",
        snapshot.revision(),
        fault);
    var replacement = new Network(features);
    replacement.update(snapshot, Network.all(snapshot));
    network = replacement;
    announced = false;
    followers.restart(network);
  }

  @Override
  public Following follow(UUID chassis, Follower follower) {
    thread.execute(() -> followers.add(network, chassis, follower));
    return () -> thread.execute(() -> followers.remove(chassis, follower));
  }

  /** Runs a function on the compiler's thread, where the rows do not change meanwhile. */
  public <T> CompletableFuture<T> read(Function<Network, T> reading) {
    return thread.supply(() -> readNow(reading));
  }

  /** The same, once the revision is compiled. */
  <T> CompletableFuture<T> read(long revision, Function<Network, T> reading) {
    return progress.whenCompiled(revision).thenCompose(done -> read(reading));
  }

  private <T> T readNow(Function<Network, T> reading) {
    try {
      return reading.apply(network);
    } catch (RuntimeException fault) {
      if (network.isAstray()) {
        replaceEngine(network.snapshot(), fault);
      }
      throw fault;
    }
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
