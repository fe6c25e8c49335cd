package io.heddle.feature.fabric;

import io.heddle.framework.punt.PacketInServices;
import io.heddle.model.host.Mtu;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.runtime.Loop;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps the MTU of the hosts that report none up to date, as Open vSwitch does not know that of a
 * network card outside its bridges. It chooses the chassis to measure ({@link MtuProbes}) and their
 * peers, and stores the results ({@link MtuMeasurement}). Used only on the loop.
 */
final class ProbedMtus {
  private static final String SOURCE = "probed MTUs";

  private static final String LIMITED =
      "its tunnels are limited to %d bytes although some carry %d, because the one to %s carries no"
          + " more; increase the MTU of the network between them, or set ovn-encap-mtu";

  private static final String ASSUMED =
      "only remote chassis are its peers, and these return no probes, so its underlay counts as"
          + " MTU 1500; set ovn-encap-mtu if it carries more";

  private final PacketInServices services;
  private final Supplier<List<MtuProbes.Peer>> candidates;
  private final BiPredicate<UUID, UUID> measurable;
  private final MtuProbes probes;
  private final BatchWriter<UUID> writer;
  private final Random random;
  private final NarrowPeers narrowPeers;

  /** The start of each chassis' last measurement or check, the oldest first. */
  private final Map<UUID, Long> begun = new LinkedHashMap<>();

  /** Chassis that are measured as soon as there is room. */
  private final Set<UUID> due = new LinkedHashSet<>();

  /** The peer that each measurement of a chassis includes, because their path was too narrow. */
  private final Map<UUID, UUID> suspects = new HashMap<>();

  /** Chassis whose MTU seems too large, with the time from which a measurement can confirm that. */
  private final Map<UUID, Long> doubted = new HashMap<>();

  /** Chassis whose running measurement is such a second one. */
  private final Set<UUID> confirming = new HashSet<>();

  /** Chassis that no peer can measure. */
  private final Set<UUID> alone = new HashSet<>();

  /** Chassis whose results are uneven, or new since the last tick. */
  private final Set<UUID> uneven = new HashSet<>();

  private final Map<UUID, Integer> probedPeers = new HashMap<>();
  private final Map<UUID, MtuMeasurement> results = new HashMap<>();

  /**
   * @param candidates the chassis that can return probes
   * @param measurable whether probes can measure the tunnel from one chassis to another
   */
  ProbedMtus(
      PacketInServices services,
      Loop loop,
      Supplier<List<MtuProbes.Peer>> candidates,
      BiPredicate<UUID, UUID> measurable) {
    this.services = services;
    this.candidates = candidates;
    this.measurable = measurable;
    this.probes = new MtuProbes(services, loop, this::ended);
    this.narrowPeers = new NarrowPeers(services.memberMessenger(), loop, this::suspect);
    this.random = new Random(services.scheduler().random().nextLong());
    // One at a time, so that of two ends of a narrow path only the first gives way.
    var batches = new BatchWriter.Batches<UUID>(1, BatchWriter.NO_DELAY);
    this.writer = new BatchWriter<>(SOURCE, services.store(), services.scheduler(), loop, batches);
  }

  /** Starts the measurements of these connected chassis that have had none. */
  void follow(Set<UUID> connected) {
    for (var known : List.of(begun.keySet(), due, alone, suspects.keySet(), results.keySet())) {
      known.retainAll(connected);
    }
    doubted.keySet().retainAll(connected);
    probes.retain(connected);
    var rows = services.store().snapshot();
    connected.stream()
        .filter(chassis -> !begun.containsKey(chassis) && !due.contains(chassis))
        .filter(chassis -> !MtuMeasurement.encaps(chassis, rows).isEmpty())
        .sorted()
        .forEach(due::add);
    startDue();
  }

  /**
   * Checks the oldest measurement if it is old enough, and repeats those in doubt. Reports the
   * chassis whose MTU may be too small.
   */
  void tick() {
    long now = services.scheduler().nanos();
    begun.entrySet().stream()
        .findFirst()
        .filter(oldest -> now - oldest.getValue() >= TunnelCheckLimits.MTU_AGE.toNanos())
        .ifPresent(oldest -> recheck(oldest.getKey(), now));
    doubted.keySet().stream()
        .filter(chassis -> now - doubted.get(chassis) >= 0 && !probes.isRunning(chassis))
        .sorted()
        .forEach(due::add);
    startDue();
    var rows = services.store().snapshot();
    uneven.removeIf(chassis -> !results.containsKey(chassis) || !results.get(chassis).isUneven());
    var found =
        Stream.concat(
            uneven.stream()
                .map(results::get)
                .filter(one -> !one.lowers(rows))
                .flatMap(one -> problem(one, rows).stream()),
            alone.stream().flatMap(chassis -> assumed(chassis, rows).stream()));
    services.problems().replace(SOURCE, found.sorted(Problem.ORDER).toList());
  }

  /**
   * If all paths had the chassis' MTU, only a wider one can go unnoticed: {@link LongProbes} finds
   * narrower ones. So a measurement follows only if a longer probe returns.
   */
  private void recheck(UUID chassis, long now) {
    var last = results.get(chassis);
    var peers = choosePeers(chassis);
    var rows = services.store().snapshot();
    int mtu = MtuMeasurement.carried(chassis, rows);
    // Long probes have the smaller MTU of both ends.
    boolean watched = peers.stream().anyMatch(peer -> peer.mtu() >= mtu);
    if (last != null && watched && last.isSettled(rows)) {
      begun.remove(chassis);
      begun.put(chassis, now);
      probes.offer(chassis, last.widest() + 1, peers);
    } else {
      due.add(chassis);
    }
  }

  /** Whether chassis wait until there is room for their measurements. */
  boolean hasBacklog() {
    return !due.isEmpty() && !probes.hasRoom();
  }

  /** Lets {@link #follow} measure a chassis again. */
  void outdate(UUID chassis) {
    begun.remove(chassis);
  }

  /** Notes a chassis whose probe has returned. Its measurement may have met only silence. */
  void works(UUID chassis) {
    if (!results.containsKey(chassis) && !probes.isRunning(chassis)) {
      outdate(chassis);
    }
  }

  /** Notes a path of a tunnel that loses the packets which its chassis allow. */
  void narrow(ChassisPair pair, int path) {
    if (suspect(pair)) {
      probes.suspect(pair, path);
    }
  }

  /** Measures a tunnel again if its first chassis has a probed MTU. */
  private boolean suspect(ChassisPair pair) {
    boolean probed =
        MtuMeasurement.encaps(pair.from(), services.store().snapshot()).stream()
            .anyMatch(row -> row.as(Encap.class).containsOptions(Mtu.PROBED));
    if (probed) {
      suspects.put(pair.from(), pair.to());
      outdate(pair.from());
    }
    return probed;
  }

  void answered(UUID to, int key, int path, long source) {
    if (probes.isRunning(to)) {
      probes.answered(to, key, path, source);
    } else if (results.containsKey(to) && MtuProbes.exceeds(source, results.get(to).widest())) {
      due.add(to);
      startDue();
    }
  }

  void close() {
    narrowPeers.close();
    services.problems().replace(SOURCE, List.of());
  }

  private void startDue() {
    var waiting = due.iterator();
    while (waiting.hasNext() && probes.hasRoom()) {
      var chassis = waiting.next();
      if (!probes.isRunning(chassis)) {
        waiting.remove();
        start(chassis, services.store().snapshot());
      }
    }
  }

  private void start(UUID chassis, Snapshot rows) {
    begun.remove(chassis);
    long now = services.scheduler().nanos();
    if (doubted.containsKey(chassis) && now - doubted.get(chassis) >= 0) {
      doubted.remove(chassis);
      confirming.add(chassis);
    }
    var peers =
        MtuMeasurement.encaps(chassis, rows).isEmpty()
            ? List.<MtuProbes.Peer>of()
            : choosePeers(chassis);
    if (peers.isEmpty()) {
      results.remove(chassis);
      confirming.remove(chassis);
      alone.add(chassis);
      return;
    }
    alone.remove(chassis);
    begun.put(chassis, now);
    probedPeers.put(chassis, peers.size());
    int overhead = MtuMeasurement.overhead(chassis, rows);
    probes.start(chassis, MtuMeasurement.carried(chassis, rows), overhead, peers);
  }

  /** Half of them have the largest MTUs, so that the result does not depend on chance. */
  private List<MtuProbes.Peer> choosePeers(UUID chassis) {
    var all = new ArrayList<>(candidates.get());
    Collections.shuffle(all, random);
    var chosen = new LinkedHashSet<MtuProbes.Peer>();
    Predicate<MtuProbes.Peer> usable = peer -> measurable.test(chassis, peer.chassis());
    var suspect = suspects.get(chassis);
    all.stream().filter(peer -> peer.chassis().equals(suspect)).filter(usable).forEach(chosen::add);
    all.stream()
        .sorted(Comparator.comparingInt(MtuProbes.Peer::mtu).reversed())
        .filter(usable)
        .limit(TunnelCheckLimits.MTU_PEERS / 2)
        .forEach(chosen::add);
    all.stream().filter(usable).limit(TunnelCheckLimits.MTU_PEERS).forEach(chosen::add);
    return chosen.stream().limit(TunnelCheckLimits.MTU_PEERS).toList();
  }

  private void ended(UUID chassis, Map<UUID, Integer> paths) {
    boolean complete = probedPeers.remove(chassis) == paths.size();
    boolean second = confirming.remove(chassis);
    if (!paths.isEmpty()) {
      var result = new MtuMeasurement(chassis, paths, complete);
      results.put(chassis, result);
      uneven.add(chassis);
      writer.putAll(
          chassis,
          rows -> {
            result.limiting(rows).ifPresent(peer -> suspects.put(chassis, peer));
            if (result.lowers(rows) && !second) {
              doubt(result, rows);
              return List.of();
            }
            doubted.remove(chassis);
            return result.edits(rows);
          });
    }
    startDue();
  }

  private void doubt(MtuMeasurement result, Snapshot rows) {
    boolean ownFault = result.isOwnFault(rows);
    var delay = ownFault ? TunnelCheckLimits.MTU_DOUBT : TunnelCheckLimits.MTU_PEER_DOUBT;
    doubted.putIfAbsent(result.chassis(), services.scheduler().nanos() + delay.toNanos());
    if (!ownFault) {
      result
          .limitingPeers(rows)
          .forEach(peer -> narrowPeers.report(new ChassisPair(peer, result.chassis())));
    }
  }

  private static Optional<Problem> problem(MtuMeasurement result, Snapshot rows) {
    return result
        .limiting(rows)
        .filter(peer -> result.widest() - result.paths().get(peer) >= TunnelCheckLimits.LEAST_GAIN)
        .filter(peer -> !MtuMeasurement.encaps(result.chassis(), rows).isEmpty())
        .map(peer -> LIMITED.formatted(result.paths().get(peer), result.widest(), name(peer, rows)))
        .map(text -> new Problem(Impact.DEGRADED, "Chassis", name(result.chassis(), rows), text));
  }

  private static Optional<Problem> assumed(UUID chassis, Snapshot rows) {
    boolean assumed =
        MtuMeasurement.encaps(chassis, rows).stream()
                .anyMatch(row -> !row.as(Encap.class).containsOptions(Mtu.PROBED))
            && rows.get(Chassis.class, chassis)
                .filter(DatapathCapability.CHECK_PKT_LEN::of)
                .isPresent()
            && rows.rows(Chassis.class).keySet().stream().anyMatch(c -> RemoteChassis.is(c, rows));
    return assumed
        ? Optional.of(new Problem(Impact.NOTICE, "Chassis", name(chassis, rows), ASSUMED))
        : Optional.empty();
  }

  private static String name(UUID chassis, Snapshot rows) {
    return rows.get(Chassis.class, chassis).map(Chassis::getName).orElse("");
  }
}
