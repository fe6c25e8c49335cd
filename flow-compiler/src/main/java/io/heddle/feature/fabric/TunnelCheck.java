package io.heddle.feature.fabric;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.punt.ConnectedSwitches;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.Encryption;
import io.heddle.model.host.Mtu;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Timings;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds tunnels that carry nothing, because of a wrong address, a blocked port or a bad cable, and
 * those that lose long packets ({@link LongProbes}). The chassis of this member take turns in
 * probing one other chassis ({@link TunnelProbes}), within a budget that does not depend on their
 * number. It also has the MTU of hosts measured ({@link ProbedMtus}), and finds the hosts that are
 * switched off ({@link LostHostRows}).
 */
final class TunnelCheck implements PacketInHandler {
  private static final String SOURCE = "tunnels";

  private static final int SHORT = TunnelProbes.SHORT;

  /** Source MAC address of long probes; that of short ones is 0. */
  private static final long LONG = 0x0afe_0000_0003L;

  private final Store store;
  private final Problems problems;
  private final LossyTunnels tunnels;
  private final Function<Snapshot, Ownership> ownership;
  private final ConnectedSwitches switches;
  private final BiPredicate<UUID, UUID> peers;
  private final TrialProbes trials;
  private final ProbeRounds rounds = new ProbeRounds(TunnelCheckLimits.PROBES);
  private final LongProbes longProbes;

  private final ProbedMtus probedMtus;
  private final AbsentHosts absentHosts;
  private final LostHostRows lostHosts;
  private final Store.Subscription probedEncaps;

  /** Starts measurements before the next tick, because VMs remember an MTU that is too small. */
  private final Alarm early;

  private final Loop loop;

  /** Revision of the snapshot that the maps below come from. */
  private long revision = -1;

  private Map<UUID, Chassis> chassis = Map.of();
  private Map<Integer, UUID> byKey = Map.of();
  private Map<UUID, Set<TunnelProtocol>> types = Map.of();

  private Map<UUID, Integer> mtus = Map.of();

  /** The chassis that can send probes. */
  private Set<UUID> sources = Set.of();

  /** The chassis that can return probes. */
  private Set<UUID> targets = Set.of();

  /** The chassis whose probes have returned since the last tick. */
  private final Set<UUID> working = new HashSet<>();

  /** The owners by which sources and targets were chosen; empty after a connection has changed. */
  private Optional<Ownership> chosenBy = Optional.empty();

  TunnelCheck(PacketInServices services) {
    this.loop = services.loop(SOURCE);
    this.store = services.store();
    this.problems = services.problems();
    this.tunnels = services.tunnels();
    this.ownership = services.ownership();
    this.switches = services.switches();
    this.trials = new TrialProbes(services, loop);
    this.peers = services.peers();
    var random = new Random(services.scheduler().random().nextLong());
    this.longProbes = new LongProbes(random);
    this.absentHosts = new AbsentHosts(switches, services.progress().hosts(), random);
    this.lostHosts = new LostHostRows(services, loop);
    this.probedMtus = new ProbedMtus(services, loop, this::candidates, this::isMeasurable);
    this.early =
        new Alarm(loop, services.scheduler()::nanos, TunnelCheckLimits.MTU_TICK, this::runEarly);
    this.probedEncaps =
        new LiveQuery<>(
                "probed MTUs",
                Domain.rows(Encap.class, Mtu::isProbed),
                (uuid, rows) -> rows.get(Encap.class, uuid))
            .subscribe(
                store,
                problems,
                loop.delayed(Timings.GATHERING),
                (rows, changes) -> encapsChanged(changes));
    loop.every(TunnelCheckLimits.TICK, this::run);
  }

  private void encapsChanged(List<LiveQuery.Changed<UUID, Encap>> changes) {
    for (var change : changes) {
      change.after().map(encap -> UUID.fromString(encap.getChassis())).ifPresent(this::measure);
    }
  }

  @Override
  public void connected(UUID of, Injector back) {
    lostHosts.connected(of);
    loop.execute(() -> measure(of));
  }

  private synchronized void measure(UUID host) {
    chosenBy = Optional.empty();
    if (switches.reaches(host) && !MtuMeasurement.encaps(host, store.snapshot()).isEmpty()) {
      probedMtus.outdate(host);
      early.soon();
    }
  }

  private synchronized void runEarly() {
    // Following visits all chassis, and a further measurement could not begin yet.
    if (probedMtus.hasBacklog()) {
      early.soon();
    } else {
      follow(store.snapshot());
    }
  }

  private synchronized List<MtuProbes.Peer> candidates() {
    return targets.stream()
        .map(to -> new MtuProbes.Peer(to, chassis.get(to).getChassisKey(), mtus.get(to)))
        .toList();
  }

  /** A probe proves nothing if both hosts may send it in fragments. */
  private synchronized boolean isMeasurable(UUID of, UUID to) {
    Predicate<UUID> sendsWhole =
        host -> chassis.containsKey(host) && DatapathCapability.CHECK_PKT_LEN.of(chassis.get(host));
    return !to.equals(of)
        && exists(new ChassisPair(of, to))
        && (sendsWhole.test(of) || sendsWhole.test(to));
  }

  @Override
  public synchronized void disconnected(UUID of, Injector back) {
    chosenBy = Optional.empty();
    rounds.forget(of);
    longProbes.forget(of);
  }

  @Override
  public synchronized void punted(UUID to, PuntedPacket packet, Injector back) {
    int key = (int) packet.register(Field.CHASSIS).low();
    long source = packet.packet().get(Field.ETH_SRC).orElse(Bits.ZERO).low();
    trials.answered(to, key, source);
    absentHosts.answered(to, key, source);
    var path = TunnelProbes.path(packet.packet());
    var from = byKey.get(key);
    if (from != null && (source == 0 || source == LONG)) {
      var pair = new ChassisPair(to, from);
      longProbes.answered(pair, path, source == LONG);
      rounds.answered(pair);
      working.add(to);
    } else if (MtuProbes.isOwn(source)) {
      path.ifPresent(by -> loop.execute(() -> probedMtus.answered(to, key, by, source)));
    }
  }

  private void run() {
    var snapshot = store.snapshot();
    synchronized (this) {
      working.forEach(probedMtus::works);
      working.clear();
      follow(snapshot);
      longProbes.suspects().forEach(pair -> probePath(pair, SHORT, 0));
      longProbes
          .next(this::exists)
          .forEach(pair -> probePath(pair, mtu(pair) + Mtu.ETHERNET, LONG));
      rounds.next(this::exists).forEach(this::probe);
      longProbes.narrow().forEach(pair -> probedMtus.narrow(pair, longProbes.path(pair)));
      probedMtus.tick();
      probeAbsentHosts(snapshot);
    }
    problems.replace(SOURCE, report(snapshot));
  }

  private void probeAbsentHosts(Snapshot snapshot) {
    var absent = new TreeMap<UUID, Integer>();
    chassis.forEach(
        (host, row) -> {
          if (lostHosts.isAbsent(host, snapshot)) {
            absent.put(host, row.getChassisKey());
          }
        });
    var oldestFirst = Comparator.<UUID>comparingInt(host -> chassis.get(host).getChassisKey());
    var from = absent.isEmpty() ? List.<UUID>of() : sources.stream().sorted(oldestFirst).toList();
    absentHosts.probe(absent, from, this::exists, snapshot);
    lostHosts.update(absentHosts.forwarding(), absentHosts.silent(), snapshot);
  }

  private void follow(Snapshot snapshot) {
    if (snapshot.revision() != revision) {
      revision = snapshot.revision();
      chosenBy = Optional.empty();
      chassis = new HashMap<>();
      RemoteChassis.others(snapshot).forEach(row -> chassis.put(row.uuid(), row.as(Chassis.class)));
      var plan = TunnelPlan.of(snapshot);
      types = types(snapshot, plan);
      var headers = plan.headers();
      mtus = new HashMap<>();
      chassis.keySet().forEach(c -> mtus.put(c, Mtu.carried(snapshot, c, headers).orElse(0)));
      byKey =
          chassis.entrySet().stream()
              .collect(Collectors.toMap(c -> c.getValue().getChassisKey(), Map.Entry::getKey));
    }
    var owners = ownership.apply(snapshot);
    if (chosenBy.filter(owners::isSame).isEmpty()) {
      chosenBy = Optional.of(owners);
      chooseEnds(owners);
    }
    probedMtus.follow(sources);
  }

  private void chooseEnds(Ownership owners) {
    var from = chassis.keySet().stream().filter(switches::reaches).collect(Collectors.toSet());
    // A chassis of this member that is not connected may be switched off, so it is not probed.
    var to =
        chassis.entrySet().stream()
            .filter(c -> from.contains(c.getKey()) || !owners.owns(c.getValue().getName()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    if (!from.equals(sources) || !to.equals(targets)) {
      rounds.chassis(from, to);
      longProbes.chassis(from, to);
      sources = from;
      targets = to;
    }
  }

  /**
   * The protocols by which each chassis can send and receive. A chassis that lacks the required
   * encryption has none, and a problem of its own.
   */
  private Map<UUID, Set<TunnelProtocol>> types(Snapshot snapshot, TunnelPlan plan) {
    return chassis.keySet().stream()
        .filter(c -> !plan.encrypted() || Encryption.obstacle(chassis.get(c)).isEmpty())
        .collect(Collectors.toMap(c -> c, c -> TunnelReport.protocols(snapshot, plan, c)));
  }

  private boolean exists(ChassisPair pair) {
    var there = types.getOrDefault(pair.to(), Set.of());
    return peers.test(pair.from(), pair.to())
        && types.getOrDefault(pair.from(), Set.of()).stream().anyMatch(there::contains);
  }

  /** The size of the packet that a long probe stands for. */
  private int mtu(ChassisPair pair) {
    int mtu = Math.min(mtus.getOrDefault(pair.from(), 0), mtus.getOrDefault(pair.to(), 0));
    return Math.min(mtu, TunnelCheckLimits.LENGTH - Mtu.ETHERNET);
  }

  private void probe(ChassisPair pair) {
    switches.inject(pair.from(), TunnelProbes.to(chassis.get(pair.to()).getChassisKey(), SHORT, 0));
  }

  private void probePath(ChassisPair pair, int length, long source) {
    int key = chassis.get(pair.to()).getChassisKey();
    switches.inject(pair.from(), TunnelProbes.to(key, longProbes.path(pair), length, source));
  }

  private List<Problem> report(Snapshot snapshot) {
    Set<ChassisPair> broken;
    Set<ChassisPair> narrow;
    synchronized (this) {
      broken = rounds.broken();
      narrow = longProbes.narrow();
    }
    tunnels.replace(counts(broken, narrow));
    var found = new ArrayList<Problem>();
    if (!broken.isEmpty()) {
      found.addAll(TunnelReport.of(snapshot, broken));
    }
    narrow.stream()
        .collect(Collectors.groupingBy(this::mtu, Collectors.toSet()))
        .forEach((mtu, pairs) -> found.addAll(TunnelReport.ofNarrow(snapshot, pairs, mtu)));
    return found;
  }

  static Map<UUID, LossyTunnels.Count> counts(Set<ChassisPair> broken, Set<ChassisPair> narrow) {
    var carryingNothing = TunnelReport.byChassis(broken);
    var losingLong = TunnelReport.byChassis(narrow);
    return Stream.concat(carryingNothing.keySet().stream(), losingLong.keySet().stream())
        .distinct()
        .collect(
            Collectors.toMap(
                chassis -> chassis,
                chassis ->
                    new LossyTunnels.Count(
                        carryingNothing.getOrDefault(chassis, Set.of()).size(),
                        losingLong.getOrDefault(chassis, Set.of()).size())));
  }

  @Override
  public void close() {
    probedEncaps.close();
    lostHosts.close();
    loop.close();
    probedMtus.close();
    trials.close();
    tunnels.replace(Map.of());
    problems.replace(SOURCE, List.of());
  }
}
