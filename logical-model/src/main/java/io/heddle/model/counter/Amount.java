package io.heddle.model.counter;

import io.heddle.v1.TrafficAmount;

/** Packets and bytes in both directions, as a total or per second. */
public record Amount(long sentPackets, long sentBytes, long receivedPackets, long receivedBytes) {
  public static final Amount NONE = new Amount(0, 0, 0, 0);

  static Amount of(TrafficAmount message) {
    return new Amount(
        message.getSentPackets(),
        message.getSentBytes(),
        message.getReceivedPackets(),
        message.getReceivedBytes());
  }

  public Amount plus(Amount more) {
    return new Amount(
        sentPackets + more.sentPackets,
        sentBytes + more.sentBytes,
        receivedPackets + more.receivedPackets,
        receivedBytes + more.receivedBytes);
  }

  /** The growth of a counter. One that is lower than before has begun again at 0. */
  Amount since(Amount before) {
    var more =
        new Amount(
            sentPackets - before.sentPackets,
            sentBytes - before.sentBytes,
            receivedPackets - before.receivedPackets,
            receivedBytes - before.receivedBytes);
    return (more.sentPackets | more.sentBytes | more.receivedPackets | more.receivedBytes) < 0
        ? this
        : more;
  }

  Amount reversed() {
    return new Amount(receivedPackets, receivedBytes, sentPackets, sentBytes);
  }

  Amount per(double seconds) {
    return new Amount(
        Math.round(sentPackets / seconds),
        Math.round(sentBytes / seconds),
        Math.round(receivedPackets / seconds),
        Math.round(receivedBytes / seconds));
  }

  public long bytes() {
    return sentBytes + receivedBytes;
  }

  public TrafficAmount message() {
    return TrafficAmount.newBuilder()
        .setSentPackets(sentPackets)
        .setSentBytes(sentBytes)
        .setReceivedPackets(receivedPackets)
        .setReceivedBytes(receivedBytes)
        .build();
  }
}
