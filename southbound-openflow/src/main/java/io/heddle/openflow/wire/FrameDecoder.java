package io.heddle.openflow.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Divides the stream into messages. Unlike the library's decoder, it copes with a fault of Open
 * vSwitch: if the kernel has reassembled a datagram of nearly 64 KiB, its packet-in is too long for
 * the 16 bits of the header's length, which then wrap around.
 */
final class FrameDecoder extends ByteToMessageDecoder {
  private static final int EXPERIMENTER = 4;

  /** The experimenter ID and type of NXT_PACKET_IN2. */
  private static final long PACKET_IN = 0x0000_2320_0000_001eL;

  /** Offset of its first property, which has the frame. */
  private static final int FRAME_AT = 16;

  private static final int WRAP = 1 << 16;

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> messages) {
    int at = in.readerIndex();
    if (in.readableBytes() < OpenflowMessage.HEADER) {
      return;
    }
    int length = in.getUnsignedShort(at + 2);
    if (in.getByte(at + 1) == EXPERIMENTER && length % Long.BYTES == 0) {
      // A packet-in is padded to 8 bytes. No extension has a message that ends before this place.
      if (in.readableBytes() < FRAME_AT + Integer.BYTES) {
        return;
      }
      length += hasWrapped(in, at, length) ? WRAP : 0;
    }
    if (in.readableBytes() >= length) {
      // The next handler refuses a message without a whole header.
      messages.add(in.readRetainedSlice(Math.max(1, length)));
    }
  }

  private static boolean hasWrapped(ByteBuf in, int at, int length) {
    int frame = in.getUnsignedShort(at + FRAME_AT + 2);
    return in.getLong(at + OpenflowMessage.HEADER) == PACKET_IN
        && in.getShort(at + FRAME_AT) == 0
        && frame > WRAP / 2
        && FRAME_AT + frame > length;
  }
}
