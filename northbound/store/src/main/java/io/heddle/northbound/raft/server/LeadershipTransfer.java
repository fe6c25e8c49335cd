package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.cluster.messaging.MessagingService;
import io.atomix.protocols.raft.RaftServer.Role;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.protocol.TransferRequest;
import io.atomix.utils.net.Address;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leadership transfer. A leader that is about to stop, or is slow, asks another member to start an
 * election at once, so the cluster does not wait until it detects the loss of the leader (Ongaro,
 * Consensus: Bridging Theory and Practice, section 3.10). The library's own transfer does not work
 * over its transport, which does not know that request.
 */
final class LeadershipTransfer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
  private static final String SUBJECT = "heddle-succeed";
  private static final byte[] NOTHING = new byte[0];

  private final RaftContext raft;
  private final MessagingService messaging;
  private final Duration patience;
  private final Scheduler scheduler;

  /**
   * @param patience how long to wait for the new leader
   */
  LeadershipTransfer(
      RaftContext raft, MessagingService messaging, Duration patience, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.raft = raft;
    this.messaging = messaging;
    this.patience = patience;
    BiFunction<Address, byte[], byte[]> startElection = (from, nothing) -> startElection();
    messaging.registerHandler(SUBJECT, startElection, raft.getThreadContext());
  }

  private byte[] startElection() {
    if (raft.getRole() == Role.FOLLOWER) {
      raft.transition(Role.CANDIDATE);
    }
    return NOTHING;
  }

  /**
   * Completes normally when another member leads or the time is over; at once if this member does
   * not lead.
   *
   * @param others the possible successors and their addresses; at least one
   */
  CompletableFuture<Void> transfer(Map<String, Address> others) {
    if (raft.getRole() != Role.LEADER) {
      return CompletableFuture.completedFuture(null);
    }
    var elected = new CompletableFuture<RaftMember>();
    Consumer<RaftMember> listener = elected::complete;
    raft.addLeaderElectionListener(listener);
    var transferred =
        stepDown(others.keySet())
            .thenCompose(
                successor ->
                    messaging.sendAndReceive(
                        others.get(successor), SUBJECT, NOTHING, true, patience))
            .thenCompose(sent -> elected);
    return scheduler
        .orTimeout(transferred, patience)
        .handle(
            (leader, failure) -> {
              raft.removeLeaderElectionListener(listener);
              if (failure == null) {
                LOG.info("{} is the new leader", leader.memberId());
              } else {
                LOG.info(
                    "The leadership has not passed to one of {} yet: {}",
                    others.keySet(),
                    failure.toString());
              }
              return null;
            });
  }

  /**
   * Completes when a majority has all entries of this member, which accepts no new ones from now
   * on. The result is the member that has most of the log, as a member that lacks some of it is not
   * elected.
   */
  private CompletableFuture<String> stepDown(Set<String> others) {
    var request = TransferRequest.builder().withMember(id(others.iterator().next())).build();
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(
            nothing -> raft.getRaftRole().onTransfer(request), raft.getThreadContext())
        .thenApplyAsync(
            answer -> {
              if (answer.status() != Status.OK) {
                throw new IllegalStateException("this member stays the leader: " + answer.error());
              }
              return Collections.max(others, Comparator.comparingLong(this::matchIndex));
            },
            raft.getThreadContext());
  }

  private static MemberId id(String member) {
    return MemberId.from(member);
  }

  /** The last entry that the member is known to have. */
  private long matchIndex(String member) {
    var state = raft.getCluster().getMemberState(id(member));
    return state == null ? 0 : state.getMatchIndex();
  }

  @Override
  public void close() {
    messaging.unregisterHandler(SUBJECT);
  }
}
