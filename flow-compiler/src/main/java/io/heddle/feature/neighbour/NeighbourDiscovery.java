package io.heddle.feature.neighbour;

import io.heddle.engine.LiveQuery;
import io.heddle.feature.neighbour.Links.Link;
import io.heddle.feature.neighbour.NeighbourAction.Held;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.ConnectedSwitches;
import io.heddle.framework.punt.ErrorReplies;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.topology.links.LinkedSwitches;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.MacBinding;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Finds the MAC addresses of routers' next hops that no port is known to have. It sends requests
 * into the switch where they should be, and writes the answers as {@link MacBinding} rows. {@link
 * NeighbourTable} decides what to do, and this class does it.
 *
 * <p>The answer to a request from one chassis may arrive at another chassis, which another member
 * of the cluster may own. So each member sends the answers that it receives to all others.
 */
public final class NeighbourDiscovery implements PacketInHandler {
  static final String SOURCE = "neighbours";

  private final Problems problems;
  private final MemberMessenger memberMessenger;
  private final MemberMessenger.Listening listening;
  private final ErrorReplies errors = new ErrorReplies(ErrorReplies.ROUTING);
  private final ConnectedSwitches switches;
  private final Function<Snapshot, Ownership> ownership;
  private final MacBindingWriter macBindingWriter;

  // The next four are guarded by this.
  private final NeighbourTable table = new NeighbourTable(this::age);
  private final ReconnectedChassis reconnected = new ReconnectedChassis();
  private final NewBindings newBindings;

  /** The time of the last search for monitored next hops. */
  private long searched;

  private final LiveQuery<UUID, Map<Neighbour, UUID>> monitored = MonitoredNextHops.query();
  private final Assembly subscriptions = new Assembly();
  private final Store store;
  private final Scheduler scheduler;
  private final Loop loop;
  private final Alarm alarm;

  NeighbourDiscovery(PacketInServices services) {
    this.scheduler = services.scheduler();
    this.loop = services.loop(SOURCE);
    this.alarm = new Alarm(loop, scheduler::nanos, NeighbourLimits.TICK, this::tick);
    this.newBindings = new NewBindings(services.progress(), alarm::soon);
    this.searched = scheduler.nanos();
    this.problems = services.problems();
    this.memberMessenger = services.memberMessenger();
    this.switches = services.switches();
    this.ownership = services.ownership();
    this.macBindingWriter = new MacBindingWriter(services.store(), scheduler, loop);
    this.store = services.store().valid();
    // A late row would overwrite what the table has heard since.
    subscriptions.add(
        LiveQuery.rows(MacBinding.class).subscribe(store, problems, Runnable::run, this::follow));
    subscriptions.add(
        StoredBinding.query()
            .subscribe(
                store,
                problems,
                loop.delayed(NeighbourLimits.TICK),
                (rows, changes) -> changes.forEach(this::review)));
    subscriptions.add(
        monitored.subscribe(
            store, problems, loop.delayed(NeighbourLimits.TICK), (rows, changes) -> alarm.soon()));
    this.listening =
        memberMessenger.listen(
            SOURCE, (member, message) -> NeighbourReport.read(message).ifPresent(this::learn));
    alarm.soon();
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    switch (packet.why().reason()) {
      case RESOLVE_IPV4, RESOLVE_IPV6 -> wanted(chassis, packet);
      case NEIGHBOUR_HEARD_ARP, NEIGHBOUR_HEARD_ND -> heard(packet);
      default -> announced(packet);
    }
    alarm.soon();
  }

  @Override
  public synchronized void connected(UUID chassis, Injector back) {
    reconnected.add(chassis);
    alarm.soon();
  }

  private synchronized void wanted(UUID chassis, PuntedPacket packet) {
    packet
        .packet()
        .get(Field.ETH_SRC)
        .flatMap(
            mac -> Links.ofMac(store.snapshot(), packet.register(Field.DATAPATH).low(), mac.low()))
        .ifPresent(
            link -> {
              var neighbour = NeighbourFrames.nexthop(link.name(), packet);
              var held = new Held(chassis, packet);
              perform(table.wanted(link.router(), neighbour, held, scheduler.nanos()));
              RouterMacs.of(neighbour, store.snapshot())
                  .ifPresent(mac -> learnAndReport(neighbour, mac));
            });
  }

  private synchronized void heard(PuntedPacket packet) {
    long datapath = packet.register(Field.DATAPATH).low();
    long port = packet.register(Field.INPORT).low();
    Links.ofRouterPort(store.snapshot(), datapath, port)
        .ifPresent(
            link ->
                NeighbourFrames.binding(packet)
                    .ifPresent(binding -> heard(link, binding.ip(), binding.mac())));
  }

  /**
   * A router on a remote chassis may have asked, but the answer ends on the host where it enters.
   */
  private void heard(Link link, Address ip, long mac) {
    var neighbour = new Neighbour(link.name(), ip);
    if (!table.knows(neighbour)
        && store.snapshot().rows(Chassis.class).values().stream().anyMatch(RemoteChassis::is)) {
      var unused = table.seek(link.router(), neighbour, scheduler.nanos());
    }
    learnAndReport(neighbour, mac);
  }

  /** Updates the address for all routers in the switch that know it. */
  private synchronized void announced(PuntedPacket packet) {
    long datapath = packet.register(Field.DATAPATH).low();
    NeighbourFrames.binding(packet)
        .ifPresent(
            binding ->
                Links.inSwitch(
                        store.snapshot(),
                        datapath,
                        name -> table.knows(new Neighbour(name, binding.ip())))
                    .map(link -> new Neighbour(link.name(), binding.ip()))
                    .forEach(neighbour -> learnAndReport(neighbour, binding.mac())));
  }

  private void learnAndReport(Neighbour neighbour, long mac) {
    var report = new NeighbourReport(neighbour, mac);
    memberMessenger.send(SOURCE, report.bytes());
    learn(report);
  }

  private synchronized void learn(NeighbourReport report) {
    if (!RouterMacs.contradict(report.neighbour(), report.mac(), store.snapshot())) {
      perform(table.heard(report.neighbour(), report.mac(), scheduler.nanos()));
      alarm.soon();
    }
  }

  private synchronized void tick() {
    long now = scheduler.nanos();
    reconnected.take(store.snapshot()).forEach(neighbour -> table.verify(neighbour, now));
    newBindings.take().forEach(neighbour -> table.verify(neighbour, now));
    if (now - searched >= NeighbourLimits.MONITORING.toNanos()) {
      searched = now;
      monitored
          .answers()
          .values()
          .forEach(hops -> hops.forEach((hop, router) -> perform(table.seek(router, hop, now))));
    }
    perform(table.tick(now));
    reportProblems();
    table.next().ifPresent(alarm::at);
    if (!monitored.answers().isEmpty()) {
      alarm.at(searched + NeighbourLimits.MONITORING.toNanos());
    }
  }

  private void reportProblems() {
    problems.replace(
        SOURCE,
        table.full().stream()
            .flatMap(router -> store.snapshot().row(LogicalRouter.class, router).stream())
            .sorted(Comparator.comparing(Row::name))
            .map(
                row ->
                    new Problem(
                        "LogicalRouter",
                        row.name(),
                        "has learned "
                            + NeighbourLimits.BINDINGS_PER_ROUTER
                            + " neighbour addresses, the limit, and learns no more; set"
                            + " options:mac_binding_age_threshold"))
            .toList());
  }

  private void follow(Snapshot rows, List<LiveQuery.Changed<UUID, Row>> changes) {
    // A new row may have the neighbour of a deleted one.
    changes.stream()
        .filter(change -> change.after().isEmpty())
        .forEach(change -> deleted(change.before().orElseThrow().as(MacBinding.class)));
    changes.forEach(
        change -> change.after().ifPresent(row -> written(row.as(MacBinding.class), rows)));
  }

  private synchronized void deleted(MacBinding row) {
    var neighbour = Neighbour.of(row.getLogicalPort(), row.getIp());
    table.deleted(neighbour);
    newBindings.remove(neighbour);
  }

  private synchronized void written(MacBinding row, Snapshot rows) {
    var neighbour = Neighbour.of(row.getLogicalPort(), row.getIp());
    long mac = PortAddresses.macBits(row.getMac());
    if (table.isAt(neighbour, mac)) {
      newBindings.add(neighbour, rows.revision());
    }
    Links.router(rows, neighbour)
        .ifPresent(router -> perform(table.written(router, neighbour, mac, scheduler.nanos())));
    alarm.soon();
  }

  private synchronized void review(LiveQuery.Changed<UUID, StoredBinding> change) {
    change
        .after()
        .filter(now -> !now.valid())
        .ifPresent(now -> macBindingWriter.write(now.neighbour(), Optional.empty()));
    change
        .after()
        .filter(now -> !change.before().orElse(now).age().equals(now.age()))
        .ifPresent(now -> table.ageChanged(now.neighbour()));
    alarm.soon();
  }

  private Optional<Duration> age(Neighbour neighbour) {
    return StoredBinding.maximumAge(neighbour, store.snapshot());
  }

  private void perform(List<NeighbourAction> effects) {
    for (var effect : effects) {
      if (effect instanceof NeighbourAction.Ask ask) {
        boolean asked = link(ask.neighbour()).filter(link -> ask(link, ask)).isPresent();
        if (!asked) {
          table.couldNotAsk(ask.neighbour(), scheduler.nanos());
        }
      } else if (effect instanceof NeighbourAction.Forward forward) {
        link(forward.neighbour()).ifPresent(link -> forward(link, forward));
      } else if (effect instanceof NeighbourAction.Unreachable unreachable) {
        link(unreachable.neighbour()).ifPresent(link -> refuse(link, unreachable));
      } else if (effect instanceof NeighbourAction.Learn learn) {
        macBindingWriter.write(learn.neighbour(), Optional.of(learn.mac()));
      } else if (effect instanceof NeighbourAction.Forget forget) {
        macBindingWriter.write(forget.neighbour(), Optional.empty());
      }
    }
  }

  private Optional<Link> link(Neighbour neighbour) {
    return Links.withNeighbours(store.snapshot(), neighbour.routerPort());
  }

  /**
   * Sends a request; returns false if there is no connected chassis or no source address for it.
   */
  private boolean ask(Link link, NeighbourAction.Ask ask) {
    if (link.isTransit() && ask.chassis().isEmpty()) {
      // No host is known to have the router. The binding expires, and the next packet asks again.
      return true;
    }
    var target = ask.neighbour().ip();
    var question =
        link.source(target)
            .map(source -> NeighbourFrames.question(target, link.mac(), source, ask.mac()));
    var chassis = ask.chassis().or(() -> sender(link));
    if (question.isEmpty() || chassis.isEmpty()) {
      return false;
    }
    switches.inject(chassis.get(), intoSwitch(link, question.get(), Stage.LOOKUP));
    return true;
  }

  /**
   * A request from another chassis than the port's gateway makes the physical network send the
   * router's packets there, until the gateway's next frame. So a gateway that is remote or belongs
   * to another member checks its neighbours itself.
   */
  private Optional<UUID> sender(Link link) {
    var snapshot = store.snapshot();
    var gateway =
        snapshot
            .streamRows(LogicalRouterPort.class, "name", link.name())
            .map(row -> GatewayChoice.of(row.uuid(), row.as(LogicalRouterPort.class), snapshot))
            .flatMap(choice -> choice.active(snapshot).stream())
            .findFirst();
    return gateway.filter(chassis -> RemoteChassis.is(chassis, snapshot)).isPresent()
        ? Optional.empty()
        : gateway
            .filter(switches::reaches)
            .or(
                () ->
                    anyChassis(link.logicalSwitch())
                        .filter(other -> gateway.isEmpty() || mayReplace(gateway.get(), link)));
  }

  private boolean mayReplace(UUID gateway, Link link) {
    return !PhysicalNetworks.has(link.logicalSwitch().toString(), store.snapshot())
        || store
            .snapshot()
            .get(Chassis.class, gateway)
            .filter(row -> ownership.apply(store.snapshot()).owns(row.getName()))
            .isPresent();
  }

  /** A connected chassis that has ports of a switch, or of one that is linked with it. */
  private Optional<UUID> anyChassis(UUID logicalSwitch) {
    return LinkedSwitches.with(store.snapshot(), logicalSwitch).stream()
        .flatMap(member -> LinkedSwitches.chassisOf(store.snapshot(), member))
        .filter(switches::reaches)
        .findFirst();
  }

  private void forward(Link link, NeighbourAction.Forward forward) {
    var packet = forward.held().packet().packet().with(Field.ETH_DST, Bits.of(forward.mac()));
    if (Links.isMirrored(link, store.snapshot())) {
      switches.inject(forward.held().chassis(), intoSwitch(link, packet, Stage.SENT_COPIES));
    }
    // It enters after the step that counts packets from routers, because it has been counted.
    switches.inject(forward.held().chassis(), intoSwitch(link, packet, Stage.FILTER));
  }

  private static Injection intoSwitch(Link link, Packet packet, Stage stage) {
    return new Injection(
        packet,
        Map.of(
            Field.DATAPATH, Bits.of(link.switchDatapath()),
            Field.INPORT, Bits.of(link.switchPort())),
        stage);
  }

  /**
   * Sends an error from the router port behind which the neighbour should be to the packet's
   * sender.
   */
  private void refuse(Link link, NeighbourAction.Unreachable unreachable) {
    var held = unreachable.held();
    var destination = held.packet().packet().address(Family::destination);
    var nexthop = unreachable.neighbour().ip();
    // The error has the version of the packet.
    var ip = destination.filter(to -> Family.of(to) != Family.of(nexthop)).orElse(nexthop);
    var why = ip.isIpv4() ? Punt.ICMPV4_UNREACHABLE_HOST : Punt.ICMPV6_UNREACHABLE_HOST;
    link.source(ip)
        .map(
            source ->
                new PuntedPacket(
                    new Action.Punt(why),
                    held.packet().packet(),
                    Map.of(
                        Field.DATAPATH,
                        Bits.of(link.routerDatapath()),
                        Field.INPORT,
                        Bits.of(link.routerPort()),
                        Family.of(ip).nexthop(),
                        Bits.of(source.bytes()))))
        .flatMap(errors::reply)
        .ifPresent(reply -> switches.inject(held.chassis(), reply));
  }

  @Override
  public void close() {
    loop.close();
    listening.close();
    subscriptions.close();
    synchronized (this) {
      newBindings.close();
    }
    problems.replace(SOURCE, List.of());
  }
}
