package io.heddle.feature.bfd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.bfd.BfdFrames.ReceivedDatagram;
import io.heddle.feature.neighbour.Links.Link;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.net.Prefix;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BfdFramesTest {
  private static final Link LINK =
      new Link(
          UUID.randomUUID(), 2, "r1-s1", 3, 0x0e00_0000_0001L, List.of(), UUID.randomUUID(), 1, 4);

  private static final ControlPacket SAID =
      new ControlPacket(0, BfdState.DOWN, false, false, false, 5, 42, 0, 1_000_000, 1_000_000);

  private static Optional<ReceivedDatagram> heard(Packet packet) {
    var registers = Map.of(Field.DATAPATH, Bits.of(2), Field.INPORT, Bits.of(3));
    return BfdFrames.received(new PuntedPacket(new Action.Punt(Punt.BFD), packet, registers));
  }

  private static Packet packet(String ip, String hops, String transport) {
    return Packet.parse("eth 0a:02 > 0e:01 " + ip + " " + hops + " " + transport);
  }

  private static final String DATA =
      "udp 49152 > 3784 data " + HexFormat.of().formatHex(SAID.bytes());

  @ParameterizedTest
  @CsvSource({"ip 10.0.0.2 > 10.0.0.1, ttl, 4", "ip6 fd00::2 > fd00::1, hops, 16"})
  void acceptsPacketsOfNeighbours(String ip, String ttl, int length) {
    var heard = heard(packet(ip, ttl + " 255", DATA)).orElseThrow();
    assertEquals(2, heard.datapath());
    assertEquals(3, heard.port());
    assertEquals(length * Byte.SIZE, heard.from().bits());
    assertEquals(Optional.of(SAID), ControlPacket.read(heard.datagram()));

    var told = ReceivedDatagram.read(heard.bytes()).orElseThrow();
    assertEquals(heard.from(), told.from());
    assertArrayEquals(heard.datagram(), told.datagram());
  }

  /** Packets without the TTL that RFC 5881 section 5 requires, and packets of other protocols. */
  @ParameterizedTest
  @CsvSource({
    "ttl 254, udp 49152 > 3784",
    "ttl 1, udp 49152 > 3784",
    "ttl 255, udp 49152 > 3785",
    "ttl 255, udp 3784 > 49152",
    "ttl 255, icmp echo",
  })
  void ignoresOtherPackets(String hops, String transport) {
    var data = transport.startsWith("udp") ? " data " + HexFormat.of().formatHex(SAID.bytes()) : "";
    assertEquals(Optional.empty(), heard(packet("ip 10.0.0.2 > 10.0.0.1", hops, transport + data)));
  }

  /** The UDP length must be valid, and a fragment does not contain the whole packet. */
  @ParameterizedTest
  @ValueSource(ints = {0, 7, 33, 65_535})
  void ignoresInvalidLengths(int length) {
    var frame = packet("ip 10.0.0.2 > 10.0.0.1", "ttl 255", DATA).bytes();
    frame[38] = (byte) (length >> Byte.SIZE);
    frame[39] = (byte) length;
    assertEquals(Optional.empty(), heard(Packet.of(frame)));
    frame[39] = 32;
    frame[38] = 0;
    assertTrue(heard(Packet.of(frame)).isPresent());
    frame[20] = 0x20;
    assertEquals(Optional.empty(), heard(Packet.of(frame)));
  }

  @Test
  void ignoresInvalidMessagesOfMembers() {
    var word = heard(packet("ip 10.0.0.2 > 10.0.0.1", "ttl 255", DATA)).orElseThrow().bytes();
    for (int length = 0; length < 13; length++) {
      assertEquals(Optional.empty(), ReceivedDatagram.read(Arrays.copyOf(word, length)));
    }
    word[8] = 5;
    assertEquals(Optional.empty(), ReceivedDatagram.read(word));
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.1, 10.0.0.2", "fd00::1, fd00::2"})
  void acceptsItsOwnPackets(String from, String to) {
    var source = Prefix.of(from).address();
    var target = Prefix.of(to).address();
    var sent = BfdFrames.out(LINK, source, target, 42, SAID);
    assertEquals(Table.ROUTER_OUT, sent.table());
    assertEquals(Bits.of(3), sent.registers().get(Field.OUTPORT));
    assertEquals(Bits.of(target), sent.registers().get(Family.of(target).nexthop()));

    var packet = sent.packet();
    assertEquals(Packet.corrected(packet.bytes()), packet);
    assertTrue(packet.get(Field.UDP_SRC).orElseThrow().low() >= 49_152);
    var heard = heard(packet).orElseThrow();
    assertEquals(source, heard.from());
    assertEquals(Optional.of(SAID), ControlPacket.read(heard.datagram()));
  }
}
