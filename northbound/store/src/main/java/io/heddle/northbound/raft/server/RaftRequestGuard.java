package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.partition.impl.RaftServerCommunicator;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.utils.serializer.Serializer;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Raft's messages between members, with corrections for the library's leader and for polls. {@link
 * CheckedRole} has the rules for all other requests.
 *
 * <p>The library would support a member that does not hear the leader in an election, even if all
 * others hear the leader. The next leader might not be heard either, and so on. Here a member that
 * hears a leader supports no other candidate.
 *
 * @see <a href="https://github.com/ongardie/dissertation">Ongaro: Consensus, sections 4.2.3 and
 *     9.6</a>
 */
final class RaftRequestGuard extends RaftServerCommunicator {
  private static final Duration SOON = Duration.ofMillis(10);

  /** A leader may be busy for this many times the patience. */
  private static final int BUSY = 20;

  private final long patience;
  private final Predicate<String> lost;
  private final Scheduler scheduler;
  private final AtomicLong snapshotPieces = new AtomicLong();
  private final CompletableFuture<DurableRaftContext> server = new CompletableFuture<>();
  private volatile BiPredicate<String, Long> leading = (member, term) -> false;
  private volatile long heardAt;

  /**
   * @param patience how long to wait for a silent leader that is not known to be gone; well below
   *     the election timeout, so that it never delays the election of the next leader
   * @param lost which members are known to have ended
   */
  RaftRequestGuard(
      ClusterCommunicationService communication,
      Duration patience,
      Predicate<String> lost,
      Scheduler scheduler) {
    super(StoreSettings.GROUP, Serializer.using(RaftNamespaces.RAFT_PROTOCOL), communication);
    this.patience = patience.toNanos();
    this.lost = lost;
    this.scheduler = scheduler;
    this.heardAt = scheduler.nanos() - this.patience;
  }

  void protect(DurableRaftContext raft) {
    server.complete(raft);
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
    return scheduler.nanos() - heardAt < BUSY * patience && leading.test(leader, term);
  }

  /** Whether the leader was heard after the given {@link Scheduler#nanos}. */
  boolean hasHeardSince(long time) {
    return heardAt - time > 0;
  }

  /** Number of snapshot pieces received so far. */
  long snapshotPieces() {
    return snapshotPieces.get();
  }

  /** Sends a request whose reply is not for the library. */
  CompletableFuture<AppendResponse> heartbeat(MemberId member, AppendRequest request) {
    return super.append(member, request);
  }

  /**
   * Drops the reply if the term is over. A leader that is elected again would count it among its
   * new requests, and then never send to that member again.
   */
  @Override
  public CompletableFuture<AppendResponse> append(MemberId member, AppendRequest request) {
    var raft = server.join();
    if (raft.getCluster().getMemberState(member) == null) {
      // With its own uncommitted removal in the longest log, a member could neither lead nor vote.
      return CompletableFuture.failedFuture(new IOException(member + " is removed"));
    }
    raft.commitIndexSender().sent(member, request);
    var reply = unlessRefused(super.append(member, request));
    var corrected =
        request.entries().isEmpty() && request.prevLogIndex() > request.commitIndex()
            ? reply.thenApplyAsync(got -> repeatingUncounted(got, member), raft.getThreadContext())
            : reply;
    return corrected
        .handle((got, failure) -> isOver(request.term()))
        .thenCompose(over -> over ? new CompletableFuture<>() : corrected);
  }

  /** Handles a request, and notes when the leader was heard. */
  CompletableFuture<AppendResponse> append(
      AppendRequest request, Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
    return handler
        .apply(request)
        .thenApply(
            reply -> {
              if (Replies.isOk(reply) && reply.term() == request.term()) {
                heardAt = scheduler.nanos();
              }
              return reply;
            });
  }

  private boolean isOver(long term) {
    return term != server.join().getTerm();
  }

  /**
   * The library commits only after a reply to entries. If that reply was lost, this makes it send
   * the last entry again.
   */
  private AppendResponse repeatingUncounted(AppendResponse reply, MemberId member) {
    var state = server.join().getCluster().getMemberState(member);
    return reply.succeeded() && state != null && reply.lastLogIndex() > state.getMatchIndex()
        ? Replies.appended(reply.term(), false, reply.lastLogIndex() - 1)
        : reply;
  }

  @Override
  public CompletableFuture<ConfigureResponse> configure(MemberId member, ConfigureRequest request) {
    return withTerm(member, super.configure(member, request));
  }

  @Override
  public CompletableFuture<InstallResponse> install(MemberId member, InstallRequest request) {
    return withTerm(member, super.install(member, request));
  }

  /**
   * These replies have no term. After a refusal, a heartbeat shows whether this leader's term is
   * over.
   */
  private <R extends RaftResponse> CompletableFuture<R> withTerm(
      MemberId member, CompletableFuture<R> reply) {
    var raft = server.join();
    var question = Replies.heartbeat(raft.getTerm(), MemberId.from(raft.self()));
    var unused =
        reply.thenCompose(
            got ->
                Replies.isOk(got)
                    ? CompletableFuture.completedFuture(null)
                    : heartbeat(member, question)
                        .thenAcceptAsync(answer -> follow(answer.term()), raft.getThreadContext()));
    return unlessRefused(reply);
  }

  private void follow(long term) {
    if (server.join().isLeader()) {
      server.join().setTerm(term);
    }
  }

  /** The library's leader would count a member that refuses it as part of its majority. */
  private static <R extends RaftResponse> CompletableFuture<R> unlessRefused(
      CompletableFuture<R> reply) {
    return reply.thenCompose(
        got ->
            Replies.isOk(got)
                ? reply
                : CompletableFuture.failedFuture(new IOException("refused: " + got.error())));
  }

  /** The library's constructor registers a handler that would take members from any request. */
  @Override
  public void registerConfigureHandler(
      Function<ConfigureRequest, CompletableFuture<ConfigureResponse>> handler) {
    if (server.isDone()) {
      super.registerConfigureHandler(handler);
    }
  }

  /**
   * The sender of a command waits for the commit index, so that it can apply the command itself.
   */
  @Override
  public void registerCommandHandler(
      Function<CommandRequest, CompletableFuture<CommandResponse>> handler) {
    super.registerCommandHandler(
        request ->
            handler
                .apply(request)
                .thenCombine(
                    server,
                    (reply, raft) -> {
                      raft.getThreadContext().execute(raft.commitIndexSender()::send);
                      return reply;
                    }));
  }

  @Override
  public void registerAppendHandler(
      Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
    super.registerAppendHandler(request -> append(request, handler));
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

  @Override
  public void registerPollHandler(Function<PollRequest, CompletableFuture<PollResponse>> handler) {
    super.registerPollHandler(
        request ->
            server.thenCompose(
                raft ->
                    unlessLeaderIsAlive(raft, scheduler.nanos(), () -> handler.apply(request))));
  }

  /**
   * Refuses if this member leads, or if the leader is heard again after the request came. It waits
   * for that, because the candidate may only have been the first to notice that the leader is lost.
   * It does not wait for a leader that is known to be gone; otherwise the next candidate would
   * start its election before the first has won.
   */
  private CompletableFuture<PollResponse> unlessLeaderIsAlive(
      DurableRaftContext raft, long asked, Supplier<CompletableFuture<PollResponse>> answer) {
    var leader = raft.leader().filter(lost.negate());
    if (raft.isLeader()
        || (leader.isPresent() && (hasHeardSince(asked) || isBusy(leader.get(), raft.getTerm())))) {
      return CompletableFuture.completedFuture(
          new PollResponse(RaftResponse.Status.OK, null, raft.getTerm(), false));
    }
    if (leader.isEmpty() || scheduler.nanos() - heardAt >= patience) {
      return answer.get();
    }
    return scheduler
        .completeOnTimeout(new CompletableFuture<Void>(), null, SOON)
        .thenCompose(nothing -> unlessLeaderIsAlive(raft, asked, answer));
  }
}
