package io.heddle.openflow.message;

import io.heddle.framework.punt.PuntedPacket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A frame that a member sends through a switch to the other members, to name the packet-ins that it
 * has handled. Its arrival also proves that the switch and that member reach each other.
 *
 * @param sender a random number of the sending connection, which gets the receipt too
 * @param packets the {@link #key}s of the packets
 */
public record Receipt(long sender, List<Integer> packets) {
  /** The user data of the controller action. VMs cannot choose that. */
  static final String NOTE = "RECEIPT";

  private static final int ADDRESSES = 12;

  /** The local experimental EtherType of IEEE 802. */
  private static final short TYPE = (short) 0x88b5;

  private static final int HEADER = ADDRESSES + Short.BYTES + Long.BYTES + Short.BYTES;

  public Receipt {
    packets = List.copyOf(packets);
  }

  /** A hash that is the same on all members. */
  public static int key(PuntedPacket packet) {
    return 31 * Arrays.hashCode(packet.packet().bytes()) + packet.why().note().hashCode();
  }

  byte[] frame() {
    var frame = ByteBuffer.allocate(HEADER + packets.size() * Integer.BYTES).position(ADDRESSES);
    frame.putShort(TYPE).putLong(sender).putShort((short) packets.size());
    packets.forEach(frame::putInt);
    return frame.array();
  }

  static Optional<Receipt> read(byte[] bytes) {
    if (bytes.length < HEADER) {
      return Optional.empty();
    }
    var frame = ByteBuffer.wrap(bytes).position(ADDRESSES + Short.BYTES);
    long sender = frame.getLong();
    int count = frame.getShort();
    var packets = new ArrayList<Integer>();
    while (packets.size() < count && frame.remaining() >= Integer.BYTES) {
      packets.add(frame.getInt());
    }
    return Optional.of(new Receipt(sender, packets));
  }
}
