package io.heddle.northbound.raft.cluster;

import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.atomix.cluster.messaging.UnicastService;
import io.atomix.cluster.messaging.impl.DefaultClusterCommunicationService;
import io.atomix.utils.net.Address;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.transport.MemberTransport;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to the other members: the transport, and the failure detector that uses it from
 * before this member takes part in Raft.
 */
public final class MemberLinks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberLinks.class);
  private static final Duration CLOSING = Duration.ofSeconds(10);

  private final MemberTransport messaging;
  private final FormatVersion formatVersion;
  private final Scheduler scheduler;
  private final Loop thread;
  private final Loop heartbeats;
  private final Loop deliveries;
  private final Semaphore deliveryRoom = new Semaphore(RaftLimits.WAITING_MESSAGES);
  private final MembershipEvents membershipEvents;
  private final ClusterCommunicationService communication;
  private final FailureDetector failureDetector;
  private final MemberMessenger memberMessenger;

  /**
   * @param messaging the transport; the caller starts it
   */
  public MemberLinks(StoreSettings settings, MemberTransport messaging, Scheduler scheduler) {
    this.messaging = messaging;
    this.formatVersion = settings.formatVersion();
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-store-members");
    this.heartbeats = scheduler.loop("heddle-store-heartbeats");
    this.deliveries = scheduler.loop("heddle-store-messages");
    this.failureDetector =
        new FailureDetector(
            settings, messaging, () -> report().build(), heartbeats, scheduler::nanos);
    this.membershipEvents =
        new MembershipEvents(settings.member(), messaging.address(), failureDetector::endpoint);
    this.communication =
        new DefaultClusterCommunicationService(membershipEvents, messaging, new NoDatagrams());
    this.memberMessenger =
        new MemberMessages(settings.member(), messaging, failureDetector, this::deliver);
  }

  /** Messages beyond the limit are lost, as any message may be. */
  private void deliver(Runnable message) {
    if (deliveryRoom.tryAcquire()) {
      deliveries.execute(
          () -> {
            deliveryRoom.release();
            message.run();
          });
    }
  }

  public MemberTransport messaging() {
    return messaging;
  }

  public Scheduler scheduler() {
    return scheduler;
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
  public Loop heartbeats() {
    return heartbeats;
  }

  /** The thread that opens the log, and notifies listeners of changed views. */
  public Loop thread() {
    return thread;
  }

  /** This member's name, address and format versions. */
  public MemberReport.Builder report() {
    var self = membershipEvents.getLocalMember();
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
    heartbeats.close();
    deliveries.close();
    thread.close();
    if (!scheduler.await(messaging.stop(), CLOSING)) {
      LOG.warn("The transport did not close in time");
    }
  }

  /** All messages use the transport. */
  private static final class NoDatagrams implements UnicastService {
    @Override
    public void unicast(Address address, String subject, byte[] message) {}

    @Override
    public void addListener(
        String subject, BiConsumer<Address, byte[]> listener, Executor executor) {}

    @Override
    public void removeListener(String subject, BiConsumer<Address, byte[]> listener) {}
  }
}
