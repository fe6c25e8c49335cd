package io.heddle.feature.dns;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.Replies;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Dns;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Answers DNS queries of VMs. Other queries continue to the resolver that the VM has asked. If they
 * are too many, the switch gets a {@link Bypass} for them, before its meter drops any.
 */
final class DnsReplies implements Replies {
  /** A row with its names, which are read once for each version of the row. */
  private record Cached(Dns row, DnsNames names) {}

  private final Store store;
  private final Map<UUID, Cached> cache = new ConcurrentHashMap<>();
  private final BusyClients busy;
  private final Scheduler scheduler;

  DnsReplies(Store store, Problems problems, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.busy = new BusyClients(store, problems, scheduler);
    this.store = store;
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    var query = Datagram.of(packet.packet());
    var answer = query.flatMap(whole -> answer(packet, whole));
    replies(packet, answer).forEach(back::inject);
    if (builtIn(packet) && !isLate(packet)) {
      busy.count(chassis, packet, query, answer.isEmpty()).forEach(back::inject);
    }
  }

  @Override
  public List<Injection> replies(PuntedPacket packet) {
    return replies(packet, Datagram.of(packet.packet()).flatMap(query -> answer(packet, query)));
  }

  private List<Injection> replies(PuntedPacket packet, Optional<Injection> answer) {
    var replies = new ArrayList<Injection>();
    boolean copy = isLate(packet) || packet.why().reason() == Punt.DNS_BYPASS;
    answer.or(() -> copy ? Optional.empty() : Optional.of(onward(packet))).ifPresent(replies::add);
    // The switch's cached flows make copies until it gets a first heartbeat again.
    if (isLate(packet) && ControllerHeartbeat.mayRepeatFirst(scheduler)) {
      replies.add(ControllerHeartbeat.EARLY);
    }
    return replies;
  }

  @Override
  public void disconnected(UUID chassis, Injector back) {
    busy.forget(chassis);
  }

  @Override
  public void close() {
    busy.close();
  }

  /** Whether the query is a copy that the switch has sent because the heartbeat is late. */
  private static boolean isLate(PuntedPacket packet) {
    return packet.register(Field.PUNT).equals(DnsQueries.COPY);
  }

  private static Injection onward(PuntedPacket packet) {
    var registers =
        Map.of(
            Field.DATAPATH, packet.register(Field.DATAPATH),
            Field.INPORT, packet.register(Field.INPORT),
            Field.IN_PORT_REGISTER, packet.register(Field.IN_PORT));
    return new Injection(packet.packet(), registers, Stage.LOOKUP);
  }

  private Optional<Injection> answer(PuntedPacket packet, Datagram query) {
    return DnsAnswers.to(query.payload(), names(packet, store.snapshot()), scheduler.random())
        .map(payload -> back(packet, reply(query, payload)));
  }

  private static Injection back(PuntedPacket packet, Datagram reply) {
    var registers =
        Map.of(
            Field.DATAPATH, packet.register(Field.DATAPATH),
            Field.OUTPORT, packet.register(Field.INPORT),
            Field.FLAGS, Flag.EXEMPT.bit());
    var tag = packet.packet().get(Field.VLAN_TCI).orElse(Bits.ZERO);
    return new Injection(reply.packet().with(Field.VLAN_TCI, tag), registers, Stage.AFTER_LOOKUP);
  }

  /** Whether no Copp row sets another limit. */
  private static boolean builtIn(PuntedPacket packet) {
    return packet.why().note().equals(packet.why().reason().name());
  }

  /** Sends the answer from the address of the resolver that the VM has asked. */
  private static Datagram reply(Datagram query, byte[] payload) {
    return new Datagram(
        query.toMac(),
        query.fromMac(),
        query.to(),
        query.from(),
        query.toPort(),
        query.fromPort(),
        payload);
  }

  private List<DnsNames> names(PuntedPacket packet, Snapshot snapshot) {
    return SwitchPorts.logicalSwitch(packet.register(Field.DATAPATH).low(), snapshot)
        .flatMap(uuid -> snapshot.get(LogicalSwitch.class, uuid))
        .map(row -> row.getDnsRecordsList().stream().map(UUID::fromString).toList())
        .orElse(List.of())
        .stream()
        .flatMap(uuid -> names(uuid, snapshot).stream())
        .toList();
  }

  @SuppressWarnings("ReferenceEquality") // A version of a row is one object.
  private Optional<DnsNames> names(UUID uuid, Snapshot snapshot) {
    var row = snapshot.get(Dns.class, uuid);
    if (row.isEmpty()) {
      cache.remove(uuid);
      return Optional.empty();
    }
    var known =
        cache.compute(
            uuid,
            (key, cached) ->
                cached != null && cached.row() == row.get()
                    ? cached
                    : new Cached(row.get(), DnsNames.of(row.get())));
    return Optional.of(known.names());
  }
}
