package io.heddle.feature.health;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.feature.health.ServiceCheck.Result;
import io.heddle.feature.health.ServiceProbes.Answer;
import io.heddle.feature.health.ServiceProbes.Reply;
import io.heddle.feature.health.ServiceProbes.Sender;
import io.heddle.framework.punt.ConnectedSwitches;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.NetworkFunctionGroup;
import io.heddle.v1.ServiceMonitor;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Checks the services on the chassis of this member, and writes the results to {@link
 * ServiceMonitor} rows. After a restart, or when another member takes over, a check continues with
 * the last result, so only failed probes or a lost host take a backend out of service. The last
 * result applies again when that host returns. If a probe gets no answer, the member first makes
 * sure that the fault is not its own connection to the switch.
 */
final class ServiceWatch implements PacketInHandler {
  /** A check that this member does. */
  private record Running(CheckedService service, ServiceCheck check) {
    Place place() {
      return service.place().orElseThrow();
    }
  }

  /** The time when a check needs attention, unless it has changed since. */
  private record Due(long at, UUID row, ServiceCheck check) {}

  private final Function<Snapshot, Ownership> ownership;
  private final ConnectedSwitches switches;
  private final MonitorRows rows;
  private final ActiveFunctions functions;
  private final Store.Subscription subscription;
  private final Scheduler scheduler;
  private final Loop loop;
  private final Alarm alarm;
  private final RandomGenerator random;

  // Guarded by this.
  private final Map<UUID, Running> running = new HashMap<>();
  private final Map<Sender, UUID> senders = new HashMap<>();
  private final PriorityQueue<Due> queue =
      new PriorityQueue<>((a, b) -> Long.signum(a.at() - b.at()));

  private Snapshot snapshot;

  private DesiredChecks desired = new DesiredChecks(Map.of(), Set.of(), Map.of());
  private Ownership owners = Ownership.NONE;

  /** The earliest time for the next update. */
  private volatile long nextUpdate;

  ServiceWatch(PacketInServices services) {
    this.scheduler = services.scheduler();
    this.loop = services.loop("health");
    this.alarm = new Alarm(loop, scheduler::nanos, HealthLimits.TICK, this::run);
    this.random = scheduler.random();

    this.nextUpdate = scheduler.nanos();
    this.ownership = services.ownership();
    this.switches = services.switches();
    var valid = services.store().valid();
    this.rows = new MonitorRows(valid, services.problems(), this::wanted, scheduler, loop);
    this.functions = new ActiveFunctions(valid, ownership, scheduler, loop);
    var checks = DesiredChecks.query();
    this.subscription =
        checks.subscribe(
            valid,
            services.problems(),
            this::pace,
            after -> isUsed(checks.answers().values(), after),
            this::follow);
  }

  /** If so, other rows matter too: the owners of chassis, and the states of network functions. */
  private static boolean isUsed(Collection<DesiredChecks> checks, Snapshot rows) {
    return !rows.rows(ServiceMonitor.class).isEmpty()
        || !rows.rows(NetworkFunctionGroup.class).isEmpty()
        || checks.stream().anyMatch(all -> !all.services().isEmpty());
  }

  private void pace(Runnable update) {
    loop.after(Timings.GATHERING, () -> runPaced(update));
  }

  private void runPaced(Runnable update) {
    long begun = scheduler.nanos();
    if (begun - nextUpdate < 0) {
      pace(update);
    } else {
      update.run();
      nextUpdate = begun + HealthLimits.UPDATES_SHARE * (scheduler.nanos() - begun);
    }
  }

  private synchronized void follow(
      Snapshot after, List<LiveQuery.Changed<Domain.Once, DesiredChecks>> changes) {
    var former = owners;
    snapshot = after;
    owners = ownership.apply(after);
    changes.forEach(change -> desired = change.after().orElse(desired));
    if (!changes.isEmpty() || !owners.isSame(former)) {
      update(scheduler.nanos());
    }
    functions.follow(after);
  }

  @Override
  public synchronized void disconnected(UUID chassis, Injector back) {
    long later = scheduler.nanos() + HealthLimits.RETRY.toNanos();
    running.forEach(
        (row, one) -> {
          if (one.check().waiting() && one.place().chassis().equals(chassis)) {
            one.check().postpone(later);
            enqueue(row, one.check());
          }
        });
  }

  @Override
  public synchronized void punted(UUID chassis, PuntedPacket packet, Injector back) {
    ServiceProbes.answer(packet).ifPresent(answer -> answered(chassis, answer));
  }

  private void answered(UUID chassis, Answer answer) {
    var row = senders.get(answer.sender());
    var one = running.get(row);
    if (one == null
        || !one.place().chassis().equals(chassis)
        || !one.check().expects(answer.number())
        || (answer.reply() == Reply.ECHO && !one.check().confirming())) {
      return;
    }
    if (answer.reply() == Reply.ACCEPTED && answer.sender().tcp()) {
      switches.inject(
          one.place().chassis(), ServiceProbes.reset(one.place(), answer.number().get()));
    }
    var result =
        switch (answer.reply()) {
          case ACCEPTED -> Result.ACCEPTED;
          case REFUSED -> Result.REFUSED;
          case ECHO -> Result.SILENT;
        };
    one.check().note(result, scheduler.nanos());
    enqueue(row, one.check());
    rows.mark(row);
  }

  private void enqueue(UUID row, ServiceCheck check) {
    queue.add(new Due(check.due(), row, check));
    alarm.at(check.due());
  }

  private void run() {
    synchronized (this) {
      long now = scheduler.nanos();
      while (!queue.isEmpty() && queue.peek().at() - now <= 0) {
        attend(queue.poll(), now);
      }
      Optional.ofNullable(queue.peek()).map(Due::at).ifPresent(alarm::at);
    }
    rows.flush();
  }

  private void attend(Due due, long now) {
    var one = running.get(due.row());
    if (one == null || one.check() != due.check() || due.at() != due.check().due()) {
      return;
    }
    var check = due.check();
    var chassis = one.place().chassis();
    if (!switches.reaches(chassis) || check.confirming()) {
      check.postpone(now + HealthLimits.RETRY.toNanos());
    } else if (check.waiting()) {
      check.confirm(now + HealthLimits.ECHO.toNanos());
      switches.inject(chassis, ServiceProbes.echo(one.place(), check.number()));
    } else {
      int number = random.nextInt();
      check.sent(number, now);
      switches.inject(chassis, ServiceProbes.probe(one.place(), number));
    }
    enqueue(due.row(), check);
  }

  /** Starts and ends checks after changes of rows or of the owners of chassis. */
  private void update(long now) {
    var services = desired.services();
    var before = Map.copyOf(running);
    var begun = new LinkedHashMap<UUID, CheckedService>();
    running.clear();
    senders.clear();
    services.forEach(
        (row, service) -> {
          if (!isMine(service)) {
            return;
          }
          senders.put(service.place().orElseThrow().sender(), row);
          Optional.ofNullable(before.get(row))
              .filter(old -> old.service().check().timing().equals(service.check().timing()))
              .ifPresentOrElse(
                  old -> running.put(row, continued(row, old, service, now)),
                  () -> begun.put(row, service));
        });
    start(begun, now);
    rows.follow(services, owners, snapshot);
  }

  private boolean isMine(CheckedService service) {
    return service
        .place()
        .filter(place -> place.mac() != 0 && owners.owns(place.chassisName()))
        .filter(place -> !desired.ofOvn().contains(place.chassisName()))
        .isPresent();
  }

  /** Continues a check with the current rows. */
  private Running continued(UUID row, Running old, CheckedService service, long now) {
    if (!old.service().place().equals(service.place())) {
      RareBranch.CHECKED_PORT_MOVED.reach();
      // The last probe went elsewhere.
      old.check().postpone(now + HealthLimits.RETRY.toNanos());
      enqueue(row, old.check());
    }
    return new Running(service, old.check());
  }

  /**
   * Starts checks that are new here. The first probes of services that are known to work are spread
   * over the interval.
   */
  private void start(Map<UUID, CheckedService> begun, long now) {
    long soon = TimeUnit.SECONDS.toNanos(begun.size()) / HealthLimits.STARTS;
    begun.forEach(
        (row, service) -> {
          var timing = service.check().timing();
          var status =
              snapshot
                  .get(ServiceMonitor.class, row)
                  .map(ServiceMonitor::getStatus)
                  .filter(text -> !text.isEmpty());
          long interval = timing.interval().toNanos();
          boolean works = status.equals(Optional.of(ServiceCheck.ONLINE));
          long spread = works ? interval : Math.min(soon, interval);
          var check = new ServiceCheck(timing, status, now + random.nextLong(spread + 1));
          running.put(row, new Running(service, check));
          enqueue(row, check);
        });
  }

  /** The row of a check of this member; empty for other rows. */
  private synchronized Optional<ServiceMonitor> wanted(UUID row) {
    return Optional.ofNullable(running.get(row))
        .map(one -> one.service().row(one.check().status()));
  }

  @Override
  public void close() {
    loop.close();
    subscription.close();
    rows.close();
  }
}
