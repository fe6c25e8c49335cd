package io.heddle.it.simulation;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Datagram;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.ResolvedAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/** A VM resolves a name of a domain set. It must get each answer, and the addresses must expire. */
final class NamesWorkload implements Workload {
  /**
   * An answer for example.com with a TTL of 5 s, without its ID and the last byte of 203.0.113.N.
   */
  private static final byte[] ANSWER =
      HexFormat.of()
          .parseHex(
              "81800001000100000000"
                  + "076578616d706c6503636f6d0000010001"
                  + "c00c00010001000000050004cb0071");

  private final Guest guest;
  private short asked = 1;
  private short answered;

  NamesWorkload(Guest guest) {
    this.guest = guest;
    guest.every(Duration.ofSeconds(1), this::resolve);
    guest.receive(
        Field.UDP_SRC,
        53,
        reply -> answered = ByteBuffer.wrap(Datagram.of(reply).orElseThrow().payload()).getShort());
  }

  private void resolve() {
    if (asked != answered) {
      var message =
          ByteBuffer.allocate(ANSWER.length + 3)
              .putShort(asked)
              .put(ANSWER)
              .put((byte) (100 + asked % 4));
      var reply =
          new Datagram(
              new byte[6],
              new byte[6],
              new byte[] {10, 1, 0, 53},
              Bits.of(guest.ip()).bytes(4),
              53,
              40_000,
              message.array());
      guest.punt(Punt.DNS_ANSWER, reply.packet());
    }
  }

  @Override
  public void change(RandomGenerator random) {
    asked++;
  }

  @Override
  public List<String> lacking(Snapshot rows) {
    return asked != answered
        ? List.of("a VM gets no DNS answer")
        : Workload.expect(
            "the resolved addresses",
            List.of(),
            rows.values(ResolvedAddress.class).map(ResolvedAddress::getIp).toList());
  }
}
