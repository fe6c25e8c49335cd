package io.heddle.feature.dns;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.Replies;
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
 * are too many, the switch no longer sends the port's queries here, before its meter drops them.
 */
final class DnsReplies implements Replies {
  /** A row with its names, which are read once for each version of the row. */
  private record Cached(Dns row, DnsNames names) {}

  private final Store store;
  private final Map<UUID, Cached> cache = new ConcurrentHashMap<>();
  private final BusyPorts busy;
  private final Scheduler scheduler;

  DnsReplies(Store store, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.busy = new BusyPorts(scheduler.nanos());
    this.store = store;
  }

  @Override
  public List<Injection> replies(PuntedPacket packet) {
    boolean copy = packet.register(Field.PUNT).equals(DnsQueries.COPY);
    var replies = new ArrayList<>(answerOrPass(packet, copy));
    // The switch's cached flows make copies until it gets a first heartbeat again.
    if (copy && ControllerHeartbeat.mayRepeatFirst(scheduler)) {
      replies.add(ControllerHeartbeat.EARLY);
    }
    return replies;
  }

  private List<Injection> answerOrPass(PuntedPacket packet, boolean copy) {
    var snapshot = store.snapshot();
    var answer =
        Datagram.of(packet.packet())
            .flatMap(
                query ->
                    DnsAnswers.to(query.payload(), names(packet, snapshot), scheduler.random())
                        .map(payload -> reply(query, payload)));
    var datapath = packet.register(Field.DATAPATH);
    var port = packet.register(Field.INPORT);
    if (answer.isEmpty() && copy) {
      return List.of();
    }
    if (answer.isEmpty()) {
      var onward =
          Map.of(
              Field.DATAPATH, datapath,
              Field.INPORT, port,
              Field.IN_PORT_REGISTER, packet.register(Field.IN_PORT));
      var passed = new Injection(packet.packet(), onward, Stage.LOOKUP);
      return builtIn(packet) && busy.reached(datapath.low(), port.low(), scheduler.nanos())
          ? List.of(passed, ControllerHeartbeat.busy(datapath, port))
          : List.of(passed);
    }
    var back =
        Map.of(Field.DATAPATH, datapath, Field.OUTPORT, port, Field.FLAGS, Flag.EXEMPT.bit());
    var tag = packet.packet().get(Field.VLAN_TCI).orElse(Bits.ZERO);
    var reply = answer.get().packet().with(Field.VLAN_TCI, tag);
    return List.of(new Injection(reply, back, Stage.AFTER_LOOKUP));
  }

  /** Whether no Copp row sets another limit. */
  private static boolean builtIn(PuntedPacket packet) {
    return packet.why().note().equals(Punt.DNS.name());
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
