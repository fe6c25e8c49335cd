package io.heddle.feature.announcement;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Decides when announcements are due. Times are nanoseconds of one clock. For one thread at a time.
 */
final class AnnouncementSchedule {
  /** Number of announcements of an address that is new or has moved. */
  static final int TIMES = 7;

  /**
   * Pause after the first of these; each further pause is twice as long. The first announcement can
   * come before the flows of its chassis, or before those of the former chassis are gone.
   */
  static final Duration FIRST_PAUSE = Duration.ofMillis(200);

  /**
   * Time between the announcements of a router's port in a physical network into which other
   * chassis route as well, with other MAC addresses. Physical switches usually forget addresses
   * after five minutes, and would then flood what they have for the router.
   */
  static final Duration PERIOD = Duration.ofMinutes(2);

  /** Distance between the announcements of addresses that are where they were. */
  static final Duration DISTANCE = Duration.ofMillis(10);

  /**
   * One planned announcement.
   *
   * @param left the number of announcements with this one; 0 for those that keep up an address
   * @param pause until the next one, in nanoseconds
   */
  private record Turn(Announcement what, long at, int left, long pause) {}

  private final Map<Announcement, Turn> turns = new HashMap<>();
  private final PriorityQueue<Turn> order = new PriorityQueue<>((a, b) -> Long.signum(a.at - b.at));

  /** Plans several announcements of an address that is new or has moved, the first one now. */
  void begin(Announcement what, long now) {
    plan(new Turn(what, now, TIMES, FIRST_PAUSE.toNanos()));
  }

  /**
   * Plans one announcement of each address, one after the other. Those that have announcements
   * planned soon anyway get no more.
   */
  void repeat(Collection<Announcement> all, long now) {
    long at = now;
    for (var what : all) {
      var planned = turns.get(what);
      if (planned == null || planned.left == 0) {
        plan(new Turn(what, at, 1, 0));
        at += DISTANCE.toNanos();
      }
    }
  }

  private void plan(Turn turn) {
    turns.put(turn.what, turn);
    order.add(turn);
  }

  void cancel(Announcement what) {
    turns.remove(what);
  }

  /** Nothing is due before this time. */
  Optional<Long> next() {
    return Optional.ofNullable(order.peek()).map(Turn::at);
  }

  /** Returns what is due, and plans what follows. */
  List<Announcement> due(long now, int most) {
    var due = new ArrayList<Announcement>();
    while (!order.isEmpty() && order.peek().at - now <= 0 && due.size() < most) {
      var turn = order.remove();
      if (turns.remove(turn.what, turn)) {
        due.add(turn.what);
        var period = turn.what.period().map(Duration::toNanos);
        if (turn.left > 1) {
          long pause = Math.min(turn.pause, period.orElse(turn.pause));
          plan(new Turn(turn.what, now + pause, turn.left - 1, 2 * pause));
        } else if (period.isPresent()) {
          plan(new Turn(turn.what, now + period.get(), 0, 0));
        }
      }
    }
    return due;
  }
}
