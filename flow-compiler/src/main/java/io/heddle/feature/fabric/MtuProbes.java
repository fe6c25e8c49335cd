package io.heddle.feature.fabric;

import io.heddle.framework.punt.PacketInServices;
import io.heddle.model.host.Mtu;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Measures the tunnels from chassis to some of their peers, with a {@link TunnelSearch} for each. A
 * short probe ends each round, so a slow switch makes no long probe count as lost. Used only on the
 * loop.
 */
final class MtuProbes {
  /**
   * Source MAC of these probes. The last two bytes have the size of a long probe, or the round of a
   * short one.
   */
  private static final long SOURCE = 0x0afe_0002_0000L;

  private static final int NUMBER = 0xffff;

  /** Numbers of rounds are less than this, and sizes are larger. */
  private static final int ROUNDS = 1_024;

  private static final int USUAL_JUMBO = 9_000;

  /**
   * A chassis at the other end of a tunnel.
   *
   * @param mtu inside its tunnels, by its rows
   */
  record Peer(UUID chassis, int key, int mtu) {}

  private static final class Tunnel {
    private final Peer peer;
    private final TunnelSearch search;
    private int round;
    private boolean roundEnded = true;
    private int silentTicks;
    private boolean done;

    Tunnel(Peer peer, TunnelSearch search) {
      this.peer = peer;
      this.search = search;
    }

    boolean isOpen() {
      return !done && silentTicks < TunnelCheckLimits.MTU_SILENT_TICKS;
    }
  }

  private final PacketInServices services;
  private final Alarm alarm;
  private final BiConsumer<UUID, Map<UUID, Integer>> ended;
  private final Map<UUID, List<Tunnel>> running = new LinkedHashMap<>();
  private final RandomGenerator random;

  /** The narrowest known path from each chassis to some peers. Chance could miss it next time. */
  private final Map<UUID, Map<UUID, Integer>> narrowest = new HashMap<>();

  /**
   * @param ended gets a chassis, and the largest packet of each peer that has answered
   */
  MtuProbes(PacketInServices services, Loop loop, BiConsumer<UUID, Map<UUID, Integer>> ended) {
    this.services = services;
    this.ended = ended;
    this.random = new Random(services.scheduler().random().nextLong());
    this.alarm =
        new Alarm(loop, services.scheduler()::nanos, TunnelCheckLimits.MTU_TICK, this::run);
  }

  static boolean isOwn(long source) {
    return (source & ~NUMBER) == SOURCE;
  }

  /** Lets the next measurement of a tunnel begin with a path that loses long probes. */
  void suspect(ChassisPair pair, int path) {
    narrowest.computeIfAbsent(pair.from(), first -> new HashMap<>()).put(pair.to(), path);
  }

  /** Forgets the paths of other chassis. */
  void retain(Set<UUID> connected) {
    narrowest.keySet().retainAll(connected);
  }

  private int firstPath(UUID chassis, Peer peer) {
    return narrowest
        .getOrDefault(chassis, Map.of())
        .getOrDefault(peer.chassis(), random.nextInt(TunnelProbes.PATHS));
  }

  boolean hasRoom() {
    return running.size() < TunnelCheckLimits.MTU_CHASSIS;
  }

  boolean isRunning(UUID chassis) {
    return running.containsKey(chassis);
  }

  /**
   * @param mtu the present one inside the chassis' tunnels
   * @param overhead the bytes that its tunnels add
   */
  void start(UUID chassis, int mtu, int overhead, List<Peer> peers) {
    int granted = Mtu.USUAL_UNDERLAY - overhead;
    int largest = TunnelCheckLimits.LENGTH - Mtu.ETHERNET;
    int jumbo = USUAL_JUMBO - overhead;
    var tunnels = new ArrayList<Tunnel>();
    for (var to : peers) {
      IntFunction<PathSearch> searches =
          most -> new PathSearch(granted, Math.min(most, largest), List.of(mtu, to.mtu), jumbo);
      tunnels.add(
          new Tunnel(to, new TunnelSearch(granted, firstPath(chassis, to), searches, random)));
    }
    running.put(chassis, tunnels);
    alarm.soon();
  }

  /** Sends one long probe to each peer, outside a measurement. */
  void offer(UUID chassis, int size, List<Peer> peers) {
    if (size + Mtu.ETHERNET <= TunnelCheckLimits.LENGTH) {
      peers.forEach(
          peer -> send(chassis, peer, firstPath(chassis, peer), size + Mtu.ETHERNET, size));
    }
  }

  /** Whether a returned probe stands for a packet of more than this size. */
  static boolean exceeds(long source, int size) {
    return (source & NUMBER) > Math.max(size, ROUNDS);
  }

  /**
   * Takes a returned probe.
   *
   * @param key that of the chassis that has returned it
   */
  void answered(UUID to, int key, int path, long source) {
    int number = (int) source & NUMBER;
    for (var tunnel : running.getOrDefault(to, List.of())) {
      if (tunnel.peer.key() == key && number >= ROUNDS) {
        tunnel.search.returned(new TunnelSearch.Probe(path, number));
      } else if (tunnel.peer.key() == key) {
        tunnel.roundEnded |= number == tunnel.round;
      }
    }
  }

  private void run() {
    for (var chassis : List.copyOf(running.keySet())) {
      var tunnels = running.get(chassis);
      tunnels.stream().filter(Tunnel::isOpen).forEach(tunnel -> probe(chassis, tunnel));
      if (tunnels.stream().noneMatch(Tunnel::isOpen)) {
        running.remove(chassis);
        var results = new HashMap<UUID, Integer>();
        var paths = new HashMap<UUID, Integer>();
        for (var tunnel : tunnels.stream().filter(one -> one.done).toList()) {
          results.put(tunnel.peer.chassis(), tunnel.search.result());
          paths.put(tunnel.peer.chassis(), tunnel.search.path());
        }
        narrowest.put(chassis, paths);
        ended.accept(chassis, results);
      }
    }
    if (!running.isEmpty()) {
      alarm.soon();
    }
  }

  private void probe(UUID from, Tunnel tunnel) {
    if (tunnel.roundEnded) {
      var probes = tunnel.search.nextRound();
      tunnel.done = probes.isEmpty();
      tunnel.roundEnded = false;
      tunnel.silentTicks = 0;
      tunnel.round = (tunnel.round + 1) % ROUNDS;
      probes.forEach(
          one -> send(from, tunnel.peer, one.path(), one.size() + Mtu.ETHERNET, one.size()));
    }
    // In silence the short probe is repeated, at growing intervals.
    if (!tunnel.done && Integer.bitCount(tunnel.silentTicks++) <= 1) {
      send(from, tunnel.peer, tunnel.search.path(), TunnelProbes.SHORT, tunnel.round);
    }
  }

  private void send(UUID from, Peer to, int path, int length, int number) {
    services.switches().inject(from, TunnelProbes.to(to.key(), path, length, SOURCE | number));
  }
}
