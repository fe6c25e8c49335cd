package io.heddle.feature.ra;

import io.heddle.engine.LiveQuery;
import io.heddle.feature.ra.Advertisers.Advertiser;
import io.heddle.feature.ra.RouterAdvertisement.Interval;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Deadlines;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketSender;
import io.heddle.framework.topology.links.LinkedSwitches;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Chore;
import io.heddle.model.store.Store;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitch;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Sends unsolicited router advertisements (RFC 4861 section 6.2.4) on every chassis that has ports
 * of the network, at random times for each router port. If the port has a gateway, or the switch
 * has ports of machines, one chassis sends them into the switch's physical network too. When a port
 * stops advertising itself, it sends a last advertisement that says so (section 6.2.5), even if it
 * sent no unsolicited ones before. Ports that stopped before this was started are not noticed.
 */
public final class PeriodicAdvertisements implements PacketInHandler {
  /** Number of advertisements of a new router with shorter intervals (RFC 4861 section 10). */
  static final int INITIAL = 3;

  /** Longest interval between those. */
  static final Duration INITIAL_INTERVAL = Duration.ofSeconds(16);

  /** Advertisements within one tick; the others follow in the next ones. */
  static final int MOST_AT_ONCE = 100;

  private static final byte[] ALL_NODES_MAC = {0x33, 0x33, 0, 0, 0, 1};

  private final Store store;
  private final LiveQuery<UUID, Advertiser> advertisers = Advertisers.query();
  private final PacketSender packetSender;
  private final RandomGenerator random;
  private final Deadlines<String> deadlines = new Deadlines<>();

  /** The advertisers at the last tick, by name. */
  private final Map<String, Known> known = new HashMap<>();

  /** The changes since then, by name. */
  private final Map<String, Optional<Advertiser>> changed = new ConcurrentHashMap<>();

  /** The rows at the last tick. */
  private Snapshot rows = Snapshot.empty();

  private final Assembly running = new Assembly();

  /**
   * @param sent number of advertisements so far
   */
  private record Known(Advertiser advertiser, int sent) {}

  /** Sends nothing before {@link #start}. */
  public PeriodicAdvertisements(
      Store store, Problems problems, PacketSender packetSender, RandomGenerator random) {
    this.store = store.valid();
    this.packetSender = packetSender;
    this.random = random;
    running.add(
        advertisers.subscribe(store, problems, Runnable::run, (after, changes) -> note(changes)));
  }

  private void note(List<LiveQuery.Changed<UUID, Advertiser>> changes) {
    var byName = new HashMap<String, Optional<Advertiser>>();
    for (var change : changes) {
      change.before().ifPresent(was -> byName.putIfAbsent(was.name(), Optional.empty()));
      change.after().ifPresent(now -> byName.put(now.name(), change.after()));
    }
    changed.putAll(byName);
  }

  /**
   * Checks every second what is due. The advertisers have subscribed earlier, so they see each
   * commit first.
   */
  public PeriodicAdvertisements start(Scheduler scheduler) {
    var loop = running.add(scheduler.loop("heddle-advertisements"));
    running.add(
        new Chore(
            store,
            scheduler,
            loop,
            Duration.ofSeconds(1),
            any -> !advertisers.answers().isEmpty() || !changed.isEmpty(),
            () -> tick(scheduler.nanos())));
    return this;
  }

  @Override
  public void close() {
    running.close();
  }

  /**
   * Sends what is due.
   *
   * @param now the time, as {@link Scheduler#nanos}
   */
  synchronized void tick(long now) {
    var snapshot = store.snapshot();
    changed.keySet().forEach(name -> follow(name, changed.remove(name), snapshot, now));
    rows = known.isEmpty() ? Snapshot.empty() : snapshot;
    deadlines.due(now).stream()
        .limit(MOST_AT_ONCE)
        .forEach(name -> advertise(known.get(name), now));
  }

  private void follow(String name, Optional<Advertiser> after, Snapshot snapshot, long now) {
    var before = Optional.ofNullable(known.get(name)).map(Known::advertiser);
    if (before.equals(after)) {
      return;
    }
    known.remove(name);
    deadlines.clear(name);
    after.ifPresent(one -> known.put(name, new Known(one, 0)));
    after
        .filter(one -> one.advertisement().periodic().isPresent())
        .ifPresent(one -> deadlines.set(name, now + first(one)));
    before
        .filter(was -> after.filter(was::sameRouter).isEmpty())
        .ifPresent(was -> send(was, was.advertisement().last(), snapshot, rows));
  }

  private void advertise(Known turn, long now) {
    var advertiser = turn.advertiser();
    var interval = advertiser.advertisement().periodic().orElseThrow();
    known.put(advertiser.name(), new Known(advertiser, turn.sent() + 1));
    deadlines.set(advertiser.name(), now + next(interval, turn));
    send(advertiser, advertiser.advertisement(), rows, rows);
  }

  /**
   * Sends an advertisement to all hosts of the network.
   *
   * @param snapshot the newest rows
   * @param place the newest rows that have the router's port
   */
  private void send(
      Advertiser advertiser, RouterAdvertisement advertisement, Snapshot snapshot, Snapshot place) {
    var address = RouterSolicitations.ALL_NODES.bytes(Field.IPV6_DST.length());
    var packet = advertisement.to(ALL_NODES_MAC, address);
    LinkedSwitches.with(snapshot, advertiser.logicalSwitch())
        .forEach(to -> flood(packet, snapshot, to));
    sendToMachines(advertiser, packet, place);
  }

  /** Of several gateways, only the active one lets the packet pass. */
  private void sendToMachines(Advertiser advertiser, Packet packet, Snapshot snapshot) {
    var in = advertiser.logicalSwitch().toString();
    // As in OVN, a distributed router must not become the default router of a foreign network.
    if (!PhysicalNetworks.hasGateway(advertiser.name(), snapshot)
        && !PhysicalNetworks.hasMachines(in, snapshot)) {
      return;
    }
    for (var gateway : PhysicalNetworks.gateways(advertiser.name(), in, snapshot)) {
      PhysicalNetworks.uplink(gateway, in, snapshot)
          .ifPresent(
              uplink -> {
                var registers =
                    Map.of(
                        Field.DATAPATH, Bits.of(advertiser.datapath()),
                        Field.OUTPORT, Bits.of(uplink),
                        Field.FLAGS, Flag.ASKED_ALL.bit());
                packetSender.inject(gateway, new Injection(packet, registers, Stage.AFTER_LOOKUP));
              });
    }
  }

  private void flood(Packet packet, Snapshot snapshot, UUID logicalSwitch) {
    snapshot
        .get(LogicalSwitch.class, logicalSwitch)
        .ifPresent(
            row -> {
              var registers =
                  Map.of(
                      Field.DATAPATH, Bits.of(row.getTunnelKey()),
                      Field.OUTPORT, Bits.of(ReservedPorts.FLOOD));
              var injection = new Injection(packet, registers, Stage.DELIVERY);
              LinkedSwitches.chassisOf(snapshot, logicalSwitch)
                  .distinct()
                  .forEach(chassis -> packetSender.inject(chassis, injection));
            });
  }

  private long first(Advertiser advertiser) {
    var longest = advertiser.advertisement().periodic().orElseThrow().longest();
    return spread(Duration.ZERO, Collections.min(List.of(longest, INITIAL_INTERVAL)));
  }

  private long next(Interval interval, Known turn) {
    long nanos = spread(interval.shortest(), interval.longest());
    return turn.sent() + 1 < INITIAL ? Math.min(nanos, INITIAL_INTERVAL.toNanos()) : nanos;
  }

  private long spread(Duration shortest, Duration longest) {
    long from = shortest.toNanos();
    long to = longest.toNanos();
    return from < to ? random.nextLong(from, to) : from;
  }
}
