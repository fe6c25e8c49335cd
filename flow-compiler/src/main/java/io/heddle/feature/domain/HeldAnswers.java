package io.heddle.feature.domain;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Loop;
import io.heddle.runtime.RareBranch;
import io.heddle.v1.Chassis;
import io.heddle.v1.DomainSet;
import io.heddle.v1.ResolvedAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Answers that wait until their switch has the flows for their addresses. Runs on the loop. */
final class HeldAnswers {
  /**
   * @param rows the ResolvedAddress rows that it needs
   * @param aliases the ResolvedAlias rows that the next answer may need
   * @param since nanoseconds
   */
  private record Held(
      UUID chassis,
      UUID port,
      List<UUID> rows,
      List<UUID> aliases,
      long since,
      Runnable delivery,
      Runnable handled) {}

  /**
   * A revision that changes no flow reaches a switch without any event, so waiting answers poll.
   */
  private static final Duration POLL = Duration.ofMillis(5);

  /**
   * The wait for the renewal of a row that is about to end. Without a majority, neither happens.
   */
  private static final Duration RENEWAL = Duration.ofMillis(500);

  private final PacketInServices services;
  private final Loop loop;
  private final ExpiringRows writer;
  private final ExpiringRows aliasWriter;
  private final Multiset<UUID> ports = HashMultiset.create();
  private List<Held> held = new ArrayList<>();

  HeldAnswers(PacketInServices services, Loop loop, ExpiringRows writer, ExpiringRows aliasWriter) {
    this.aliasWriter = aliasWriter;
    this.services = services;
    this.loop = loop;
    this.writer = writer;
  }

  /**
   * Delivers an answer now or later, or drops it.
   *
   * @param handled runs afterwards; at once for new addresses, for which a deputy would wait too
   */
  void add(
      UUID chassis,
      UUID port,
      List<UUID> rows,
      List<UUID> aliases,
      Runnable delivery,
      Runnable handled) {
    boolean old = rows.stream().allMatch(writer::isOld);
    long now = services.scheduler().nanos();
    var answer = new Held(chassis, port, rows, aliases, now, delivery, old ? handled : () -> {});
    boolean waits = !settle(answer) && ports.count(port) < DomainLimits.WAITING;
    if (waits) {
      hold(answer);
    }
    if (!waits || !old) {
      handled.run();
    }
  }

  private void hold(Held answer) {
    if (held.isEmpty()) {
      loop.after(POLL, this::poll);
    }
    held.add(answer);
    ports.add(answer.port());
  }

  private void poll() {
    var all = held;
    held = new ArrayList<>();
    ports.clear();
    for (var answer : all) {
      if (settle(answer)) {
        answer.handled().run();
      } else {
        hold(answer);
      }
    }
  }

  /** Returns whether the answer is delivered or given up. */
  private boolean settle(Held answer) {
    var waited = Duration.ofNanos(services.scheduler().nanos() - answer.since());
    boolean renewing =
        waited.compareTo(RENEWAL) < 0
            && (answer.rows().stream().anyMatch(writer::awaits)
                || answer.aliases().stream().anyMatch(aliasWriter::awaits));
    if (!renewing && isInstalled(answer)) {
      answer.delivery().run();
      return true;
    }
    return waited.compareTo(DomainLimits.WAIT) > 0;
  }

  private boolean isInstalled(Held answer) {
    var installed = services.progress().installed(answer.chassis());
    var snapshot = services.store().snapshot();
    return installed.isEmpty()
        ? isInstalledByOwner(answer, snapshot)
        : answer.rows().stream().allMatch(row -> revision(row, snapshot) <= installed.getAsLong());
  }

  /**
   * A deputy cannot change flows, and waits for the owner's report. The owner may be dead, so
   * answers with addresses that have long been known do not wait.
   */
  private boolean isInstalledByOwner(Held answer, Snapshot snapshot) {
    var ownership = services.ownership().apply(snapshot);
    if (ownership.others().isEmpty()) {
      return true;
    }
    RareBranch.DEPUTY_HOLDS_ANSWER.reach();
    long reported =
        snapshot
            .row(Chassis.class, answer.chassis())
            .flatMap(chassis -> ownership.owner(chassis.name()))
            .map(services.progress()::installedBy)
            .orElse(-1L);
    return answer.rows().stream()
        .allMatch(row -> writer.isOld(row) || revision(row, snapshot) <= reported);
  }

  /** The revision from which a row has its effect; the highest number if it does not exist. */
  private static long revision(UUID uuid, Snapshot snapshot) {
    return snapshot
        .row(ResolvedAddress.class, uuid)
        .flatMap(
            row ->
                snapshot
                    .row(
                        DomainSet.class,
                        UUID.fromString(row.as(ResolvedAddress.class).getDomainSet()))
                    .map(set -> Math.max(row.created(), set.version())))
        .orElse(Long.MAX_VALUE);
  }
}
