package io.heddle.northbound.writer;

import static io.heddle.model.gateway.DrainStage.ANNOUNCING;
import static io.heddle.model.gateway.DrainStage.BLOCKED;
import static io.heddle.model.gateway.DrainStage.DRAINED;
import static io.heddle.model.gateway.DrainStage.HANDING_OVER;
import static io.heddle.model.gateway.DrainStage.INCOMPLETE;
import static io.heddle.model.gateway.DrainStage.IN_SERVICE;
import static io.heddle.model.gateway.DrainStage.PREPARING;

import io.heddle.model.activity.ActivityReport;
import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.DrainStage;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.Chassis;
import io.heddle.v1.Migration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * One stage of a host's drain or return: decides when it ends, and what follows. Not thread-safe.
 */
final class DrainStep implements AutoCloseable {
  /** How long gateways stay silent for a host that does not install its flows. */
  static final Duration PATIENCE = Duration.ofSeconds(20);

  /** The time between two checks of a verdict. */
  static final Duration RECHECK = Duration.ofSeconds(5);

  /** Limit on the obstacles in a row. */
  static final int OBSTACLES = 20;

  /** The parts of the leader that a step asks. */
  record Sources(
      Progress progress, Problems problems, RecentActivity activity, Scheduler scheduler) {}

  private final Sources sources;
  private final UUID uuid;
  private final Chassis first;
  private final DrainStage stage;
  private final long begun;
  private final Runnable wake;

  /** The revision that hosts and BGP peers must have, and the installation of its flows. */
  private long revision;

  private CompletableFuture<Void> installed;

  /** When they had the revision with which the step began. */
  private OptionalLong reached = OptionalLong.empty();

  /** Whether the step waits for the commits that were made during its pause. */
  private boolean paused;

  /**
   * @param revision one in which the host has this row
   * @param wake is called when a revision is installed; it must not block
   */
  DrainStep(Sources sources, Row host, long revision, Runnable wake) {
    this.sources = sources;
    this.uuid = host.uuid();
    this.first = host.as(Chassis.class);
    this.stage = DrainStage.of(first);
    this.begun = sources.scheduler().nanos();
    this.wake = wake;
    await(revision);
  }

  /** Whether the row has the stage and the request with which the step began. */
  boolean isFor(Chassis host) {
    return stage == DrainStage.of(host)
        && first.getDrain() == host.getDrain()
        && first.getForceDrain() == host.getForceDrain()
        && first.getDrainRequest() == host.getDrainRequest();
  }

  /** Returns the row with its next status, which is the same while the step waits. */
  Chassis next(Chassis host, Snapshot rows) {
    return host.getDrain() ? drain(host, rows) : giveBack(host, rows);
  }

  private Chassis drain(Chassis host, Snapshot rows) {
    return switch (stage) {
      case IN_SERVICE, BLOCKED ->
          doubts(host, rows).map(found -> begin(host, found, rows)).orElse(host);
      case PREPARING -> hasSettled() ? enter(HANDING_OVER, host) : host;
      case HANDING_OVER -> hasSettled() ? enter(ANNOUNCING, host) : host;
      case ANNOUNCING -> announce(host, rows);
      case INCOMPLETE, DRAINED -> recheck(host);
    };
  }

  private Chassis giveBack(Chassis host, Snapshot rows) {
    return switch (stage) {
      case ANNOUNCING, INCOMPLETE, DRAINED ->
          enter(isGateway(host, rows) ? HANDING_OVER : IN_SERVICE, host);
      case HANDING_OVER -> hasSettled() ? enter(PREPARING, host) : host;
      case PREPARING -> hasSettled() ? enter(IN_SERVICE, host) : host;
      case BLOCKED -> enter(IN_SERVICE, host);
      case IN_SERVICE ->
          installed.isDone() ? answer(IN_SERVICE, host, List.of()) : waiting(host, uninstalled());
    };
  }

  /** The reasons not to begin; empty until members have answered. */
  private Optional<List<String>> doubts(Chassis host, Snapshot rows) {
    if (!rows.rows(Migration.class).isEmpty()) {
      // OVN would keep the host as the gateway, on its own hosts only.
      return Optional.of(
          List.of(
              "OVN knows no drain; finish the migration first, or lower the host's gateway priorities"));
    } else if (host.getForceDrain() || !isGateway(host, rows)) {
      return Optional.of(List.of());
    }
    return activity(RECHECK).map(report -> Successors.doubts(host.getName(), report, rows));
  }

  private static Chassis begin(Chassis host, List<String> doubts, Snapshot rows) {
    return doubts.isEmpty()
        ? enter(isGateway(host, rows) ? PREPARING : ANNOUNCING, host)
        : answer(BLOCKED, host, doubts);
  }

  /** A host that does not follow must not keep gateways silent. The last stage reports it. */
  private boolean hasSettled() {
    return (installed.isDone() || hasPassed(begun, PATIENCE)) && hasPaused();
  }

  /** Starts the pause of the stage at the first call. */
  private boolean hasPaused() {
    reached = OptionalLong.of(reached.orElse(sources.scheduler().nanos()));
    return hasPassed(reached.getAsLong(), stage.pause());
  }

  private Chassis announce(Chassis host, Snapshot rows) {
    if (!installed.isDone()) {
      return waiting(host, uninstalled());
    }
    if (!paused && reached.isPresent()) {
      // The leader has chosen other learned routes meanwhile.
      paused = hasPaused();
      if (paused) {
        await(rows.revision());
      }
      return enter(stage, host);
    }
    return activity(Timings.REPORT).map(report -> announce(host, report)).orElse(host);
  }

  private Chassis announce(Chassis host, ActivityReport report) {
    var late = unsentRoutes(report);
    if (!late.isEmpty()) {
      return waiting(host, late);
    } else if (!paused) {
      reached = OptionalLong.of(sources.scheduler().nanos());
      return enter(stage, host);
    }
    var obstacles = obstacles(host, report);
    return answer(obstacles.isEmpty() ? DRAINED : INCOMPLETE, host, obstacles);
  }

  /** A drained host may be switched off, so its connection no longer matters. */
  private Chassis recheck(Chassis host) {
    if (host.getDrainRequest() != host.getDrainAnswered()) {
      return enter(ANNOUNCING, host);
    } else if (sources.progress().compiled() < revision
        || (stage == DRAINED && remaining(host).isEmpty())) {
      return host;
    }
    return activity(RECHECK)
        .map(report -> obstacles(host, report))
        .map(found -> found.isEmpty() ? enter(ANNOUNCING, host) : answer(INCOMPLETE, host, found))
        .orElse(host);
  }

  /** A revision counts as installed also if the host has no controller, and keeps its old flows. */
  private List<String> obstacles(Chassis host, ActivityReport report) {
    var all = new ArrayList<>(remaining(host));
    boolean connectedHere = sources.progress().installed(uuid).isPresent();
    if (!connectedHere && !Successors.connected(report).contains(host.getName())) {
      all.add(
          host.getName()
              + " is not connected, so it may still act as a gateway; connect it, unless it is off already");
    }
    return all;
  }

  /** The ports that still need the host, as the compiler reports them. */
  private List<String> remaining(Chassis host) {
    return sources.problems().common(Drain.PROBLEMS, host.getName()).stream()
        .map(problem -> host.getName() + " " + problem.message())
        .toList();
  }

  private List<String> unsentRoutes(ActivityReport report) {
    var late = new ArrayList<String>();
    for (var member : report.members()) {
      for (var session : member.getBgpSessionsList()) {
        if (session.getState().equals("Established") && session.getRevision() < revision) {
          late.add(
              "member %s has not sent its routes to %s yet"
                  .formatted(member.getMember(), session.getPeer()));
        }
      }
    }
    return late;
  }

  private List<String> uninstalled() {
    return List.of(
        "not all hosts have installed revision %d yet; see heddlectl chassis".formatted(revision));
  }

  /** The usual short waits cause no commit. */
  private Chassis waiting(Chassis host, List<String> reasons) {
    long since = paused ? reached.orElseThrow() + stage.pause().toNanos() : begun;
    return hasPassed(since, Timings.ANSWER) ? status(stage, host, reasons).build() : host;
  }

  private void await(long awaited) {
    revision = awaited;
    installed = sources.progress().whenInstalled(awaited);
    BackgroundTasks.whenComplete(installed, (nothing, cancelled) -> wake.run());
  }

  private Optional<ActivityReport> activity(Duration age) {
    return sources.activity().get(begun, age);
  }

  private boolean hasPassed(long since, Duration time) {
    return sources.scheduler().nanos() - since >= time.toNanos();
  }

  private static boolean isGateway(Chassis host, Snapshot rows) {
    return GatewayChoice.isCandidate(host.getName(), rows);
  }

  private static Chassis enter(DrainStage next, Chassis host) {
    return status(next, host, List.of()).build();
  }

  private static Chassis answer(DrainStage verdict, Chassis host, List<String> obstacles) {
    return status(verdict, host, obstacles).setDrainAnswered(host.getDrainRequest()).build();
  }

  private static Chassis.Builder status(DrainStage next, Chassis host, List<String> obstacles) {
    var listed = obstacles.stream().distinct().sorted().limit(OBSTACLES).toList();
    return next.in(host).clearDrainObstacles().addAllDrainObstacles(listed);
  }

  @Override
  public void close() {
    installed.cancel(false);
  }
}
