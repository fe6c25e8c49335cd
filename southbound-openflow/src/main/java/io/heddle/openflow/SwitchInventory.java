package io.heddle.openflow;

import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.update.FlowDump;
import io.heddle.openflow.update.FlowSummary;
import io.heddle.openflow.update.Groups;
import io.heddle.openflow.update.Meters;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What a switch reports, read in this order: a summary of its flows; its meters; its flows, unless
 * the summary proves which they are.
 */
final class SwitchInventory {
  private final Meters meters = new Meters();
  private final Groups groups = new Groups();
  private FlowDump flows = new FlowDump();
  private Optional<FlowSummary> summary = Optional.empty();
  private long comparedNanos;
  private Optional<Instant> lastCompared = Optional.empty();

  Meters meters() {
    return meters;
  }

  /** The groups that this connection has installed. */
  Groups groups() {
    return groups;
  }

  FlowDump flows() {
    return flows;
  }

  /** Clears everything before the switch is read again. */
  void forget() {
    meters.forget();
    groups.forget();
    flows = new FlowDump();
    summary = Optional.empty();
  }

  /** Prepares for the replies with a summary. */
  void expectSummary() {
    summary = Optional.of(new FlowSummary());
  }

  /** Whether there is a summary that may prove which flows the switch has. */
  boolean hasSummary() {
    return summary.filter(FlowSummary::hasChecksum).isPresent();
  }

  /** Returns the summary, which is valid only once. */
  FlowSummary takeSummary() {
    var taken = summary.orElseThrow();
    summary = Optional.empty();
    return taken;
  }

  /** Records the time of the comparison and frees the flows, of which there may be millions. */
  void compared(Scheduler scheduler) {
    flows = new FlowDump();
    comparedNanos = scheduler.nanos();
    lastCompared = Optional.of(scheduler.clock().instant());
  }

  Optional<Instant> lastCompared() {
    return lastCompared;
  }

  /**
   * Whether it is time to compare the switch again.
   *
   * @param every interval; zero for never
   */
  boolean isDue(Duration every, Alarm alarm) {
    return !every.isZero() && alarm.isDue(comparedNanos + every.toNanos());
  }

  /**
   * Takes the body of one multipart reply (OpenFlow 1.3 section 7.3.5).
   *
   * @param stage what was asked for
   * @return whether this was the last reply of the stage
   * @throws IllegalArgumentException if the reply is of another type
   */
  boolean take(ByteBuffer reply, SessionStage stage) {
    int type = reply.getShort();
    int flags = reply.getShort();
    reply.getInt();
    boolean last = (flags & Protocol.REPLY_MORE) == 0;
    if (stage == SessionStage.SUMMARY) {
      summary.orElseThrow().read(type, reply.slice());
      return last && type == Protocol.MULTIPART_AGGREGATE;
    }
    boolean ofFlows = stage == SessionStage.FLOWS;
    if (!ofFlows && type == Protocol.MULTIPART_METER_FEATURES) {
      meters.limit(reply.getInt());
      return false;
    }
    if (type != (ofFlows ? Protocol.MULTIPART_FLOW : Protocol.MULTIPART_METER_CONFIG)) {
      throw new IllegalArgumentException("a reply of type " + type + " to a request for " + stage);
    }
    if (ofFlows) {
      flows.read(reply.slice());
    } else {
      meters.read(reply.slice());
    }
    return last;
  }
}
