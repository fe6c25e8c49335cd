package io.heddle.it.simulation;

import static io.heddle.it.simulation.SimulatedOvnController.REMOTE;

import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.ovsdb.wire.RowEdits;
import io.heddle.runtime.Loop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * An operator who moves one host to Heddle and back, with the commands of move-from-ovn.md. Each
 * command is repeated until it has worked.
 */
final class MovingHost {
  private static final String SAVED_REMOTE = "heddle-ovn-remote";
  private static final Duration STEP = Duration.ofMillis(500);

  /** The time until the commands of a move are repeated. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final SimulatedHost host;
  private final SimulatedCluster cluster;
  private final SimulatedOvnController ovn;
  private final Loop thread;
  private final RandomGenerator random;
  private HostController goal = HostController.OVN;
  private boolean restless;

  /** When the host's command for this goal was begun. */
  private Optional<Duration> commanded = Optional.empty();

  MovingHost(SimulatedHost host, SimulatedCluster cluster) {
    var process = cluster.time().process();
    this.host = host;
    this.cluster = cluster;
    this.ovn = new SimulatedOvnController(host, cluster);
    this.thread = process.loop("operator");
    this.random = process.random();
  }

  /** Moves the host back and forth until {@link #stop}. */
  void work() {
    restless = true;
    thread.every(STEP, this::step);
  }

  /** Completes the move that is under way. */
  void stop() {
    restless = false;
  }

  List<String> lacking(FlowInvariant flows) {
    if (state() != goal) {
      return List.of(host.name() + " is " + state().text() + " instead of " + goal.text());
    } else if (goal == HostController.HEDDLE) {
      return flows.lacking(List.of(host));
    }
    boolean clean = host.key(SAVED_REMOTE).isEmpty() && host.rows("Controller").isEmpty();
    return ovn.controls() && clean
        ? List.of()
        : List.of(host.name() + " is not left to ovn-controller alone");
  }

  private HostController state() {
    return Migrations.controller(cluster.log().newest(), host.name()).orElseThrow();
  }

  private void step() {
    if (state() == goal) {
      if (restless && random.nextInt(12) == 0) {
        goal = goal == HostController.OVN ? HostController.HEDDLE : HostController.OVN;
        commanded = Optional.empty();
        cluster.story().tell("the operator gives " + host.name() + " to " + goal.text());
      }
    } else if (goal == HostController.HEDDLE) {
      move();
    } else {
      moveBack();
    }
  }

  /** The operator may be slow to stop ovn-controller, and Heddle must wait for that. */
  private void move() {
    if (state() != HostController.MOVING) {
      assign(HostController.OVN, HostController.MOVING);
    } else if (isDue()) {
      anyMember().ifPresent(host::addManager);
    } else if (host.key(SAVED_REMOTE).isPresent() && random.nextInt(3) == 0) {
      ovn.stop();
    }
  }

  /**
   * The host's command also works without Heddle. A paused member may carry out an old request to
   * move the host, and the operator calls that move off.
   */
  private void moveBack() {
    if (state() == HostController.MOVING) {
      assign(HostController.MOVING, HostController.OVN);
    } else if (state() == HostController.HEDDLE && random.nextInt(8) > 0) {
      assign(HostController.HEDDLE, HostController.RETURNING);
    } else if (isDue()) {
      var controllers = Set.copyOf(host.rows("Controller").keySet());
      host.setKey(
          REMOTE,
          host.key(SAVED_REMOTE).or(() -> host.key(REMOTE)).orElseThrow(),
          RowEdits.exclude("Bridge", host.bridgeRow(), "controller", controllers));
      ovn.start();
    }
  }

  /** Whether to run the host's command now. */
  private boolean isDue() {
    var now = cluster.time().elapsed();
    if (!host.runs() || commanded.filter(at -> now.minus(at).compareTo(PATIENCE) < 0).isPresent()) {
      return false;
    }
    commanded = Optional.of(now);
    return true;
  }

  /** The transaction is refused if the rows have changed since the member's snapshot. */
  private void assign(HostController from, HostController to) {
    anyMember()
        .flatMap(SimulatedMember::life)
        .ifPresent(
            life ->
                life.scheduler.after(
                    Duration.ZERO,
                    () -> {
                      var rows = life.store().snapshot();
                      if (Migrations.controller(rows, host.name()).equals(Optional.of(from))) {
                        var unused = life.store().commit(Migrations.assign(rows, host.name(), to));
                      }
                    }));
  }

  private Optional<SimulatedMember> anyMember() {
    var ready = cluster.members().stream().filter(SimulatedMember::isReady).toList();
    return ready.stream().skip(random.nextInt(Math.max(1, ready.size()))).findFirst();
  }
}
