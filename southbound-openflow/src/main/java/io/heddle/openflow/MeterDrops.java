package io.heddle.openflow;

import io.heddle.framework.flow.Meter;
import io.heddle.openflow.message.MeterCount;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.update.Meters;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Counts the packet-ins that a switch has dropped by itself, because a port or network sent too
 * many: the statistics of its meters (OpenFlow 1.3 section 7.3.5.12). They also show its searches
 * for connections.
 */
final class MeterDrops {
  /** Value of a counter that the switch does not have. */
  private static final long UNKNOWN = -1;

  /** Intervals after which the meters are read without any sign of drops. */
  private static final int QUIET_INTERVALS = 40;

  private final Outbox outbox;
  private final Duration interval;
  private final LongConsumer unsampled;

  /** Transaction ID of the request without a complete reply; 0 if there is none. */
  private int awaited;

  /** When the last request was sent, as {@link Scheduler#nanos}. */
  private long askedAt;

  private boolean possible = true;

  /** The counts other than 0 by the IDs of their meters, in this reading and the one before. */
  private Map<Integer, Long> reading = new HashMap<>();

  private Map<Integer, Long> last = Map.of();

  /** Whether there was a complete reading. The first has what was dropped before this session. */
  private boolean begun;

  /** The kinds whose counts have grown at the last reading. */
  private final Set<Meter> dropping = EnumSet.noneOf(Meter.class);

  /** The packets that the meters of searches had got at their last reading, by their IDs. */
  private final Map<Integer, Long> searched = new HashMap<>();

  private long searches;

  private final Map<Meter, Long> total = new EnumMap<>(Meter.class);

  /**
   * @param interval shortest time between two readings
   * @param unsampled receives the number of further packets that meters kept from being sampled
   */
  MeterDrops(Outbox outbox, Duration interval, LongConsumer unsampled, long now) {
    this.unsampled = unsampled;
    this.outbox = outbox;
    this.interval = interval;
    this.askedAt = now - interval.toNanos();
  }

  /**
   * Whether it is time to {@link #ask}. A meter drops packets only soon after it has passed some,
   * so a switch without packet-ins or samples has nothing to report.
   */
  boolean isDue(Meters meters, OptionalLong lastPacket, Alarm alarm) {
    long nanos = interval.toNanos();
    boolean used = lastPacket.isPresent() && askedAt - lastPacket.getAsLong() < nanos;
    long pause =
        !begun || used || !dropping.isEmpty() || meters.limitSamples()
            ? nanos
            : QUIET_INTERVALS * nanos;
    return possible && meters.possible() && alarm.isDue(askedAt + pause);
  }

  void ask(int xid, long now) {
    awaited = xid;
    askedAt = now;
    reading = new HashMap<>();
    outbox.send(Requests.meterStatistics(xid));
  }

  /** Takes a multipart reply; returns false if it belongs to another request. */
  boolean received(OpenflowMessage message, Meters meters) {
    if (awaited == 0 || message.xid() != awaited) {
      return false;
    }
    var reply = message.body();
    int type = reply.getShort();
    int flags = reply.getShort();
    reply.getInt();
    if (type != Protocol.MULTIPART_METER) {
      throw new IllegalArgumentException("a reply of type " + type + " to a request for meters");
    }
    read(reply.slice());
    if ((flags & Protocol.REPLY_MORE) == 0) {
      awaited = 0;
      complete(meters);
    }
    return true;
  }

  private void read(ByteBuffer statistics) {
    for (var meter : MeterCount.all(statistics)) {
      if (meter.dropped() != 0) {
        reading.merge(meter.id(), meter.dropped(), Long::sum);
      }
      countSearches(meter.id(), meter.packets());
    }
  }

  private void countSearches(int id, long packets) {
    if (packets != UNKNOWN && Meter.of(id).equals(Optional.of(Meter.SEARCHES))) {
      long before = searched.getOrDefault(id, 0L);
      searches += begun ? Math.max(0, packets - before) : 0;
      searched.put(id, packets);
    }
  }

  /** The searches for connections since the first reading. */
  long searches() {
    return searches;
  }

  /** Meters come and go with their flows, so only increases count. */
  private void complete(Meters meters) {
    dropping.clear();
    if (begun) {
      reading.forEach(
          (id, count) -> {
            long more = Math.max(0, count - last.getOrDefault(id, 0L));
            meters.kind(id).ifPresent(kind -> total.merge(kind, more, Long::sum));
            meters.kind(id).filter(kind -> more > 0).ifPresent(dropping::add);
            unsampled.accept(Meter.limitsSamples(id) ? more : 0);
          });
    }
    begun = true;
    last = reading;
  }

  /** Ends the reading to which the switch answered with an error; returns whether there is one. */
  boolean handles(SwitchError error) {
    boolean own = awaited != 0 && error.xid() == awaited;
    possible &= !own;
    return own;
  }

  /** The dropped packet-ins since the first reading, by kind. */
  Map<Meter, Long> counts() {
    return Map.copyOf(total);
  }

  boolean isDropping(Meter kind) {
    return dropping.contains(kind);
  }
}
