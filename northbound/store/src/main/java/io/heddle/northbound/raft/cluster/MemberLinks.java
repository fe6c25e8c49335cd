package io.heddle.northbound.raft.cluster;

import io.atomix.cluster.AtomixCluster;
import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.atomix.cluster.messaging.impl.DefaultClusterCommunicationService;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.transport.Transport;
import io.heddle.runtime.BackgroundTasks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to the other members: the transport, and the failure detector that uses it from
 * before this member takes part in Raft.
 */
public final class MemberLinks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberLinks.class);
  private static final int CLOSING_SECONDS = 10;

  private final AtomixCluster cluster;
  private final FormatVersion formatVersion;
  private final ScheduledExecutorService thread = thread("heddle-store-members");
  private final ScheduledExecutorService heartbeats = thread("heddle-store-heartbeats");

  /** Messages beyond the limit are lost, as any message may be. */
  private final ExecutorService deliveries =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(RaftLimits.WAITING_MESSAGES),
          BackgroundTasks.daemon("heddle-store-messages"),
          new ThreadPoolExecutor.DiscardPolicy());

  private final MembershipEvents membershipEvents;
  private final ClusterCommunicationService communication;
  private final FailureDetector failureDetector;
  private final MemberMessenger memberMessenger;

  private MemberLinks(StoreSettings settings, AtomixCluster cluster) {
    this.cluster = cluster;
    this.formatVersion = settings.formatVersion();
    var messaging = cluster.getMessagingService();
    this.failureDetector =
        new FailureDetector(
            settings, messaging, () -> report().build(), heartbeats, System::nanoTime);
    this.membershipEvents =
        new MembershipEvents(cluster.getMembershipService(), failureDetector::endpoint);
    this.communication =
        new DefaultClusterCommunicationService(
            membershipEvents, messaging, cluster.getUnicastService());
    this.memberMessenger =
        new MemberMessages(settings.member(), messaging, failureDetector, deliveries);
  }

  private static ScheduledExecutorService thread(String name) {
    return new ScheduledThreadPoolExecutor(
        1, BackgroundTasks.daemon(name), new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Starts the transport. */
  public static MemberLinks start(StoreSettings settings, ProgressWait progressWait)
      throws ExecutionException, TimeoutException, InterruptedException {
    var cluster = Transport.of(settings);
    try {
      progressWait.await(cluster.start());
      return new MemberLinks(settings, cluster);
    } catch (ExecutionException | TimeoutException | InterruptedException | RuntimeException e) {
      stop(cluster.stop());
      throw e;
    }
  }

  public AtomixCluster cluster() {
    return cluster;
  }

  /** The list of members that Raft uses. */
  public MembershipEvents membershipEvents() {
    return membershipEvents;
  }

  /** Messages between members outside Raft. */
  public MemberMessenger messenger() {
    return memberMessenger;
  }

  public FailureDetector failureDetector() {
    return failureDetector;
  }

  /** Sends Raft's messages to the members of {@link #membershipEvents}. */
  public ClusterCommunicationService communication() {
    return communication;
  }

  /** The thread that sends heartbeats and answers those of others; it runs no listeners. */
  public ScheduledExecutorService heartbeats() {
    return heartbeats;
  }

  /** The thread that notifies listeners of changed views. */
  public ScheduledExecutorService thread() {
    return thread;
  }

  /** This member's name, address and format versions. */
  public MemberReport.Builder report() {
    var self = cluster.getMembershipService().getLocalMember();
    return MemberReport.newBuilder()
        .setMember(self.id().id())
        .setVersion(formatVersion.version())
        .setSchema(formatVersion.schema())
        .setHost(self.address().host())
        .setPort(self.address().port());
  }

  @Override
  public void close() {
    failureDetector.close();
    heartbeats.shutdownNow();
    deliveries.shutdownNow();
    thread.shutdownNow();
    stop(cluster.stop());
  }

  private static void stop(CompletableFuture<?> stopping) {
    try {
      stopping.get(CLOSING_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("The transport did not close cleanly: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
