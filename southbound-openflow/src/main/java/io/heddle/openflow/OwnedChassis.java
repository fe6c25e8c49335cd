package io.heddle.openflow;

import com.google.common.collect.Sets;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.ConnectedHosts;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The chassis that this member owns, and how they count in {@link Progress}. A chassis whose switch
 * is not connected counts as missing for as long as a running switch may take to reconnect. Without
 * that, a member that has just started, or has taken over chassis of a failed member, would report
 * that all is installed before it sees the other hosts. After that time the chassis no longer
 * delays progress, and a problem is reported.
 *
 * <p>Not thread-safe. Times are those of {@link Scheduler#nanos}.
 */
final class OwnedChassis {
  private static final String ABSENT = "openflow/absent";

  /** Absence limits after its start until a member expects to have seen all running switches. */
  private static final int STARTING = 2;

  private final Progress progress;
  private final Problems problems;
  private final Duration absenceLimit;
  private final Duration firstContact;
  private final Set<UUID> driven = new HashSet<>();

  /** Chassis without a controlled switch, and since when. */
  private final Map<UUID, Long> away = new HashMap<>();

  /**
   * When the chassis' switch was last connected with this member, under any owner. Old entries are
   * removed.
   */
  private final Map<UUID, Long> seen = new HashMap<>();

  /** Since when this member observes connections. */
  private Optional<Long> begun = Optional.empty();

  /** Chassis in {@link #away} that progress no longer waits for. */
  private final Set<UUID> gone = new HashSet<>();

  /** The problems of such chassis. */
  private final Map<UUID, Problem> reported = new LinkedHashMap<>();

  /**
   * @param absenceLimit how long to wait for a missing switch
   * @param encrypted whether switches use TLS. They then pause for most of that limit between two
   *     attempts, and the handshakes of a member that has just started are slow
   */
  OwnedChassis(Progress progress, Problems problems, Duration absenceLimit, boolean encrypted) {
    this.firstContact = encrypted ? absenceLimit : Duration.ZERO;
    this.progress = progress;
    this.problems = problems;
    this.absenceLimit = absenceLimit;
  }

  /**
   * Applies a new distribution of chassis among members.
   *
   * @param connected chassis whose switch is connected with this member
   */
  void divided(Snapshot network, Ownership ownership, Set<UUID> connected, long now) {
    begun = begun.or(() -> Optional.of(now));
    if (!ownership.agreed()) {
      end();
      return;
    }
    var mine =
        network.rows(Chassis.class).values().stream()
            .filter(row -> isOwn(row, ownership))
            .map(Row::uuid)
            .collect(Collectors.toSet());
    driven.retainAll(mine);
    away.keySet().retainAll(mine);
    for (var chassis : mine) {
      if (connected.contains(chassis)) {
        away.remove(chassis);
        driven.add(chassis);
      } else {
        away.computeIfAbsent(chassis, c -> lastSeen(c, now));
      }
    }
    gone.retainAll(away.keySet());
    away.forEach(
        (chassis, since) -> {
          if (isGone(since, now)) {
            gone.add(chassis);
          }
        });
    var missed = new HashSet<>(away.keySet());
    missed.removeAll(gone);
    progress.divided(ownership.epoch(), ownership.others(), driven, missed);
  }

  /**
   * A running switch is connected with all members, so a switch that was not seen here lately has
   * been away since then. But it may need several attempts to reach a member that has just started.
   */
  private long lastSeen(UUID chassis, long now) {
    long start = begun.orElse(now);
    return seen.getOrDefault(
        chassis,
        Math.clamp(now, start + firstContact.toNanos(), start + STARTING * absenceLimit.toNanos()));
  }

  private boolean isGone(long since, long now) {
    return now - since >= absenceLimit.toNanos();
  }

  /** A chassis without a datapath ID has no bridge yet that could connect. */
  private static boolean isOwn(Row row, Ownership ownership) {
    return !row.as(Chassis.class).getDatapathId().isEmpty()
        && !RemoteChassis.is(row)
        && ownership.owns(row.name());
  }

  /** Handles an added, changed or deleted chassis row. */
  void changed(Snapshot network, Ownership ownership, UUID chassis, long now) {
    if (network.row(Chassis.class, chassis).filter(row -> isOwn(row, ownership)).isEmpty()) {
      forget(chassis);
    } else if (!driven.contains(chassis) && away.putIfAbsent(chassis, now) == null) {
      progress.missed(chassis);
    }
  }

  private void forget(UUID chassis) {
    boolean known = driven.remove(chassis);
    known |= away.remove(chassis) != null;
    gone.remove(chassis);
    if (known) {
      progress.gone(chassis);
    }
  }

  /**
   * Records that the chassis' switch is connected and, as far as known, has this member as master.
   */
  void drives(UUID chassis) {
    if (away.remove(chassis) != null) {
      gone.remove(chassis);
      driven.add(chassis);
      progress.connected(chassis);
    }
  }

  /** Ends the problem of a switch at once, before a revision can count as installed there. */
  void connected(UUID chassis) {
    if (reported.remove(chassis) != null) {
      publish();
    }
  }

  /** Records that the switch is disconnected or has another master. */
  void loses(UUID chassis, long now) {
    if (driven.remove(chassis)) {
      away.put(chassis, now);
      progress.missed(chassis);
    }
  }

  /**
   * Records that the switch confirmed the revision; ignored if another member owns the chassis by
   * now.
   */
  void installed(UUID chassis, long revision) {
    if (driven.contains(chassis)) {
      progress.installed(chassis, revision);
    }
  }

  /** Records the end of a switch's connection, whichever member owns it. */
  void disconnected(UUID chassis, long now) {
    seen.put(chassis, now);
  }

  /** When progress stops to wait for the missing chassis. */
  LongStream deadlines() {
    return Sets.difference(away.keySet(), gone).stream()
        .mapToLong(chassis -> away.get(chassis) + absenceLimit.toNanos());
  }

  /** Updates missing chassis and their problems. */
  void tick(Snapshot network, Ownership ownership, Set<UUID> connected, long now) {
    begun = begun.or(() -> Optional.of(now));
    seen.values().removeIf(at -> isGone(at, now));

    away.forEach(
        (chassis, since) -> {
          if (isGone(since, now) && gone.add(chassis)) {
            progress.gone(chassis);
          }
        });
    var where =
        ownership.others().isEmpty()
            ? "Heddle"
            : "member " + ownership.self() + ", which owns the chassis";
    reported.clear();
    gone.stream()
        .filter(chassis -> !connected.contains(chassis))
        // A host that is away altogether has one problem, that of its database.
        .filter(chassis -> !progress.hosts().lacks(ConnectedHosts.Protocol.OVSDB, chassis))
        .flatMap(chassis -> network.row(Chassis.class, chassis).stream())
        .forEach(row -> reported.put(row.uuid(), problem(row, where)));
    publish();
  }

  private void publish() {
    problems.replace(ABSENT, List.copyOf(reported.values()));
  }

  private static Problem problem(Row row, String where) {
    return new Problem(
        Impact.OUTAGE,
        "Chassis",
        row.name(),
        "its bridge is not connected over OpenFlow to "
            + where
            + "; check ovs-vswitchd there, and the network between");
  }

  /** Clears everything known about switches. */
  void end() {
    driven.clear();
    away.clear();
    gone.clear();
    progress.undivided();
    reported.clear();
    publish();
  }
}
