package io.heddle.openflow.message;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The group in which a switch keeps the sum of the cookies that Heddle has sent. No flow uses it.
 * Each bundle writes it, so it changes in the same instant as the flows, and is lost with them when
 * ovs-vswitchd restarts.
 */
public final class ChecksumGroup {
  /** Above the numbers of all groups that flows use. */
  private static final int GROUP = 1 << 24;

  /** "sums" in ASCII; begins the note that has the checksum. */
  private static final int NOTE = 0x73756d73;

  /** Sizes in bytes: a group's description before its buckets, and a bucket before its actions. */
  private static final int DESCRIPTION = 8;

  private static final int BUCKET = 16;
  private static final int ACTION = 24;

  /** Offset of the note's text in its action. */
  private static final int TEXT_AT = 10;

  private static final int MESSAGE = Protocol.HEADER + DESCRIPTION + BUCKET + ACTION;

  private ChecksumGroup() {}

  /** Returns the message that writes the checksum at once. */
  public static byte[] write(int xid, long checksum) {
    return write(new MessageBuffer(MESSAGE), xid, checksum);
  }

  /** Returns the message that adds the writing of the checksum to the open bundle. */
  public static byte[] writeInBundle(int xid, long checksum) {
    int length = FlowBytes.BUNDLE_ADD + MESSAGE;
    var out = Requests.header(new MessageBuffer(length), Protocol.EXPERIMENTER, xid, length);
    out.u32(Protocol.ONF).u32(Protocol.ONF_BUNDLE_ADD);
    out.u32(FlowBytes.BUNDLE).u16(0).u16(Protocol.BUNDLE_ATOMIC_ORDERED);
    return write(out, xid, checksum);
  }

  private static byte[] write(MessageBuffer out, int xid, long checksum) {
    Requests.header(out, Protocol.GROUP_MOD, xid, MESSAGE);
    out.u16(Protocol.GROUP_ADD_OR_MODIFY).u8(Protocol.GROUP_INDIRECT).zeros(1).u32(GROUP);
    out.u16(BUCKET + ACTION).u16(0).u32(Protocol.ANY).u32(Protocol.ANY).zeros(4);
    out.u16(Protocol.ACTION_EXPERIMENTER).u16(ACTION).u32(Protocol.NICIRA).u16(Protocol.NX_NOTE);
    return out.u32(NOTE).zeros(2).u64(checksum).toArray();
  }

  /** Finds the checksum among descriptions of groups (OpenFlow 1.3 section 7.3.5.10). */
  public static OptionalLong read(ByteBuffer groups) {
    while (groups.hasRemaining()) {
      int at = groups.position();
      int length = Multipart.entry(groups, DESCRIPTION);
      int text = at + DESCRIPTION + BUCKET + TEXT_AT;
      if (groups.getInt(at + 4) == GROUP
          && length == DESCRIPTION + BUCKET + ACTION
          && groups.getInt(text) == NOTE) {
        return OptionalLong.of(groups.getLong(at + length - Long.BYTES));
      }
      groups.position(at + length);
    }
    return OptionalLong.empty();
  }
}
