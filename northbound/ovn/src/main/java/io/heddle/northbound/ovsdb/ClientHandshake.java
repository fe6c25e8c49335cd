package io.heddle.northbound.ovsdb;

import io.heddle.tls.Handshakes;
import io.heddle.tls.Tls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS handshake of one client. It waits in the queue of {@link Handshakes}, so clients that all
 * connect at once do not stall those that are connected.
 */
final class ClientHandshake extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ClientHandshake.class);

  private final Handshakes.Handshake handshake;

  private ClientHandshake(Handshakes.Handshake handshake) {
    this.handshake = handshake;
  }

  /** Adds TLS to a new connection. */
  static void begin(Channel channel, Tls tls) {
    var handshake = tls.handshakes().begin(why -> abort(channel, why));
    var handler = new SslHandler(tls.accepting(), handshake);
    // Netty's own limit would count the time in the queue.
    handler.setHandshakeTimeoutMillis(0);
    var unused = channel.closeFuture().addListener(closed -> handshake.closed());
    var unusedToo = handler.handshakeFuture().addListener(done -> handshake.completed());
    channel.pipeline().addLast(new ClientHandshake(handshake), handler);
  }

  private static void abort(Channel channel, String why) {
    LOG.debug("Closed the OVSDB connection from {}: {}", channel.remoteAddress(), why);
    var unused = channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    handshake.received(((ByteBuf) bytes).readableBytes());
    context.fireChannelRead(bytes);
  }
}
