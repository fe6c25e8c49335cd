package io.heddle.framework.packet;

import java.nio.ByteBuffer;
import java.util.Optional;

/** SCTP ABORT from a host that does not know the association (RFC 9260 section 8.4). */
final class SctpAbort {
  private static final int INIT = 1;
  private static final int ABORT = 6;

  /** Size of a chunk's type, flags and length. */
  private static final int CHUNK = 4;

  /** Flag T: the verification tag is that of the received packet. */
  private static final int REFLECTED = 1;

  private SctpAbort() {}

  /**
   * Creates the reply; empty if none may be sent: in reply to an ABORT, a fragment, a packet to
   * several hosts, or one without a complete chunk.
   */
  static Optional<Packet> of(Packet packet) {
    var original = new ReceivedPacket(packet);
    var message = original.transport();
    return TcpReset.answerable(original, HeaderOffsets.SCTP)
            && message.remaining() >= HeaderOffsets.SCTP_HEADER + CHUNK
            && !aborts(message)
        ? abort(message).map(abort -> original.answer(HeaderOffsets.SCTP, abort))
        : Optional.empty();
  }

  /** Whether any of the chunks is an ABORT. */
  private static boolean aborts(ByteBuffer message) {
    int at = HeaderOffsets.SCTP_HEADER;
    while (at + CHUNK <= message.remaining()) {
      if (message.get(at) == ABORT) {
        return true;
      }
      int length = message.getShort(at + 2) & 0xffff;
      at += Math.max(CHUNK, (length + 3) / 4 * 4);
    }
    return false;
  }

  private static Optional<ByteBuffer> abort(ByteBuffer message) {
    int tag = message.getInt(4);
    boolean begins = message.get(HeaderOffsets.SCTP_HEADER) == INIT && tag == 0;
    int initiated = HeaderOffsets.SCTP_HEADER + CHUNK;
    if (begins && message.remaining() < initiated + 4) {
      return Optional.empty();
    }
    var abort = ByteBuffer.allocate(HeaderOffsets.SCTP_HEADER + CHUNK);
    abort.putShort(message.getShort(2)).putShort(message.getShort(0));
    abort.putInt(begins ? message.getInt(initiated) : tag).putInt(0);
    abort.put((byte) ABORT).put((byte) (begins ? 0 : REFLECTED)).putShort((short) CHUNK);
    return Optional.of(abort.rewind());
  }
}
