package io.heddle.framework.punt;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Punt;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts all packet-in handlers, gives each packet to the handler of its reason, and reports
 * connected and disconnected switches to every handler. It queues no packets: handlers run on the
 * caller's thread, in the order of the calls.
 */
public final class PacketInDispatcher implements PacketInReceiver, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PacketInDispatcher.class);

  private final ConnectedSwitches switches = new ConnectedSwitches();

  /** The switches that this member owns, and those for which it is a deputy. */
  private final ConnectedSwitches served = new ConnectedSwitches();

  private final Set<Injector> deputized = ConcurrentHashMap.newKeySet();
  private final Set<PacketInHandler> deputies = Sets.newIdentityHashSet();
  private final TunnelTrials trials;
  private final Map<Punt, PacketInHandler> byReason = new EnumMap<>(Punt.class);

  /** In reverse order of their start. */
  private final Deque<PacketInHandler> handlers = new ArrayDeque<>();

  /** Starts handlers that know of no installed revision, and take all chassis for peers. */
  public PacketInDispatcher(
      List<PacketIns> registered,
      Store store,
      Problems problems,
      LossyTunnels tunnels,
      MemberMessenger memberMessenger,
      Function<Snapshot, Ownership> ownership,
      Scheduler scheduler) {
    this(
        registered,
        store,
        problems,
        tunnels,
        memberMessenger,
        ownership,
        new Progress(),
        (one, other) -> true,
        scheduler);
  }

  /** Starts the handlers. */
  public PacketInDispatcher(
      List<PacketIns> registered,
      Store store,
      Problems problems,
      LossyTunnels tunnels,
      MemberMessenger memberMessenger,
      Function<Snapshot, Ownership> ownership,
      Progress progress,
      BiPredicate<UUID, UUID> peers,
      Scheduler scheduler) {
    trials = new TunnelTrials(store);
    try {
      for (var packets : registered) {
        var reached = packets.deputy() ? served : switches;
        start(
            packets,
            new PacketInServices(
                store,
                problems,
                tunnels,
                memberMessenger,
                ownership,
                reached,
                trials,
                progress,
                peers,
                scheduler));
      }
    } catch (RuntimeException fault) {
      close();
      throw fault;
    }
  }

  /**
   * Starts only the handlers whose replies follow from the packet and the rows. They write nothing,
   * and they have sent all replies to a packet when {@link #punted} returns.
   */
  public static PacketInDispatcher replying(
      List<PacketIns> registered, Store store, Scheduler scheduler) {
    return new PacketInDispatcher(
        registered.stream().filter(PacketIns::replies).toList(),
        store,
        new Problems(),
        new LossyTunnels(),
        MemberMessenger.NONE,
        snapshot -> Ownership.sole("", 1),
        scheduler);
  }

  public TunnelTrials trials() {
    return trials;
  }

  private void start(PacketIns packets, PacketInServices services) {
    var handler = packets.start().apply(services);
    handlers.push(handler);
    if (packets.deputy()) {
      deputies.add(handler);
    }
    for (var reason : packets.reasons()) {
      if (byReason.putIfAbsent(reason, handler) != null) {
        throw new IllegalArgumentException("two handlers are registered for " + reason);
      }
    }
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    var handler = byReason.get(packet.why().reason());
    if (handler != null) {
      handler.punted(chassis, packet, back);
    }
  }

  @Override
  public boolean deputizes(Punt reason) {
    return deputies.contains(byReason.get(reason));
  }

  @Override
  public boolean sendsHeartbeats() {
    return deputies.stream().anyMatch(PacketInHandler::sendsHeartbeats);
  }

  @Override
  public void deputized(UUID chassis, Injector back) {
    served.add(chassis, back);
    deputized.add(back);
    RareBranch.DEPUTY_SERVES.reach();
    each(
        deputies,
        "failed to serve a switch as a deputy",
        handler -> handler.connected(chassis, back));
  }

  @Override
  public void connected(UUID chassis, Injector back) {
    switches.add(chassis, back);
    served.add(chassis, back);
    each(
        handlers,
        "failed to handle the connection of a switch",
        handler -> handler.connected(chassis, back));
  }

  @Override
  public void disconnected(UUID chassis, Injector back) {
    served.remove(chassis, back);
    switches.remove(chassis, back);
    boolean owned = !deputized.remove(back);
    if (owned) {
      trials.disconnected(chassis);
    }
    each(
        owned ? handlers : deputies,
        "failed to handle the disconnection of a switch",
        handler -> handler.disconnected(chassis, back));
  }

  @Override
  public List<Injection> afterFlows() {
    var packets = new ArrayList<Injection>();
    each(
        handlers, "failed to provide its packets", handler -> packets.addAll(handler.afterFlows()));
    return packets;
  }

  /** Stops the handlers. */
  @Override
  public void close() {
    each(handlers, "failed to stop", PacketInHandler::close);
  }

  /** Calls every handler, even if another one fails. */
  private static void each(
      Iterable<PacketInHandler> handlers, String failure, Consumer<PacketInHandler> action) {
    for (var handler : handlers) {
      try {
        action.accept(handler);
      } catch (RuntimeException fault) {
        LOG.error("{} {}", handler.getClass().getSimpleName(), failure, fault);
      }
    }
  }
}
