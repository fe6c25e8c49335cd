package io.heddle.openflow;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.punt.FairQueue;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.wire.OpenflowChannel;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The packet-ins and packet-outs of one switch. They bypass the connection's executor, so a flood
 * of packet-ins does not delay flows and keepalives. A limited number of packets waits and the rest
 * is dropped. Switches take turns, and so do the datapaths of one switch.
 */
final class SwitchPackets implements Injector {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchPackets.class);

  /** Limit on waiting packet-ins. */
  static final int MOST_WAITING = 256;

  /** Limit on packet-outs that the kernel has not taken yet. */
  static final int MOST_UNSENT = 256;

  private final OpenflowChannel channel;
  private final UUID chassis;
  private final PacketInReceiver packetInReceiver;
  private final Executor pool;
  private final Consumer<PuntedPacket> handled;

  /** Packet-ins by datapath; guarded by itself. */
  private final FairQueue<Bits, PuntedPacket> waiting = new FairQueue<>(MOST_WAITING);

  private final AtomicBoolean busy = new AtomicBoolean();
  private final AtomicInteger unsent = new AtomicInteger();
  private final Map<Punt, LongAdder> taken = new EnumMap<>(Punt.class);
  private final Map<Punt, LongAdder> refused = new EnumMap<>(Punt.class);
  private final LongAdder strange = new LongAdder();
  private final LongAdder lost = new LongAdder();
  private final PortPackets ports = new PortPackets();

  /** Whether the handler of the present packet reports its end by itself. */
  private final AtomicBoolean postponed = new AtomicBoolean();

  /**
   * @param handled receives each packet that was handled or dropped
   */
  SwitchPackets(
      OpenflowChannel channel,
      UUID chassis,
      PacketInReceiver packetInReceiver,
      Executor pool,
      Consumer<PuntedPacket> handled) {
    this.handled = handled;
    this.channel = channel;
    this.chassis = chassis;
    this.packetInReceiver = packetInReceiver;
    this.pool = pool;
    for (var reason : Punt.values()) {
      taken.put(reason, new LongAdder());
      refused.put(reason, new LongAdder());
    }
  }

  /** Counts a packet-in that no flow of Heddle has sent. */
  void unreadable() {
    strange.increment();
  }

  void add(PuntedPacket packet) {
    taken.get(packet.why().reason()).increment();
    ports.taken(packet);
    Optional<PuntedPacket> left;
    synchronized (waiting) {
      left = waiting.add(packet.register(Field.DATAPATH), packet);
    }
    left.ifPresent(this::drop);
    proceed();
  }

  private void drop(PuntedPacket packet) {
    taken.get(packet.why().reason()).decrement();
    refused.get(packet.why().reason()).increment();
    ports.dropped(packet);
    handled.accept(packet);
  }

  private boolean idle() {
    synchronized (waiting) {
      return waiting.isEmpty();
    }
  }

  private Optional<PuntedPacket> poll() {
    synchronized (waiting) {
      return waiting.next();
    }
  }

  /** Schedules one packet. The next one is queued behind those of other switches. */
  private void proceed() {
    if (!idle() && busy.compareAndSet(false, true)) {
      pool.execute(this::next);
    }
  }

  private void next() {
    var packet = poll();
    try {
      packet.ifPresent(p -> packetInReceiver.punted(chassis, p, this));
    } catch (RuntimeException fault) {
      LOG.error("could not handle a packet-in from chassis {}", chassis, fault);
    } finally {
      if (!postponed.getAndSet(false)) {
        packet.ifPresent(handled);
      }
      busy.set(false);
      proceed();
    }
  }

  @Override
  public void inject(Injection injection) {
    if (unsent.incrementAndGet() > MOST_UNSENT) {
      unsent.decrementAndGet();
      lost.increment();
    } else {
      channel.sendNow(Requests.packetOut(injection), unsent::decrementAndGet);
    }
  }

  @Override
  public Runnable postpone(PuntedPacket packet) {
    postponed.set(true);
    return () -> handled.accept(packet);
  }

  /** Discards waiting packets when the line ends. */
  void end() {
    synchronized (waiting) {
      waiting.clear();
    }
    packetInReceiver.disconnected(chassis, this);
  }

  PuntCounts counts() {
    return new PuntCounts(
        counted(taken), counted(refused), Map.of(), 0, strange.sum(), lost.sum(), ports);
  }

  private static Map<Punt, Long> counted(Map<Punt, LongAdder> adders) {
    var counts = new EnumMap<Punt, Long>(Punt.class);
    adders.forEach(
        (reason, count) -> {
          if (count.sum() > 0) {
            counts.put(reason, count.sum());
          }
        });
    return counts;
  }
}
