package io.heddle.northbound.collector;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.counter.HostTotals;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.HostsTraffic;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges the traffic totals of hosts between members, so that each has those of the whole
 * cluster and can continue them when it takes a host over. A member sends the hosts that it has
 * read. It sends all hosts when another member asks, which that does when it first sees the others,
 * and some minutes after a change, because messages may get lost.
 */
public final class ClusterTotals implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTotals.class);
  private static final String SUBJECT = "totals";
  private static final String QUESTION = "totals-of";
  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration AGAIN = Duration.ofMinutes(5);

  /** Bytes after which a message ends. It shares its connection with the Raft log. */
  private static final int MESSAGE = 128 << 10;

  private final TrafficTotals totals;
  private final Store store;
  private final Membership membership;
  private final MemberMessenger messenger;
  private final Loop thread;
  private final Alarm alarm;
  private final Membership.Subscription views;
  private final List<MemberMessenger.Listening> listeners;
  private final Set<UUID> unsent = ConcurrentHashMap.newKeySet();

  // Used only by the thread.
  private Set<String> live = Set.of();

  /** When all hosts are sent again; empty if none has changed since they were. */
  private OptionalLong repeatAt = OptionalLong.empty();

  public ClusterTotals(
      TrafficTotals totals,
      Store store,
      Membership membership,
      MemberMessenger messenger,
      Scheduler scheduler) {
    this.totals = totals;
    this.store = store;
    this.membership = membership;
    this.messenger = messenger;

    this.thread = scheduler.loop("heddle-cluster-totals");
    this.alarm = new Alarm(thread, scheduler::nanos, TICK, this::check);
    this.listeners =
        List.of(
            messenger.listen(
                SUBJECT, (member, message) -> thread.execute(() -> received(member, message))),
            messenger.listen(QUESTION, (member, message) -> send(totals.chassis())));
    this.views = membership.subscribe(view -> alarm.soon());
    totals.onChange(chassis -> send(Set.of(chassis)));
    alarm.soon();
  }

  private void send(Set<UUID> chassis) {
    unsent.addAll(chassis);
    alarm.soon();
  }

  private void check() {
    var view = membership.view();
    var others = new TreeSet<>(view.live());
    others.remove(view.self());
    if (!live.containsAll(others)) {
      messenger.send(QUESTION, new byte[0]);
      unsent.addAll(totals.chassis());
    }
    live = others;
    if (repeatAt.isEmpty() && !unsent.isEmpty()) {
      repeatAt = OptionalLong.of(alarm.after(AGAIN));
    } else if (repeatAt.isPresent() && alarm.isDue(repeatAt.getAsLong())) {
      repeatAt = OptionalLong.empty();
      totals.dropDeleted(store.snapshot());
      unsent.addAll(totals.chassis());
    }
    if (live.isEmpty()) {
      unsent.clear();
    }
    flush();
    totals.sample();
  }

  private void flush() {
    var message = HostsTraffic.newBuilder();
    int bytes = 0;
    for (var chassis : new TreeSet<>(unsent)) {
      unsent.remove(chassis);
      var host = totals.of(chassis).message(chassis);
      message.addHosts(host);
      bytes += host.getSerializedSize();
      if (bytes >= MESSAGE) {
        messenger.send(SUBJECT, message.build().toByteArray());
        message.clear();
        bytes = 0;
      }
    }
    if (bytes > 0) {
      messenger.send(SUBJECT, message.build().toByteArray());
    }
  }

  private void received(String member, byte[] message) {
    try {
      for (var host : HostsTraffic.parseFrom(message).getHostsList()) {
        var chassis = UUID.fromString(host.getChassis());
        if (host.getVersion() > totals.of(chassis).version()) {
          totals.merge(chassis, HostTotals.of(host));
        } else if (host.getVersion() < totals.of(chassis).version()) {
          // The sender may have restarted, and begun this host at 0.
          unsent.add(chassis);
        }
      }
      alarm.soon();
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      LOG.warn("The traffic totals of member {} are malformed", member, e);
    }
  }

  @Override
  public void close() {
    totals.onChange(chassis -> {});
    listeners.forEach(MemberMessenger.Listening::close);
    views.close();
    alarm.end();
    thread.close();
  }
}
