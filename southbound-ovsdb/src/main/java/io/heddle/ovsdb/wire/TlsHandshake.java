package io.heddle.ovsdb.wire;

import io.heddle.tls.Handshakes;
import io.heddle.tls.PeerAdmission;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFailure;
import io.heddle.tls.TlsPeer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;

/** The TLS handshake of one connection, with the cryptography in {@link Handshakes}. */
final class TlsHandshake extends ChannelInboundHandlerAdapter {
  /**
   * @param refusal see {@link TlsFailure#isRefusal}
   */
  record Failure(String why, boolean refusal) {}

  private final Channel channel;
  private final PeerAdmission hosts;
  private final Handshakes.Handshake handshake;
  private volatile Optional<Failure> aborted = Optional.empty();

  private TlsHandshake(Channel channel, Tls tls) {
    this.channel = channel;
    this.hosts = tls.hosts();
    this.handshake = tls.handshakes().begin(this::abort);
  }

  /**
   * Begins a handshake, which ends with exactly one call of {@code proved} or {@code failed}.
   *
   * @param proved receives the identity in the peer's certificate
   */
  static void begin(
      Channel channel,
      Tls tls,
      SSLEngine engine,
      Consumer<TlsPeer> proved,
      Consumer<Failure> failed) {
    new TlsHandshake(channel, tls).begin(engine, proved, failed);
  }

  private void begin(SSLEngine engine, Consumer<TlsPeer> proved, Consumer<Failure> failed) {
    var handler = new SslHandler(engine, handshake);
    var silence = new Silence();
    handler.setHandshakeTimeoutMillis(0);
    channel.closeFuture().addListener(closed -> handshake.closed());
    handler
        .handshakeFuture()
        .addListener(
            done -> {
              if (done.isSuccess()) {
                handshake.completed();
                var peer = TlsPeer.of(engine.getSession()).orElse(TlsPeer.ANONYMOUS);
                var refusal = hosts.refusal(channel, peer, this::abort);
                channel.closeFuture().addListener(closed -> hosts.closed(channel));
                if (refusal.isPresent()) {
                  failed.accept(new Failure(refusal.get(), true));
                  abort(refusal.get());
                } else {
                  channel.pipeline().remove(this).remove(silence);
                  proved.accept(peer);
                }
              } else {
                failed.accept(aborted.orElseGet(() -> failure(done.cause())));
                var unused = channel.close();
              }
            });
    channel.pipeline().addLast(this, handler, silence);
  }

  private static Failure failure(Throwable cause) {
    return new Failure(TlsFailure.words(cause), TlsFailure.isRefusal(cause));
  }

  private void abort(String why) {
    aborted = Optional.of(new Failure(why, false));
    var unused = channel.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    handshake.received(((ByteBuf) bytes).readableBytes());
    context.fireChannelRead(bytes);
  }

  /** Ignores exceptions of a failed handshake, which was reported already. */
  private static final class Silence extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var unused = context.close();
    }
  }
}
