package io.heddle.model.progress;

import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.RevisionWaiters.Waiter;
import io.heddle.runtime.BackgroundTasks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tracks how far each revision has been compiled and installed on the switches, and completes the
 * futures that wait for it. A chassis counts while it is connected and while it is missed, that is,
 * disconnected only a moment ago or expected to connect soon. A chassis that has been gone for
 * longer delays no future. A revision is installed when the switches have its flows and the hosts
 * have the ports and queues that it needs ({@link HostWork}).
 *
 * <p>In a cluster, each member tracks its own chassis and reports the oldest revision among them to
 * the other members. A report is valid for one epoch of {@link Ownership}; reports of other epochs
 * are ignored, so that a chassis that moves between members is always counted. No revision counts
 * as installed before this member knows its own chassis.
 */
public final class Progress {
  /**
   * Progress of a member.
   *
   * @param epoch the epoch of the ownership that the report is about
   * @param installed the newest revision that all chassis of the member have reached
   */
  public record Report(long epoch, long installed) {}

  /**
   * Work of the compiler since the start.
   *
   * @param runs number of runs; each compiles all commits since the one before
   * @param nanoseconds their total duration
   */
  public record Compiling(long runs, long nanoseconds) {}

  private final ConnectedHosts hosts = new ConnectedHosts();
  private final SwitchRevisions switches = new SwitchRevisions();

  private volatile boolean compilerStopped;

  private final Set<UUID> missed = new HashSet<>();
  private final RevisionWaiters forCompiled = new RevisionWaiters(switches::compiled);
  private final RevisionWaiters forInstalled = new RevisionWaiters(this::installedByAll);
  private final RevisionWaiters forReachable = new RevisionWaiters(this::reachable);
  private final List<BiConsumer<UUID, Long>> observers = new CopyOnWriteArrayList<>();
  private final List<Runnable> reporters = new CopyOnWriteArrayList<>();
  private final Map<String, Report> reports = new HashMap<>();
  private final Map<String, Report> configuredReports = new HashMap<>();
  private final HostWork work = new HostWork();

  /** Chassis and members that were too slow, with the revision that they must reach. */
  private final Map<UUID, Long> slowChassis = new HashMap<>();

  private final Map<String, Long> slowMembers = new HashMap<>();

  /** Cached results of {@link #everywhere}; empty after each change. */
  private final Map<Boolean, Long> reached = new HashMap<>();

  private final Supplier<CompletableFuture<PlanHashes>> plans;
  private Set<String> others = Set.of();
  private boolean divided;
  private long epoch;

  /** Knows no hashes of plans. */
  public Progress() {
    this(() -> CompletableFuture.completedFuture(PlanHashes.NONE));
  }

  /**
   * @param plans must not block
   */
  public Progress(Supplier<CompletableFuture<PlanHashes>> plans) {
    this.plans = plans;
  }

  private volatile Compiling compiling = new Compiling(0, 0);

  /** Records that the flows of this revision are compiled. */
  public void compiled(long revision) {
    advance(() -> switches.compiled(revision));
  }

  /**
   * Records that a revision changes the plan of a chassis, before it is {@link #compiled(long)}.
   * Once its switch confirms that revision, it has all later ones too, until the next call.
   */
  public synchronized void planChanged(UUID chassis, long revision) {
    switches.planChanged(chassis, revision);
  }

  /** Records that {@link #planChanged} is no longer called for a chassis. */
  public synchronized void planUnknown(UUID chassis) {
    switches.planUnknown(chassis);
  }

  /** Records a run of the compiler. Only the compiler may call this, on one thread. */
  public void ran(long nanoseconds) {
    compiling = new Compiling(compiling.runs + 1, compiling.nanoseconds + nanoseconds);
  }

  /** Records whether the compiler has stopped, so that the member's hosts get no further flows. */
  public void compilerStopped(boolean stopped) {
    compilerStopped = stopped;
  }

  public boolean hasCompilerStopped() {
    return compilerStopped;
  }

  /** Returns how much the compiler has worked. */
  public Compiling compiling() {
    return compiling;
  }

  /** Returns the hosts that are connected with this member. */
  public ConnectedHosts hosts() {
    return hosts;
  }

  /** Returns the hashes of the plans that are compiled when they are computed. */
  public CompletableFuture<PlanHashes> plans() {
    return plans.get();
  }

  /** Records that the chassis confirmed the flows of this revision. */
  public void installed(UUID chassis, long revision) {
    advance(
        () -> {
          missed.remove(chassis);
          switches.confirm(chassis, revision);
          checkSlow(chassis);
        });
    observers.forEach(o -> o.accept(chassis, revision));
  }

  /** Records that the chassis is connected. It counts, but has not confirmed any revision yet. */
  public void connected(UUID chassis) {
    advance(
        () -> {
          missed.remove(chassis);
          switches.connect(chassis);
        });
  }

  /**
   * Records that the chassis is disconnected but expected back soon. It counts, without a confirmed
   * revision.
   */
  public void missed(UUID chassis) {
    advance(
        () -> {
          switches.disconnect(chassis);
          missed.add(chassis);
        });
  }

  /** Records that the chassis is disconnected or belongs to another member. It does not count. */
  public void gone(UUID chassis) {
    advance(
        () -> {
          switches.disconnect(chassis);
          missed.remove(chassis);
          slowChassis.remove(chassis);
        });
  }

  /**
   * Records that these hosts may need changes of their configuration.
   *
   * @param since for each chassis, the oldest revision that it may lack
   * @param examined the newest revision for which all such hosts are recorded now
   */
  public void configuring(Map<UUID, Long> since, long examined) {
    advance(
        () -> {
          since.forEach(work::pending);
          work.examined(examined);
          since.keySet().forEach(this::checkSlow);
        });
  }

  /**
   * Records a revision that needs no changes of hosts, if it is not compiled yet. That completes no
   * future, so the store's thread may call this. All earlier calls of {@link #configuring} must
   * have returned.
   *
   * @return false if the revision is compiled, and needs a call of {@link #configuring}
   */
  public synchronized boolean examinedEarly(long revision) {
    boolean early = switches.compiled() < revision;
    if (early) {
      work.examined(revision);
      reached.clear();
    }
    return early;
  }

  /**
   * Records that a host has finished the changes that it needed.
   *
   * @param followUp a revision with the facts that these changes have caused, or 0
   * @param next the oldest revision that it may still lack
   */
  public void configured(UUID chassis, long followUp, OptionalLong next) {
    advance(
        () -> {
          work.done(chassis, followUp);
          next.ifPresent(since -> work.pending(chassis, since));
          checkSlow(chassis);
        });
  }

  /** Records that this member no longer configures hosts. */
  public void stopsConfiguring() {
    advance(
        () -> {
          work.clear();
          List.copyOf(slowChassis.keySet()).forEach(this::checkSlow);
        });
  }

  /**
   * Records a new assignment of chassis to members. Its chassis change in the same step as the
   * epoch, because otherwise a moving chassis could be counted in neither epoch.
   *
   * @param since the epoch of the assignment
   * @param members the other members that own chassis
   * @param connected all counted chassis that this member now owns
   * @param away the missed chassis that this member now owns
   */
  public void divided(long since, Set<String> members, Set<UUID> connected, Set<UUID> away) {
    advance(
        () -> {
          divided = true;
          epoch = since;
          others = Set.copyOf(members);
          reports.keySet().retainAll(others);
          configuredReports.keySet().retainAll(others);
          slowMembers.keySet().retainAll(others);
          switches.connectOnly(connected);
          missed.clear();
          missed.addAll(away);
        });
  }

  /** Records that this member no longer knows which chassis it owns. */
  public void undivided() {
    advance(
        () -> {
          divided = false;
          switches.connectOnly(Set.of());
          missed.clear();
        });
  }

  /** Records the report of another member. */
  public void reported(String member, Report report) {
    advance(() -> reports.put(member, report));
  }

  /** Records the {@link #configuredReport} of another member. */
  public void reportedConfigured(String member, Report report) {
    advance(() -> configuredReports.put(member, report));
  }

  /** Calls the observer, which must not block, whenever {@link #report} may have changed. */
  public void onReport(Runnable observer) {
    reporters.add(observer);
  }

  public void offReport(Runnable observer) {
    reporters.remove(observer);
  }

  /** Returns the report for the other members. */
  public synchronized Report report() {
    long own = configuredReport().installed();
    long all = others.stream().mapToLong(this::configured).reduce(own, Math::min);
    return new Report(epoch, work.complete(own, all));
  }

  /**
   * Returns the report without regard to follow-ups. The other members need it for their own
   * follow-ups; with {@link #report} alone, two members could wait for each other.
   */
  public synchronized Report configuredReport() {
    if (!divided || !missed.isEmpty()) {
      return new Report(epoch, 0);
    }
    return new Report(epoch, own(true));
  }

  /**
   * The newest revision for which this member's chassis have their flows and configuration.
   *
   * @param slow whether overdue chassis count
   */
  private long own(boolean slow) {
    var connected = switches.connected();
    Predicate<UUID> counts =
        chassis -> connected.contains(chassis) && (slow || !slowChassis.containsKey(chassis));
    long flows = switches.everywhere(counts);
    return connected.isEmpty() ? flows : work.configured(counts, flows);
  }

  /** Calls the observer with every chassis and revision that is confirmed from now on. */
  public void onInstalled(BiConsumer<UUID, Long> observer) {
    observers.add(observer);
  }

  public synchronized long compiled() {
    return switches.compiled();
  }

  /** Returns the newest revision whose flows the chassis has; empty while it is not connected. */
  public synchronized OptionalLong installed(UUID chassis) {
    return switches.of(chassis);
  }

  /** Returns the newest revision whose flows another member reports for all its chassis, or -1. */
  public synchronized long installedBy(String member) {
    return configured(member);
  }

  /** Like {@link #installed(UUID)}, but the host must also have its ports and queues. */
  public synchronized OptionalLong complete(UUID chassis) {
    return switches.of(chassis).isPresent()
        ? OptionalLong.of(work.complete(configured(chassis)))
        : OptionalLong.empty();
  }

  private long configured(UUID chassis) {
    return work.configured(chassis, switches.of(chassis).orElse(0));
  }

  /** Completes when the flows of the revision are compiled. */
  public CompletableFuture<Void> whenCompiled(long revision) {
    return when(forCompiled, revision, () -> true);
  }

  /**
   * Completes when every chassis that counts has installed the revision, including those of other
   * members.
   */
  public CompletableFuture<Void> whenInstalled(long revision) {
    return when(forInstalled, revision, () -> true);
  }

  private long installedByAll() {
    return divided && missed.isEmpty() && others.stream().allMatch(m -> of(reports, m) >= 0)
        ? everywhere(true)
        : Long.MIN_VALUE;
  }

  /**
   * Completes when a chassis has installed the revision, and so have all other connected ones that
   * are not {@link #overdue}.
   */
  public CompletableFuture<Void> whenReachable(UUID chassis, long revision) {
    return when(forReachable, revision, () -> complete(chassis).orElse(0) >= revision);
  }

  private long reachable() {
    return divided ? everywhere(false) : Long.MAX_VALUE;
  }

  /**
   * Stops {@link #whenReachable} from waiting for the chassis and members that lack this revision,
   * until they have caught up.
   */
  public void overdue(long revision) {
    change(
        () -> {
          if (everywhere(false) >= revision) {
            return;
          }
          long newest = work.known(switches.compiled());
          for (var chassis : switches.connected()) {
            if (work.complete(configured(chassis)) < revision) {
              slowChassis.put(chassis, newest);
              checkSlow(chassis);
            }
          }
          others.stream()
              .filter(m -> work.complete(of(reports, m), configured(m)) < revision)
              .forEach(member -> slowMembers.put(member, switches.compiled()));
        });
  }

  /** Lets a slow chassis count again if it has caught up. Only its own events can cause that. */
  private void checkSlow(UUID chassis) {
    slowChassis.computeIfPresent(chassis, (c, due) -> configured(c) >= due ? null : due);
  }

  /**
   * The newest revision that the connected chassis of all members have installed.
   *
   * @param slow whether overdue chassis and members count
   */
  private long everywhere(boolean slow) {
    return reached.computeIfAbsent(
        slow,
        all -> {
          var members = others.stream().filter(m -> all || !slowMembers.containsKey(m)).toList();
          long own = own(all);
          return work.complete(
              members.stream().mapToLong(m -> of(reports, m)).reduce(own, Math::min),
              members.stream().mapToLong(this::configured).reduce(own, Math::min));
        });
  }

  private long configured(String member) {
    return Math.max(of(reports, member), of(configuredReports, member));
  }

  /** The revision in a member's report; -1 if it has sent none for this epoch. */
  private long of(Map<String, Report> received, String member) {
    var report = received.get(member);
    return report != null && report.epoch() == epoch ? report.installed() : -1;
  }

  private synchronized CompletableFuture<Void> when(
      RevisionWaiters waiters, long revision, BooleanSupplier further) {
    var waiter = new Waiter(revision, further, new CompletableFuture<>());
    if (waiters.add(waiter)) {
      // Removes cancelled waiters at once: without changes in the network, nothing else would.
      BackgroundTasks.whenComplete(waiter.future(), (nothing, failure) -> forget(waiters, waiter));
    } else {
      waiter.future().complete(null);
    }
    return waiter.future();
  }

  private synchronized void forget(RevisionWaiters waiters, Waiter waiter) {
    waiters.remove(waiter);
  }

  /** Returns the number of waiting futures. */
  public synchronized int waiting() {
    return forCompiled.size() + forInstalled.size() + forReachable.size();
  }

  private void advance(Runnable step) {
    change(step);
    reporters.forEach(Runnable::run);
  }

  /**
   * Completes futures outside the lock, because their callbacks may take long or need other locks.
   */
  private void change(Runnable step) {
    List<Waiter> done = new ArrayList<>();
    synchronized (this) {
      step.run();
      reached.clear();
      slowMembers.entrySet().removeIf(slow -> of(reports, slow.getKey()) >= slow.getValue());
      forCompiled.takeDone(done);
      forInstalled.takeDone(done);
      forReachable.takeDone(done);
    }
    done.forEach(w -> w.future().complete(null));
  }
}
