package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.JoinResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.QueryResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Raft's messages between members, with checks that the library lacks.
 *
 * <ul>
 *   <li>Join: the library would take back a removed member at once, with its vote and whatever its
 *       log holds. Here an unknown member joins without a vote.
 *   <li>Poll: the library would support a member that does not hear the leader in an election, even
 *       if all others hear the leader. The next leader might not be heard either, and so on. Here a
 *       member that hears a leader supports no other candidate.
 *   <li>Query: the library would answer a read as soon as it leads, before it knows what is
 *       committed. Here the read waits until all committed entries are applied.
 *   <li>Append: a leader whose log begins after the last entry of a follower cannot give the term
 *       of the previous entry, and the library would accept the request as consistent. The follower
 *       would apply entries that were never committed, and acknowledge entries that it lacks. Here
 *       such a follower waits for the snapshot.
 * </ul>
 *
 * @see <a href="https://github.com/ongardie/dissertation">Ongaro: Consensus, sections 4.2.3, 6.4
 *     and 9.6</a>
 */
final class RaftRequestGuard extends ServerMessages {
  /** The state and events of the local Raft server that the checks need. */
  interface LocalRaft {
    boolean knows(String member);

    boolean leads();

    /** The other member that this one follows as its leader. */
    Optional<String> leader();

    long term();

    /** The last entry of its log. */
    long lastEntry();

    /** The last entry that is in the newest snapshot, 0 if there is none. */
    long lastSaved();

    /** Called before a request with entries and the commit index is sent to the member. */
    void appendSent(MemberId member, AppendRequest request);

    /**
     * Called when another member has received the answer to its command and waits for the commit
     * index, so that it can apply the command itself.
     */
    void commandAnswered();

    /**
     * Completes when all entries that may have been acknowledged anywhere are applied here; at once
     * if this member does not lead.
     */
    CompletableFuture<Void> awaitReadIndex();
  }

  /** Used until the Raft server is set. */
  private static final class NoRaft implements LocalRaft {
    @Override
    public boolean knows(String member) {
      return false;
    }

    @Override
    public boolean leads() {
      return false;
    }

    @Override
    public Optional<String> leader() {
      return Optional.empty();
    }

    @Override
    public long term() {
      return 0;
    }

    @Override
    public long lastEntry() {
      return 0;
    }

    @Override
    public long lastSaved() {
      return 0;
    }

    @Override
    public void appendSent(MemberId member, AppendRequest request) {}

    @Override
    public void commandAnswered() {}

    @Override
    public CompletableFuture<Void> awaitReadIndex() {
      return CompletableFuture.completedFuture(null);
    }
  }

  private static final Executor SOON = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  /** A leader may be busy for this many times the patience. */
  private static final int BUSY = 20;

  private final long patience;
  private final Predicate<String> lost;
  private volatile LocalRaft raft = new NoRaft();
  private volatile BiPredicate<String, Long> leading = (member, term) -> false;
  private volatile long heardAt;
  private final AtomicLong snapshotPieces = new AtomicLong();

  /**
   * @param patience how long to wait for a silent leader that is not known to be gone; well below
   *     the election timeout, so that it never delays the election of the next leader
   * @param lost which members are known to have ended
   * @param silent which members no longer answer
   */
  RaftRequestGuard(
      ClusterCommunicationService communication,
      Duration patience,
      Predicate<String> lost,
      Predicate<String> silent) {
    super(communication, silent);
    this.patience = patience.toNanos();
    this.lost = lost;
    this.heardAt = System.nanoTime() - this.patience;
  }

  void protect(LocalRaft context) {
    raft = context;
  }

  /**
   * @param leads whether a member reports that it leads a term, over another channel than Raft's
   *     messages
   */
  void watchLeaders(BiPredicate<String, Long> leads) {
    leading = leads;
  }

  /**
   * Whether the leader of a term is only busy: the library sends no heartbeats while it sends a
   * large entry. A leader that sends no Raft messages for much longer is stuck.
   */
  boolean isBusy(String leader, long term) {
    return System.nanoTime() - heardAt < BUSY * patience && leading.test(leader, term);
  }

  @Override
  public void registerJoinHandler(Function<JoinRequest, CompletableFuture<JoinResponse>> handler) {
    super.registerJoinHandler(
        request ->
            admits(request.member())
                ? handler.apply(request)
                : CompletableFuture.completedFuture(
                    JoinResponse.builder()
                        .withStatus(RaftResponse.Status.ERROR)
                        .withError(RaftError.Type.CONFIGURATION_ERROR)
                        .build()));
  }

  private boolean admits(RaftMember member) {
    return raft.knows(member.memberId().id()) || member.getType() == RaftMember.Type.PASSIVE;
  }

  @Override
  public CompletableFuture<AppendResponse> append(MemberId member, AppendRequest request) {
    raft.appendSent(member, request);
    return super.append(member, request);
  }

  @Override
  CompletableFuture<CommandResponse> remoteCommand(
      CommandRequest request,
      Function<CommandRequest, CompletableFuture<CommandResponse>> handler) {
    return handler.apply(request).whenComplete((response, failure) -> raft.commandAnswered());
  }

  @Override
  public void registerAppendHandler(
      Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
    super.registerAppendHandler(
        request ->
            append(request, handler)
                .thenApply(
                    response -> {
                      if (response.status() == RaftResponse.Status.OK
                          && response.term() == request.term()) {
                        heardAt = System.nanoTime();
                      }
                      return response;
                    }));
  }

  @Override
  public void registerInstallHandler(
      Function<InstallRequest, CompletableFuture<InstallResponse>> handler) {
    super.registerInstallHandler(
        request ->
            handler
                .apply(request)
                .whenComplete((response, error) -> snapshotPieces.incrementAndGet()));
  }

  /** Number of snapshot pieces received so far. */
  long snapshotPieces() {
    return snapshotPieces.get();
  }

  /** Accepts entries that follow an entry of unknown term only if a snapshot holds that entry. */
  CompletableFuture<AppendResponse> append(
      AppendRequest request, Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
    if (request.prevLogTerm() != 0 || request.prevLogIndex() <= raft.lastSaved()) {
      return handler.apply(request);
    }
    return handler
        .apply(heartbeat(request))
        .thenApply(
            response ->
                response.status() == RaftResponse.Status.OK && response.succeeded()
                    ? missingEntries(response)
                    : response);
  }

  private static AppendRequest heartbeat(AppendRequest request) {
    return AppendRequest.builder()
        .withTerm(request.term())
        .withLeader(request.leader())
        .withPrevLogIndex(request.prevLogIndex())
        .withPrevLogTerm(0)
        .withEntries(List.of())
        .withCommitIndex(0)
        .build();
  }

  private AppendResponse missingEntries(AppendResponse response) {
    return AppendResponse.builder()
        .withStatus(RaftResponse.Status.OK)
        .withTerm(response.term())
        .withSucceeded(false)
        .withLastLogIndex(raft.lastEntry())
        .build();
  }

  @Override
  public void registerPollHandler(Function<PollRequest, CompletableFuture<PollResponse>> handler) {
    super.registerPollHandler(
        request ->
            unlessLeaderIsAlive(
                System.nanoTime(),
                () -> handler.apply(request),
                () ->
                    PollResponse.builder()
                        .withStatus(RaftResponse.Status.OK)
                        .withTerm(raft.term())
                        .withAccepted(false)
                        .build()));
  }

  /**
   * Refuses if this member leads, or if the leader is heard again after the request came. It waits
   * for that, because the candidate may only have been the first to notice that the leader is lost.
   * It does not wait for a leader that is known to be gone; otherwise the next candidate would
   * start its election before the first has won.
   */
  private <R> CompletableFuture<R> unlessLeaderIsAlive(
      long asked, Supplier<CompletableFuture<R>> answer, Supplier<R> refusal) {
    long last = heardAt;
    boolean follows = raft.leader().filter(leader -> !lost.test(leader)).isPresent();
    if (raft.leads() || (follows && (last - asked > 0 || isBusy()))) {
      return CompletableFuture.completedFuture(refusal.get());
    }
    if (!follows || System.nanoTime() - last >= patience) {
      return answer.get();
    }
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(nothing -> unlessLeaderIsAlive(asked, answer, refusal), SOON);
  }

  /** Whether the leader was heard after the given {@link System#nanoTime}. */
  boolean hasHeardSince(long time) {
    return heardAt - time > 0;
  }

  private boolean isBusy() {
    return raft.leader().filter(leader -> isBusy(leader, raft.term())).isPresent();
  }

  @Override
  public void registerQueryHandler(
      Function<QueryRequest, CompletableFuture<QueryResponse>> handler) {
    super.registerQueryHandler(
        request -> raft.awaitReadIndex().thenCompose(nothing -> handler.apply(request)));
  }
}
