package io.heddle.openflow.message;

import com.google.protobuf.ByteString;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Register;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.CopiedPacket;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.openflow.wire.OpenflowMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads packet-ins in Open vSwitch's format NXT_PACKET_IN2, the only one that includes the flow's
 * note. It is a list of properties (nicira-ext.h); those that are not needed are skipped by their
 * length.
 */
public final class PacketIn {
  private static final int PACKET = 0;
  private static final int METADATA = 6;
  private static final int USERDATA = 7;

  /** Size of the header of a property or field, in bytes. */
  private static final int HEADER = 4;

  private static final int MASKED = 1 << 8;
  private static final int REGISTER_WIDTH = 32;

  /**
   * The ingress port, and the fields of each register, by header; two fields may have the same
   * register.
   */
  private static final Map<Integer, List<Field>> REGISTERS =
      Arrays.stream(Field.values())
          .filter(f -> f == Field.IN_PORT || !(f.scratch() || Register.in(f).isEmpty()))
          .collect(Collectors.groupingBy(Field::header));

  private Optional<byte[]> packet = Optional.empty();
  private Optional<Action.Punt> why = Optional.empty();
  private String note = "";
  private final EnumMap<Field, Bits> registers = new EnumMap<>(Field.class);

  private PacketIn() {}

  /** Whether the message is a packet-in of any format. */
  public static boolean is(OpenflowMessage message) {
    if (message.type() == Protocol.PACKET_IN) {
      return true;
    }
    return message.type() == Protocol.EXPERIMENTER && isOwn(message.body());
  }

  private static boolean isOwn(ByteBuffer body) {
    return body.remaining() >= 8
        && body.getInt(0) == Protocol.NICIRA
        && body.getInt(4) == Protocol.NX_PACKET_IN2;
  }

  /**
   * Reads a packet-in (see {@link #is}).
   *
   * @return empty if no flow of ours sent it, or if the frame's length is out of range
   * @throws IllegalArgumentException if it is malformed
   * @throws java.nio.BufferUnderflowException if it is truncated
   */
  public static Optional<PuntedPacket> read(OpenflowMessage message) {
    return of(message).punted();
  }

  /** Parses a packet-in, with the exceptions of {@link #read}. */
  public static PacketIn of(OpenflowMessage message) {
    var in = new PacketIn();
    if (message.type() != Protocol.PACKET_IN) {
      in.properties(message.body().position(8));
    }
    return in;
  }

  /** See {@link #read}. */
  public Optional<PuntedPacket> punted() {
    return why.flatMap(
        punt ->
            packet
                .filter(PacketIn::fits)
                .map(p -> new PuntedPacket(punt, Packet.of(p), registers)));
  }

  /** Present if this is a copy for a capture. It may be longer than other packets. */
  public Optional<CopiedPacket> copied() {
    return why.isPresent()
        ? Optional.empty()
        : Action.Copy.read(note)
            .flatMap(
                copy ->
                    packet
                        .filter(frame -> frame.length >= Packet.SHORTEST)
                        .map(
                            frame ->
                                new CopiedPacket(copy, ByteString.copyFrom(frame), registers)));
  }

  /** Present if a member has sent this packet, and no flow. */
  public Optional<Receipt> receipt() {
    return packet.filter(frame -> note.equals(Receipt.NOTE)).flatMap(Receipt::read);
  }

  /** Present if this packet is a probe of connection tracking. */
  public Optional<ConntrackProbe.Answer> probe() {
    return packet.flatMap(frame -> ConntrackProbe.read(note, frame));
  }

  /** The sender controls the frame length, so a bad length must not close the switch connection. */
  private static boolean fits(byte[] frame) {
    return frame.length >= Packet.SHORTEST && frame.length <= Packet.LONGEST;
  }

  private void properties(ByteBuffer in) {
    while (in.hasRemaining()) {
      int type = in.getShort() & 0xffff;
      int length = (in.getShort() & 0xffff) - HEADER;
      if (length < 0 || length > in.remaining()) {
        throw new IllegalArgumentException("a packet-in's property of " + length + " bytes");
      }
      property(type, in.slice(in.position(), length));
      int padded = (HEADER + length + 7) / 8 * 8 - HEADER;
      in.position(in.position() + Math.min(padded, in.remaining()));
    }
  }

  private void property(int type, ByteBuffer value) {
    switch (type) {
      case PACKET -> packet = Optional.of(bytes(value));
      case METADATA -> fields(value);
      case USERDATA -> {
        note = new String(bytes(value), StandardCharsets.US_ASCII);
        why = Action.Punt.read(note);
      }
      default -> {}
    }
  }

  private void fields(ByteBuffer in) {
    while (in.hasRemaining()) {
      int header = in.getInt();
      int length = header & 0xff;
      if (length > in.remaining()) {
        throw new IllegalArgumentException("a field of " + length + " bytes in a packet-in");
      }
      field(header, in.slice(in.position(), length));
      in.position(in.position() + length);
    }
  }

  private void field(int header, ByteBuffer value) {
    var fields = REGISTERS.get(header);
    if (fields != null) {
      var bits = Bits.of(bytes(value));
      fields.forEach(field -> registers.put(field, bits));
    } else if ((header & MASKED) == 0 && value.remaining() == REGISTER_WIDTH / 8) {
      part(header, Integer.toUnsignedLong(value.getInt()));
    }
  }

  /** The switch reports a 128-bit register as four fields of 32 bits, the highest first. */
  private void part(int header, long value) {
    int number = (header >>> 9) - (Protocol.NX_REGISTERS << 7);
    if (number >= 0 && number < 4) {
      var part = Bits.of(value).shiftLeft((3 - number) * REGISTER_WIDTH);
      registers.merge(Field.NEXTHOP_IPV6, part, Bits::or);
    }
  }

  private static byte[] bytes(ByteBuffer value) {
    var bytes = new byte[value.remaining()];
    value.get(bytes);
    return bytes;
  }
}
