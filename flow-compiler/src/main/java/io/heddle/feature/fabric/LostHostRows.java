package io.heddle.feature.fabric;

import io.heddle.framework.punt.PacketInServices;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.migration.Migrations;
import io.heddle.model.progress.ConnectedHosts.Protocol;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Loop;
import io.heddle.v1.Chassis;
import io.heddle.v1.LostHost;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Writes the {@link LostHost} rows of this member's chassis. The owner of a host may have no other
 * host that could probe it, so members send each other the results of their {@link AbsentHosts}. A
 * host is lost if one member finds it silent, and no member hears it. Without results, its row
 * stays as it is.
 */
final class LostHostRows implements AutoCloseable {
  private static final String SUBJECT = "absent hosts";
  private static final Duration FRESH = TunnelCheckLimits.TICK.multipliedBy(3);

  /** A result is the UUID of a chassis, and a byte that is 1 if it forwards. */
  private static final int RESULT_BYTES = 2 * Long.BYTES + 1;

  /** The results of a member, and the time of their arrival. */
  private record Report(Map<UUID, Boolean> forwards, long at) {}

  private final PacketInServices services;
  private final BatchWriter<UUID> writer;
  private final MemberMessenger.Listening listening;
  private final Map<String, Report> reports = new ConcurrentHashMap<>();

  LostHostRows(PacketInServices services, Loop loop) {
    this.services = services;
    var batches = new BatchWriter.Batches<UUID>(TunnelCheckLimits.PROBES, BatchWriter.NO_DELAY);
    this.writer = new BatchWriter<>(SUBJECT, services.store(), services.scheduler(), loop, batches);
    this.listening = services.memberMessenger().listen(SUBJECT, this::received);
  }

  /** Whether a host needs probes: it has ports and Heddle's flows, but no connection. */
  boolean isAbsent(UUID host, Snapshot rows) {
    return services.progress().hosts().lacks(Protocol.OPENFLOW, host) && isWatched(host, rows);
  }

  private static boolean isWatched(UUID host, Snapshot rows) {
    return FormatVersion.of(rows) >= FormatVersion.VERSION
        && !rows.index(PortBinding.class, "chassis", host.toString()).isEmpty()
        && !RemoteChassis.speaksOvn(host, rows)
        && rows.get(Chassis.class, host)
            .filter(row -> !Migrations.isOfOvn(rows, row.getName()))
            .isPresent();
  }

  /** Sends this member's results to the others, and compares the rows with all results. */
  void update(Set<UUID> forwarding, Set<UUID> silent, Snapshot rows) {
    var message = ByteBuffer.allocate((forwarding.size() + silent.size()) * RESULT_BYTES);
    for (var host : Stream.concat(forwarding.stream(), silent.stream()).sorted().toList()) {
      message.putLong(host.getMostSignificantBits()).putLong(host.getLeastSignificantBits());
      message.put((byte) (forwarding.contains(host) ? 1 : 0));
    }
    if (message.capacity() > 0) {
      services.memberMessenger().send(SUBJECT, message.array());
    }
    received("", message.array());
    long now = services.scheduler().nanos();
    reports.values().removeIf(report -> now - report.at() > FRESH.toNanos());
    Stream.concat(
            reports.values().stream().flatMap(report -> report.forwards().keySet().stream()),
            rows.values(LostHost.class).map(row -> UUID.fromString(row.getChassis())))
        .sorted()
        .forEach(this::compare);
  }

  /** Drops the results about a host that has connected, and deletes its row. */
  void connected(UUID host) {
    reports.values().forEach(report -> report.forwards().remove(host));
    compare(host);
  }

  private void compare(UUID host) {
    writer.put(host, rows -> edit(host, rows));
  }

  private Optional<Operation> edit(UUID host, Snapshot rows) {
    var owners = services.ownership().apply(rows);
    if (rows.get(Chassis.class, host).filter(row -> owners.owns(row.getName())).isEmpty()) {
      return Optional.empty();
    }
    var results = reports.values().stream().map(report -> report.forwards().get(host)).toList();
    var stored = rows.index(LostHost.class, "chassis", host.toString());
    if (results.contains(true) || services.switches().reaches(host) || !isWatched(host, rows)) {
      return stored.stream().findFirst().map(row -> Edit.delete(LostHost.class, row));
    }
    return stored.isEmpty() && results.contains(false) && isAbsent(host, rows)
        ? Optional.of(Edit.put(LostHost.newBuilder().setChassis(host.toString()).build()))
        : Optional.empty();
  }

  private void received(String member, byte[] bytes) {
    var message = ByteBuffer.wrap(bytes);
    var forwards = new ConcurrentHashMap<UUID, Boolean>();
    while (message.remaining() >= RESULT_BYTES) {
      forwards.put(new UUID(message.getLong(), message.getLong()), message.get() == 1);
    }
    reports.put(member, new Report(forwards, services.scheduler().nanos()));
  }

  @Override
  public void close() {
    listening.close();
  }
}
