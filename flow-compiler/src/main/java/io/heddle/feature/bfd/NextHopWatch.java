package io.heddle.feature.bfd;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.engine.LiveQuery;
import io.heddle.feature.bfd.BfdFrames.ReceivedDatagram;
import io.heddle.feature.bfd.DesiredSession.Watch;
import io.heddle.feature.bfd.DesiredSessions.Desired;
import io.heddle.framework.punt.ConnectedSwitches;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timer;
import io.heddle.runtime.Timings;
import io.heddle.v1.Bfd;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the BFD sessions by which routers watch next hops ({@link BfdSession}), and writes their
 * states to the rows. The owner of the chassis where the next hop is ({@link PeerChassis}) keeps a
 * session, so only one member does. Other members that receive packets of the next hop send them to
 * this member. When the chassis gets another owner, the new owner continues the session, and the
 * peer does not notice.
 */
public final class NextHopWatch implements PacketInHandler {
  private static final Logger LOG = LoggerFactory.getLogger(NextHopWatch.class);
  private static final String SOURCE = "bfd";
  private static final Batches<UUID> BATCHES = new Batches<>(256, BfdLimits.TICK);

  /** Interval between checks of states that may have to be written later. */
  private static final Duration AGAIN = Duration.ofMillis(100);

  /** The source of received packets: the router port that they came by, and their address. */
  private record PacketSource(long datapath, long port, Address from) {}

  /** A session that this member keeps. */
  private record RunningSession(Watch watch, BfdSession session, FlapDamping damping) {
    PacketSource source() {
      return new PacketSource(
          watch.link().routerDatapath(), watch.link().routerPort(), watch.peer());
    }

    RunningSession with(Watch other) {
      return new RunningSession(other, session, damping);
    }
  }

  private final Problems problems;
  private final MemberMessenger memberMessenger;
  private final Function<Snapshot, Ownership> ownership;
  private final ConnectedSwitches switches;
  private final BatchWriter<UUID> statuses;
  private final Store.Subscription subscription;
  private final MemberMessenger.Listening listening;
  private final RandomGenerator random;
  private final Scheduler scheduler;
  private final Loop loop;
  private final LiveQuery<UUID, Desired> desired = DesiredSessions.query();

  // Guarded by this.

  private final SessionLimit sessionLimit = new SessionLimit(BfdLimits.SESSIONS);
  private final Map<UUID, RunningSession> running = new HashMap<>();
  private final SetMultimap<PacketSource, UUID> sources = HashMultimap.create();
  private Snapshot snapshot;

  /** The states of rows that this member writes although they have no session. */
  private final Map<UUID, BfdState> idle = new HashMap<>();

  /** Rows whose status may differ from their state. */
  private final Set<UUID> unchecked = new HashSet<>();

  private Ownership owners = Ownership.NONE;

  private Optional<Timer> next = Optional.empty();
  private long nextAt;

  NextHopWatch(PacketInServices services) {
    this.scheduler = services.scheduler();
    this.loop = services.loop(SOURCE);
    this.random = scheduler.random();
    this.problems = services.problems();
    this.memberMessenger = services.memberMessenger();
    this.ownership = services.ownership();
    this.switches = services.switches();
    var valid = services.store().valid();
    this.statuses = new BatchWriter<>("BFD statuses", valid, scheduler, loop, BATCHES);
    // The query reads neither the owners of chassis nor the statuses.
    this.subscription =
        desired.subscribe(
            valid,
            problems,
            loop.delayed(Timings.GATHERING),
            rows -> !desired.answers().isEmpty(),
            this::follow);
    this.listening =
        memberMessenger.listen(
            SOURCE, (member, message) -> ReceivedDatagram.read(message).ifPresent(this::receive));
  }

  @Override
  public synchronized void connected(UUID chassis, Injector back) {
    long now = scheduler.nanos();
    running.values().stream()
        .filter(k -> k.watch().chassis().equals(chassis))
        .forEach(k -> k.session().reachable(now));
    wake(now);
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    BfdFrames.received(packet)
        .filter(heard -> !receive(heard))
        .ifPresent(heard -> memberMessenger.send(SOURCE, heard.bytes()));
  }

  /** Handles a packet; returns whether this member keeps its session. */
  private synchronized boolean receive(ReceivedDatagram heard) {
    var source = new PacketSource(heard.datapath(), heard.port(), heard.from());
    var found = sources.get(source).stream().findFirst();
    if (found.isEmpty()) {
      return false;
    }
    var uuid = found.get();
    var session = running.get(uuid);
    long now = scheduler.nanos();
    ControlPacket.read(heard.datagram())
        .ifPresent(
            packet -> {
              session.session().received(packet, now).ifPresent(answer -> send(session, answer));
              noteState(uuid, session, now);
              session.session().due().ifPresent(this::wake);
            });
    return true;
  }

  private void noteState(UUID uuid, RunningSession session, long now) {
    if (session.damping().setState(session.session().state(), now)) {
      unchecked.add(uuid);
      wake(now);
    }
  }

  private void send(RunningSession session, ControlPacket packet) {
    var watch = session.watch();
    switches.inject(
        watch.chassis(),
        BfdFrames.out(watch.link(), watch.source(), watch.peer(), packet.mine(), packet));
  }

  /**
   * Schedules the next check for {@code wanted}, but at least a tick from now. An earlier one
   * stays.
   */
  private void wake(long wanted) {
    long now = scheduler.nanos();
    long tick = BfdLimits.TICK.toNanos();
    long at = wanted - now < tick ? now + tick : wanted;
    if (next.isPresent() && at - nextAt >= 0) {
      return;
    }
    next.ifPresent(Timer::cancel);
    nextAt = at;
    next = Optional.of(loop.after(Duration.ofNanos(at - now), this::run));
  }

  private void run() {
    try {
      synchronized (this) {
        tick(scheduler.nanos());
      }
      statuses.flush();
    } catch (RuntimeException fault) {
      LOG.error("could not process BFD sessions", fault);
    } finally {
      synchronized (this) {
        running.values().forEach(k -> k.session().due().ifPresent(this::wake));
      }
    }
  }

  private void tick(long now) {
    next = Optional.empty();
    long delay = now - nextAt;
    if (delay > BfdLimits.LATE.toNanos()) {
      running.values().forEach(k -> k.session().extendDetection(delay));
    }

    running.forEach(
        (uuid, k) -> {
          k.session().tick(now).ifPresent(packet -> send(k, packet));
          noteState(uuid, k, now);
        });
    unchecked.forEach(uuid -> statuses.put(uuid, current -> edit(uuid, current)));
    unchecked.clear();
  }

  /** Starts and ends sessions after changes of rows or of the owners of chassis. */
  private synchronized void follow(Snapshot rows, List<LiveQuery.Changed<UUID, Desired>> changes) {
    var former = owners;
    snapshot = rows;
    owners = ownership.apply(rows);
    var affected = new HashSet<UUID>(owners.isSame(former) ? Set.of() : desired.answers().keySet());
    changes.forEach(change -> affected.add(change.key()));
    if (affected.isEmpty()) {
      return;
    }
    long now = scheduler.nanos();
    wake(now);
    var others = new HashSet<UUID>();
    affected.forEach(uuid -> requestOrRelease(uuid).ifPresent(others::add));
    affected.addAll(others);
    affected.forEach(uuid -> apply(uuid, now));
    reportExcess(sessionLimit.waiting());
  }

  /** Requests or releases a session for a row; returns the row that gains or loses one by that. */
  private Optional<UUID> requestOrRelease(UUID uuid) {
    return Optional.ofNullable(desired.answers().get(uuid))
            .flatMap(Desired::host)
            .filter(owners::owns)
            .isPresent()
        ? snapshot.row(Bfd.class, uuid).flatMap(sessionLimit::request)
        : sessionLimit.release(uuid);
  }

  private void apply(UUID uuid, long now) {
    var desiredSession = Optional.ofNullable(desired.answers().get(uuid)).map(Desired::session);
    idle.remove(uuid);
    if (sessionLimit.has(uuid)) {
      keep(uuid, (Watch) desiredSession.orElseThrow(), now);
      return;
    }
    boolean watch = desiredSession.filter(Watch.class::isInstance).isPresent();
    end(uuid, !watch);
    if (watch
        ? sessionLimit.requested(uuid)
        : desiredSession.isPresent() && owners.owns(uuid.toString())) {
      boolean unused = desiredSession.get() instanceof DesiredSession.Unused;
      idle.put(uuid, unused ? BfdState.ADMIN_DOWN : BfdState.DOWN);
      unchecked.add(uuid);
    }
  }

  /** Ends a session. The peer is not notified if another member continues the session. */
  private void end(UUID uuid, boolean unwanted) {
    var ended = running.remove(uuid);
    if (ended != null) {
      sources.remove(ended.source(), uuid);
      if (unwanted) {
        send(ended, ended.session().end());
      }
    }
  }

  private void keep(UUID uuid, Watch watch, long now) {
    var before = running.get(uuid);
    if (before != null) {
      sources.remove(before.source(), uuid);
      before.session().configure(watch.timing(), now);
      running.put(uuid, before.with(watch));
    } else {
      var session = session(uuid, watch, now);
      running.put(uuid, new RunningSession(watch, session, new FlapDamping(session.state(), now)));
    }
    sources.put(running.get(uuid).source(), uuid);
    unchecked.add(uuid);
  }

  private BfdSession session(UUID uuid, Watch watch, long now) {
    var status = snapshot.get(Bfd.class, uuid).map(Bfd::getStatus).orElse("");
    // The same at all members, so that the peer recognises the session when it moves.
    int discriminator = uuid.hashCode() == 0 ? 1 : uuid.hashCode();
    if (!status.equals(BfdState.UP.status())) {
      return BfdSession.begin(discriminator, watch.timing(), random, now);
    }
    RareBranch.BFD_SESSION_RESUMED.reach();
    long timeout = BfdLimits.TAKEOVER.toNanos();
    var session = BfdSession.resume(discriminator, watch.timing(), random, now, timeout);
    if (switches.reaches(watch.chassis())) {
      session.reachable(now);
    }
    return session;
  }

  private void reportExcess(int tooMany) {
    problems.replace(
        SOURCE,
        tooMany == 0
            ? List.of()
            : List.of(
                new Problem(
                    "Bfd",
                    "",
                    ("%d sessions exceed the %d that one controller keeps, so the newest do not run;"
                            + " delete some or add controllers")
                        .formatted(tooMany + BfdLimits.SESSIONS, BfdLimits.SESSIONS))));
  }

  /** Updates a row's status unless flap damping delays that. It is checked until it is correct. */
  private synchronized Optional<Operation> edit(UUID uuid, Snapshot current) {
    var kept = running.get(uuid);
    var state = kept == null ? idle.get(uuid) : kept.session().state();
    var written = current.get(Bfd.class, uuid).map(Bfd::getStatus);
    if (state == null || written.isEmpty() || written.get().equals(state.status())) {
      return Optional.empty();
    }
    long now = scheduler.nanos();
    unchecked.add(uuid);
    wake(now + AGAIN.toNanos());
    if (kept != null && !kept.damping().due(written.get(), now)) {
      return Optional.empty();
    }
    if (kept != null && written.get().equals(BfdState.UP.status())) {
      kept.damping().wentDown(now);
    }
    var row = Bfd.newBuilder().setStatus(state.status()).build();
    return Optional.of(Edit.update(uuid, row, "status"));
  }

  @Override
  public void close() {
    loop.close();
    listening.close();
    subscription.close();
    problems.replace(SOURCE, List.of());
  }
}
