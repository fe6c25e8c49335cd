package io.heddle.openflow.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;

/**
 * Ends the line on frames that are not OpenFlow 1.3. The library's decoders would silently drop
 * them.
 */
final class ProtocolGuard extends ChannelInboundHandlerAdapter {
  private static final int HELLO = 0;
  private static final int OPENFLOW_13 = 4;

  private final OpenflowChannel line;

  ProtocolGuard(OpenflowChannel line) {
    this.line = line;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    var buffer = (ByteBuf) frame;
    if (isValid(buffer)) {
      context.fireChannelRead(frame);
    } else {
      ReferenceCountUtil.release(frame);
      line.fail("it sent bytes that are not OpenFlow 1.3");
    }
  }

  /** A hello may have any version: it announces the newest one that its sender supports. */
  private static boolean isValid(ByteBuf frame) {
    if (frame.readableBytes() < OpenflowMessage.HEADER) {
      return false;
    }
    int version = frame.getUnsignedByte(frame.readerIndex());
    int type = frame.getUnsignedByte(frame.readerIndex() + 1);
    return version == OPENFLOW_13 || (type == HELLO && version > 0);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    line.close(NettyChannel.words(cause));
  }
}
