package io.heddle.compiler;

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
import io.heddle.plan.Feature;
import io.heddle.plan.Layer;
import io.heddle.plan.Plans;
import io.heddle.plan.Plans.PlanChange;
import io.heddle.plan.Unit;
import io.heddle.plan.UnitKey;
import io.heddle.punt.PuntedPacket;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
  private final Map<UUID, Set<Follower>> followers = new HashMap<>();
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

  /** Whether {@link #announcements} has the routes of {@link #network}. */
  private boolean announced;

  public CompileLoop(
      Store store,
      List<Feature> features,
      Progress progress,
      Problems problems,
      Announcements announcements,
      Scheduler scheduler) {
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
    if (step.problems()) {
      problems.replaceCommon("compiler", network.problems());
    }
    progress.ran(scheduler.nanos() - begun);
    var concerned = concerned(step, snapshot.revision());
    concerned.keySet().forEach(chassis -> progress.planChanged(chassis, snapshot.revision()));
    progress.compiled(snapshot.revision());
    concerned.forEach((chassis, change) -> followers.get(chassis).forEach(f -> notify(f, change)));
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
      return new Network.Step(Map.of(), Map.of(), true, new Announcements.Changes());
    }
  }

  private void replaceEngine(Snapshot snapshot, RuntimeException fault) {
    LOG.error(
        "an update failed at revision {}; compiling the whole network again",
        snapshot.revision(),
        fault);
    network = Network.of(features, snapshot);
    announced = false;
    followers.keySet().stream()
        .filter(network::placed)
        .forEach(chassis -> followers.get(chassis).forEach(f -> begin(chassis, f)));
  }

  /** Returns the changes of the plans that have followers. */
  private Map<UUID, PlanChange> concerned(Network.Step step, long revision) {
    var concerned = new HashMap<UUID, PlanChange>();
    if (step.units().isEmpty() && step.placements().isEmpty()) {
      return concerned;
    }
    for (var chassis : followers.keySet()) {
      var replaced = step.placements().get(chassis);
      if (replaced != null && replaced.isFirst()) {
        concerned.put(chassis, wholePlan(chassis));
      } else if (replaced != null || hasAny(network.layers(chassis), step.units().keySet())) {
        concerned.put(chassis, change(chassis, step, revision));
      }
    }
    return concerned;
  }

  /** Walks the smaller set. */
  private static boolean hasAny(Set<Layer> some, Set<Layer> others) {
    return some.size() < others.size()
        ? !Collections.disjoint(others, some)
        : !Collections.disjoint(some, others);
  }

  private void begin(UUID chassis, Follower follower) {
    var plan = wholePlan(chassis);
    progress.planChanged(chassis, plan.revision());
    notify(follower, plan);
  }

  private static void notify(Follower follower, PlanChange change) {
    try {
      follower.planned(change);
    } catch (RuntimeException fault) {
      LOG.error("a plan follower failed at revision {}", change.revision(), fault);
    }
  }

  private PlanChange change(UUID chassis, Network.Step step, long revision) {
    var set = new LinkedHashMap<UnitKey, Unit>();
    var removed = new HashSet<UnitKey>();
    var replaced = step.placements().getOrDefault(chassis, LayerChanges.NONE);
    var layers = network.layers(chassis);
    for (var layer : replaced.gained()) {
      network.units(layer).forEach(u -> set.put(u.key(), u));
    }
    for (var layer : replaced.lost()) {
      network.units(layer).forEach(u -> removed.add(u.key()));
      var changes = step.units().get(layer);
      if (changes != null) {
        changes.set().forEach(unit -> removed.add(unit.key()));
        removed.addAll(changes.removed());
      }
    }
    step.units()
        .forEach(
            (layer, changes) -> {
              if (layers.contains(layer) && !replaced.gained().contains(layer)) {
                changes.set().forEach(unit -> set.put(unit.key(), unit));
                removed.addAll(changes.removed());
              }
            });
    return new PlanChange(revision, false, List.copyOf(set.values()), List.copyOf(removed));
  }

  private PlanChange wholePlan(UUID chassis) {
    return new PlanChange(
        network.snapshot().revision(), true, network.plan(chassis).toList(), List.of());
  }

  @Override
  public Following follow(UUID chassis, Follower follower) {
    thread.execute(
        () -> {
          followers.computeIfAbsent(chassis, c -> new HashSet<>()).add(follower);
          if (network.placed(chassis)) {
            begin(chassis, follower);
          }
        });
    return () -> thread.execute(() -> unfollow(chassis, follower));
  }

  private void unfollow(UUID chassis, Follower follower) {
    var left = followers.getOrDefault(chassis, Set.of());
    left.remove(follower);
    if (left.isEmpty()) {
      followers.remove(chassis);
      progress.planUnknown(chassis);
    }
  }

  /** Runs a function on the compiler's thread, where the network does not change meanwhile. */
  public <T> CompletableFuture<T> read(Function<Network, T> reading) {
    return thread.supply(() -> readNow(reading));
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
    return progress
        .whenCompiled(revision)
        .thenCompose(done -> thread.supply(() -> forecast(transaction)));
  }

  private Forecast forecast(Transaction transaction) {
    var result = StateMachine.preview(compiled, transaction);
    var changes = compiled.validChanges(result.snapshot(), result.changes());
    try {
      return network.tryOut(result.snapshot().valid(), changes).forecast(compiled, result);
    } catch (RuntimeException fault) {
      replaceEngine(compiled.valid(), fault);
      throw fault;
    }
  }

  Scheduler scheduler() {
    return scheduler;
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
