package io.heddle.openflow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.openflow.PortPackets.Count;
import io.heddle.openflow.PortPackets.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The ports that send the most packets to the controller are known, however many there are. */
class PortPacketsTest {
  private static final Packet FRAME =
      Packet.parse("eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 udp 9 > 53");

  private final PortPackets ports = new PortPackets();

  private static PuntedPacket from(long port, Punt reason) {
    return new PuntedPacket(
        new Action.Punt(reason),
        FRAME,
        Map.of(Field.DATAPATH, Bits.of(7), Field.INPORT, Bits.of(port)));
  }

  @Test
  void countsByPortAndReason() {
    ports.taken(from(1, Punt.DNS));
    ports.taken(from(1, Punt.DNS));
    ports.taken(from(1, Punt.DHCP));
    ports.taken(from(2, Punt.DNS));
    ports.dropped(from(1, Punt.DNS));
    assertEquals(
        Set.of(
            new Count(new Source(7, 1, Punt.DNS), 1, 1),
            new Count(new Source(7, 1, Punt.DHCP), 1, 0),
            new Count(new Source(7, 2, Punt.DNS), 1, 0)),
        Set.copyOf(ports.list()));
  }

  @Test
  void remembersTheBusiestPorts() {
    for (int port = 1; port <= 10 * PortPackets.REMEMBERED; port++) {
      ports.taken(from(port, Punt.DNS));
      ports.taken(from(77_777, Punt.DNS));
    }
    assertEquals(PortPackets.REMEMBERED, ports.list().size());
    var busiest = ports.list().stream().filter(count -> count.source().port() == 77_777).toList();
    assertEquals(
        List.of(new Count(new Source(7, 77_777, Punt.DNS), 10L * PortPackets.REMEMBERED, 0)),
        busiest);
  }

  @Test
  void aForgottenPortThatLosesAPacketHasNoNegativeCount() {
    ports.dropped(from(1, Punt.DNS));
    assertEquals(List.of(new Count(new Source(7, 1, Punt.DNS), 0, 1)), ports.list());
  }
}
