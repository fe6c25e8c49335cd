package io.heddle.it.simulation;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Bfd;
import io.heddle.v1.StaticRoute;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** A next hop speaks BFD (RFC 5880), falls silent, or moves. */
final class BfdWorkload implements Workload {
  private static final int PORT = 3784;
  private static final int DOWN = 1;
  private static final int INIT = 2;
  private static final int UP = 3;
  private static final int POLL = 0x20;
  private static final int FINAL = 0x10;
  private static final int SECOND = 1_000_000;

  private final Guest guest;
  private boolean silent;
  private int state = DOWN;
  private int discriminator;

  BfdWorkload(Guest guest) {
    this.guest = guest;
    guest.receive(Field.UDP_DST, PORT, this::received);
    guest.every(Duration.ofMillis(900), () -> send(0));
  }

  private void received(Packet packet) {
    var in = ByteBuffer.wrap(Datagram.of(packet).orElseThrow().payload());
    state = (in.get(1) >> 6 & 3) < INIT ? INIT : UP;
    discriminator = in.getInt(4);
    if ((in.get(1) & POLL) != 0) {
      send(FINAL);
    }
  }

  private void send(int flags) {
    if (silent) {
      return;
    }
    var out =
        ByteBuffer.allocate(32).putShort((short) 49_152).putShort((short) PORT).putInt(32 << 16);
    out.put(new byte[] {0x20, (byte) (state << 6 | flags), 3, 24});
    out.putInt(1).putInt(discriminator).putInt(SECOND).putInt(SECOND);
    guest.puntAtRouter(
        Punt.BFD,
        guest
            .packet(Guest.ip("10.1.0.254"), HeaderOffsets.UDP, out)
            .with(Field.IP_TTL, Bits.of(255)));
  }

  @Override
  public void change(RandomGenerator random) {
    if (random.nextBoolean()) {
      guest.move(random);
    } else {
      silent = !silent;
    }
  }

  @Override
  public List<String> lacking(Snapshot rows) {
    boolean used = rows.values(StaticRoute.class).anyMatch(route -> !route.getBfd().isEmpty());
    return Workload.expect(
        "the BFD session",
        used ? (silent ? "down" : "up") : "admin_down",
        rows.values(Bfd.class).findAny().orElseThrow().getStatus());
  }
}
