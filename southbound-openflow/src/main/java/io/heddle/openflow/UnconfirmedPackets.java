package io.heddle.openflow;

import io.heddle.framework.punt.PuntedPacket;
import io.heddle.openflow.message.Receipt;
import io.heddle.runtime.Scheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The packet-ins of one switch for which no other member has sent a receipt. Not thread-safe. Times
 * are those of {@link Scheduler#nanos}.
 */
final class UnconfirmedPackets {
  private record Held(PuntedPacket packet, long since) {}

  /** By key, oldest first. */
  private final Map<Integer, Held> held = new LinkedHashMap<>();

  private long lastReceipt;

  UnconfirmedPackets(long now) {
    this.lastReceipt = now;
  }

  /** Keeps the oldest packets in a flood, because they show that the owner is late. */
  void add(PuntedPacket packet, long now) {
    if (held.size() < SwitchPackets.MOST_WAITING) {
      held.putIfAbsent(Receipt.key(packet), new Held(packet, now));
    }
  }

  void confirm(Receipt receipt, long now) {
    receipt.packets().forEach(held::remove);
    lastReceipt = now;
  }

  /** Starts the time for the next receipt again. */
  void excuse(long now) {
    lastReceipt = now;
  }

  /**
   * When the next receipts are due.
   *
   * @param pulses see {@link Deputies#pulses}
   */
  LongStream deadlines(OptionalLong pulses) {
    return LongStream.concat(
        pulses.stream().map(since -> Math.max(since, lastReceipt) + Deputies.SILENCE.toNanos()),
        held.values().stream()
            .limit(1)
            .mapToLong(one -> one.since() + Deputies.PATIENCE.toNanos()));
  }

  /** Removes and returns the packets. */
  List<PuntedPacket> take() {
    var packets = held.values().stream().map(Held::packet).toList();
    held.clear();
    return packets;
  }
}
