package io.heddle.feature.multicast;

import io.heddle.engine.LiveQuery;
import io.heddle.feature.multicast.GroupMessage.Query;
import io.heddle.feature.multicast.GroupMessage.Report;
import io.heddle.feature.multicast.SnoopedSwitches.Snooped;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.punt.ConnectedSwitches;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.topology.links.LinkedSwitches;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Loop;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Learns from the messages of VMs which groups they belong to, and writes that to {@link IgmpGroup}
 * rows. Repeated reports write nothing. A membership ends when its VM leaves the group, or when it
 * was not reported for some time while the controller could hear its chassis. So memberships
 * survive a restart, a new owner of the chassis and the migration of the VM.
 */
final class MembershipWatch implements PacketInHandler {
  private static final String SOURCE = "multicast";

  private final Problems problems;
  private final Function<Snapshot, Ownership> ownership;
  private final ConnectedSwitches connected;
  private final MembershipWriter writer;
  private final Querier querier;
  private final Assembly subscriptions = new Assembly();
  private final Scheduler scheduler;
  private final Loop loop;
  private final LiveQuery<UUID, Snooped> switches = SnoopedSwitches.query();
  private final Alarm alarm;

  // Guarded by this.

  private final Memberships memberships = new Memberships();

  /** When this member began to receive the packet-ins of a chassis. */
  private final Map<UUID, Long> since = new HashMap<>();

  /** Switches whose VMs could not join further groups since the last sweep. */
  private final Set<UUID> full = new HashSet<>();

  private Snapshot snapshot;
  private boolean reported;
  private long nextSweep;
  private long nextQueries;

  MembershipWatch(PacketInServices services) {
    this.scheduler = services.scheduler();
    this.loop = services.loop(SOURCE);
    this.alarm = new Alarm(loop, scheduler::nanos, MulticastLimits.TICK, this::run);
    this.nextSweep = scheduler.nanos() + MulticastLimits.SWEEP.toNanos();
    this.nextQueries = scheduler.nanos() + MulticastLimits.QUERY_TICK.toNanos();
    this.problems = services.problems();
    this.ownership = services.ownership();
    this.connected = services.switches();
    var store = services.store().valid();
    this.writer = new MembershipWriter(store, scheduler, loop);
    this.querier = new Querier(connected, scheduler.random());
    subscriptions.add(switches.subscribe(store, problems, Runnable::run, (rows, changes) -> {}));
    // Reports are checked against the newest rows.
    subscriptions.add(
        LiveQuery.rows(IgmpGroup.class)
            .subscribe(store, problems, Runnable::run, rows -> true, this::follow));
  }

  private synchronized void follow(Snapshot rows, List<LiveQuery.Changed<UUID, Row>> changes) {
    snapshot = rows;
    for (var change : changes) {
      change
          .after()
          .ifPresentOrElse(
              row -> written(row.as(IgmpGroup.class)),
              () ->
                  memberships.remove(
                      Membership.of(change.before().orElseThrow().as(IgmpGroup.class))));
    }
    wake();
  }

  private Optional<Snooped> snooped(UUID logicalSwitch) {
    return Optional.ofNullable(switches.answers().get(logicalSwitch));
  }

  private void written(IgmpGroup row) {
    var membership = Membership.of(row);
    if (!memberships.contains(membership)) {
      snapshot
          .get(LogicalSwitchPort.class, membership.port())
          .map(port -> UUID.fromString(port.getLogicalSwitch()))
          .ifPresent(in -> memberships.heard(membership, in, scheduler.nanos()));
    }
  }

  @Override
  public synchronized void connected(UUID chassis, Injector back) {
    since.put(chassis, scheduler.nanos());
    if (!switches.answers().isEmpty()) {
      querier.connected(chassis);
    }
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    GroupMessage.of(packet.packet())
        .ifPresent(
            message -> {
              if (message instanceof Query query) {
                asked(query, sender(chassis, packet), packet, back);
              } else if (message instanceof Report report) {
                sender(chassis, packet).ifPresent(port -> reported(report, port));
              }
            });
  }

  /**
   * The port that sent a packet; empty if the chassis does not have the port, or is not the {@link
   * RelayGateway} of a physical network. Each chassis of a switch has its links.
   */
  private synchronized Optional<UUID> sender(UUID chassis, PuntedPacket packet) {
    int port = (int) packet.register(Field.INPORT).low();
    return SnoopedSwitches.port(packet.register(Field.DATAPATH).low(), port, snapshot)
        .filter(
            uuid ->
                snapshot
                    .get(LogicalSwitchPort.class, uuid)
                    .filter(
                        row ->
                            isUplink(row)
                                ? chassis(uuid).contains(chassis)
                                : isLink(row) || PortClaims.of(row, snapshot).includes(chassis))
                    .isPresent());
  }

  private synchronized boolean isInside(UUID port) {
    return snapshot.get(LogicalSwitchPort.class, port).filter(row -> !isUplink(row)).isPresent();
  }

  private static boolean isUplink(LogicalSwitchPort port) {
    return port.getType().equals(ProviderPort.LOCALNET);
  }

  private static boolean isLink(LogicalSwitchPort port) {
    return port.getType().equals("switch");
  }

  private void asked(Query query, Optional<UUID> port, PuntedPacket packet, Injector back) {
    // The switch took a query about one group for a report.
    if (query.protocol().equals("IGMP") && !query.to().equals(Groups.ALL_HOSTS)) {
      back.inject(toAll(packet, port.filter(this::isInside).isPresent()));
    }
    if (!query.from().isZero()) {
      port.ifPresent(from -> joined(new Membership(from, Groups.QUERIERS), query.protocol()));
    }
  }

  /** Other chassis get the queries of a physical network from there. */
  private static Injection toAll(PuntedPacket packet, boolean inside) {
    var registers =
        Map.of(
            Field.DATAPATH, packet.register(Field.DATAPATH),
            Field.INPORT, packet.register(Field.INPORT),
            Field.OUTPORT, Bits.of(ReservedPorts.FLOOD),
            Field.IN_PORT_REGISTER, packet.register(Field.IN_PORT));
    return new Injection(packet.packet(), registers, inside ? Stage.AFTER_LOOKUP : Stage.DELIVERY);
  }

  private synchronized void reported(Report report, UUID port) {
    for (var change : report.changes()) {
      if (Groups.joinable(change.group())) {
        var membership = new Membership(port, change.group().toString());
        if (change.member()) {
          joined(membership, report.protocol());
        } else if (memberships.contains(membership)) {
          memberships.remove(membership);
          writer.write(membership, Optional.empty());
        }
      }
    }
  }

  private synchronized void joined(Membership membership, String protocol) {
    var in =
        snapshot
            .get(LogicalSwitchPort.class, membership.port())
            .flatMap(port -> snooped(UUID.fromString(port.getLogicalSwitch())));
    if (in.isEmpty()) {
      return;
    }
    boolean known = memberships.contains(membership);
    if (!known && !hasRoom(in.get(), membership.address())) {
      full.add(in.get().uuid());
      return;
    }
    memberships.heard(membership, in.get().uuid(), scheduler.nanos());
    // If the VM has just left the group, the row still exists and is about to be deleted.
    if (!known || membership.row(snapshot).isEmpty()) {
      writer.write(membership, Optional.of(protocol));
    }
  }

  private boolean hasRoom(Snooped in, String address) {
    return address.equals(Groups.QUERIERS)
        || memberships.hasGroup(in.uuid(), address)
        || memberships.groups(in.uuid(), address.contains(":")) < in.settings().tableSize();
  }

  private synchronized void run() {
    long now = scheduler.nanos();
    if (now - nextSweep >= 0) {
      nextSweep = now + MulticastLimits.SWEEP.toNanos();
      sweep(now);
      reportFull();
    }
    if (now - nextQueries >= 0) {
      nextQueries = now + MulticastLimits.QUERY_TICK.toNanos();
      querier.tick(List.copyOf(switches.answers().values()), snapshot, now);
    }
    wake();
  }

  private void wake() {
    if (!switches.answers().isEmpty() || !memberships.isEmpty() || reported) {
      alarm.at(nextSweep);
      alarm.at(nextQueries);
    }
  }

  /** Ends memberships that were not reported in time. */
  synchronized void sweep(long now) {
    var owners = ownership.apply(snapshot);
    memberships
        .where((membership, known) -> now - known.heard() >= idle(known.logicalSwitch()).toNanos())
        .forEach(membership -> expire(membership, owners, now));
  }

  /** Zero if the switch does not snoop any more. */
  private Duration idle(UUID logicalSwitch) {
    return snooped(logicalSwitch)
        .map(snooped -> snooped.settings().idleTimeout())
        .orElse(Duration.ZERO);
  }

  private void expire(Membership membership, Ownership owners, long now) {
    var in = memberships.switchOf(membership);
    var chassis = chassis(membership.port());
    // When this member began to hear all of them; empty if it does not.
    var listening =
        Optional.of(chassis)
            .filter(all -> !all.isEmpty() && all.stream().allMatch(connected::reaches))
            .map(all -> all.stream().mapToLong(at -> since.getOrDefault(at, now)))
            .map(times -> times.reduce((a, b) -> a - b > 0 ? a : b).orElse(now));
    boolean silent =
        chassis.isEmpty()
            ? owners.owns(membership.port().toString())
            : listening.filter(from -> now - from >= idle(in).toNanos()).isPresent();
    if (silent) {
      RareBranch.MEMBERSHIP_EXPIRED.reach();
      memberships.remove(membership);
      writer.write(membership, Optional.empty());
    } else {
      // Another member would have heard a report, or this one has listened only for a short time.
      memberships.heard(membership, in, listening.orElse(now));
    }
  }

  /**
   * The chassis from which a port's reports come: one, or all that have the port for themselves.
   */
  private List<UUID> chassis(UUID port) {
    var found = snapshot.get(LogicalSwitchPort.class, port);
    if (found.filter(MembershipWatch::isUplink).isPresent()) {
      return RelayGateway.of(UUID.fromString(found.get().getLogicalSwitch()), snapshot)
          .map(RelayGateway::chassis)
          .stream()
          .toList();
    }
    if (found.filter(MembershipWatch::isLink).isPresent()) {
      var in = UUID.fromString(found.get().getLogicalSwitch());
      return LinkedSwitches.chassisOfSegment(snapshot, in).toList();
    }
    return found.stream()
        .flatMap(
            row -> {
              var claims = PortClaims.of(row, snapshot);
              return row.getType().equals("localport")
                  ? claims.accepted().stream()
                  : claims.holder().stream();
            })
        .map(claim -> UUID.fromString(claim.as(PortBinding.class).getChassis()))
        .distinct()
        .toList();
  }

  private void reportFull() {
    problems.replace(
        SOURCE,
        full.stream()
            .flatMap(uuid -> snooped(uuid).stream())
            .sorted(Comparator.comparing(Snooped::name))
            .map(
                in ->
                    new Problem(
                        Impact.DEGRADED,
                        "LogicalSwitch",
                        in.name(),
                        "its VMs have joined "
                            + in.settings().tableSize()
                            + " multicast groups, the limit in other_config:mcast_table_size, and"
                            + " can join no more; increase it"))
            .toList());
    reported = !full.isEmpty();
    full.clear();
  }

  @Override
  public void close() {
    loop.close();
    subscriptions.close();
    problems.replace(SOURCE, List.of());
  }
}
