package io.heddle.openflow;

import io.heddle.framework.plan.Plans;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.openflow.update.LastSession;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.JoinQueue;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The objects that the sessions with all switches share. Thread-safe. */
final class SessionResources {
  /** The alarms of all connections share ticks of this length. */
  static final Duration TICK = Duration.ofMillis(250);

  private final Plans plans;
  private final PacketDuty.Shared packets;
  private final TrafficTotals traffic;
  private final OpenflowSettings settings;
  private final Scheduler scheduler;
  private final JoinQueue joins = new JoinQueue();
  private final LongAdder unsampled = new LongAdder();
  private final Map<UUID, LastSession> lastSessions = new ConcurrentHashMap<>();

  SessionResources(
      Plans plans,
      PacketDuty.Shared packets,
      TrafficTotals traffic,
      OpenflowSettings settings,
      Scheduler scheduler) {
    this.traffic = traffic;
    this.plans = plans;
    this.packets = packets;
    this.settings = settings;
    this.scheduler = scheduler;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Alarm alarm(Runnable task) {
    return Alarm.aligned(packets.clock(), scheduler::nanos, TICK, task);
  }

  Plans plans() {
    return plans;
  }

  PacketDuty.Shared packets() {
    return packets;
  }

  TrafficTotals traffic() {
    return traffic;
  }

  /** The switches that wait until their flows may be read. */
  JoinQueue joins() {
    return joins;
  }

  /** See {@link PacketInReceiver#afterFlows}. */
  List<Injection> afterFlows() {
    return packets.receiver().afterFlows();
  }

  OpenflowSettings settings() {
    return settings;
  }

  /** Packets that the meters of all switches kept from being sampled. */
  LongAdder unsampled() {
    return unsampled;
  }

  /** Returns it only once, because the switch may miss changes that are sent afterwards. */
  LastSession takeLastSession(UUID chassis) {
    return Objects.requireNonNullElse(lastSessions.remove(chassis), LastSession.NONE);
  }

  void remember(UUID chassis, LastSession last) {
    lastSessions.put(chassis, last);
  }

  /** Drops the last session of a deleted chassis. */
  void forget(UUID chassis) {
    lastSessions.remove(chassis);
  }
}
