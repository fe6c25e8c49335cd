package io.heddle.northbound.division;

import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which members can serve which hosts. A member takes part in Raft long before it has compiled the
 * network and hosts have connected to it, so each member reports that to the others. Methods are
 * called by one thread; times are those of {@link Scheduler#nanos}.
 */
final class ServingMembers implements AutoCloseable {
  private static final String SUBJECT = "serving";
  private static final Duration AGAIN = Duration.ofMillis(500);

  /** An older report may be from before a restart of the member. */
  private static final Duration FRESH = AGAIN.multipliedBy(4);

  private static final int UUID_BYTES = 2 * Long.BYTES;

  /** Limit on the age of the newest revision that a member has compiled, if it is to gain hosts. */
  static final Duration LAG = Duration.ofSeconds(5);

  /**
   * @param missing the chassis that lack a connection with the member
   * @param at when the report has arrived
   */
  private record Report(long compiled, Set<UUID> missing, long at) {}

  private final Scheduler scheduler;
  private final Progress progress;
  private final MemberMessenger messenger;
  private final MemberMessenger.Listening listening;

  /**
   * Only of members that listen for hosts and have compiled the network. A report outlasts a
   * partition, so that a member keeps its hosts when the whole cluster recovers at once.
   */
  private final Map<String, Report> reports = new ConcurrentHashMap<>();

  private long sentAt;

  // This member's revision at the last two samples, and the time of the last one.
  private long required;
  private long sample;
  private long sampledAt;

  ServingMembers(Progress progress, MemberMessenger messenger, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.sampledAt = scheduler.nanos();
    this.sentAt = sampledAt - AGAIN.toNanos();
    this.progress = progress;
    this.messenger = messenger;
    this.listening = messenger.listen(SUBJECT, this::received);
  }

  /** Sends this member's report if it is due, and forgets those of removed members. */
  void update(Membership.View view, Snapshot network, long now) {
    reports.keySet().retainAll(view.members());
    if (now - sampledAt >= LAG.toNanos() / 2) {
      required = sample;
      sample = network.revision();
      sampledAt = now;
    }
    if (view.members().size() > 1 && now - sentAt >= AGAIN.toNanos()) {
      sentAt = now;
      var message = own(network);
      received(view.self(), message);
      messenger.send(SUBJECT, message);
    }
  }

  /** Empty while this member cannot serve any host. */
  private byte[] own(Snapshot network) {
    long compiled = progress.compiled();
    var missing = progress.hosts().missing(network);
    if (compiled == 0 || missing.isEmpty()) {
      return new byte[0];
    }
    var message = ByteBuffer.allocate(Long.BYTES + missing.get().size() * UUID_BYTES);
    message.putLong(compiled);
    for (var chassis : missing.get()) {
      message.putLong(chassis.getMostSignificantBits()).putLong(chassis.getLeastSignificantBits());
    }
    return message.array();
  }

  private void received(String member, byte[] bytes) {
    if (bytes.length < Long.BYTES) {
      reports.remove(member);
      return;
    }
    var message = ByteBuffer.wrap(bytes);
    long compiled = message.getLong();
    var missing = new HashSet<UUID>();
    while (message.remaining() >= UUID_BYTES) {
      missing.add(new UUID(message.getLong(), message.getLong()));
    }
    reports.put(member, new Report(compiled, missing, scheduler.nanos()));
  }

  /** The view in which only serving members are live. Members of older versions send no reports. */
  Membership.View serving(Membership.View view, Snapshot network) {
    if (FormatVersion.of(network) < FormatVersion.DEPUTIES) {
      return view;
    }
    var live = new TreeSet<>(view.live());
    live.retainAll(reports.keySet());
    return new Membership.View(view.self(), view.members(), live, view.leader(), view.term());
  }

  /** Whether the last report of a member is too old to give it hosts. */
  boolean mayHaveRestarted(String member) {
    var report = reports.get(member);
    return report != null && scheduler.nanos() - report.at() > FRESH.toNanos();
  }

  /**
   * Why a member must not get the hosts that a new division would move to it, if there is a reason.
   */
  Optional<String> obstacle(String member, Division current, Division next, Snapshot network) {
    var report = reports.get(member);
    if (mayHaveRestarted(member)) {
      return Optional.of("it has not reported that it listens for hosts");
    }
    if (report != null && report.compiled() < required) {
      return Optional.of("it has not compiled the latest changes");
    }
    var before = Ownership.divided(member, 0, current);
    var after = Ownership.divided(member, 0, next);
    return missing(member).stream()
        .flatMap(chassis -> network.row(Chassis.class, chassis).stream())
        .filter(row -> after.owns(row.name()))
        .filter(row -> !missing(before.owner(row.name()).orElseThrow()).contains(row.uuid()))
        .map(Row::name)
        .sorted()
        .findFirst()
        .map(chassis -> "chassis " + chassis + " is not connected to it");
  }

  /** Whether a member is up to date, and the chassis of this name is connected to it. */
  boolean canServe(String member, String chassis, Snapshot network) {
    var report = reports.get(member);
    return report != null
        && !mayHaveRestarted(member)
        && report.compiled() >= required
        && Collections.disjoint(report.missing(), network.index(Chassis.class, "name", chassis));
  }

  private Set<UUID> missing(String member) {
    return Optional.ofNullable(reports.get(member)).map(Report::missing).orElse(Set.of());
  }

  @Override
  public void close() {
    listening.close();
  }
}
