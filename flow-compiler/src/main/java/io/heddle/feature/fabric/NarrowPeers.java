package io.heddle.feature.fabric;

import io.heddle.model.cluster.MemberMessenger;
import io.heddle.runtime.Loop;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Reports a narrow tunnel to the owner of its other end. That host may have the narrow link, and
 * must lower its own MTU before a healthy peer gives way.
 */
final class NarrowPeers implements AutoCloseable {
  private static final String SUBJECT = "narrow tunnels";
  private static final int BYTES = 4 * Long.BYTES;

  private final MemberMessenger messenger;
  private final Consumer<ChassisPair> measure;
  private final MemberMessenger.Listening listening;

  /**
   * @param measure gets the reports of all members, on the loop
   */
  NarrowPeers(MemberMessenger messenger, Loop loop, Consumer<ChassisPair> measure) {
    this.messenger = messenger;
    this.measure = measure;
    this.listening = messenger.listen(SUBJECT, (member, bytes) -> loop.execute(() -> read(bytes)));
  }

  /** Asks for a measurement from the first chassis of the pair. Used only on the loop. */
  void report(ChassisPair pair) {
    var message = ByteBuffer.allocate(BYTES);
    for (var end : List.of(pair.from(), pair.to())) {
      message.putLong(end.getMostSignificantBits()).putLong(end.getLeastSignificantBits());
    }
    messenger.send(SUBJECT, message.array());
    measure.accept(pair);
  }

  private void read(byte[] bytes) {
    if (bytes.length >= BYTES) {
      var in = ByteBuffer.wrap(bytes);
      measure.accept(
          new ChassisPair(
              new UUID(in.getLong(), in.getLong()), new UUID(in.getLong(), in.getLong())));
    }
  }

  @Override
  public void close() {
    listening.close();
  }
}
