package io.heddle.ovsdb.wire;

import io.heddle.tls.Tls;
import io.heddle.tls.TlsFailure;
import io.heddle.tls.TlsPeer;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.string.StringEncoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/** Opens sockets: listens for hosts and connects to hosts. */
public final class OvsdbTransport implements AutoCloseable {
  /** Decides about incoming connections and receives them. Methods must not block. */
  public interface ConnectionListener {
    /** Whether the peer may connect; called before memory is allocated for it. */
    boolean admits(InetSocketAddress peer);

    void accepted(OvsdbConnection connection);

    /** Called when a TLS handshake failed. */
    void failed(InetSocketAddress peer, String why);
  }

  /** Threads that read and write; messages are handled on other threads. */
  private static final int THREADS = 2;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final int maxMessageBytes;
  private final Supplier<Executor> executors;
  private final NioEventLoopGroup loops =
      new NioEventLoopGroup(THREADS, new DefaultThreadFactory("heddle-ovsdb-io", true));
  private final Set<InetSocketAddress> handshakes = ConcurrentHashMap.newKeySet();
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  /**
   * @param executors creates one sequential executor per connection
   */
  public OvsdbTransport(int maxMessageBytes, Supplier<Executor> executors) {
    this.maxMessageBytes = maxMessageBytes;
    this.executors = executors;
  }

  /**
   * Starts to accept connections.
   *
   * @param tls empty for plain TCP
   * @param listener decides about connections and receives them
   * @return the address that is listened on, with the actual port if port 0 was requested
   * @throws IOException if the address cannot be listened on
   */
  public InetSocketAddress listen(
      InetSocketAddress address, Optional<Tls> tls, ConnectionListener listener)
      throws IOException {
    var bound =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childHandler(
                initializer(
                    channel -> {
                      if (!listener.admits(remote(channel))) {
                        var unused = channel.close();
                      } else if (tls.isPresent()) {
                        receive(channel, tls.get(), listener);
                      } else {
                        listener.accepted(open(channel, Optional.empty()));
                      }
                    }))
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    channels.add(bound.channel());
    return (InetSocketAddress) bound.channel().localAddress();
  }

  /**
   * Connects to a host. Fails with an {@link IOException} if the host does not answer in time or
   * its certificate is not accepted.
   *
   * @param tls empty for plain TCP
   */
  public CompletableFuture<OvsdbConnection> connect(
      InetSocketAddress host, Optional<Tls> tls, Duration timeout) {
    var connection = new CompletableFuture<OvsdbConnection>();
    new Bootstrap()
        .group(loops)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
        .handler(
            initializer(
                channel -> {
                  if (tls.isPresent()) {
                    call(channel, tls.get(), host, timeout, connection);
                  } else {
                    connection.complete(open(channel, Optional.empty()));
                  }
                }))
        .connect(host)
        .addListener(
            done -> {
              if (!done.isSuccess()) {
                connection.completeExceptionally(done.cause());
              }
            });
    return connection;
  }

  /**
   * The connection is created when the channel becomes active, because its addresses are known only
   * then.
   */
  private ChannelHandler initializer(Consumer<Channel> active) {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel channel) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.pipeline().addLast(new OnActive(active));
      }
    };
  }

  private void call(
      Channel channel,
      Tls tls,
      InetSocketAddress host,
      Duration timeout,
      CompletableFuture<OvsdbConnection> connection) {
    handshake(
        channel,
        tls.calling(SocketAddresses.address(host), host.getPort()),
        timeout,
        peer -> connection.complete(open(channel, Optional.of(peer))),
        why -> connection.completeExceptionally(new IOException(why)));
  }

  private void receive(Channel channel, Tls tls, ConnectionListener listener) {
    var remote = remote(channel);
    handshakes.add(remote);
    channel.closeFuture().addListener(closed -> handshakes.remove(remote));
    handshake(
        channel,
        tls.accepting(),
        Tls.HANDSHAKE,
        peer -> {
          handshakes.remove(remote);
          listener.accepted(open(channel, Optional.of(peer)));
        },
        why -> listener.failed(remote, why));
  }

  /**
   * Does a TLS handshake.
   *
   * @param proved receives the identity in the peer's certificate
   * @param failed receives the reason if there is no connection
   */
  private void handshake(
      Channel channel,
      SSLEngine engine,
      Duration timeout,
      Consumer<TlsPeer> proved,
      Consumer<String> failed) {
    channels.add(channel);
    var handler = new SslHandler(engine);
    var silence = new Silence();
    handler.setHandshakeTimeoutMillis(timeout.toMillis());
    handler
        .handshakeFuture()
        .addListener(
            done -> {
              if (done.isSuccess()) {
                channel.pipeline().remove(silence);
                proved.accept(TlsPeer.of(handler.engine().getSession()).orElse(TlsPeer.ANONYMOUS));
              } else {
                failed.accept(TlsFailure.words(done.cause()));
                var unused = channel.close();
              }
            });
    channel.pipeline().addLast(handler, silence);
  }

  /** Ignores exceptions of a failed handshake, which was reported already. */
  private static final class Silence extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var unused = context.close();
    }
  }

  /** Addresses of peers whose TLS handshake is not complete. */
  public Set<InetSocketAddress> handshakes() {
    return Set.copyOf(handshakes);
  }

  private static InetSocketAddress remote(Channel channel) {
    return (InetSocketAddress) channel.remoteAddress();
  }

  private OvsdbConnection open(Channel channel, Optional<TlsPeer> peer) {
    channels.add(channel);
    channel
        .pipeline()
        .addLast(
            new JsonMessageDecoder(maxMessageBytes), new StringEncoder(StandardCharsets.UTF_8));
    return new OvsdbConnection(channel, peer, executors.get());
  }

  /** Closes all sockets and ends the threads. */
  @Override
  public void close() {
    channels.close().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
    loops
        .shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
  }
}
