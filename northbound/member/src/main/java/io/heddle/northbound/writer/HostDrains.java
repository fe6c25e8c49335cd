package io.heddle.northbound.writer;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.cluster.Membership;
import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.DrainStage;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Leads hosts through the stages of a {@link Drain} and of their return, and writes the status. The
 * stage is in the row, so a new leader only repeats the wait of that stage.
 */
public final class HostDrains extends LeaderWriter {
  private static final String SUBJECT = "the drains of hosts";
  private static final Duration TICK = Duration.ofMillis(100);

  private final Store store;
  private final Loop loop;
  private final Alarm alarm;
  private final DrainStep.Sources sources;
  private final Map<UUID, DrainStep> steps = new HashMap<>();
  private final LiveQuery<UUID, Chassis> hosts =
      new LiveQuery<>(
          SUBJECT,
          Domain.rows(Chassis.class, HostDrains::isConcerned),
          (uuid, rows) ->
              rows.get(Chassis.class, uuid)
                  .filter(any -> FormatVersion.of(rows) >= FormatVersion.VERSION));

  public HostDrains(
      Store store,
      Membership membership,
      Progress progress,
      ActivityReader activity,
      Problems problems,
      Scheduler scheduler) {
    super(store, membership, problems, SUBJECT, scheduler);
    this.store = store;
    this.loop = scheduler.loop("heddle-drains");
    this.alarm = new Alarm(loop, scheduler::nanos, TICK, this::write);
    var recent = new RecentActivity(activity, scheduler, alarm::soon);
    this.sources = new DrainStep.Sources(progress, problems, recent, scheduler);
    start(hosts.subscribe(store, problems, loop, (rows, changes) -> write()));
  }

  private static boolean isConcerned(Chassis host) {
    return host.getDrain()
        || host.hasDrainStage()
        || host.getDrainRequest() != host.getDrainAnswered()
        || Drain.hasOldKeys(host);
  }

  @Override
  protected void leadershipChanged(boolean leads) {
    keep(Set.of());
  }

  private void keep(Set<UUID> concerned) {
    for (var gone : Set.copyOf(steps.keySet())) {
      if (!concerned.contains(gone)) {
        steps.remove(gone).close();
      }
    }
  }

  @Override
  protected Optional<Transaction> next() {
    // The answers may be behind the leader's own commits.
    var rows = store.snapshot();
    var concerned = new TreeSet<>(hosts.answers().keySet());
    concerned.removeIf(
        uuid -> rows.get(Chassis.class, uuid).filter(HostDrains::isConcerned).isEmpty());
    keep(concerned);
    for (var uuid : concerned) {
      var row = rows.row(Chassis.class, uuid).orElseThrow();
      var host = row.as(Chassis.class);
      var next =
          Drain.hasOldKeys(host) ? Drain.withoutOldKeys(host) : step(row, rows).next(host, rows);
      if (!next.equals(host)) {
        return Optional.of(transaction(row, next));
      }
      alarm.after(DrainStage.of(host).isVerdict() ? DrainStep.RECHECK : TICK);
    }
    return Optional.empty();
  }

  private DrainStep step(Row row, Snapshot rows) {
    var host = row.as(Chassis.class);
    var last = steps.get(row.uuid());
    if (last != null && last.isFor(host)) {
      return last;
    } else if (last != null) {
      last.close();
    }
    var step = new DrainStep(sources, row, rows.revision(), alarm::soon);
    steps.put(row.uuid(), step);
    return step;
  }

  /** The precondition refuses a step that a client or a newer leader has overtaken. */
  private static Transaction transaction(Row row, Chassis next) {
    var edit =
        Edit.update(
            row.uuid(),
            next,
            "drain_stage",
            "drain_obstacles",
            "drain_answered",
            "drain",
            "external_ids");
    return Edit.observation(edit).toBuilder()
        .addPreconditions(Edit.unchanged(Chassis.class, row.uuid(), row.version()))
        .build();
  }

  @Override
  public void close() {
    super.close();
    loop.close();
    synchronized (this) {
      keep(Set.of());
    }
  }
}
