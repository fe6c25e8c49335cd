package io.heddle.feature.fabric;

import io.heddle.framework.punt.PacketInServices;
import io.heddle.model.host.Mtu;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * Measures the paths from chassis to some of their peers, with a {@link PathSearch} for each. A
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

  private static final class Path {
    private final Peer peer;
    private final PathSearch search;
    private int round;
    private boolean roundEnded = true;
    private int silentTicks;
    private boolean done;

    Path(Peer peer, PathSearch search) {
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
  private final Map<UUID, List<Path>> running = new LinkedHashMap<>();

  /**
   * @param ended gets a chassis, and the largest packet of each peer that has answered
   */
  MtuProbes(PacketInServices services, Loop loop, BiConsumer<UUID, Map<UUID, Integer>> ended) {
    this.services = services;
    this.ended = ended;
    this.alarm =
        new Alarm(loop, services.scheduler()::nanos, TunnelCheckLimits.MTU_TICK, this::run);
  }

  static boolean isOwn(long source) {
    return (source & ~NUMBER) == SOURCE;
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
    running.put(
        chassis,
        peers.stream()
            .map(to -> new Path(to, new PathSearch(granted, largest, List.of(mtu, to.mtu), jumbo)))
            .toList());
    alarm.soon();
  }

  /** Sends one long probe to each peer, outside a measurement. */
  void offer(UUID chassis, int size, List<Peer> peers) {
    if (size + Mtu.ETHERNET <= TunnelCheckLimits.LENGTH) {
      peers.forEach(peer -> send(chassis, peer, size + Mtu.ETHERNET, size));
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
  void answered(UUID to, int key, long source) {
    int number = (int) source & NUMBER;
    for (var path : running.getOrDefault(to, List.of())) {
      if (path.peer.key() == key && number >= ROUNDS) {
        path.search.returned(number);
      } else if (path.peer.key() == key) {
        path.roundEnded |= number == path.round;
      }
    }
  }

  private void run() {
    for (var chassis : List.copyOf(running.keySet())) {
      var paths = running.get(chassis);
      paths.stream().filter(Path::isOpen).forEach(path -> probe(chassis, path));
      if (paths.stream().noneMatch(Path::isOpen)) {
        running.remove(chassis);
        var results = new HashMap<UUID, Integer>();
        paths.stream()
            .filter(path -> path.done)
            .forEach(path -> results.put(path.peer.chassis(), path.search.result()));
        ended.accept(chassis, results);
      }
    }
    if (!running.isEmpty()) {
      alarm.soon();
    }
  }

  private void probe(UUID from, Path path) {
    if (path.roundEnded) {
      var sizes = path.search.nextRound();
      path.done = sizes.isEmpty();
      path.roundEnded = false;
      path.silentTicks = 0;
      path.round = (path.round + 1) % ROUNDS;
      sizes.forEach(size -> send(from, path.peer, size + Mtu.ETHERNET, size));
    }
    // In silence the short probe is repeated, at growing intervals.
    if (!path.done && Integer.bitCount(path.silentTicks++) <= 1) {
      send(from, path.peer, TunnelProbes.SHORT, path.round);
    }
  }

  private void send(UUID from, Peer to, int length, int number) {
    services.switches().inject(from, TunnelProbes.to(to.key(), length, SOURCE | number));
  }
}
