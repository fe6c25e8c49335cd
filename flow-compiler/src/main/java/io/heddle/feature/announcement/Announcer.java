package io.heddle.feature.announcement;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketSender;
import io.heddle.framework.topology.links.LinkedSwitches;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Announces the addresses of {@link AnnouncedPorts} at their chassis: several times when an address
 * is new there or has another MAC address, and once when the switch of the chassis connects,
 * because a gateway may have taken over without a controller.
 *
 * <p>All members of a cluster follow the same plan, and each reaches the switches that it owns. So
 * no announcement is lost or repeated when another member takes over a chassis.
 */
final class Announcer implements PacketInHandler {
  private static final long TICK_MILLIS = 100;

  /** Frames in one tick, so that many new addresses cause no flood. */
  static final int MOST_AT_ONCE = 50;

  private final PacketSender switches;
  private final LongSupplier time;

  // Guarded by this.
  private final AnnouncedPorts ports = new AnnouncedPorts();
  private final AnnouncementSchedule routers = new AnnouncementSchedule();
  private final AnnouncementSchedule vms = new AnnouncementSchedule();

  /** Commits that wait for the next tick, so that the store's thread does no work for them. */
  private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();

  private record Commit(Snapshot after, List<Change> changes, long nanos) {}

  private final Store.Subscription subscription;
  private final Assembly running = new Assembly();
  private volatile Optional<Alarm> alarm = Optional.empty();

  /**
   * Sends nothing before {@link #start}.
   *
   * @param time the current time, as {@link Scheduler#nanos}
   */
  Announcer(Store store, Problems problems, PacketSender switches, LongSupplier time) {
    this.switches = switches;
    this.time = time;
    synchronized (this) {
      this.subscription = store.valid().subscribe(this::committed);
      ports.begin(subscription.from(), problems);
    }
  }

  /**
   * @param loop is closed with this object
   */
  Announcer start(Loop loop) {
    alarm =
        Optional.of(new Alarm(running.add(loop), time, Duration.ofMillis(TICK_MILLIS), this::tick));
    alarm.get().soon();
    return this;
  }

  private void committed(Snapshot after, List<Change> changes) {
    commits.add(new Commit(after, changes, time.getAsLong()));
    alarm.ifPresent(Alarm::soon);
  }

  /**
   * Follows each commit by itself. If an address has left and returned since the last tick, another
   * member may have announced it elsewhere.
   */
  private void followCommits() {
    for (int left = commits.size(); left > 0; left--) {
      var commit = commits.remove();
      follow(commit.after(), commit.changes(), commit.nanos());
    }
  }

  private void follow(Snapshot after, List<Change> changes, long now) {
    var difference = ports.follow(after, changes);
    difference.ended().forEach(one -> schedule(one).cancel(one));
    difference.begun().forEach(one -> schedule(one).begin(one, now));
  }

  private AnnouncementSchedule schedule(Announcement announcement) {
    return announcement.ofVm() ? vms : routers;
  }

  @Override
  public synchronized void connected(UUID chassis, Injector back) {
    ports
        .of(chassis)
        .collect(Collectors.groupingBy(this::schedule))
        .forEach((schedule, there) -> schedule.repeat(there, time.getAsLong()));
    alarm.ifPresent(Alarm::soon);
  }

  /** Sends what is due. Routers come first, so that many new VMs delay no failover. */
  synchronized void tick() {
    followCommits();
    var segments = new HashMap<UUID, Set<UUID>>();
    long now = time.getAsLong();
    var due = new ArrayList<>(routers.due(now, MOST_AT_ONCE));
    due.addAll(vms.due(now, MOST_AT_ONCE - due.size()));
    due.forEach(one -> send(one, segments));
    for (var schedule : List.of(routers, vms)) {
      alarm.ifPresent(started -> schedule.next().ifPresent(started::at));
    }
  }

  /**
   * @param segments switches with those that are linked with them
   */
  private void send(Announcement announcement, Map<UUID, Set<UUID>> segments) {
    var snapshot = ports.snapshot();
    snapshot
        .get(LogicalSwitchPort.class, announcement.switchPort())
        .ifPresent(port -> send(announcement, port, segments, snapshot));
  }

  private void send(
      Announcement announcement,
      LogicalSwitchPort port,
      Map<UUID, Set<UUID>> segments,
      Snapshot snapshot) {
    if (announcement.ofVm()) {
      AnnouncedVms.sent(
              AnnouncementFrames.of(announcement.mac(), announcement.ip()), port, snapshot)
          .ifPresent(injection -> switches.inject(announcement.chassis(), injection));
      return;
    }
    var in = UUID.fromString(port.getLogicalSwitch());
    var uplink = PhysicalNetworks.uplink(announcement.chassis(), in.toString(), snapshot);
    if (uplink.isEmpty()) {
      var from = Map.of(Field.INPORT, Bits.of(port.getTunnelKey()));
      inject(announcement, in, from, Stage.LOOKUP, snapshot);
      return;
    }
    // Another gateway may have replaced this one a moment ago. Only the one that speaks for the
    // router lets the packet pass, so that the physical network does not learn the wrong place.
    var toNetwork =
        Map.of(
            Field.INPORT, Bits.of(port.getTunnelKey()),
            Field.OUTPORT, Bits.of(uplink.getAsInt()),
            Field.FLAGS, Flag.ASKED_ALL.bit());
    inject(announcement, in, toNetwork, Stage.AFTER_LOOKUP, snapshot);
    var toPorts = Map.of(Field.OUTPORT, Bits.of(ReservedPorts.FLOOD));
    segments
        .computeIfAbsent(in, own -> LinkedSwitches.with(snapshot, own))
        .forEach(to -> inject(announcement, to, toPorts, Stage.DELIVERY, snapshot));
  }

  private void inject(
      Announcement announcement,
      UUID logicalSwitch,
      Map<Field, Bits> more,
      Stage stage,
      Snapshot snapshot) {
    snapshot
        .get(LogicalSwitch.class, logicalSwitch)
        .ifPresent(
            row -> {
              var registers = new HashMap<>(more);
              registers.put(Field.DATAPATH, Bits.of(row.getTunnelKey()));
              var packet = AnnouncementFrames.of(announcement.mac(), announcement.ip());
              switches.inject(announcement.chassis(), new Injection(packet, registers, stage));
            });
  }

  @Override
  public void close() {
    running.close();
    subscription.close();
    ports.end();
  }
}
