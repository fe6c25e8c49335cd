package io.heddle.ovsdb.wire;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.runtime.Timings;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsPeer;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.string.StringEncoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Opens sockets: listens for hosts and connects to hosts. */
public final class OvsdbTransport implements HostSockets {

  /** Threads that read and write; messages are handled on other threads. */
  private static final int THREADS = 2;

  private final int maxMessageBytes;
  private final Supplier<Executor> executors;
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          THREADS, new DefaultThreadFactory("heddle-ovsdb-io", true), NioIoHandler.newFactory());
  private final Multiset<InetAddress> handshakes = ConcurrentHashMultiset.create();

  /** The size of {@link #handshakes}, which would add up all addresses. */
  private final AtomicInteger allHandshakes = new AtomicInteger();

  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  /**
   * @param executors creates one sequential executor per connection
   */
  public OvsdbTransport(int maxMessageBytes, Supplier<Executor> executors) {
    this.maxMessageBytes = maxMessageBytes;
    this.executors = executors;
  }

  @Override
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

  @Override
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
                    call(channel, tls.get(), host, connection);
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
      CompletableFuture<OvsdbConnection> connection) {
    channels.add(channel);
    TlsHandshake.begin(
        channel,
        tls,
        tls.calling(SocketAddresses.address(host), host.getPort()),
        peer -> connection.complete(open(channel, Optional.of(peer))),
        failure -> connection.completeExceptionally(new IOException(failure.why())));
  }

  private void receive(Channel channel, Tls tls, ConnectionListener listener) {
    var remote = remote(channel);
    channels.add(channel);
    handshakes.add(remote.getAddress());
    allHandshakes.incrementAndGet();
    Runnable ended =
        () -> {
          if (handshakes.remove(remote.getAddress())) {
            allHandshakes.decrementAndGet();
          }
        };
    TlsHandshake.begin(
        channel,
        tls,
        tls.accepting(),
        peer -> {
          ended.run();
          listener.accepted(open(channel, Optional.of(peer)));
        },
        failure -> {
          ended.run();
          listener.failed(remote, failure.why(), failure.refusal());
        });
  }

  @Override
  public int handshakes() {
    return allHandshakes.get();
  }

  @Override
  public int handshakes(InetAddress peer) {
    return handshakes.count(peer);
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
    return new NettyConnection(channel, peer, executors.get());
  }

  /** Closes all sockets and ends the threads. */
  @Override
  public void close() {
    channels.close().awaitUninterruptibly(Timings.CLOSING.toMillis());
    loops
        .shutdownGracefully(0, Timings.CLOSING.toMillis(), TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(Timings.CLOSING.toMillis());
  }
}
