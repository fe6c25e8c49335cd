package io.heddle.feature.delegation;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.engine.Reads;
import io.heddle.feature.dhcp.Message6;
import io.heddle.feature.neighbour.Links;
import io.heddle.feature.neighbour.Links.Link;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.punt.ConnectedSwitches;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Requests and renews the prefixes of router ports, and writes them to {@code ipv6_prefix}. The
 * member that owns the active gateway of the router's uplink does so. As in OVN, the column keeps
 * its prefix if the lease expires.
 */
final class PrefixRequests implements PacketInHandler {
  private static final String SOURCE = "prefixes";
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Batches<Client> BATCHES = new Batches<>(1_000, BatchWriter.NO_DELAY);

  /** All DHCP relays and servers of a link, ff02::1:2 (RFC 8415 section 7.1). */
  private static final Bits SERVERS = new Bits(0xff02_0000_0000_0000L, 0x1_0002);

  private static final long SERVERS_MAC = 0x3333_0001_0002L;
  private static final int MAC_BYTES = 6;
  private static final int IPV6_BYTES = 16;

  /** A port that gets a prefix, with all that its lease depends on. */
  private record Client(UUID port, String name, long mac, String uplink) {}

  /** The place where a client's messages enter a switch. */
  private record Exit(Client client, Link link, UUID chassis) {}

  private final BatchWriter<Client> writer;
  private final Problems problems;
  private final ConnectedSwitches switches;
  private final Store.Subscription subscription;
  private final Scheduler scheduler;
  private final Loop loop;
  private final Alarm alarm;

  // Guarded by this.

  private final Map<Client, Exit> exits = new HashMap<>();
  private final Map<Client, Lease> leases = new HashMap<>();
  private Snapshot snapshot;

  PrefixRequests(PacketInServices services) {
    this.scheduler = services.scheduler();
    this.loop = services.loop(SOURCE);
    this.alarm = new Alarm(loop, scheduler::nanos, TICK, this::tick);
    this.writer = new BatchWriter<>(SOURCE, services.store().valid(), scheduler, loop, BATCHES);
    this.problems = services.problems();
    this.switches = services.switches();
    this.subscription =
        new LiveQuery<>(
                "prefix delegation",
                Domain.rows(LogicalRouterPort.class, DelegationPorts::receives),
                PrefixRequests::exit)
            .subscribe(services.store(), problems, loop.delayed(Timings.GATHERING), this::follow);
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(scheduler.nanos());
  }

  private synchronized void follow(Snapshot rows, List<LiveQuery.Changed<UUID, Exit>> changes) {
    snapshot = rows;
    for (var change : changes) {
      change.before().map(Exit::client).ifPresent(exits::remove);
      change.after().ifPresent(exit -> exits.put(exit.client(), exit));
      alarm.soon();
    }
    leases.keySet().retainAll(exits.keySet());
  }

  @Override
  public synchronized void punted(UUID chassis, PuntedPacket packet, Injector back) {
    long router = packet.register(Field.DATAPATH).low();
    long port = packet.register(Field.INPORT).low();
    Datagram.of(packet.packet())
        .flatMap(datagram -> Message6.read(datagram.payload()))
        .ifPresent(
            message ->
                leases.forEach(
                    (client, lease) -> {
                      var link = exits.get(client).link();
                      if (link.routerDatapath() == router && link.routerPort() == port) {
                        lease.heard(message, now());
                      }
                    }));
  }

  /** Sends the messages that are due, and writes new prefixes. */
  private synchronized void tick() {
    long now = now();
    if (!exits.isEmpty()) {
      alarm.soon();
    }
    leases.keySet().removeIf(client -> !switches.reaches(exits.get(client).chassis()));
    var overdue = new ArrayList<Problem>();
    exits.forEach(
        (client, exit) -> {
          if (switches.reaches(exit.chassis())) {
            var row = snapshot.get(LogicalRouterPort.class, client.port()).orElseThrow();
            var lease = leases.computeIfAbsent(client, absent -> lease(client, row, now));
            lease.tick(now).ifPresent(message -> send(message, exit));
            writer.put(client, current -> edit(client, current));
            if (lease.isOverdue(now)) {
              overdue.add(problem(client));
            }
          }
        });
    overdue.sort(Problem.ORDER);
    problems.replace(SOURCE, overdue);
  }

  private static Optional<Exit> exit(UUID port, Reads rows) {
    var row = rows.get(LogicalRouterPort.class, port).orElseThrow();
    var uplink = DelegationPorts.uplink(row.getLogicalRouter(), rows);
    var link = uplink.flatMap(found -> Links.named(rows, found.name()));
    if (link.isEmpty()) {
      return Optional.empty();
    }
    var client =
        new Client(port, row.getName(), PortAddresses.macBits(row.getMac()), link.get().name());
    return DelegationPorts.gateways(uplink.get(), rows)
        .sharedActive(rows)
        .map(chassis -> new Exit(client, link.get(), chassis));
  }

  /** Ports of a router may share a MAC address, so the name identifies the association. */
  private static Lease lease(Client client, LogicalRouterPort row, long now) {
    var former =
        row.getIpv6PrefixList().stream()
            .map(Prefix::of)
            .filter(prefix -> prefix.address().isIpv6())
            .findFirst();
    return new Lease(client.mac(), client.name().hashCode(), former, now);
  }

  private void send(Message6 message, Exit exit) {
    var link = exit.link();
    var datagram =
        new Datagram(
            Bits.of(link.mac()).bytes(MAC_BYTES),
            Bits.of(SERVERS_MAC).bytes(MAC_BYTES),
            Address.linkLocal(link.mac()).bytes(),
            SERVERS.bytes(IPV6_BYTES),
            PrefixDelegation.CLIENT_PORT,
            PrefixDelegation.SERVER_PORT,
            message.bytes());
    var registers =
        Map.of(
            Field.DATAPATH,
            Bits.of(link.switchDatapath()),
            Field.INPORT,
            Bits.of(link.switchPort()));
    switches.inject(exit.chassis(), new Injection(datagram.packet(), registers, Stage.LOOKUP));
  }

  private synchronized Optional<Operation> edit(Client client, Snapshot current) {
    var row = current.get(LogicalRouterPort.class, client.port());
    return Optional.ofNullable(leases.get(client))
        .flatMap(Lease::grant)
        .map(grant -> LogicalRouterPort.newBuilder().addIpv6Prefix(grant.text()).build())
        .filter(
            next ->
                row.isPresent() && !row.get().getIpv6PrefixList().equals(next.getIpv6PrefixList()))
        .map(next -> Edit.update(client.port(), next, "ipv6_prefix"));
  }

  private static Problem problem(Client client) {
    return new Problem(
        Impact.DEGRADED,
        "LogicalRouterPort",
        client.name(),
        "no DHCPv6 server has granted it a prefix; check the server behind port "
            + client.uplink());
  }

  @Override
  public void close() {
    loop.close();
    subscription.close();
    problems.replace(SOURCE, List.of());
  }
}
