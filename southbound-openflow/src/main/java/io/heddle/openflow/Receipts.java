package io.heddle.openflow;

import io.heddle.framework.punt.PuntedPacket;
import io.heddle.openflow.message.Receipt;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.wire.OpenflowChannel;
import io.heddle.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;

/** Collects the packets of one switch that this member has handled, and sends their receipts. */
final class Receipts {
  /** Keys in one receipt, which then fits into an ordinary frame. */
  private static final int BATCH = 256;

  private final OpenflowChannel channel;
  private final long sender;
  private final Scheduler scheduler;
  private final List<Integer> keys = new ArrayList<>();
  private long sentAt;

  Receipts(OpenflowChannel channel, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.sender = scheduler.random().nextLong();
    this.sentAt = scheduler.nanos() - Deputies.PULSE.toNanos();
    this.channel = channel;
  }

  boolean isOwn(Receipt receipt) {
    return receipt.sender() == sender;
  }

  synchronized void add(PuntedPacket packet) {
    keys.add(Receipt.key(packet));
    if (keys.size() >= BATCH) {
      send();
    }
  }

  /**
   * @param pulses whether a receipt is also due without packets
   */
  synchronized void sendDue(boolean pulses, long now) {
    if (!keys.isEmpty() || (pulses && now - nextPulse() >= 0)) {
      send();
    }
  }

  synchronized long nextPulse() {
    return sentAt + Deputies.PULSE.toNanos();
  }

  private void send() {
    channel.sendNow(Requests.packetOut(new Receipt(sender, keys)));
    keys.clear();
    sentAt = scheduler.nanos();
  }
}
