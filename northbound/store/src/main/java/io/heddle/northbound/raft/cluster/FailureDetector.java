package io.heddle.northbound.raft.cluster;

import com.google.common.base.Throwables;
import io.atomix.utils.net.Address;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.transport.MemberTransport;
import io.heddle.northbound.raft.transport.RefusedHandshakeException;
import io.heddle.northbound.raft.transport.Transport;
import io.heddle.runtime.BackgroundTasks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The failure detector. It sends a heartbeat request to every other member at each interval. A
 * member that has answered within two election timeouts is live: the answer shows that both
 * directions work and that the member runs. A member that accepts no connections is gone: when a
 * process ends, its connections and its port are closed at once. So the end of a connection causes
 * a heartbeat too.
 */
public final class FailureDetector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FailureDetector.class);
  private static final String SUBJECT = "heddle-roll-call";

  /** If no heartbeats were sent for this many intervals, this process itself was suspended. */
  private static final int STILL = 3;

  /**
   * A member without an answer for this many election timeouts is no longer live. On a busy machine
   * an answer may take longer than one.
   */
  private static final int SILENCE = 2;

  /** A member is gone after this many failed connection attempts, one right after the other. */
  private static final int ATTEMPTS = 3;

  private record Heard(MemberReport report, long at) {}

  private final String self;
  private final MemberTransport messaging;
  private final LongSupplier clock;
  private final Duration patience;
  private final Duration heartbeat;
  private final Executor answering;
  private final Map<String, Address> addresses = new ConcurrentHashMap<>();
  private final Map<String, Heard> lastReports = new ConcurrentHashMap<>();
  private final Set<String> awaitingReply = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> suspected = new ConcurrentHashMap<>();
  private final Set<String> lost = ConcurrentHashMap.newKeySet();
  private final Set<String> diverged = ConcurrentHashMap.newKeySet();
  private final Map<String, String> refusals = new ConcurrentHashMap<>();

  /** For members whose answer is late: whether their machines accept a connection. */
  private final Map<String, CompletableFuture<Boolean>> probes = new ConcurrentHashMap<>();

  private volatile Supplier<MemberReport> own;
  private volatile Consumer<String> lossListener = member -> {};
  private volatile boolean stopping;
  private volatile boolean withdrawn;
  private volatile boolean closed;

  // Guarded by this.
  private long lastHeartbeat;
  private long pausedNanos;

  /**
   * @param own creates this member's report
   * @param answering runs the replies to other members, and the notifications that a member is gone
   * @param clock as {@link System#nanoTime}
   */
  FailureDetector(
      StoreSettings settings,
      MemberTransport messaging,
      Supplier<MemberReport> own,
      Executor answering,
      LongSupplier clock) {
    this.self = settings.member();
    this.messaging = messaging;
    this.patience = settings.electionTimeout();
    this.heartbeat = settings.heartbeat();
    this.own = own;
    this.answering = answering;
    this.clock = clock;
    this.lastHeartbeat = clock.getAsLong();
    settings.peers().forEach((name, at) -> addresses.put(name, Transport.address(at)));
    BiFunction<Address, byte[], byte[]> answer = (from, bytes) -> answer(bytes);
    messaging.registerHandler(SUBJECT, answer, answering);
    messaging.onClose(address -> answering.execute(() -> suspect(address)));
  }

  /** Replaces the source of this member's report. */
  public void setReport(Supplier<MemberReport> report) {
    own = report;
  }

  /** Sets the listener for members that are gone. */
  public void onLoss(Consumer<String> listener) {
    lossListener = listener;
  }

  /**
   * Handles a heartbeat. It contains the sender's address, which may differ from the configured
   * one.
   */
  private byte[] answer(byte[] bytes) {
    var report = parse(bytes);
    if (report.getLeaving()) {
      lastReports.remove(report.getMember());
    } else if (!report.getMember().equals(self)) {
      addresses.put(report.getMember(), Address.from(report.getHost(), report.getPort()));
    }
    return report();
  }

  private byte[] report() {
    return own.get().toBuilder().setLeaving(stopping || withdrawn).build().toByteArray();
  }

  /**
   * Sets whether this member reports that it takes no part. The others then do not count it as
   * live.
   */
  public void setWithdrawn(boolean takesNoPart) {
    withdrawn = takesNoPart;
  }

  /** Tells the other members that this one is about to stop, so that they need not detect it. */
  public CompletableFuture<Void> leave() {
    stopping = true;
    return CompletableFuture.allOf(
        reachable().values().stream()
            .map(at -> messaging.sendAndReceive(at, SUBJECT, report(), true, heartbeat))
            .toArray(CompletableFuture<?>[]::new));
  }

  private static MemberReport parse(byte[] bytes) {
    try {
      var report = MemberReport.parseFrom(bytes);
      if (!report.getCluster().isEmpty()) {
        UUID.fromString(report.getCluster());
      }
      return report;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a heartbeat to the members, except to those whose last one is still pending. */
  public void sendHeartbeat(Set<String> members) {
    noteHeartbeat();
    var bytes = report();
    for (var member : members) {
      var address = addresses.get(member);
      if (address != null && !member.equals(self) && awaitingReply.add(member)) {
        sendHeartbeat(member, address, bytes, 1);
      }
      if (address != null && isLate(member)) {
        var unused = probes.computeIfAbsent(member, late -> messaging.probe(address));
      }
    }
  }

  /** Whether the member has left the previous heartbeat unanswered. */
  private boolean isLate(String member) {
    var last = lastReports.get(member);
    return last != null && now() - last.at() > heartbeat.toNanos() * 3 / 2;
  }

  /** Only a few times after each answer, because a peer may close every connection. */
  private void suspect(Address address) {
    reachable()
        .forEach(
            (member, at) -> {
              if (at.equals(address) && suspected.merge(member, 1, Integer::sum) <= ATTEMPTS) {
                sendHeartbeat(member, at, report(), 1);
              }
            });
  }

  private void sendHeartbeat(String member, Address address, byte[] bytes, int attempt) {
    BackgroundTasks.whenComplete(
        messaging.sendAndReceive(address, SUBJECT, bytes, true, patience.multipliedBy(SILENCE)),
        (answer, error) -> {
          boolean unconnected = isUnconnected(error);
          if (unconnected && attempt < ATTEMPTS && !lost.contains(member)) {
            answering.execute(() -> sendHeartbeat(member, address, bytes, attempt + 1));
            return;
          }
          if (error == null || unconnected) {
            noteRefusal(member, error);
          }
          awaitingReply.remove(member);
          if (error == null) {
            received(member, parse(answer));
          } else if (unconnected && lastReports.containsKey(member) && lost.add(member)) {
            answering.execute(() -> lossListener.accept(member));
          }
        });
  }

  private void noteRefusal(String member, Throwable error) {
    var why =
        Stream.iterate(error, Objects::nonNull, Throwable::getCause)
            .filter(RefusedHandshakeException.class::isInstance)
            .map(Throwable::getMessage)
            .findFirst();
    if (why.isEmpty()) {
      refusals.remove(member);
    } else if (!why.get().equals(refusals.put(member, why.get()))) {
      LOG.warn("No TLS connection with member {}: {}", member, why.get());
    }
  }

  /** Why TLS failed at the last attempt to connect to a member, if it did. */
  public Optional<String> refusal(String member) {
    return Optional.ofNullable(refusals.get(member));
  }

  private static boolean isUnconnected(Throwable error) {
    return error != null
        && Throwables.getCausalChain(error).stream().anyMatch(ConnectException.class::isInstance);
  }

  /** Ignores a reply from another member, which may now use the address of one that is gone. */
  private void received(String member, MemberReport report) {
    if (!report.getMember().equals(member)) {
      return;
    }
    if (report.getDiverged()) {
      diverged.add(member);
    } else {
      diverged.remove(member);
    }
    if (!report.getLeaving()) {
      lastReports.put(member, new Heard(report, now()));
      lost.remove(member);
      suspected.remove(member);
      probes.remove(member);
    }
  }

  private synchronized void noteHeartbeat() {
    long now = clock.getAsLong();
    pausedNanos += suspension(now);
    lastHeartbeat = now;
  }

  private long suspension(long now) {
    return now - lastHeartbeat > STILL * heartbeat.toNanos() ? now - lastHeartbeat : 0;
  }

  /**
   * The time without suspensions of this process, during which it could not receive answers. After
   * one, other threads may run before the next heartbeat.
   */
  private synchronized long now() {
    long now = clock.getAsLong();
    return now - pausedNanos - suspension(now);
  }

  /** Whether the member has answered, and has not left, ended or become unreachable since. */
  public boolean mayRun(String member) {
    var probe = probes.get(member);
    return lastReports.containsKey(member)
        && !isLost(member)
        && (probe == null || probe.getNow(true));
  }

  /** Whether the member was live and is known to have ended. */
  public boolean isLost(String member) {
    return lost.contains(member);
  }

  /** Whether the member answers and reports that it leads this term. */
  public boolean leads(String member, long term) {
    var last = lastReports.get(member);
    return last != null
        && isLive(member, last)
        && last.report().getTerm() == term
        && last.report().getLeader().equals(member);
  }

  /** Whether the member has last reported that its history differs from the cluster's. */
  public boolean hasDiverged(String member) {
    return diverged.contains(member);
  }

  private boolean isLive(String member, Heard last) {
    return last.at() - now() + SILENCE * patience.toNanos() >= 0 && !isLost(member);
  }

  /** The reports of the live members, by name. */
  public SortedMap<String, MemberReport> reports() {
    var reports = new TreeMap<String, MemberReport>();
    lastReports.forEach(
        (member, last) -> {
          if (isLive(member, last)) {
            reports.put(member, last.report());
          }
        });
    return reports;
  }

  /** The addresses of the live members, by name. */
  public SortedMap<String, Address> reachable() {
    var reachable = new TreeMap<String, Address>();
    reports().keySet().forEach(member -> reachable.put(member, addresses.get(member)));
    reachable.remove(self);
    return reachable;
  }

  /** The address to which a member's heartbeats are sent, "host:port", if known. */
  public Optional<String> address(String member) {
    return endpoint(member).map(Address::toString);
  }

  Optional<Address> endpoint(String member) {
    return Optional.ofNullable(addresses.get(member));
  }

  /** Whether this member is withdrawn or closed; it may still send heartbeats. */
  public boolean isClosed() {
    return closed || withdrawn;
  }

  /** The given members that are live, including this one. */
  public SortedSet<String> live(Set<String> members) {
    var live = new TreeSet<>(reports().keySet());
    live.add(self);
    live.retainAll(members);
    return live;
  }

  @Override
  public void close() {
    closed = true;
    messaging.unregisterHandler(SUBJECT);
  }
}
