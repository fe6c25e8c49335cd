package io.heddle.feature.dns;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.ConnectedSwitches;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.model.store.Chore;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.Dns;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends heartbeats of the controller to all switches while any Dns row exists. From each heartbeat
 * a switch learns a flow that expires by itself, so it notices when the controller is gone.
 */
final class ControllerHeartbeat implements PacketInHandler {

  /**
   * The value in {@link Field#PUNT} of heartbeats after which switches look up all queries again.
   */
  static final int FIRST = 1;

  /**
   * Number of heartbeats with the value {@link #FIRST}. The switch may not have the flows for the
   * first heartbeat yet.
   */
  private static final int REPEATED = 6;

  /** The frame of all heartbeats, whose content does not matter. */
  private static final Packet FRAME = Packet.of(new byte[Packet.SHORTEST]);

  static final Injection EARLY =
      new Injection(FRAME, Map.of(Field.HEARTBEAT, Bits.of(FIRST)), Stage.PRESENCE);

  private static final Injection LATER = new Injection(FRAME, Map.of(), Stage.PRESENCE);

  private final Store store;
  private final ConnectedSwitches switches;
  private final AtomicInteger early = new AtomicInteger(REPEATED);

  private final Loop loop;
  private final Chore beats;
  private final Scheduler scheduler;

  ControllerHeartbeat(PacketInServices services) {
    this.loop = services.loop("presence");
    this.scheduler = services.scheduler();
    this.store = services.store();
    this.switches = services.switches();
    this.beats =
        new Chore(store, scheduler, loop, Timings.HEARTBEAT, Chore.whileAny(Dns.class), this::send);
  }

  /** {@link #EARLY} takes effect after a second without another one, so two of three have none. */
  static boolean mayRepeatFirst(Scheduler scheduler) {
    return Duration.ofNanos(scheduler.nanos()).toSeconds() % 3 == 0;
  }

  private boolean needed() {
    return !store.snapshot().rows(Dns.class).isEmpty();
  }

  @Override
  public boolean sendsHeartbeats() {
    return needed();
  }

  private void send() {
    if (!needed()) {
      early.set(REPEATED);
    } else if (mayRepeatFirst(scheduler) && early.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      switches.inject(EARLY);
    } else {
      switches.inject(LATER);
    }
  }

  @Override
  public void connected(UUID chassis, Injector back) {
    early.set(REPEATED);
    if (needed()) {
      back.inject(EARLY);
    }
  }

  /** The new flows may be the first that learn from heartbeats, or the first that need them. */
  @Override
  public List<Injection> afterFlows() {
    return needed() ? List.of(early.get() > 0 ? EARLY : LATER) : List.of();
  }

  @Override
  public void close() {
    beats.close();
    loop.close();
  }
}
