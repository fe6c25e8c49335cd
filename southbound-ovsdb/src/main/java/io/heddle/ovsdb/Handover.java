package io.heddle.ovsdb;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.problem.Impact;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostEdit;
import io.heddle.ovsdb.host.HostState;
import io.heddle.ovsdb.host.JoinRequest;
import io.heddle.ovsdb.host.KeptRows;
import io.heddle.ovsdb.host.MemberTargets;
import io.heddle.ovsdb.host.Observation;
import io.heddle.ovsdb.host.OvnHost;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.ovsdb.wire.SocketAddresses;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.NbGlobal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Passes one host between ovn-controller and Heddle. Each step follows from the row {@code
 * Migration} and the host's own rows ({@link OvnHost}), so any member can continue after any step.
 * Methods are called on the host's executor.
 */
final class Handover {
  /** How long the guard must exist to show that ovn-controller has stopped. */
  private static final Duration GUARDING = Duration.ofSeconds(1);

  /** Pause before a guard that ovn-controller has deleted is added again. */
  private static final Duration RETRY = Duration.ofSeconds(2);

  /** The same for the first one, because the host's command stops ovn-controller only now. */
  private static final Duration FIRST_RETRY = Duration.ofMillis(300);

  /** The time that ovn-controller needs to send its flows. */
  private static final Duration INSTALLING = Duration.ofMillis(500);

  /** The longest wait for ovn-controller to report its flows. */
  private static final Duration REPORTING = Duration.ofMinutes(1);

  /** How long the cluster's confirmation of this member's rows counts. */
  private static final Duration CONFIRMED = Duration.ofSeconds(1);

  private static final String STILL_RUNS =
      "ovn-controller still runs there, so Heddle does not take the host over; run on the host:"
          + " ovn-appctl -t ovn-controller exit --restart";
  private static final String REMOTE_IS_BACK =
      "external_ids:ovn-remote is set again, so ovn-controller takes the host back when it starts;"
          + " remove the key, and stop the program that writes it";
  private static final String GUARD_LOST =
      "ovn-controller deletes the port heddle-guard, so it still changes the flows; run on the"
          + " host: ovn-appctl -t ovn-controller exit --restart";
  private static final String OF_OVN =
      "Heddle leaves the host to OVN, because it has external_ids:ovn-remote; remove Heddle's"
          + " manager there, or stop ovn-controller and remove the key";
  private static final String RELEASED =
      "Heddle leaves the host to ovn-controller, because external_ids:ovn-remote is set again;"
          + " start ovn-controller, or remove the key";
  private static final String NO_BRIDGE =
      "it has no integration bridge, so Heddle cannot take it over; start ovn-controller there first";
  private static final String NOT_MOVING =
      "it is connected to Heddle, but OVN serves it; run heddlectl migrate host";

  private final SessionContext context;
  private final Configurator configurator;
  private final FactWriter facts;
  private final Runnable reevaluate;
  private final Executor executor;

  /** The manager by which the host has reached this member. */
  private final String reached;

  /** What the current wait is for, and its start by {@link Scheduler#nanos}. */
  private Object awaited = "";

  private long since;

  /** Whether this session has added a guard that has not lasted yet. */
  private boolean guarded;

  /** The number of such guards that ovn-controller has deleted. */
  private int deleted;

  /** Whether this session has seen the host during a migration. */
  private boolean migrating;

  /** When the cluster last confirmed that this member has the newest rows. */
  private Optional<Long> confirmed = Optional.empty();

  private boolean confirming;

  Handover(
      SessionContext context,
      OvsdbConnection connection,
      Configurator configurator,
      FactWriter facts,
      Runnable reevaluate) {
    this.context = context;
    this.reached =
        (context.settings().tls().isPresent() ? "ssl:" : "tcp:")
            + SocketAddresses.text(connection.local());
    this.configurator = configurator;
    this.facts = facts;
    this.reevaluate = reevaluate;
    this.executor = connection.executor();
  }

  /** Whether the host should be connected to the member that owns its chassis. */
  static boolean isExpected(String chassis, Snapshot snapshot) {
    return !Migrations.controller(snapshot, chassis).equals(Optional.of(HostController.OVN));
  }

  /**
   * Takes the next step for a host whose chassis this member owns.
   *
   * @return whether Heddle serves the host
   */
  boolean serves(
      JoinRequest request,
      HostState state,
      Snapshot snapshot,
      MemberTargets members,
      HostProblems problems) {
    var chassis = request.systemId().flatMap(name -> Observation.chassis(snapshot, name));
    var host = OvnHost.of(request, state);
    migrating |= Migrations.of(snapshot).isPresent();
    if (chassis.isEmpty()) {
      return host.isEmpty() || !(isReleased(host.get(), problems) || isOfOvn(host.get(), problems));
    } else if (host.isPresent()) {
      return serves(chassis.get(), host.get(), snapshot, members, problems);
    } else if (RemoteChassis.is(chassis.get())) {
      problems.add(Impact.NOTICE, List.of(NO_BRIDGE));
      return false;
    }
    return true;
  }

  private boolean serves(
      Row chassis, OvnHost host, Snapshot snapshot, MemberTargets members, HostProblems problems) {
    var controller = Migrations.controller(snapshot, chassis.name());
    if (controller.isEmpty()) {
      return !isReleased(host, problems);
    }
    switch (controller.get()) {
      case MOVING -> takeOver(chassis, host, snapshot, problems);
      case HEDDLE -> {
        boolean wanted = host.isMarked() && host.hasRemote();
        if (!wanted && host.hasRemote() && host.disconnect().isEmpty() && !isConfirmed()) {
          return false;
        } else if (!wanted || (!host.disconnect().isEmpty() && host.guard().isPresent())) {
          problems.add(Impact.DEGRADED, wanted ? List.of(REMOTE_IS_BACK) : List.of());
          watchGuard(host, problems);
          if (host.isMarked() && !wanted) {
            // On the way back, ovn-controller may start before Heddle can act.
            configure(host.shareZones(chassis, snapshot));
          }
          return true;
        }
        // ovn-controller runs, so this must not wait for a majority.
        configure(host.disconnect());
        facts.write(KeptRows.assign(chassis, HostController.RETURNING, snapshot));
      }
      case RETURNING -> {
        if (!host.hasRemote()) {
          configure(host.shareZones(chassis, snapshot));
          return true;
        }
        release(chassis, host, snapshot, problems);
      }
      case OVN -> cleanUp(host, members, snapshot, problems);
    }
    return false;
  }

  /** Whether the command for the way back has run there, although no migration is under way. */
  private static boolean isReleased(OvnHost host, HostProblems problems) {
    boolean released = host.isMarked() && host.hasRemote() && host.disconnect().isEmpty();
    problems.add(Impact.OUTAGE, released ? List.of(RELEASED) : List.of());
    return released;
  }

  /** Whether OVN serves a host without a chassis, as after a restart of its ovn-controller. */
  private boolean isOfOvn(OvnHost host, HostProblems problems) {
    boolean ofOvn = migrating && host.hasRemote() && host.disconnect().isEmpty();
    problems.add(Impact.NOTICE, ofOvn ? List.of(OF_OVN) : List.of());
    return ofOvn;
  }

  /** A running ovn-controller that was busy during the takeover deletes the guard later. */
  private void watchGuard(OvnHost host, HostProblems problems) {
    if (host.isMarked() && (host.guard().isEmpty() || deleted > 0) && !isGuarded(host)) {
      deleted = Math.max(deleted, 1);
      problems.add(Impact.OUTAGE, List.of(GUARD_LOST));
    }
  }

  /** Returns whether the guard has lasted, and otherwise adds it again from time to time. */
  private boolean isGuarded(OvnHost host) {
    if (host.guard().isPresent()) {
      boolean lasted = hasLasted(host.guard().get(), GUARDING);
      guarded = !lasted;
      deleted = lasted ? 0 : deleted;
      return lasted;
    }
    if (guarded && host.isMarked()) {
      guarded = false;
      deleted++;
    }
    if (deleted == 0 || hasLasted("deleted guard", deleted == 1 ? FIRST_RETRY : RETRY)) {
      guarded = true;
      awaited = "";
      configure(host.addGuard());
    }
    return false;
  }

  private void takeOver(Row chassis, OvnHost host, Snapshot snapshot, HostProblems problems) {
    if (isGuarded(host)) {
      if (host.hasRemote()) {
        configure(host.removeRemote());
      } else {
        facts.write(host.takeOver(chassis, snapshot));
      }
    }
    problems
        .add(Impact.DEGRADED, deleted > 1 ? List.of(STILL_RUNS) : List.of())
        .add(Impact.OUTAGE, facts.refusals())
        .add(Impact.OUTAGE, configurator.failure().stream().toList());
  }

  /** Heddle keeps the host's rows in OVN's database until ovn-controller runs. */
  private void release(Row chassis, OvnHost host, Snapshot snapshot, HostProblems problems) {
    if (!host.disconnect().isEmpty()) {
      configure(host.disconnect());
    } else if (host.guard().isPresent()) {
      configure(host.shareZones(chassis, snapshot));
      problems.add(Impact.OUTAGE, List.of(RELEASED));
    } else {
      facts.write(KeptRows.assign(chassis, HostController.OVN, snapshot));
    }
  }

  /** Heddle's flows need its ports and tags until those of OVN replace them. */
  private void cleanUp(
      OvnHost host, MemberTargets members, Snapshot snapshot, HostProblems problems) {
    guarded = false;
    deleted = 0;
    if (!host.hasTraces()) {
      problems.add(Impact.NOTICE, List.of(NOT_MOVING));
    } else if (!host.disconnect().isEmpty()) {
      if (isConfirmed()) {
        configure(host.disconnect());
      }
    } else if ((host.hasFlowsOfOvn() || hasLasted("flows of OVN", patience(host, snapshot)))
        && isConfirmed()) {
      var managers = new ArrayList<>(members.managers().values());
      managers.add(reached);
      configure(host.cleanUp(managers));
    }
  }

  /**
   * Whether this member has the newest rows. If that is unknown, the host is compared again later.
   * A member that is cut off may have missed a move of the host, and would leave it with two
   * controllers or without any.
   */
  private boolean isConfirmed() {
    if (confirmed.filter(at -> context.nanos() - at < CONFIRMED.toNanos()).isPresent()) {
      return true;
    }
    if (!confirming) {
      confirming = true;
      BackgroundTasks.whenComplete(
          context.store().fresh(),
          (snapshot, failure) -> {
            confirming = false;
            confirmed = Optional.of(context.nanos()).filter(now -> failure == null);
            context.later(failure == null ? Duration.ZERO : RETRY, reevaluate);
          },
          executor);
    }
    return false;
  }

  /** ovn-controller reports its flows only if a client has ever set nb_cfg. */
  private static Duration patience(OvnHost host, Snapshot snapshot) {
    boolean reports =
        snapshot.rows(NbGlobal.class).values().stream()
            .anyMatch(row -> row.as(NbGlobal.class).getNbCfg() > 0);
    return host.starting().plus(reports ? REPORTING : INSTALLING);
  }

  private void configure(List<HostEdit> edits) {
    if (!edits.isEmpty()) {
      configurator.expectEdits();
      configurator.apply(edits);
    }
  }

  /** Whether all calls for this long were about the same. If not, the host is compared then. */
  private boolean hasLasted(Object what, Duration time) {
    if (!what.equals(awaited)) {
      awaited = what;
      since = context.nanos();
      context.later(time, reevaluate);
    }
    return context.nanos() - since >= time.toNanos();
  }
}
