package io.heddle.northbound.bgp;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.heddle.model.bgp.BgpLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP connection with a peer. */
final class NettySocket extends ByteToMessageDecoder implements PeerSockets.Socket {
  private static final Logger LOG = LoggerFactory.getLogger(NettySocket.class);

  private final PeerSockets.Receiver receiver;
  private Optional<Channel> channel = Optional.empty();

  NettySocket(PeerSockets.Receiver receiver) {
    this.receiver = receiver;
  }

  /** The message of a fault, without the system call that the native transport puts first. */
  static String reason(Throwable fault) {
    return Objects.toString(fault.getMessage(), fault.toString())
        .replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
  }

  @Override
  public boolean isWritable() {
    return channel.orElseThrow().isWritable();
  }

  /**
   * TCP probes the peer, because BGP's own keepalives are too rare to show this. Always false
   * without the native transport.
   */
  @Override
  public boolean isSilent() {
    if (channel.orElseThrow() instanceof EpollSocketChannel socket && socket.isActive()) {
      var tcp = socket.tcpInfo();
      return Math.min(tcp.lastAckRecv(), tcp.lastDataRecv()) > BgpLimits.SILENCE.toMillis();
    }
    return false;
  }

  @Override
  public void send(List<byte[]> messages) {
    var all = Unpooled.wrappedBuffer(messages.toArray(byte[][]::new));
    var open = channel.orElseThrow();
    // Failures reach exceptionCaught.
    var unused = open.writeAndFlush(all, open.voidPromise());
  }

  @Override
  public void close() {
    var unused = channel.map(Channel::close);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = Optional.of(context.channel());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    receiver.connected(((InetSocketAddress) context.channel().localAddress()).getAddress());
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    var bytes = in.nioBuffer();
    receiver.read(bytes);
    in.skipBytes(in.readableBytes() - bytes.remaining());
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    super.channelReadComplete(context);
    receiver.paused();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    receiver.writabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    receiver.close("the peer closed the connection");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
    if (!(fault instanceof IOException)) {
      LOG.error("the BGP session with {} failed", context.channel().remoteAddress(), fault);
    }
    receiver.close(reason(fault));
  }
}
