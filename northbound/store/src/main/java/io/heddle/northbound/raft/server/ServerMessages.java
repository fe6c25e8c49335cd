package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.partition.impl.RaftServerCommunicator;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.QueryResponse;
import io.atomix.utils.serializer.Serializer;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Raft requests from other members to this one, and the requests that this member forwards to the
 * leader. Its own client can call this member directly.
 */
class ServerMessages extends RaftServerCommunicator {
  private volatile Optional<Function<CommandRequest, CompletableFuture<CommandResponse>>> commands =
      Optional.empty();
  private volatile Optional<Function<QueryRequest, CompletableFuture<QueryResponse>>> queries =
      Optional.empty();
  private final Predicate<String> silent;

  /**
   * @param silent which members no longer answer
   */
  ServerMessages(ClusterCommunicationService communication, Predicate<String> silent) {
    super(StoreSettings.GROUP, Serializer.using(RaftNamespaces.RAFT_PROTOCOL), communication);
    this.silent = silent;
  }

  /**
   * Fails at once if the member is silent. For a session and then for each operation, the library
   * first asks the previous leader, and would wait for seconds each time before it asks the next
   * member.
   */
  final <T> CompletableFuture<T> unlessSilent(
      MemberId member, Supplier<CompletableFuture<T>> question) {
    return isSilent(member)
        ? CompletableFuture.failedFuture(new ConnectException(member + " does not answer"))
        : question.get();
  }

  final boolean isSilent(MemberId member) {
    return silent.test(member.id());
  }

  @Override
  public CompletableFuture<OpenSessionResponse> openSession(
      MemberId member, OpenSessionRequest request) {
    return unlessSilent(member, () -> super.openSession(member, request));
  }

  @Override
  public CompletableFuture<CommandResponse> command(MemberId member, CommandRequest request) {
    return unlessSilent(member, () -> super.command(member, request));
  }

  @Override
  public CompletableFuture<QueryResponse> query(MemberId member, QueryRequest request) {
    return unlessSilent(member, () -> super.query(member, request));
  }

  /** Handles a command from another member. */
  CompletableFuture<CommandResponse> remoteCommand(
      CommandRequest request,
      Function<CommandRequest, CompletableFuture<CommandResponse>> handler) {
    return handler.apply(request);
  }

  /** Handles a command from this process. */
  CompletableFuture<CommandResponse> command(CommandRequest request) {
    return commands.map(handler -> handler.apply(request)).orElseGet(ServerMessages::closed);
  }

  /** Handles a query from this process. */
  CompletableFuture<QueryResponse> query(QueryRequest request) {
    return queries.map(handler -> handler.apply(request)).orElseGet(ServerMessages::closed);
  }

  private static <T> CompletableFuture<T> closed() {
    return CompletableFuture.failedFuture(
        new ConnectException("this member does not take part in the cluster"));
  }

  @Override
  public void registerCommandHandler(
      Function<CommandRequest, CompletableFuture<CommandResponse>> handler) {
    commands = Optional.of(handler);
    super.registerCommandHandler(request -> remoteCommand(request, handler));
  }

  @Override
  public void unregisterCommandHandler() {
    commands = Optional.empty();
    super.unregisterCommandHandler();
  }

  @Override
  public void registerQueryHandler(
      Function<QueryRequest, CompletableFuture<QueryResponse>> handler) {
    queries = Optional.of(handler);
    super.registerQueryHandler(handler);
  }

  @Override
  public void unregisterQueryHandler() {
    queries = Optional.empty();
    super.unregisterQueryHandler();
  }
}
