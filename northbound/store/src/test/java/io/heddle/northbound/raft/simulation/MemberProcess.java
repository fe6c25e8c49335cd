package io.heddle.northbound.raft.simulation;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.KeepAliveResponse;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.LeaveResponse;
import io.atomix.protocols.raft.protocol.RaftRequest;
import io.atomix.utils.concurrent.ThreadContext;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.log.DurableLog;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.transport.SimulatedTransport;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.VirtualScheduler;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** One run of a member: the real store on a simulated disk, network and clock. */
final class MemberProcess {
  final String name;
  final VirtualScheduler scheduler;
  final Loop loop;
  final Disk disk;

  /** The newest format version of its release. */
  final int formatVersion;

  /** Whether the test has given this process a reason to log errors. */
  boolean mayFail;

  private final SimulatedCluster cluster;
  private final SimulatedTransport transport;
  private Optional<RaftStore> store = Optional.empty();
  private Optional<RaftContext> raft = Optional.empty();
  private Optional<StoreOpenException> refusal = Optional.empty();
  private Runnable check = () -> {};
  private boolean open;

  MemberProcess(SimulatedCluster cluster, StoreSettings settings, Disk disk) {
    this.cluster = cluster;
    this.name = settings.member();
    this.disk = disk;
    this.formatVersion = settings.formatVersion().version();
    this.mayFail = disk.full;
    this.scheduler = cluster.time.process();
    this.loop = scheduler.loop(name);
    this.transport =
        new SimulatedTransport(
            name,
            (to, type, payload, patience) ->
                cluster.network.call(this, to, type, payload, patience));
    loop.execute(() -> start(settings));
  }

  static MemberProcess current() {
    return SimulatedCluster.current().process();
  }

  private void start(StoreSettings settings) {
    try {
      store = Optional.of(RaftStore.start(settings, unused -> transport, scheduler));
      cluster.watcher.accept(this);
      BackgroundTasks.whenComplete(
          store().opened(),
          (nothing, failure) -> {
            open = failure == null;
            if (failure instanceof StoreOpenException refused) {
              exit(refused);
            }
          });
    } catch (StoreOpenException e) {
      exit(e);
    }
  }

  private void exit(StoreOpenException failure) {
    refusal = Optional.of(failure);
    switch (failure.reason()) {
      case TIMEOUT, OTHER_CLUSTER -> tell(failure.getMessage());
      default -> error(failure.getMessage(), failure);
    }
    if (isAlive()) {
      cluster.crash(name, Disk.Crash.KEPT);
    }
  }

  /** Why the store could not be opened, if it could not. */
  Optional<StoreOpenException> refusal() {
    return refusal;
  }

  RaftStore store() {
    return store.orElseThrow();
  }

  RaftContext raft() {
    return raft.orElseThrow();
  }

  DurableLog log() {
    return (DurableLog) raft().getLog();
  }

  boolean isAlive() {
    return !scheduler.isDead();
  }

  boolean isOpen() {
    return open && isAlive();
  }

  /** Whether it is open, has caught up, and knows a leader and a majority. */
  boolean isReady() {
    return isOpen()
        && store().membership().view().majority()
        && store().membership().view().leader().isPresent();
  }

  boolean has(RaftServer.Role role) {
    return isAlive() && raft.filter(context -> context.getRole() == role).isPresent();
  }

  /**
   * Calls the store on a thread of this process. The result stays open if the process dies first.
   */
  <T> CompletableFuture<T> ask(Function<RaftStore, CompletableFuture<T>> question) {
    return loop.supply(this::store)
        .thenCompose(question)
        .whenCompleteAsync((result, failure) -> {}, loop);
  }

  void receive(String from, String type, byte[] payload, BiConsumer<byte[], Throwable> answer) {
    loop.execute(
        () ->
            BackgroundTasks.whenComplete(
                transport.receive(from, type, payload),
                (reply, failure) -> {
                  if (isAlive()) {
                    answer.accept(
                        reply, failure == null ? null : new IOException(failure.toString()));
                  }
                }));
  }

  /** Hands it a request of Raft that the test has made up. */
  <R> CompletableFuture<R> request(String type, RaftRequest request, Class<R> replyType) {
    var reply = new CompletableFuture<R>();
    var format = RaftNamespaces.RAFT_PROTOCOL;
    receive(
        "test",
        "heddle-" + type,
        format.serialize(request),
        (bytes, failure) -> {
          if (failure == null) {
            reply.complete(replyType.cast(format.deserialize(bytes)));
          } else {
            reply.completeExceptionally(failure);
          }
        });
    return reply;
  }

  /**
   * Makes a follower a candidate at once. Raft's safety depends neither on timeouts nor on polls.
   */
  void campaign() {
    receive("test", "heddle-succeed", new byte[0], (reply, failure) -> {});
  }

  /** Makes a leader append entries that change no row. */
  void appendUnused(int count) {
    for (int i = 0; i < count; i++) {
      var unused =
          request(
              "keep-alive",
              new KeepAliveRequest(new long[30], new long[30], new long[30]),
              KeepAliveResponse.class);
    }
  }

  /** Asks for the removal of a member, even of a live one. */
  CompletableFuture<LeaveResponse> remove(String member) {
    tell("is asked to remove " + member);
    var gone = new DefaultRaftMember(MemberId.from(member), RaftMember.Type.PASSIVE, Instant.EPOCH);
    return request("leave", LeaveRequest.builder().withMember(gone).build(), LeaveResponse.class);
  }

  void created(RaftContext context) {
    raft = Optional.of(context);
    check = cluster.safety.watch(this);
  }

  /** Checks Raft's rules after each task of its thread. */
  void ran(ThreadContext thread) {
    if (isAlive()
        && raft.isPresent()
        && thread.equals(raft().getThreadContext())
        && !log().writer().hasFailed()) {
      check.run();
    }
  }

  void tell(String event) {
    if (isAlive()) {
      cluster.tell(name + ": " + event);
    }
  }

  /** No fault of the simulation may ever look like damage. */
  void error(String message, Throwable cause) {
    tell(message);
    boolean rightly =
        (message.contains("it was removed") || message.contains("install a newer release"))
            && cluster.safety.isRemoved(name);
    if (isAlive()
        && !rightly
        && !cluster.damaged
        && (!mayFail || message.contains("heddle resync") || message.contains("heddle recover"))) {
      cluster.time.fail(new AssertionError(name + " reports an error: " + message, cause));
    }
  }
}
