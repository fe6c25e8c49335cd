package io.heddle.it.neutral;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.it.compare.OpenConnections;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The frames that result from a packet, at interfaces and at the controller. Log entries and the
 * copies of {@link NeutralOption#MIRRORS} are left out, and so is the place of a drop.
 */
record Fate(List<Output> outputs) {
  private static final Pattern OUTPUT = Pattern.compile("(?!dropped)(.*?): ((?:eth|hex) .*)");
  private static final int ICMP_HEADER = 8;

  private static final List<Bits> EQUAL_NEXT_HOPS =
      OpenConnections.EQUAL_NEXT_HOPS.stream()
          .map(mac -> Bits.of(HexFormat.fromHexDigitsToLong(mac.replace(":", ""))))
          .toList();

  record Output(String place, Packet packet) {
    /** Its destination, if that is one of the equal next hops. */
    Optional<Bits> nextHop() {
      boolean routed =
          packet.get(Field.IP_TTL).isPresent() && packet.get(Field.ND_TARGET).isEmpty();
      return packet.get(Field.ETH_DST).filter(mac -> routed && EQUAL_NEXT_HOPS.contains(mac));
    }

    private String text(boolean marked) {
      var plain = marked ? unmarked(packet) : packet;
      return place
          + ": "
          + (nextHop().isEmpty() ? plain : plain.with(Field.ETH_DST, EQUAL_NEXT_HOPS.get(0)));
    }
  }

  /** Reads the output of the command {@code send}. */
  static Fate of(List<String> lines) {
    return new Fate(
        lines.stream()
            .map(OUTPUT::matcher)
            .filter(line -> line.matches())
            .map(line -> new Output(withoutNumberOfRow(line.group(1)), Packet.parse(line.group(2))))
            .filter(output -> !output.place().endsWith(NeutralOption.SINK))
            .filter(output -> !output.place().contains(" to controller LOGGED_"))
            .toList());
  }

  /**
   * Returns a text that is equal for equal fates.
   *
   * @param marked whether to leave the DSCP out
   */
  List<String> text(boolean marked) {
    return outputs.stream().map(output -> output.text(marked)).sorted().toList();
  }

  /** Such a number follows from a UUID, which each earlier commit changes. */
  private static String withoutNumberOfRow(String place) {
    return place.replaceFirst("(EMPTY_SERVICE) \\d+", "$1");
  }

  /** Clears the DSCP, also that of the packet in an ICMP error. */
  private static Packet unmarked(Packet packet) {
    var plain = packet.with(Field.IP_DSCP, Bits.ZERO);
    var headers = plain.headers();
    int at = headers.l4() + ICMP_HEADER;
    boolean error =
        plain.get(Field.ICMPV4_TYPE).filter(type -> type.low() != 0 && type.low() != 8).isPresent()
            || plain.get(Field.ICMPV6_TYPE).filter(type -> type.low() < 128).isPresent();
    if (!error || at + HeaderOffsets.IPV4_HEADER > headers.length()) {
      return plain;
    }
    var frame = ByteBuffer.wrap(plain.bytes());
    if (headers.etherType() == HeaderOffsets.IPV4) {
      frame.putShort(at, (short) (frame.getShort(at) & 0xff03)).putShort(at + 10, (short) 0);
    } else {
      frame.putShort(at, (short) (frame.getShort(at) & 0xf03f));
    }
    return Packet.corrected(frame);
  }
}
