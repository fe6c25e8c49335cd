package io.heddle.northbound.ovsdb;

import io.heddle.tls.Tls;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the code of a TLS connection before the first client needs it. The first connection of a
 * process loads classes and starts threads, but ovn-nbctl gives up after one second.
 */
final class TlsWarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(TlsWarmUp.class);

  private TlsWarmUp() {}

  /**
   * Sends a ClientHello to a listener and waits for the answer, as a client of TLS 1.3 does. It
   * ends the connection then, so the listener has no certificate to refuse.
   *
   * @return whether the listener answered
   */
  static boolean overSocket(Tls tls, SocketAddress listener) {
    int limit = Math.toIntExact(Tls.HANDSHAKE.toMillis());
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      var engine = tls.calling("localhost", -1);
      var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), hello);
      socket.connect(listener, limit);
      socket.setSoTimeout(limit);
      socket.getOutputStream().write(hello.array(), 0, hello.position());
      boolean answered = socket.getInputStream().read() >= 0;
      // Unread bytes would cause a reset, which the listener logs.
      socket.shutdownOutput();
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      return answered;
    } catch (IOException e) {
      LOG.debug("The TLS warm-up ended early", e);
      return false;
    }
  }

  /**
   * Runs a handshake with this member in memory.
   *
   * @return whether it succeeded; otherwise it has still run all steps that a client waits for
   */
  static boolean inMemory(Tls tls) {
    var accepting = new SslHandler(tls.accepting());
    var server = new EmbeddedChannel(accepting);
    var client = new EmbeddedChannel();
    try {
      client.pipeline().addLast(new SslHandler(tls.calling("localhost", -1)));
      while (!client.outboundMessages().isEmpty()) {
        pass(client, server);
        pass(server, client);
      }
    } catch (Exception refused) {
      // A member need not trust its own certificate. Netty also throws checked exceptions here.
      LOG.debug("The TLS warm-up ended early", refused);
    } finally {
      for (var end : List.of(server, client)) {
        var unused = end.pipeline().close();
        end.releaseOutbound();
      }
    }
    return accepting.handshakeFuture().isSuccess();
  }

  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    while (!from.outboundMessages().isEmpty()) {
      to.writeInbound(from.outboundMessages().remove());
    }
  }
}
