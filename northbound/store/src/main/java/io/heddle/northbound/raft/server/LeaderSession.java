package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.RaftServerProtocol;
import io.atomix.protocols.raft.roles.RaftRole;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.northbound.raft.state.RowsPrimitive;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Gets this member's entries into the log exactly once, whichever member leads (Ongaro, section
 * 6.3). Each entry has a number in a session, and is repeated with that number until it is applied.
 * The state machine skips the repetitions.
 *
 * <p>A session expires by an entry of the log. When this member has applied that entry without its
 * own, its own can never take effect. Only then does it use a new session.
 */
final class LeaderSession {
  /** Members keep the results of a session until it confirms them, which it does this often. */
  private static final int CONFIRMED_TOGETHER = 1_000;

  private enum Fate {
    APPLIED,
    EXPIRED
  }

  /** A session, and the number of an entry in it. */
  private record Position(long session, long number) {}

  private final StoreSettings settings;
  private final LeaderRequests leader;
  private final Replica replica;
  private final Supplier<Optional<String>> failure;

  /**
   * The last applied entry. Empty while one is pending, so a session ends with an unknown outcome.
   */
  private volatile Optional<Position> last = Optional.empty();

  /**
   * @param failure why this member cannot apply entries, if it cannot
   */
  LeaderSession(
      StoreSettings settings,
      LeaderRequests leader,
      Replica replica,
      Supplier<Optional<String>> failure) {
    this.settings = settings;
    this.leader = leader;
    this.replica = replica;
    this.failure = failure;
  }

  /**
   * Appends the entries of a batch, in order. Only one call may be pending.
   *
   * @param within the time for each entry
   * @param applied whether this member has applied the batch
   */
  CompletableFuture<Void> append(List<byte[]> entries, Duration within, BooleanSupplier applied) {
    long jumps = replica.jumps();
    var fate = CompletableFuture.completedFuture(Fate.APPLIED);
    for (var entry : entries) {
      fate =
          fate.thenCompose(
              before ->
                  before == Fate.APPLIED
                      ? append(entry, within)
                      : CompletableFuture.completedFuture(before));
    }
    return fate.thenCompose(
        end -> {
          if (end == Fate.APPLIED || applied.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
          }
          return jumps == replica.jumps()
              ? append(entries, within, applied)
              : CompletableFuture.failedFuture(
                  new IOException(
                      "this member fell behind, and got a snapshot instead of the outcome"));
        });
  }

  private CompletableFuture<Fate> append(byte[] entry, Duration within) {
    var previous = last;
    last = Optional.empty();
    return previous
        .map(CompletableFuture::completedFuture)
        .orElseGet(
            () ->
                leader
                    .repeat(within, unless(failure, this::open))
                    .thenApply(session -> new Position(session, 0)))
        .thenApply(before -> new Position(before.session(), before.number() + 1))
        .thenCompose(
            position ->
                leader
                    .repeat(within, unless(failure, () -> send(position, entry)))
                    .thenApply(fate -> ended(position, fate)));
  }

  private Fate ended(Position position, Fate fate) {
    if (fate == Fate.APPLIED) {
      last = Optional.of(position);
      if (position.number() % CONFIRMED_TOGETHER == 0) {
        var session = new long[] {position.session()};
        var unused =
            leader.send(
                new KeepAliveRequest(session, new long[] {position.number()}, session),
                RaftRole::onKeepAlive,
                RaftServerProtocol::keepAlive);
      }
    }
    return fate;
  }

  private CompletableFuture<Optional<Fate>> send(Position position, byte[] entry) {
    var request =
        new CommandRequest(position.session(), position.number(), RowsPrimitive.apply(entry));
    return leader
        .send(request, RaftRole::onCommand, RaftServerProtocol::command)
        .thenCompose(
            reply ->
                reply.filter(Replies::isOk).isPresent()
                    ? CompletableFuture.completedFuture(Optional.of(Fate.APPLIED))
                    : leader.inspect(raft -> fate(raft, position)));
  }

  /**
   * A refusal proves nothing, because an earlier attempt may have succeeded. This member's own copy
   * of the sessions does.
   */
  private static Optional<Fate> fate(DurableRaftContext raft, Position position) {
    // A session is named by the entry that opened it.
    if (raft.getLastApplied() < Math.max(position.session(), raft.lastSaved())) {
      return Optional.empty();
    }
    var session = raft.getSessions().getSession(position.session());
    return session == null
        ? Optional.of(Fate.EXPIRED)
        : Optional.of(Fate.APPLIED)
            .filter(applied -> session.getCommandSequence() >= position.number());
  }

  /** Tries to open the first session. Its entry, the result, follows all earlier commits. */
  CompletableFuture<Optional<Long>> begin() {
    return open()
        .thenApply(
            session -> {
              last = session.map(entry -> new Position(entry, 0));
              return session;
            });
  }

  private CompletableFuture<Optional<Long>> open() {
    var request =
        new OpenSessionRequest(
            settings.member(),
            StoreSettings.GROUP,
            RowsPrimitive.NAME,
            RowsPrimitive.configuration(),
            ReadConsistency.LINEARIZABLE,
            settings.electionTimeout().toMillis(),
            settings.sessionTimeout().toMillis());
    return leader
        .send(request, RaftRole::onOpenSession, RaftServerProtocol::openSession)
        .thenApply(reply -> reply.filter(Replies::isOk).map(OpenSessionResponse::session));
  }

  /**
   * The leader's newest revision at some moment between the call and the answer.
   *
   * @param obstacle ends the attempts with its reason
   */
  CompletableFuture<Long> newest(Supplier<Optional<String>> obstacle) {
    return leader.repeat(settings.commitTimeout(), unless(obstacle, this::read));
  }

  /** The leader ignores the session of a read, but the library's request must name one. */
  private CompletableFuture<Optional<Long>> read() {
    return leader
        .send(
            new QueryRequest(1, 0, RowsPrimitive.newest(), 0),
            RaftRole::onQuery,
            RaftServerProtocol::query)
        .thenApply(
            reply ->
                reply.filter(Replies::isOk).map(answer -> RowsPrimitive.revision(answer.result())));
  }

  private static <R> Supplier<CompletableFuture<R>> unless(
      Supplier<Optional<String>> obstacle, Supplier<CompletableFuture<R>> attempt) {
    return () ->
        obstacle
            .get()
            .map(why -> CompletableFuture.<R>failedFuture(new IOException(why)))
            .orElseGet(attempt);
  }
}
