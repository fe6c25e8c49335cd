package io.heddle.feature.domain;

import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.IpFragments;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.ReceivedPacket;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.net.Address;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Chore;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Timings;
import io.heddle.v1.DomainSet;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import io.heddle.v1.ResolvedAddress;
import io.heddle.v1.ResolvedAlias;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Reads the answers of trusted DNS servers. An answer with addresses for a DomainSet goes to its
 * client when the client's switch has them; other answers go there at once.
 */
final class AnswerReader implements PacketInHandler {

  /** Answers of all switches that wait for the loop. */
  private static final int BACKLOG = 10_000;

  private final PacketInServices services;
  private final Loop loop;
  private final Chore ticks;

  private final ExpiringRows addresses;
  private final ExpiringRows aliases;
  private final HeldAnswers held;
  private final Semaphore backlog = new Semaphore(BACKLOG);

  /** By port. Guarded by itself. */
  private final Map<UUID, ClientStreams> streams = new HashMap<>();

  AnswerReader(PacketInServices services) {
    this.services = services;
    this.loop = services.loop("domains");
    this.addresses =
        new ExpiringRows(ResolvedAddress.getDefaultInstance(), "addresses", services, loop);
    this.aliases = new ExpiringRows(ResolvedAlias.getDefaultInstance(), "aliases", services, loop);
    this.held = new HeldAnswers(services, loop, addresses, aliases);
    this.ticks =
        new Chore(
            services.store(),
            services.scheduler(),
            loop,
            Timings.HEARTBEAT,
            Chore.whileAny(DomainSet.class),
            this::tick);
  }

  @Override
  public void punted(UUID chassis, PuntedPacket answer, Injector back) {
    var packet = answer.packet();
    if (!packet.headers().l3Whole()) {
      return;
    }
    var datagram = Datagram.of(packet).map(Datagram::payload);
    if (datagram.isEmpty() && packet.headers().ipProto() != HeaderOffsets.TCP) {
      Truncation.of(packet).ifPresent(brief -> back.inject(DomainAnswers.delivery(answer, brief)));
      return;
    }
    // The kernel may have assembled the answer, and would not fragment it again.
    var pieces =
        datagram.filter(data -> data.length > DomainLimits.DATAGRAM).isPresent()
            ? IpFragments.of(packet, services.scheduler().random().nextInt())
            : List.of(packet);
    Runnable delivery =
        () -> pieces.forEach(piece -> back.inject(DomainAnswers.delivery(answer, piece)));
    var snapshot = services.store().valid().snapshot();
    var client = client(chassis, answer, snapshot);
    if (client.isEmpty()) {
      delivery.run();
      return;
    }
    var port = client.get().uuid();
    var resolutions =
        datagram
            .map(data -> Resolution.in(data).stream().toList())
            .orElseGet(() -> inStream(port, packet));
    var found =
        sets(client.get(), packet, snapshot)
            .flatMap(
                set ->
                    resolutions.stream()
                        .flatMap(one -> ResolvedRows.of(set, one, snapshot).stream()))
            .toList();
    if (found.isEmpty()) {
      delivery.run();
    } else if (backlog.tryAcquire()) {
      var handled = back.postpone(answer);
      loop.execute(
          () -> {
            backlog.release();
            held.add(
                chassis,
                port,
                addresses.keep(found.stream().flatMap(one -> one.addresses().stream())),
                aliases.keep(found.stream().flatMap(one -> one.aliases().stream())),
                delivery,
                handled);
          });
    }
  }

  @Override
  public boolean sendsHeartbeats() {
    return !services.store().snapshot().rows(DomainSet.class).isEmpty();
  }

  @Override
  public void connected(UUID chassis, Injector back) {
    afterFlows().forEach(back::inject);
  }

  @Override
  public List<Injection> afterFlows() {
    return sendsHeartbeats() ? List.of(DomainAnswers.HEARTBEAT) : List.of();
  }

  @Override
  public void close() {
    ticks.close();
    loop.close();
    addresses.close();
    aliases.close();
  }

  /** The port that an answer is for, if the chassis has it. */
  private Optional<Row> client(UUID chassis, PuntedPacket answer, Snapshot snapshot) {
    return SwitchPorts.withKeys(
            answer.register(Field.DATAPATH).low(), answer.register(Field.INPORT).low(), snapshot)
        .filter(port -> port.as(LogicalSwitchPort.class).getPortGroupsCount() > 0)
        .filter(
            port ->
                !snapshot
                    .index(PortBinding.class, DerivedIndexes.CLAIM, chassis + "," + port.name())
                    .isEmpty());
  }

  /** The sets of a client that trust the sender of a packet. */
  private static Stream<Row> sets(Row client, Packet packet, Snapshot snapshot) {
    var server = Address.ip(new ReceivedPacket(packet).source());
    return client.as(LogicalSwitchPort.class).getPortGroupsList().stream()
        .flatMap(group -> snapshot.index(DomainSet.class, "clients", group).stream())
        .distinct()
        .flatMap(uuid -> snapshot.row(DomainSet.class, uuid).stream())
        .filter(set -> DomainAnswers.servers(set.as(DomainSet.class)).anyMatch(server::equals));
  }

  private List<Resolution> inStream(UUID port, Packet segment) {
    synchronized (streams) {
      return streams
          .computeIfAbsent(port, any -> new ClientStreams())
          .add(segment, services.scheduler().nanos());
    }
  }

  private void tick() {
    afterFlows().forEach(services.switches()::inject);
    synchronized (streams) {
      streams
          .values()
          .removeIf(client -> !sendsHeartbeats() || client.isIdle(services.scheduler().nanos()));
    }
    addresses.sweep();
    aliases.sweep();
  }
}
