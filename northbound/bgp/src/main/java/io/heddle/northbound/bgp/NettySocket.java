package io.heddle.northbound.bgp;

import io.heddle.model.bgp.BgpLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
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

  /** Words a fault alike for both transports. The native one leaves some without a message. */
  static String reason(Throwable fault) {
    var text = Objects.toString(fault.getMessage(), fault.toString());
    if (fault instanceof ConnectTimeoutException) {
      return SessionFault.UNANSWERED;
    } else if (fault instanceof NoRouteToHostException || text.contains("is unreachable")) {
      return SessionFault.UNREACHABLE;
    } else if (text.contains("Connection refused")) {
      return SessionFault.REFUSED;
    } else if (text.contains("Connection reset") || text.contains("Broken pipe")) {
      return SessionFault.CLOSED;
    }
    return text.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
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
    // After a failure, reading goes on to the end: the peer may have sent its reason before it
    // closed.
    var unused = channel.orElseThrow().writeAndFlush(all);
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
    receiver.close(SessionFault.CLOSED);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
    if (!(fault instanceof IOException)) {
      LOG.error("the BGP session with {} failed", context.channel().remoteAddress(), fault);
    }
    receiver.close(reason(fault));
  }
}
