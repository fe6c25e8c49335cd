package io.heddle.northbound.division;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Which members can serve which hosts. A member takes part in Raft long before it has compiled the
 * network and hosts have connected to it, so each member reports that to the others. Methods are
 * called by one thread; times are those of {@link Scheduler#nanos}.
 */
final class ServingMembers implements AutoCloseable {
  private static final String SUBJECT = "serving";

  /** The time between two reports. */
  static final Duration AGAIN = Timings.REPORT;

  /** An older report may be from before a restart of the member. */
  private static final Duration FRESH = AGAIN.multipliedBy(4);

  private static final int UUID_BYTES = 2 * Long.BYTES;

  /** Limit on the age of the newest revision that a member has compiled, if it is to gain hosts. */
  static final Duration LAG = Duration.ofSeconds(5);

  /**
   * How long a connection must have existed, or been missing, before a host moves because of it.
   */
  static final Duration STEADY = Timings.STEADY;

  /**
   * @param compiled the newest revision that the member has compiled
   * @param current whether this revision is within {@link #LAG}
   * @param missing the chassis that lack a connection with the member
   * @param unsteady the chassis that have connected or disconnected within {@link #STEADY}
   */
  record Report(long compiled, boolean current, Set<UUID> missing, Set<UUID> unsteady) {
    boolean isConnected(Row chassis) {
      return chassis.created() <= compiled && !missing.contains(chassis.uuid());
    }

    boolean canTake(Row chassis) {
      return current && isConnected(chassis) && !unsteady.contains(chassis.uuid());
    }

    boolean hasLost(Row chassis) {
      return missing.contains(chassis.uuid()) && !unsteady.contains(chassis.uuid());
    }
  }

  /**
   * A member's last message, the times of the recent changes of its connections, and the time of
   * arrival.
   */
  private record Received(long compiled, Set<UUID> missing, Map<UUID, Long> changed, long at) {}

  private final Scheduler scheduler;
  private final Progress progress;
  private final MemberMessenger messenger;
  private final MemberMessenger.Listening listening;

  /**
   * Only of members that listen for hosts and have compiled the network. A report outlasts a
   * partition, so that a member keeps its hosts when the whole cluster recovers at once.
   */
  private final Map<String, Received> reports = new ConcurrentHashMap<>();

  // This member's revision at the last two samples, and the time of the last one.
  private long required;
  private long sample;
  private long sampledAt;

  ServingMembers(Progress progress, MemberMessenger messenger, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.sampledAt = scheduler.nanos();
    this.progress = progress;
    this.messenger = messenger;
    this.listening = messenger.listen(SUBJECT, this::received);
  }

  /** Sends this member's report, and forgets those of removed members. */
  void update(Membership.View view, Snapshot network, long now) {
    reports.keySet().retainAll(view.members());
    if (now - sampledAt >= LAG.toNanos() / 2) {
      required = sample;
      sample = network.revision();
      sampledAt = now;
    }
    if (view.members().size() > 1) {
      var message = own(network);
      received(view.self(), message);
      messenger.send(SUBJECT, message);
    }
  }

  /** Empty while this member cannot serve any host. */
  private byte[] own(Snapshot network) {
    long compiled = progress.compiled();
    var missing = progress.hosts().missing(network);
    if (compiled == 0 || progress.hasCompilerStopped() || missing.isEmpty()) {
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
    long now = scheduler.nanos();
    var last = reports.getOrDefault(member, new Received(0, Set.of(), Map.of(), now));
    var changed =
        new HashMap<>(Maps.filterValues(last.changed(), at -> now - at < STEADY.toNanos()));
    Sets.symmetricDifference(last.missing(), missing).forEach(chassis -> changed.put(chassis, now));
    reports.put(member, new Received(compiled, missing, changed, now));
  }

  /** The view in which only serving members are live. */
  Membership.View serving(Membership.View view) {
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
   * Whether a member may enter the division. All commits then wait for its compiler, and the hash
   * gives it new hosts. So it must not lag, and hosts must be able to reach it.
   */
  boolean isReady(String member, Snapshot network) {
    var fresh = reports();
    var own = fresh.get(member);
    Predicate<Report> reached =
        report -> RemoteChassis.others(network).stream().anyMatch(report::isConnected);
    return own == null
        ? !mayHaveRestarted(member)
        : own.current() && (reached.test(own) || fresh.values().stream().noneMatch(reached));
  }

  /** The hosts that each member lacked at its last report, however old that is. */
  Map<String, Set<UUID>> missing() {
    return Map.copyOf(Maps.transformValues(reports, Received::missing));
  }

  /** The reports that are new enough to give hosts to their members. */
  Map<String, Report> reports() {
    var fresh = new HashMap<String, Report>();
    reports.forEach(
        (member, last) -> {
          if (!mayHaveRestarted(member)) {
            fresh.put(
                member,
                new Report(
                    last.compiled(),
                    last.compiled() >= required,
                    last.missing(),
                    Set.copyOf(last.changed().keySet())));
          }
        });
    return fresh;
  }

  @Override
  public void close() {
    listening.close();
  }
}
