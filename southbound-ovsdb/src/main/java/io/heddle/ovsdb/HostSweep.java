package io.heddle.ovsdb;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.runtime.Alarm;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The work that depends on all hosts and on time: address conflicts, the problems of absent hosts,
 * and the end of waits for them. It follows events, and is repeated only while one of these exists.
 */
final class HostSweep {
  /** Events within this time share a sweep. */
  private static final Duration TICK = Duration.ofSeconds(1);

  private static final String ABSENT = "ovsdb/absent";
  private static final String DROPPED = "ovsdb/dropped";

  private final SessionContext context;
  private final Dialer dialer;
  private final Runnable checkAll;
  private final AddressConflicts conflicts;
  private final Alarm alarm;

  /** Used only on the timer. */
  private final Map<UUID, Long> absentSince = new HashMap<>();

  /**
   * @param checkAll schedules a comparison of all hosts
   */
  HostSweep(SessionContext context, Dialer dialer, Runnable checkAll) {
    this.context = context;
    this.dialer = dialer;
    this.checkAll = checkAll;
    this.conflicts = new AddressConflicts(context);
    this.alarm = new Alarm(context.timer(), context::nanos, TICK, this::run);
  }

  /** Any thread may call this, after a change of the rows, of a host or of a connection. */
  void soon() {
    alarm.soon();
  }

  private void run() {
    if (context.collector().retry()) {
      checkAll.run();
    }
    dialer.reconcile();
    boolean conflicting = conflicts.resolve();
    boolean absent = reportAbsent();
    boolean awaited =
        context
            .pending()
            .expire(
                chassis -> context.store().snapshot().row(Chassis.class, chassis).isPresent(),
                context.byChassis()::containsKey,
                context.settings().timing().absence());
    if (conflicting || absent || awaited || context.collector().hasFailed()) {
      alarm.soon();
    }
  }

  /** Returns whether a host is absent, or a connection was dropped lately. */
  private boolean reportAbsent() {
    var absent = new ArrayList<Problem>();
    var dropped = new ArrayList<>(context.drops().recent());
    var snapshot = context.store().snapshot();
    var owners = context.ownership().apply(snapshot);
    var rows = new HashMap<>(snapshot.rows(Chassis.class));
    rows.values()
        .removeIf(row -> context.byChassis().containsKey(row.uuid()) || RemoteChassis.is(row));
    // Hosts of other members count too: a member gains and loses hosts also without a commit.
    boolean any = !rows.isEmpty() || !dropped.isEmpty();
    rows.values().removeIf(row -> !owners.owns(row.name()));
    absentSince.keySet().retainAll(rows.keySet());
    rows.forEach(
        (uuid, row) -> {
          if (isOver(uuid)) {
            var name = row.name();
            var drop =
                dropped.stream()
                    .filter(p -> p.kind().equals("Chassis") && p.name().equals(name))
                    .findFirst();
            drop.ifPresent(dropped::remove);
            var why = dialer.failure(uuid).orElseGet(() -> absence(drop));
            absent.add(new Problem(Impact.OUTAGE, "Chassis", name, why));
          }
        });
    context.problems().replace(ABSENT, absent);
    context.problems().replace(DROPPED, dropped);
    return any;
  }

  /** A dropped connection is the cause of the absence, and no problem of its own. */
  private static String absence(Optional<Problem> drop) {
    return "its ovsdb-server is not connected to Heddle"
        + drop.map(cause -> ": " + cause.message())
            .orElse(
                "; check the host, its manager (ovs-vsctl get-manager) and its network to each member."
                    + " Delete the chassis only if the host is gone for good");
  }

  private boolean isOver(UUID chassis) {
    long since = absentSince.computeIfAbsent(chassis, c -> context.nanos());
    return context.nanos() - since >= context.settings().timing().absence().toNanos();
  }

  /** To be called when the timer has ended. */
  void forgetProblems() {
    context.problems().replace(ABSENT, List.of());
    context.problems().replace(DROPPED, List.of());
  }
}
