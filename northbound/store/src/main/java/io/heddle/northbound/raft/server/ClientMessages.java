package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.atomix.cluster.messaging.MessagingException.NoRemoteHandler;
import io.atomix.protocols.raft.partition.impl.RaftClientCommunicator;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.CloseSessionRequest;
import io.atomix.protocols.raft.protocol.CloseSessionResponse;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.KeepAliveResponse;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.QueryResponse;
import io.atomix.utils.serializer.Serializer;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * The requests of this member's client. They go to the current leader as far as this member knows
 * it, while the library's client may still address the previous leader, or any member that would
 * forward the request. If this member leads, its server is called directly: encoding a message that
 * never leaves the process, and two more threads each way, cost more than all of Raft's own work.
 */
final class ClientMessages extends RaftClientCommunicator {
  private final MemberId self;
  private final ServerMessages own;
  private final Supplier<Optional<MemberId>> leader;

  /**
   * @param leader the current leader, as far as this member knows
   */
  ClientMessages(
      MemberId self,
      ServerMessages own,
      ClusterCommunicationService communication,
      Supplier<Optional<MemberId>> leader) {
    super(StoreSettings.GROUP, Serializer.using(RaftNamespaces.RAFT_PROTOCOL), communication);
    this.self = self;
    this.own = own;
    this.leader = leader;
  }

  @Override
  public CompletableFuture<CommandResponse> command(MemberId member, CommandRequest request) {
    var asked = leaderOr(member);
    return asked.equals(self)
        ? own.command(request)
        : sendTo(asked, () -> super.command(asked, request));
  }

  @Override
  public CompletableFuture<QueryResponse> query(MemberId member, QueryRequest request) {
    var asked = leaderOr(member);
    return asked.equals(self)
        ? own.query(request)
        : sendTo(asked, () -> super.query(asked, request));
  }

  @Override
  public CompletableFuture<OpenSessionResponse> openSession(
      MemberId member, OpenSessionRequest request) {
    var asked = leaderOr(member);
    return sendTo(asked, () -> super.openSession(asked, request));
  }

  @Override
  public CompletableFuture<CloseSessionResponse> closeSession(
      MemberId member, CloseSessionRequest request) {
    var asked = leaderOr(member);
    return sendTo(asked, () -> super.closeSession(asked, request));
  }

  @Override
  public CompletableFuture<KeepAliveResponse> keepAlive(MemberId member, KeepAliveRequest request) {
    var asked = leaderOr(member);
    return sendTo(asked, () -> super.keepAlive(asked, request));
  }

  /** The leader, unless it does not answer this member; another member may still reach it. */
  private MemberId leaderOr(MemberId member) {
    return leader.get().filter(known -> !own.isSilent(known)).orElse(member);
  }

  /**
   * A member that stops still answers for a moment, with the error that it has no handler. The
   * library gives up on that error. Here it becomes a connection failure, so the client tries the
   * next member.
   */
  private <T> CompletableFuture<T> sendTo(
      MemberId member, Supplier<CompletableFuture<T>> question) {
    return own.unlessSilent(member, question)
        .exceptionallyCompose(
            failure -> {
              var cause = failure instanceof CompletionException ? failure.getCause() : failure;
              return CompletableFuture.failedFuture(
                  cause instanceof NoRemoteHandler
                      ? new ConnectException("the member is stopping")
                      : failure);
            });
  }
}
