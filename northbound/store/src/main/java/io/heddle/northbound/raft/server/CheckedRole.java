package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.CloseSessionRequest;
import io.atomix.protocols.raft.protocol.CloseSessionResponse;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.JoinResponse;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.KeepAliveResponse;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.LeaveResponse;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.QueryResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.RaftServerProtocol;
import io.atomix.protocols.raft.protocol.ReconfigureRequest;
import io.atomix.protocols.raft.protocol.ReconfigureResponse;
import io.atomix.protocols.raft.protocol.TransferRequest;
import io.atomix.protocols.raft.protocol.TransferResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.roles.InactiveRole;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The library's current role, behind the rules of Raft that it lacks. Every request passes through
 * here, on Raft's thread. A member that takes no part refuses them all.
 *
 * @see <a href="https://raft.github.io/raft.pdf">Ongaro, Ousterhout: the Raft paper</a>
 * @see <a href="https://github.com/ongardie/dissertation">Ongaro: Consensus</a>
 */
final class CheckedRole extends InactiveRole {
  private final DurableRaftContext server;
  private final AppendRules appends;
  private final InstallRules installs;
  private final MembershipRules membership;

  CheckedRole(DurableRaftContext server) {
    super(server);
    this.server = server;
    this.appends = new AppendRules(server);
    this.installs = new InstallRules(server);
    this.membership = new MembershipRules(server);
  }

  /** Replaces the handlers of the library, which call its role directly. */
  void serve(RaftServerProtocol protocol) {
    protocol.registerAppendHandler(request -> server.handle(() -> onAppend(request)));
    protocol.registerInstallHandler(request -> server.handle(() -> onInstall(request)));
    protocol.registerConfigureHandler(request -> server.handle(() -> onConfigure(request)));
    protocol.registerPollHandler(request -> server.handle(() -> onPoll(request)));
    protocol.registerVoteHandler(request -> server.handle(() -> onVote(request)));
    protocol.registerJoinHandler(request -> server.handle(() -> onJoin(request)));
    protocol.registerReconfigureHandler(request -> server.handle(() -> onReconfigure(request)));
    protocol.registerLeaveHandler(request -> server.handle(() -> onLeave(request)));
    protocol.registerOpenSessionHandler(request -> server.handle(() -> onOpenSession(request)));
    protocol.registerKeepAliveHandler(request -> server.handle(() -> onKeepAlive(request)));
    protocol.registerCloseSessionHandler(request -> server.handle(() -> onCloseSession(request)));
    protocol.registerCommandHandler(request -> server.handle(() -> onCommand(request)));
    protocol.registerQueryHandler(request -> server.handle(() -> onQuery(request)));
  }

  @Override
  public RaftServer.Role role() {
    return raft.getRole();
  }

  @Override
  public CompletableFuture<AppendResponse> onAppend(AppendRequest request) {
    if (follows(request.term())) {
      return appends.onAppend(request);
    }
    return server.takesPart()
        ? CompletableFuture.completedFuture(
            Replies.appended(raft.getTerm(), false, server.getLog().lastIndex()))
        : super.onAppend(request);
  }

  @Override
  public CompletableFuture<InstallResponse> onInstall(InstallRequest request) {
    return follows(request.term()) ? installs.onInstall(request) : super.onInstall(request);
  }

  /** Changes no members, because they follow from the log ({@link Configurations}). */
  @Override
  public CompletableFuture<ConfigureResponse> onConfigure(ConfigureRequest request) {
    if (!follows(request.term())) {
      return refuseMembers(request);
    }
    server.hear(request.leader());

    return CompletableFuture.completedFuture(new ConfigureResponse(RaftResponse.Status.OK, null));
  }

  private CompletableFuture<ConfigureResponse> refuseMembers(ConfigureRequest request) {
    log.debug("Refusing the members of term {}", request.term());
    return Replies.refusal(ConfigureResponse.builder());
  }

  /** Becomes a follower in the term of a request, unless that term is over (section 5.1). */
  private boolean follows(long term) {
    server.withdrawIfSuperseded(term);
    if (!server.takesPart() || term < raft.getTerm()) {
      return false;
    }
    raft.setTerm(term);
    if (role() != RaftServer.Role.FOLLOWER) {
      raft.transition(RaftServer.Role.FOLLOWER);
    }
    return true;
  }

  @Override
  public CompletableFuture<PollResponse> onPoll(PollRequest request) {
    if (request.term() > raft.getTerm()) {
      follows(request.term());
    }
    return maySupport(request.lastLogIndex())
        ? server.libraryRole().onPoll(request)
        : CompletableFuture.completedFuture(
            new PollResponse(RaftResponse.Status.OK, null, raft.getTerm(), false));
  }

  @Override
  public CompletableFuture<VoteResponse> onVote(VoteRequest request) {
    if (!maySupport(request.lastLogIndex())) {
      if (request.term() > raft.getTerm()) {
        follows(request.term());
      }
      return CompletableFuture.completedFuture(vote(false));
    }
    if (request.term() == raft.getTerm() && raft.getLastVotedFor() != null) {
      return CompletableFuture.completedFuture(vote(server.hasVotedFor(request.candidate())));
    }
    return server
        .libraryRole()
        .onVote(request)
        .thenApply(reply -> vote(reply.voted() || votesAnyway(request)));
  }

  private VoteResponse vote(boolean granted) {
    return new VoteResponse(RaftResponse.Status.OK, null, raft.getTerm(), granted);
  }

  private boolean maySupport(long lastEntry) {
    return server.takesPart() && !server.isJoining() && !lacksCommitted(lastEntry);
  }

  /** Covers snapshots, which may reach further than the log. */
  private boolean lacksCommitted(long lastEntry) {
    return lastEntry < server.lastCommitted();
  }

  /**
   * The library refuses a candidate that is not in its list. This member may only lack the entry
   * that added the candidate (Ongaro, section 4.1).
   */
  private boolean votesAnyway(VoteRequest request) {
    if (request.term() != raft.getTerm() || raft.getLeader() != null) {
      return false;
    }
    // A poll compares the logs in the same way.
    var poll =
        new PollRequest(
            request.term(),
            request.candidate().id(),
            request.lastLogIndex(),
            request.lastLogTerm());
    if (raft.getLastVotedFor() == null && server.libraryRole().onPoll(poll).join().accepted()) {
      raft.setLastVotedFor(request.candidate());
    }
    return server.hasVotedFor(request.candidate());
  }

  @Override
  public CompletableFuture<JoinResponse> onJoin(JoinRequest request) {
    return leads() ? membership.onJoin(request) : server.libraryRole().onJoin(request);
  }

  @Override
  public CompletableFuture<ReconfigureResponse> onReconfigure(ReconfigureRequest request) {
    return whenReady(
        () ->
            leads()
                ? membership.onReconfigure(request)
                : server.libraryRole().onReconfigure(request));
  }

  @Override
  public CompletableFuture<LeaveResponse> onLeave(LeaveRequest request) {
    return whenReady(
        () -> leads() ? membership.onLeave(request) : server.libraryRole().onLeave(request));
  }

  @Override
  public CompletableFuture<TransferResponse> onTransfer(TransferRequest request) {
    return server.libraryRole().onTransfer(request);
  }

  @Override
  public CompletableFuture<OpenSessionResponse> onOpenSession(OpenSessionRequest request) {
    return server.libraryRole().onOpenSession(request);
  }

  @Override
  public CompletableFuture<KeepAliveResponse> onKeepAlive(KeepAliveRequest request) {
    return server.libraryRole().onKeepAlive(request);
  }

  @Override
  public CompletableFuture<CloseSessionResponse> onCloseSession(CloseSessionRequest request) {
    return server.libraryRole().onCloseSession(request);
  }

  @Override
  public CompletableFuture<CommandResponse> onCommand(CommandRequest request) {
    return whenReady(() -> server.libraryRole().onCommand(request));
  }

  /** The only query asks for the newest revision, and needs no session. */
  @Override
  public CompletableFuture<QueryResponse> onQuery(QueryRequest request) {
    if (!leads()) {
      return server.libraryRole().onQuery(request);
    }
    return server
        .readIndex()
        .confirm()
        .thenCompose(
            leads ->
                leads
                    ? CompletableFuture.completedFuture(
                        new QueryResponse(
                            RaftResponse.Status.OK,
                            null,
                            request.index(),
                            0,
                            server.rows().newestAnswer(),
                            0))
                    : super.onQuery(request));
  }

  private boolean leads() {
    return role() == RaftServer.Role.LEADER;
  }

  /** A new leader knows the sessions and the members only when it has applied the earlier terms. */
  private <R> CompletableFuture<R> whenReady(Supplier<CompletableFuture<R>> handler) {
    return !leads() || server.readIndex().isReady()
        ? handler.get()
        : server
            .readIndex()
            .await()
            .thenCompose(nothing -> server.handle(() -> whenReady(handler)));
  }
}
