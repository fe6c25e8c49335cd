package io.heddle.northbound.http;

import io.heddle.northbound.unix.UserServerChannel;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.tls.Tls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Serves HTTP/1.1. One thread does all reading and writing without blocking, so slow clients hold
 * no thread. The JDK's server would give each of them one, and with TLS it waits for the reverse
 * DNS name of each client.
 */
public final class HttpListener implements AutoCloseable {
  private static final long CLOSE_SECONDS = 3;

  private final Optional<Tls> tls;
  private final boolean anonymous;
  private final HttpService handler;
  private final Duration requestTime;
  private final OpenConnections connections = new OpenConnections();
  private final ThreadPoolExecutor workers;
  private final EventLoopGroup io;
  private final Channel listener;

  /**
   * @param name of its threads
   * @param tls empty for plain HTTP
   * @param requests simultaneous calls of the handler, which may block
   * @throws IOException if the address is not available
   */
  public HttpListener(
      String name,
      InetSocketAddress listen,
      Optional<Tls> tls,
      int requests,
      Function<HttpCall, HttpReply> handler)
      throws IOException {
    this(name, listen, tls, false, requests, replying(handler));
  }

  /** A listener for plain HTTP that does not look up the Unix users of its clients. */
  public HttpListener(
      String name, InetSocketAddress listen, int requests, Function<HttpCall, HttpReply> handler)
      throws IOException {
    this(
        name,
        listen,
        Optional.empty(),
        false,
        requests,
        HttpLimits.REQUEST_TIME,
        replying(handler),
        NioServerSocketChannel.class);
  }

  /**
   * @param anonymous whether clients without a certificate may complete a TLS handshake
   */
  public HttpListener(
      String name,
      InetSocketAddress listen,
      Optional<Tls> tls,
      boolean anonymous,
      int requests,
      HttpService handler)
      throws IOException {
    this(name, listen, tls, anonymous, requests, HttpLimits.REQUEST_TIME, handler);
  }

  HttpListener(
      String name,
      InetSocketAddress listen,
      Optional<Tls> tls,
      boolean anonymous,
      int requests,
      Duration requestTime,
      HttpService handler)
      throws IOException {
    this(name, listen, tls, anonymous, requests, requestTime, handler, UserServerChannel.class);
  }

  private HttpListener(
      String name,
      InetSocketAddress listen,
      Optional<Tls> tls,
      boolean anonymous,
      int requests,
      Duration requestTime,
      HttpService handler,
      Class<? extends NioServerSocketChannel> channelType)
      throws IOException {
    if (listen.isUnresolved()) {
      throw new IOException("the address is unknown");
    }
    this.tls = tls;
    this.anonymous = anonymous;
    this.handler = handler;
    this.requestTime = requestTime;
    // Each connection has at most one request in the queue.
    this.workers =
        new ThreadPoolExecutor(
            requests,
            requests,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            BackgroundTasks.daemon(name));
    this.io =
        new MultiThreadIoEventLoopGroup(
            1, BackgroundTasks.daemon(name + "-io"), NioIoHandler.newFactory());
    var bound =
        new ServerBootstrap()
            .group(io)
            .channel(channelType)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel);
                  }
                })
            .bind(listen)
            .awaitUninterruptibly();
    this.listener = bound.channel();
    if (!bound.isSuccess()) {
      close();
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
  }

  private static HttpService replying(Function<HttpCall, HttpReply> handler) {
    return (call, body, exchange) -> exchange.reply(handler.apply(call));
  }

  private void accept(SocketChannel channel) {
    if (tls.isPresent()) {
      var engine = tls.get().accepting();
      if (anonymous) {
        engine.setWantClientAuth(true);
      }
      var ssl = new SslHandler(engine);
      ssl.setHandshakeTimeoutMillis(requestTime.toMillis());
      channel.pipeline().addLast(ssl);
    }
    var sizes =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(HttpLimits.HEAD_BYTES)
            .setMaxHeaderSize(HttpLimits.HEAD_BYTES);
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(sizes),
            new HttpConnection(channel, connections, workers, handler, requestTime));
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  @Override
  public void close() {
    workers.shutdownNow();
    var unused = io.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
