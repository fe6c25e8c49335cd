package io.heddle.openflow;

import com.google.common.collect.Iterators;
import io.heddle.framework.punt.Injection;
import io.heddle.openflow.message.ChecksumGroup;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.update.BackendUses;
import io.heddle.openflow.update.Bundle;
import io.heddle.openflow.update.BundleDelivery;
import io.heddle.openflow.update.EndedConnections;
import io.heddle.openflow.update.RepeatedDeletions;
import io.heddle.openflow.update.ZonePreparation;
import io.heddle.openflow.wire.ByteSlice;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sends the messages of one update of a switch's flows at a time. An update has up to three steps,
 * and the reply to a barrier ends each: deleting the connections of conntrack zones that get other
 * owners ({@link SessionStage#ZONES}), the bundle of changed flows ({@link SessionStage#BUNDLE}),
 * and deleting the connections with removed back ends ({@link SessionStage#ENDED}).
 */
final class FlowUpdate {
  private final Dialogue dialogue;
  private final Outbox outbox;

  private final Supplier<List<Injection>> afterFlows;
  private ZonePreparation zones = new ZonePreparation(new Bundle(), 0);
  private BundleDelivery delivery = BundleDelivery.ofNothing(0);
  private EndedConnections ended = EndedConnections.NONE;
  private final RepeatedDeletions repeated = new RepeatedDeletions();

  /**
   * @param afterFlows returns the packets to send between a bundle and its barrier
   */
  FlowUpdate(Dialogue dialogue, Outbox outbox, Supplier<List<Injection>> afterFlows) {
    this.afterFlows = afterFlows;
    this.dialogue = dialogue;
    this.outbox = outbox;
  }

  ZonePreparation zones() {
    return zones;
  }

  BundleDelivery delivery() {
    return delivery;
  }

  EndedConnections ended() {
    return ended;
  }

  /**
   * Begins an update.
   *
   * @param revision revision of the plan that the switch has once the bundle has taken effect
   * @param ending the connections to delete after it
   * @param limited whether the switch has meters
   */
  void begin(Bundle bundle, long revision, EndedConnections ending, boolean limited) {
    zones = new ZonePreparation(bundle, revision);
    ended = ending;
    proceed(limited);
  }

  /** Deletes the connections of the next zones or, if none is left, sends the bundle. */
  void proceed(boolean limited) {
    if (zones.isOver()) {
      deliver(zones.bundle(), zones.revision(), limited);
      zones = new ZonePreparation(new Bundle(), 0);
    } else {
      outbox.send(zones.next(dialogue.nextXid()));
      dialogue.ask(SessionStage.ZONES, Requests.barrier(dialogue.nextXid()));
    }
  }

  /** Sends a small bundle in one piece, so that the switch wakes up only once for it. */
  private void deliver(Bundle bundle, long revision, boolean limited) {
    if (bundle.isEmpty()) {
      delivery = BundleDelivery.ofNothing(revision);
      dialogue.ask(SessionStage.BUNDLE, Requests.barrier(dialogue.nextXid()));
      return;
    }
    int open = dialogue.nextXid();
    delivery = new BundleDelivery(revision, bundle, open, dialogue.nextXid());
    var first = ByteSlice.of(Requests.bundle(open, Protocol.BUNDLE_OPEN));
    // First, because a bundle that expires loses its first messages.
    var checksum = ByteSlice.of(ChecksumGroup.writeInBundle(open, bundle.checksum()));
    var barrier = ByteSlice.of(Requests.barrier(dialogue.nextXid()));
    dialogue.expectReply(SessionStage.BUNDLE);
    outbox.send(
        Iterators.concat(
            List.of(first, checksum).iterator(),
            bundle.messages(limited),
            ending(delivery),
            afterFlows.get().stream().map(p -> ByteSlice.of(Requests.packetOut(p))).iterator(),
            Iterators.singletonIterator(barrier)));
  }

  /** Encodes the last message only when it is sent, because it depends on errors until then. */
  private static Iterator<ByteSlice> ending(BundleDelivery delivery) {
    return Stream.of(delivery).map(d -> ByteSlice.of(d.end())).iterator();
  }

  /** Notes that the bundle has taken effect. */
  void committed(long now) {
    repeated.add(ended, now);
  }

  /** When a deletion of connections has to be repeated. */
  Optional<Long> nextRepetition() {
    return repeated.next();
  }

  /**
   * Deletes connections with removed back ends again if that is due; returns whether it is.
   *
   * @param revision the revision that the switch has
   * @param used the back ends of its flows
   */
  boolean repeat(long now, long revision, BackendUses used) {
    var due = repeated.due(now, used);
    if (due.isEmpty()) {
      return false;
    }
    forget(revision);
    ended = due.get();
    return endConnections();
  }

  /** Deletes the next connections with removed back ends. Returns false if none is left. */
  boolean endConnections() {
    if (ended.isOver()) {
      return false;
    }
    outbox.send(ended.next(dialogue.nextXid()));
    dialogue.ask(SessionStage.ENDED, Requests.barrier(dialogue.nextXid()));
    return true;
  }

  /**
   * Frees the memory of the bundle.
   *
   * @param revision the revision that the switch has
   */
  void forget(long revision) {
    delivery = BundleDelivery.ofNothing(revision);
  }
}
