package io.heddle.northbound.bgp;

import com.google.protobuf.Timestamp;
import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.northbound.bgp.Connection.Agreement;
import io.heddle.northbound.bgp.message.PeerSession;
import io.heddle.northbound.bgp.wire.Message;
import io.heddle.northbound.bgp.wire.Message.Notification;
import io.heddle.northbound.bgp.wire.Messages;
import io.heddle.northbound.bgp.wire.UpdateWriter;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timer;
import io.heddle.v1.BgpSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a session with one peer, and exchanges routes in it. Only for the speaker's thread. */
final class Peer implements Connection.Events {
  /**
   * What all peers share.
   *
   * @param outdated whether this member may lack commits
   * @param changed called when a peer's state or problems have changed
   */
  record Context(
      String member,
      PeerSockets sockets,
      Scheduler scheduler,
      Announcements announcements,
      ReceivedRoutes received,
      BooleanSupplier outdated,
      Runnable changed) {}

  private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

  private static final int ADMINISTRATIVE_SHUTDOWN = 2;
  private static final int DECONFIGURED = 3;

  private final UUID uuid;
  private final Context context;
  private final InboundRoutes inbound;
  private final StaleRoutes stale;
  private final SessionFaults faults = new SessionFaults();
  private final BgpSession.Builder status = BgpSession.newBuilder();

  /** Families in which the peer has yet to send all its routes. */
  private final Set<AddressFamily> awaited = new HashSet<>();

  private PeerProfile settings;
  private Optional<Connection> connection = Optional.empty();
  private Optional<Session> session = Optional.empty();
  private Timer retry = Timer.NONE;
  private Timer expiry = Timer.NONE;
  private Optional<String> malformed = Optional.empty();
  private boolean settled;

  /** Whether the peer has yet to send all its routes in this session. */
  private boolean loading;

  private boolean sending;
  private boolean closed;

  /** Short sessions in a row. */
  private int flaps;

  /**
   * @param unfinished families without an end-of-RIB marker so far
   */
  private record Session(
      Agreement agreement, OutboundRoutes outbound, Set<AddressFamily> unfinished, long begun) {}

  Peer(UUID uuid, PeerProfile settings, Context context) {
    this.uuid = uuid;
    this.settings = settings;
    this.context = context;
    this.inbound = new InboundRoutes(uuid, settings, context.received(), context.announcements());
    this.stale = new StaleRoutes(inbound, context.sockets().thread());
    status.setSince(now());
    var restart = Duration.ofSeconds(settings.transport().restartTime());
    expireAfter(Collections.max(List.of(restart, BgpLimits.FIRST_ROUTES)));
    connectAfter(Duration.ZERO);
  }

  /** Whether the peer has sent all its routes once, or has had its time for that. */
  boolean isSettled() {
    return settled || !settings.enabled();
  }

  /** Whether {@link #configure} would replace a running session with a new one. */
  boolean isInterruptedBy(PeerProfile now) {
    return now.enabled()
        && session.isPresent()
        && !(now.transport().continues(settings.transport())
            && (now.learnsLike(settings) || session.get().agreement().peer().refresh()));
  }

  void configure(PeerProfile now) {
    var before = settings;
    settings = now;
    // Without a session, new timers are a reason to try again at once.
    boolean continues =
        session.isPresent()
            ? now.transport().continues(before.transport())
            : now.transport().equals(before.transport());
    if (!now.enabled()) {
      stop(ADMINISTRATIVE_SHUTDOWN);
    } else if (!continues || !before.enabled()) {
      if (!now.transport().address().equals(before.transport().address())) {
        stop(DECONFIGURED);
      }
      reconnect();
    } else if (!now.learnsLike(before)) {
      requestAll();
    }
    if (!now.equals(before)) {
      inbound.configure(now);
    }
    session.ifPresent(
        open -> open.outbound().configure(now.export(), context.outdated().getAsBoolean()));
    writable();
  }

  /** Applies a change of {@link Context#outdated}. */
  void reconsider() {
    configure(settings);
  }

  void remove() {
    stop(DECONFIGURED);
  }

  /** Ends the session as a restart does, for good. */
  void close() {
    closed = true;
    connection.ifPresent(open -> open.close("the member stops"));
  }

  void announce(Set<Destination> changed) {
    session.ifPresent(open -> open.outbound().changed(changed));
    inbound.dropOwn(changed);
    paused();
    writable();
  }

  String name() {
    return settings.name();
  }

  /**
   * @param revision the last one that the speaker has passed to {@link #announce}
   */
  BgpSession status(long revision) {
    boolean sent = session.filter(open -> !open.outbound().hasPending() && !isSilent()).isPresent();
    return status
        .clone()
        .setRevision(sent ? revision : 0)
        .setLastError(fault().text())
        .setPeer(settings.name())
        .setAddress(settings.transport().address().toString())
        .setPeerAs((int) settings.transport().peerAs())
        .setState(connection.map(Connection::state).orElse(Connection.State.IDLE).text)
        .setAnnounced(session.map(open -> open.outbound().size()).orElse(0))
        .setReceived(inbound.size())
        .build();
  }

  /** The state of the session for other members. */
  PeerSession shared() {
    var shared = PeerSession.newBuilder().setPeer(uuid.toString()).setSettled(isSettled());
    return session.isEmpty() || isSilent()
        ? shared.setFault(fault().text()).setAdvice(fault().advice()).build()
        : shared.setPhase(loading ? PeerSession.Phase.LOADING : PeerSession.Phase.CURRENT).build();
  }

  /** The faults of this member's routes, each with its remedy. */
  List<String> faults() {
    var found = new ArrayList<String>();
    if (inbound.hasOverflowed()) {
      found.add(
          "ignores routes beyond the first "
              + settings.maxRoutes()
              + "; raise max_routes, or set learn_filter to the routes that routers need");
    }
    malformed.ifPresent(
        why ->
            found.add("ignored the routes of an update: " + why + "; check the peer's software"));
    return found;
  }

  @Override
  public void established(Agreement agreement) {
    var families = agreement.sending().families();
    var outbound =
        new OutboundRoutes(
            context.announcements(),
            settings,
            agreement.sending(),
            context.outdated().getAsBoolean());
    session =
        Optional.of(
            new Session(agreement, outbound, new HashSet<>(families), context.scheduler().nanos()));
    malformed = Optional.empty();
    loading = true;
    awaited.clear();
    awaited.addAll(families);
    inbound.expectAll();
    stale.established(agreement);
    faults.established();
    expireAfter(BgpLimits.FIRST_ROUTES);
    if (agreement.restart().isEmpty()) {
      awaitSilence(session.get());
    }
    status.setEstablishments(status.getEstablishments() + 1).setSince(now());
    status.addAllCapabilities(agreement.names());
    LOG.info("BGP session with {} established", settings.name());
    context.changed().run();
    writable();
  }

  @Override
  public void received(Message message) {
    var open = session.orElseThrow();
    if (message instanceof Message.Update update) {
      boolean overflowed = inbound.hasOverflowed();
      inbound.apply(update, open.agreement().identifier());
      status.setUpdatesReceived(status.getUpdatesReceived() + 1);
      update.fault().ifPresent(this::report);
      if (inbound.hasOverflowed() != overflowed) {
        context.changed().run();
      }
    } else if (message instanceof Message.EndOfRib end) {
      context.received().publish();
      stale.drop(Set.of(end.family()));
      if (awaited.remove(end.family()) && awaited.isEmpty()) {
        expire();
      }
    } else if (message instanceof Message.Refresh refresh) {
      open.outbound().refresh(refresh.family());
      writable();
    }
  }

  @Override
  public void paused() {
    context.received().publish();
    // The gap keeps a peer whose routes hover at the limit from being asked again and again.
    if (inbound.hasOverflowed() && inbound.size() * 10L < settings.maxRoutes() * 9L) {
      requestAll();
      context.changed().run();
    }
  }

  /** Sends one batch in each turn of the thread, so that other peers and the timers get theirs. */
  @Override
  public void writable() {
    if (!sending && session.isPresent()) {
      sending = true;
      context.sockets().thread().execute(this::send);
    }
  }

  @Override
  public void ended(SessionFault why) {
    connection = Optional.empty();
    if (closed) {
      session = Optional.empty();
      return;
    }
    context.received().publish();
    if (faults.add(why, session.isPresent())) {
      LOG.warn("No BGP session with {}: {}", settings.name(), why.text());
    }
    status.clearCapabilities();
    var former = session;
    session = Optional.empty();
    // Before the routes go, which would otherwise look withdrawn by the peer.
    context.changed().run();
    connectAfter(former.map(open -> lost(open, why.notified())).orElse(settings.connectRetry()));
  }

  private boolean isSilent() {
    return connection.filter(Connection::isSilent).isPresent();
  }

  private SessionFault fault() {
    return isSilent() ? SessionFault.SILENCE : faults.summary();
  }

  /** Keeps or drops the routes of a session, and returns the pause before the next one. */
  private Duration lost(Session open, boolean notified) {
    status.setSince(now());
    var restart = open.agreement().restart().filter(offered -> !notified);
    expireAfter(stale.lost(restart, settings.transport().staleTime()));
    boolean brief = context.scheduler().nanos() - open.begun() < BgpLimits.FLAP_PAUSE.toNanos();
    flaps = brief ? Math.min(flaps + 1, Byte.SIZE) : 0;
    return Collections.min(List.of(Duration.ofMillis(500L << flaps), BgpLimits.FLAP_PAUSE));
  }

  private void report(String fault) {
    status.setUpdatesMalformed(status.getUpdatesMalformed() + 1);
    if (malformed.isEmpty()) {
      LOG.warn("BGP peer {} sent a malformed update: {}", settings.name(), fault);
      malformed = Optional.of(fault);
      context.changed().run();
    }
  }

  private void send() {
    sending = false;
    if (session.isEmpty() || !connection.orElseThrow().isWritable()) {
      return;
    }
    var open = session.get();
    var messages = new ArrayList<>(open.outbound().next());
    status.setUpdatesSent(status.getUpdatesSent() + messages.size());
    if (open.outbound().hasPending()) {
      writable();
    } else {
      open.unfinished().stream().sorted().map(UpdateWriter::endOfRib).forEach(messages::add);
      open.unfinished().clear();
    }
    connection.orElseThrow().send(messages);
  }

  /** Makes the peer send all its routes again. */
  private void requestAll() {
    inbound.expectAll();
    if (session.isPresent() && session.get().agreement().peer().refresh()) {
      var families = session.get().agreement().sending().families();
      connection.orElseThrow().send(families.stream().map(Messages::refresh).toList());
    } else if (session.isPresent()) {
      reconnect();
    }
  }

  private void reconnect() {
    connection.ifPresent(open -> open.close("its settings have changed"));
    flaps = 0;
    faults.clear();
    connectAfter(Duration.ofMillis(100));
  }

  private void stop(int reason) {
    connection.ifPresent(
        open ->
            open.abort(new Notification(Notification.CEASE, reason), "it is disabled or deleted"));
    retry.cancel();
    stale.clear();
    inbound.expectAll();
    malformed = Optional.empty();
    expire();
  }

  private void connectAfter(Duration pause) {
    retry.cancel();
    retry = after(pause, this::connect);
  }

  private void connect() {
    if (closed || !settings.enabled() || connection.isPresent()) {
      return;
    }
    var next =
        new Connection(
            settings.transport(),
            status.getEstablishments() == 0,
            context.member(),
            context.sockets(),
            context.scheduler(),
            this);
    connection = Optional.of(next);
    next.open();
  }

  /** A peer without graceful restart need not mark the end of its routes. */
  private void awaitSilence(Session open) {
    long updates = status.getUpdatesReceived();
    Runnable check =
        () -> {
          if (!loading || !session.equals(Optional.of(open))) {
            return;
          }
          if (status.getUpdatesReceived() == updates) {
            expire();
          } else {
            awaitSilence(open);
          }
        };
    after(BgpLimits.SILENCE, check);
  }

  private void expireAfter(Duration time) {
    expiry.cancel();
    expiry = after(time, this::expire);
  }

  /** Stops waiting for the peer's routes. */
  private void expire() {
    expiry.cancel();
    stale.expire();
    settled = true;
    loading = false;
    context.changed().run();
  }

  private Timer after(Duration time, Runnable task) {
    return context.sockets().thread().after(time, task);
  }

  private Timestamp now() {
    var now = context.scheduler().clock().instant();
    return Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()).build();
  }
}
