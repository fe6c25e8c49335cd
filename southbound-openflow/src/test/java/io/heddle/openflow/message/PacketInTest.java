package io.heddle.openflow.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.Rotation;
import io.heddle.openflow.wire.OpenflowMessage;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Packet-ins of any content are parsed within their bounds. */
class PacketInTest {
  private static final Packet FRAME =
      Packet.parse("eth 0a:01 > 0a:fe ip 10.0.0.1 > 10.0.0.2 ttl 1 udp 1 > 2");
  private static final int MUTATIONS = 50_000;

  private static void property(MessageBuffer out, int type, byte[] value) {
    int start = out.size();
    out.u16(type).u16(4 + value.length).raw(value).padTo8(start);
  }

  /** The layout of Open vSwitch, with properties before and after those that Heddle reads. */
  private static byte[] sample(String note) {
    return sample(note, FRAME.bytes());
  }

  private static byte[] sample(String note, byte[] frame) {
    var out = new MessageBuffer(256).u8(Protocol.VERSION).u8(Protocol.EXPERIMENTER).u16(0).u32(0);
    out.u32(Protocol.NICIRA).u32(Protocol.NX_PACKET_IN2);
    property(out, 0, frame);
    property(out, 3, new byte[] {7});
    property(out, 4, new byte[8]);
    var fields = new MessageBuffer(64);
    fields.u32(Field.DATAPATH.header()).u64(0x1_0000_0009L);
    fields.u32(0x8000_0004).u32(1);
    fields.u32(Protocol.NX_REGISTERS << 16 | 4).u32(0xfd00_0000L);
    fields.u32(Protocol.NX_REGISTERS << 16 | 3 << 9 | 4).u32(0xfe);
    fields.u32(Field.NEXTHOP_IPV4.header()).u32(0x0a0000fe);
    fields.u32(0xffff_0006).u32(Protocol.NICIRA).u16(1);
    property(out, 6, fields.toArray());
    property(out, 7, note.getBytes(StandardCharsets.US_ASCII));
    out.setU16(2, out.size());
    return out.toArray();
  }

  private static Optional<PuntedPacket> read(byte[] bytes) {
    var message = new OpenflowMessage(bytes);
    assertTrue(PacketIn.is(message));
    return PacketIn.read(message);
  }

  @Test
  void readsReasonPacketAndRegisters() {
    var expected =
        new PuntedPacket(
            new Action.Punt(Punt.ICMPV6_PACKET_TOO_BIG),
            FRAME,
            Map.of(
                Field.IN_PORT, Bits.of(1),
                Field.DATAPATH, Bits.of(0x1_0000_0009L),
                Field.NEXTHOP_IPV4, Bits.of(0x0a0000fe),
                Field.NEXTHOP_IPV6, new Bits(0xfd00_0000L << 32, 0xfe)));
    assertEquals(Optional.of(expected), read(sample("ICMPV6_PACKET_TOO_BIG")));
  }

  @Test
  void ignoresPacketInsOfOtherFlows() {
    for (var note : new String[] {"", "TCP", "TCP_RESET 1500", "\0\1"}) {
      assertEquals(Optional.empty(), read(sample(note)), note);
    }
    var old = new MessageBuffer(32).u8(4).u8(Protocol.PACKET_IN).u16(32).u32(0).zeros(24).toArray();
    assertEquals(Optional.empty(), read(old));
  }

  /** A tenant's frame of an invalid length must not end the connection of its host's switch. */
  @Test
  void ignoresFramesOfInvalidLength() {
    for (int length : new int[] {0, 13, Packet.LONGEST + 1, 60_000}) {
      assertEquals(Optional.empty(), read(sample("TCP_RESET", new byte[length])));
    }
    for (int length : new int[] {14, Packet.LONGEST}) {
      assertTrue(read(sample("TCP_RESET", new byte[length])).isPresent());
    }
  }

  @Test
  void ignoresOtherMessages() {
    assertFalse(
        PacketIn.is(new OpenflowMessage(new byte[] {4, Protocol.EXPERIMENTER, 0, 8, 0, 0, 0, 0})));
    assertFalse(PacketIn.is(new OpenflowMessage(Requests.tunnelOptions(1))));
    assertFalse(PacketIn.is(new OpenflowMessage(Requests.barrier(1))));
  }

  @Test
  void refusesWrongLengths() {
    var longer = sample("TCP_RESET");
    longer[18] = (byte) 0xff;
    assertThrows(IllegalArgumentException.class, () -> read(longer));
    var shorter = sample("TCP_RESET");
    shorter[18] = 0;
    shorter[19] = 3;
    assertThrows(IllegalArgumentException.class, () -> read(shorter));
    var cut = Arrays.copyOf(longer, 17);
    assertThrows(BufferUnderflowException.class, () -> read(cut));
  }

  /** Invalid messages may cause only the exceptions that close the connection properly. */
  @Test
  void malformedMessagesCauseOnlyExpectedExceptions() {
    var random = Rotation.random(7);
    int readable = 0;
    for (int i = 0; i < MUTATIONS; i++) {
      var bytes = sample("ICMPV4_TIME_EXCEEDED");
      for (int n = random.nextInt(4); n >= 0; n--) {
        bytes[16 + random.nextInt(bytes.length - 16)] = (byte) random.nextInt();
      }
      var some = Arrays.copyOf(bytes, 16 + random.nextInt(bytes.length - 15));
      try {
        readable += PacketIn.read(new OpenflowMessage(some)).isPresent() ? 1 : 0;
      } catch (BufferUnderflowException | IllegalArgumentException refused) {
        // These exceptions close the connection.
      }
    }
    assertTrue(readable > 0);
  }
}
