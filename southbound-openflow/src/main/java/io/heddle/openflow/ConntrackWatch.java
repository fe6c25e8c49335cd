package io.heddle.openflow;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.heddle.openflow.message.ConntrackProbe;
import io.heddle.openflow.message.ConntrackProbe.Outcome;
import io.heddle.openflow.message.MessageBuffer;
import io.heddle.openflow.message.SwitchError;
import io.heddle.runtime.Alarm;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Finds out whether a host's conntrack table, or a zone in it, is full. Open vSwitch reports
 * neither, so each round opens a connection in a few zones ({@link ConntrackProbe}) and deletes it.
 *
 * <p>A probe that the kernel refuses looks like a lost packet-in. So a zone with a failed probe
 * gets a burst of probes, each with a copy. It is full if all copies return and no probe is stored.
 */
final class ConntrackWatch {
  /** A zone without connections and limits, which stands for the whole table. */
  static final int TABLE = 40_959;

  /** The zones that one round probes in turn. */
  static final int ZONES_AT_ONCE = 4;

  /** Limit on the zones that get bursts, so that their packet-ins fit the switch's queue of 100. */
  private static final int MOST_SUSPECTS = 4;

  private static final int BURST = 8;

  /** Rounds with room after which a zone is no longer full. In a flood, room comes and goes. */
  private static final int CALM_ROUNDS = 3;

  private final Consumer<byte[]> out;
  private final IntSupplier xids;
  private final Duration interval;
  private final Queue<Integer> waiting = new ArrayDeque<>();

  /** The answers of this round, by probed zone. */
  private final Map<Integer, Multiset<Outcome>> answers = new HashMap<>();

  /** The zones that need a burst, in the order in which they get one. */
  private final Set<Integer> suspects = new LinkedHashSet<>();

  /** By full zone, the rounds in which it has had room since. */
  private final Map<Integer, Integer> full = new TreeMap<>();

  private long askedAt;
  private int number;

  /** Transaction IDs of all probes and of all deletions; 0 before the first round. */
  private int probeXid;

  private int deletionXid;
  private boolean possible = true;

  /** Without deletions, probes would use up the limits of ports. */
  private boolean deletes = true;

  ConntrackWatch(Consumer<byte[]> out, IntSupplier xids, Duration interval, long now) {
    this.out = out;
    this.xids = xids;
    this.interval = interval;
    this.askedAt = now;
  }

  /** The zones that have no room, or only {@link #TABLE}. */
  Set<Integer> full() {
    return full.containsKey(TABLE) ? Set.of(TABLE) : new TreeSet<>(full.keySet());
  }

  /**
   * Begins the next round if it is due.
   *
   * @param used returns the zones of the switch's flows
   */
  void check(Supplier<Set<Integer>> used, Alarm alarm, long now) {
    if (!possible || !alarm.isDue(askedAt + interval.toNanos())) {
      return;
    }
    // All switches share a few times, so that a quiet member seldom wakes up.
    askedAt = now - Math.floorMod(now, Math.max(1, interval.toNanos() / 4));
    alarm.at(askedAt + interval.toNanos());
    judge();
    if (waiting.isEmpty() || !suspects.isEmpty()) {
      var zones = used.get();
      suspects.removeIf(zone -> zone != TABLE && !zones.contains(zone));
      full.keySet().removeIf(zone -> zone != TABLE && !zones.contains(zone));
      if (waiting.isEmpty()) {
        waiting.addAll(new TreeSet<>(zones));
      }
    }
    if (!waiting.isEmpty() || !suspects.isEmpty()) {
      ask();
    }
  }

  private void judge() {
    // The probe of the table comes last. If it fails, the other results say nothing about zones.
    boolean room = answers.containsKey(TABLE) && answers.get(TABLE).contains(Outcome.STORED);
    new TreeMap<>(answers)
        .forEach(
            (zone, outcomes) -> {
              if (zone == TABLE || room) {
                judge(zone, outcomes);
              }
            });
    answers.clear();
  }

  private void judge(int zone, Multiset<Outcome> outcomes) {
    boolean stored = outcomes.contains(Outcome.STORED);
    if (stored) {
      full.computeIfPresent(zone, (key, calm) -> calm + 1 < CALM_ROUNDS ? calm + 1 : null);
    } else if (outcomes.count(Outcome.SENT) == BURST) {
      full.put(zone, 0);
    }
    suspects.remove(zone);
    if (!stored || full.containsKey(zone)) {
      suspects.add(zone);
    }
  }

  private void ask() {
    if (probeXid == 0) {
      probeXid = xids.getAsInt();
      deletionXid = xids.getAsInt();
    }
    var zones = new LinkedHashSet<Integer>();
    if (deletes && !full.containsKey(TABLE)) {
      suspects.stream().filter(zone -> zone != TABLE).limit(MOST_SUSPECTS).forEach(zones::add);
      for (int i = 0; i < ZONES_AT_ONCE && !waiting.isEmpty(); i++) {
        int zone = waiting.remove();
        if (zone != TABLE && !suspects.contains(zone)) {
          zones.add(zone);
        }
      }
    } else {
      waiting.clear();
    }
    zones.add(TABLE);
    number = number % 0xffff + 1;
    var requests = new MessageBuffer(256 * zones.size());
    for (int zone : zones) {
      answers.put(zone, EnumMultiset.create(Outcome.class));
      var probe = new ConntrackProbe(zone, number);
      boolean burst = suspects.contains(zone);
      for (int i = 0; i < (burst ? BURST : 1); i++) {
        requests.raw(probe.request(probeXid, burst));
      }
      if (deletes) {
        requests.raw(probe.deletion(deletionXid));
      }
    }
    out.accept(requests.toArray());
  }

  void received(ConntrackProbe.Answer answer) {
    int zone = answer.probe().zone();
    if (answer.probe().number() == number && answers.containsKey(zone)) {
      answers.get(zone).add(answer.outcome());
      if (zone == TABLE && answer.outcome() == Outcome.REFUSED) {
        full.put(TABLE, 0);
      }
    }
  }

  /** Stops the kind of request that the switch has refused; returns whether it is one of ours. */
  boolean handles(SwitchError error) {
    if (probeXid == 0 || (error.xid() != probeXid && error.xid() != deletionXid)) {
      return false;
    }
    possible &= error.xid() != probeXid;
    deletes = false;
    suspects.clear();
    full.clear();
    return true;
  }
}
