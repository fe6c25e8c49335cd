package io.heddle.feature.health;

import io.heddle.feature.function.FunctionGroups;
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
import io.heddle.model.host.PortClaims;
import io.heddle.model.migration.Migrations;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import io.heddle.v1.Migration;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.NetworkFunctionHealthCheck;
import io.heddle.v1.ServiceMonitor;
import java.util.HashMap;
import java.util.HashSet;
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
 * the last result, so only failed probes take a back end out of service. If a probe gets no answer,
 * the member first makes sure that the fault is not its own connection to the switch.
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
  private final Set<String> ports = new HashSet<>();
  private Snapshot snapshot;
  private boolean outdated = true;
  private long nextUpdate;

  ServiceWatch(PacketInServices services) {
    this.scheduler = services.scheduler();
    this.loop = services.loop("health");
    this.alarm = new Alarm(loop, scheduler::nanos, HealthLimits.TICK, this::run);
    this.random = scheduler.random();
    this.nextUpdate = scheduler.nanos();
    this.ownership = services.ownership();
    this.switches = services.switches();
    var valid = services.store().valid();
    this.rows = new MonitorRows(valid, this::wanted, scheduler, loop);
    this.functions = new ActiveFunctions(valid, ownership, scheduler, loop);
    synchronized (this) {
      this.subscription = valid.subscribe(this::committed);
      this.snapshot = subscription.from();
      functions.follow(snapshot);
    }
    alarm.soon();
  }

  private synchronized void committed(Snapshot after, List<Change> changes) {
    snapshot = after;
    if (!outdated && changes.stream().anyMatch(change -> concerns(after, change))) {
      outdated = true;
      long settled = scheduler.nanos() + HealthLimits.SETTLING.toNanos();
      nextUpdate = settled - nextUpdate > 0 ? settled : nextUpdate;
    }
    functions.follow(after);
    if (outdated) {
      alarm.soon();
    }
  }

  private boolean concerns(Snapshot after, Change change) {
    var type = change.kind().type();
    if (type == LoadBalancer.class
        || type == LoadBalancerHealthCheck.class
        || type == LogicalSwitchPortHealthCheck.class
        || type == NetworkFunction.class
        || type == NetworkFunctionHealthCheck.class
        || type == ChassisTemplateVar.class
        || type == ClusterVersion.class) {
      return true;
    } else if (ports.isEmpty()) {
      return false;
    } else if (type == NbGlobal.class) {
      return !change
          .before()
          .map(ServiceWatch::options)
          .equals(change.after().map(ServiceWatch::options));
    } else if (type == LogicalSwitchPort.class) {
      return change.sides().anyMatch(row -> ports.contains(row.name()));
    }
    return Ownership.dependsOn(change.kind())
        || type == Migration.class
        || PortClaims.moved(after, change).stream().anyMatch(ports::contains);
  }

  private static Map<String, String> options(Row global) {
    return global.as(NbGlobal.class).getOptionsMap();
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
      if (outdated && now - nextUpdate >= 0) {
        update(now);
        long took = scheduler.nanos() - now;
        nextUpdate = now + HealthLimits.UPDATES_SHARE * took;
      }
      while (!queue.isEmpty() && queue.peek().at() - now <= 0) {
        attend(queue.poll(), now);
      }
      Optional.ofNullable(queue.peek()).map(Due::at).ifPresent(alarm::at);
      if (outdated) {
        alarm.at(nextUpdate);
      }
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
    outdated = false;
    // Members of an older version do not know the rows.
    var services =
        FormatVersion.of(snapshot) >= FormatVersion.HEALTH_CHECKS
            ? CheckedService.in(snapshot)
            : Map.<UUID, CheckedService>of();
    var owners = ownership.apply(snapshot);
    ports.clear();
    services.values().forEach(service -> ports.add(service.check().target().port()));
    snapshot.rows(NetworkFunction.class).values().stream()
        .flatMap(
            row ->
                FunctionGroups.port(row.as(NetworkFunction.class).getInport(), snapshot).stream())
        .forEach(port -> ports.add(port.getName()));
    var before = Map.copyOf(running);
    var begun = new LinkedHashMap<UUID, CheckedService>();
    running.clear();
    senders.clear();
    services.forEach(
        (row, service) -> {
          if (!isMine(service, owners)) {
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

  private boolean isMine(CheckedService service, Ownership owners) {
    return service
        .place()
        .filter(place -> place.mac() != 0 && owners.owns(place.chassisName()))
        .filter(place -> !Migrations.isOfOvn(snapshot, place.chassisName()))
        .isPresent();
  }

  /** Continues a check with the current rows. */
  private Running continued(UUID row, Running old, CheckedService service, long now) {
    if (!old.service().place().equals(service.place())) {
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
  }
}
