package io.heddle.northbound.bgp;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.northbound.bgp.ReceivedRoutes.Received;
import io.heddle.northbound.bgp.message.PeerSession;
import io.heddle.northbound.bgp.message.RouteChanges;
import io.heddle.northbound.bgp.message.RouteRequest;
import io.heddle.northbound.bgp.wire.MalformedException;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of each other member's routes. A member sends its changes, and the position of its
 * {@link RouteJournal} every second. A member that is behind asks for one message at a time, so a
 * full table floods no queue. Only for one thread.
 */
final class RouteExchange implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouteExchange.class);
  private static final String CHANGES = "bgp-routes";
  private static final String REQUESTS = "bgp-routes-after";
  private static final Duration AGAIN = BgpLimits.SILENCE.dividedBy(5);

  /** The copy of one journal. Times are those of the clock. */
  private static final class Copy {
    final MemberRoutes routes;
    long position;
    long message;
    long heard;
    long asked;

    /** When it last had all of the journal. */
    long level;

    Copy(String member, long now) {
      this.routes = new MemberRoutes(member);
      this.asked = now - AGAIN.toNanos();
    }
  }

  private final MemberMessenger messenger;
  private final LongSupplier clock;
  private final RandomGenerator random;
  private final Consumer<Set<Destination>> changed;
  private final List<MemberMessenger.Listening> listening;
  private final MemberRoutes own;

  /** By journal. So the routes of a member that restarts stay until others supersede them. */
  private final Map<Long, Copy> copies = new HashMap<>();

  private RouteJournal journal;

  // The last message that no member had asked for.
  private long sentPosition;
  private List<PeerSession> sentSessions = List.of();
  private long sentAt;

  /**
   * @param clock as {@link Scheduler#nanos}
   * @param changed gets the destinations whose routes have changed at any member
   */
  RouteExchange(
      String self,
      MemberMessenger messenger,
      Executor thread,
      LongSupplier clock,
      RandomGenerator random,
      Consumer<Set<Destination>> changed) {
    this.messenger = messenger;
    this.clock = clock;
    this.random = random;
    this.changed = changed;
    this.own = new MemberRoutes(self);
    this.journal = new RouteJournal(random.nextLong(), own);

    this.listening =
        List.of(
            messenger.listen(CHANGES, (from, bytes) -> thread.execute(() -> received(from, bytes))),
            messenger.listen(REQUESTS, (from, bytes) -> thread.execute(() -> asked(from, bytes))));
  }

  MemberRoutes own() {
    return own;
  }

  /** This member's routes, and all copies. */
  List<MemberRoutes> all() {
    var all = new ArrayList<>(List.of(own));
    copies.values().forEach(copy -> all.add(copy.routes));
    return all;
  }

  /** Replaces this member's routes to a destination. */
  void put(Destination destination, List<Received> routes) {
    if (own.put(destination, routes)) {
      journal.changed(destination);
      changed.accept(Set.of(destination));
    }
  }

  /** Sends this member's changes, or a heartbeat if one is due. */
  void send() {
    if (journal.isWasteful()) {
      journal = new RouteJournal(random.nextLong(), own);
      sentPosition = 0;
    }
    long now = clock.getAsLong();
    if (sentPosition != journal.latest()
        || !sentSessions.equals(own.sessions())
        || (!sentSessions.isEmpty() && now - sentAt >= AGAIN.toNanos())) {
      messenger.send(CHANGES, journal.after(sentPosition).toByteArray());
      sentPosition = journal.latest();
      sentSessions = own.sessions();
      sentAt = now;
    }
  }

  /** Forgets the sessions of members that are silent or behind, and later their routes. */
  void expire() {
    long now = clock.getAsLong();
    for (var each = copies.values().iterator(); each.hasNext(); ) {
      var copy = each.next();
      if (now - copy.level > BgpLimits.SILENCE.toNanos()) {
        copy.routes.report(List.of());
      }
      if (now - copy.heard > BgpLimits.LOST_MEMBER.toNanos()) {
        each.remove();
        changed.accept(copy.routes.destinations());
      }
    }
  }

  @Override
  public void close() {
    listening.forEach(MemberMessenger.Listening::close);
  }

  private void received(String member, byte[] bytes) {
    try {
      var message = RouteChanges.parseFrom(bytes);
      long now = clock.getAsLong();
      var copy = copies.computeIfAbsent(message.getJournal(), id -> new Copy(member, now));
      if (message.getNumber() > copy.message) {
        copy.message = message.getNumber();
        copy.heard = now;
        apply(message, copy);
      }
    } catch (InvalidProtocolBufferException | MalformedException e) {
      LOG.warn("The routes of member {} are malformed", member, e);
    }
  }

  private void apply(RouteChanges message, Copy copy) throws MalformedException {
    boolean advances = message.getAfter() <= copy.position && copy.position < message.getUpTo();
    if (advances) {
      var routes = RouteMessages.read(message);
      routes.forEach((to, these) -> copy.routes.put(to, shared(to, these)));
      copy.position = message.getUpTo();
      changed.accept(routes.keySet());
    }
    if (copy.position >= message.getLatest()) {
      copy.level = copy.heard;
      copy.routes.report(message.getSessionsList());
    } else if (advances || copy.heard - copy.asked >= AGAIN.toNanos()) {
      copy.asked = copy.heard;
      var request = RouteRequest.newBuilder().setJournal(message.getJournal());
      messenger.send(REQUESTS, request.setAfter(copy.position).build().toByteArray());
    }
  }

  /** Members usually have the same routes, which then need memory only once. */
  private List<Received> shared(Destination destination, List<Received> routes) {
    return own.of(destination).equals(routes) ? own.of(destination) : routes;
  }

  private void asked(String member, byte[] bytes) {
    try {
      var request = RouteRequest.parseFrom(bytes);
      if (request.getJournal() == journal.id()) {
        messenger.send(CHANGES, journal.after(request.getAfter()).toByteArray());
      }
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("A request of member {} for routes is malformed", member, e);
    }
  }
}
