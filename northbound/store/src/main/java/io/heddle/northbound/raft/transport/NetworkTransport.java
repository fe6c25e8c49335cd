package io.heddle.northbound.raft.transport;

import io.atomix.cluster.messaging.MessagingService;
import io.atomix.utils.net.Address;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.tls.Enrolled;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFailure;
import io.heddle.tls.TlsPeer;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport between members, with TLS if the members have certificates. The library's own
 * transport accepts every certificate of a trusted authority, which other hosts have too, and reads
 * its own certificates only once. Here the certificates of both ends must have a member's name, and
 * new connections use renewed certificates. One thread serves all connections: it only moves bytes,
 * and each further thread would be woken for each commit.
 */
final class NetworkTransport extends MemberTransport {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkTransport.class);
  private static final int THREADS = 1;
  private static final int CONNECT_MILLIS = 1_000;
  private static final int CLOSING_SECONDS = 3;

  /**
   * A program that this process started just before it closed a socket has that socket, too, until
   * it has closed what it inherited. The address stays in use so long.
   */
  static final Duration LEFT_SOCKETS = Duration.ofSeconds(3);

  static final Duration RETRY = Duration.ofMillis(50);

  /**
   * Members send requests with each heartbeat. An incoming connection without any for this many
   * times the {@code silence} is closed.
   */
  private static final int IDLE = 10;

  private final InetSocketAddress listen;
  private final Optional<Tls> tls;
  private final Set<String> members;
  private final Duration silence;
  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(
          THREADS, new DefaultThreadFactory("heddle-members-io", true), NioIoHandler.newFactory());
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final Map<Address, CompletableFuture<MemberConnection>> connections =
      new ConcurrentHashMap<>();

  /** Incoming connections that are not authenticated. Used only by the I/O thread. */
  private final Queue<Channel> unauthenticated = new ArrayDeque<>();

  /**
   * TLS handshakes have a thread of their own, so that unknown hosts cannot delay messages of
   * members.
   */
  private final ExecutorService handshakes =
      Executors.newSingleThreadExecutor(
          new DefaultThreadFactory("heddle-members-handshakes", true));

  private volatile boolean running;

  /**
   * @param address the address at which the others reach this member
   * @param tls empty to accept every connection without authentication
   * @param members the names of all members
   * @param silence time without any reply after which a connection is closed
   */
  NetworkTransport(
      Address address,
      InetSocketAddress listen,
      Optional<Tls> tls,
      Set<String> members,
      Duration silence) {
    super(address);
    this.listen = listen;
    this.tls = tls;
    this.members = Set.copyOf(members);
    this.silence = silence;
  }

  @Override
  public CompletableFuture<MessagingService> start() {
    var started = new CompletableFuture<MessagingService>();
    listen(server(), System.nanoTime() + LEFT_SOCKETS.toNanos(), started);
    return started;
  }

  private void listen(
      ServerBootstrap server, long end, CompletableFuture<MessagingService> started) {
    server
        .bind(listen)
        .addListener(
            bound -> {
              if (bound.isSuccess()) {
                channels.add(((ChannelFuture) bound).channel());
                running = true;
                started.complete(this);
              } else if (System.nanoTime() < end) {
                BackgroundTasks.schedule(
                    threads,
                    () -> listen(server, end, started),
                    RETRY.toMillis(),
                    TimeUnit.MILLISECONDS);
              } else {
                started.completeExceptionally(bound.cause());
              }
            });
  }

  private ServerBootstrap server() {
    return new ServerBootstrap()
        .group(threads)
        .channel(NioServerSocketChannel.class)
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.SO_KEEPALIVE, true)
        .childHandler(
            initializer(
                channel -> {
                  if (!acceptsAnother(channel)) {
                    var unused = channel.close();
                    return;
                  }
                  long idle = silence.multipliedBy(IDLE).toMillis();
                  channel.pipeline().addLast(new ReadTimeoutHandler(idle, TimeUnit.MILLISECONDS));
                  open(channel, tls.map(Tls::accepting), new CompletableFuture<>());
                }));
  }

  /**
   * Limits the unauthenticated connections. With TLS the oldest is closed, so a flood of
   * connections keeps no member out for longer than a handshake takes.
   */
  private boolean acceptsAnother(Channel channel) {
    unauthenticated.add(channel);
    channel.closeFuture().addListener(closed -> unauthenticated.remove(channel));
    if (unauthenticated.size() <= RaftLimits.MEMBER_CONNECTIONS) {
      return true;
    }
    LOG.warn(
        "{} peers have connected to this member without authenticating themselves",
        RaftLimits.MEMBER_CONNECTIONS);
    if (tls.isPresent()) {
      var unused = unauthenticated.remove().close();
    }
    return tls.isPresent();
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  private ChannelInitializer<Channel> initializer(Consumer<Channel> made) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        channels.add(channel);
        made.accept(channel);
      }
    };
  }

  /**
   * @param engine for TLS
   * @param opened completes when the other end is authenticated
   */
  private void open(
      Channel channel, Optional<SSLEngine> engine, CompletableFuture<MemberConnection> opened) {
    var connection = new MemberConnection(this, silence);
    var handler = engine.map(e -> new SslHandler(e, task -> unlessClosed(channel, task)));
    handler.ifPresent(channel.pipeline()::addLast);
    connection.addTo(channel.pipeline());
    if (handler.isPresent()) {
      shakeHands(channel, handler.get(), connection, opened);
    } else {
      connection.admit();
    }
  }

  /** A member that was paused finds many connections that the others have given up. */
  private void unlessClosed(Channel channel, Runnable task) {
    handshakes.execute(
        () -> {
          if (channel.isOpen()) {
            task.run();
          }
        });
  }

  private void shakeHands(
      Channel channel,
      SslHandler handler,
      MemberConnection connection,
      CompletableFuture<MemberConnection> opened) {
    handler.setHandshakeTimeoutMillis(Tls.HANDSHAKE.toMillis());
    handler
        .handshakeFuture()
        .addListener(
            done -> {
              var peer = TlsPeer.of(handler.engine().getSession()).orElse(TlsPeer.ANONYMOUS);
              var refusal =
                  done.isSuccess()
                      ? refusal(channel, peer)
                      : Optional.of(TlsFailure.words(done.cause()));
              if (refusal.isEmpty()) {
                unauthenticated.remove(channel);
                connection.admit();
                opened.complete(connection);
                return;
              }
              var why = refusal.get();
              if (done.isSuccess()) {
                LOG.warn("Refused the connection with {}: {}", channel.remoteAddress(), why);
              }
              boolean refused = done.isSuccess() || TlsFailure.isRefusal(done.cause());
              opened.completeExceptionally(
                  refused ? new RefusedHandshakeException(why) : new ConnectException(why));
              var unused = channel.close();
            });
  }

  private Optional<String> refusal(Channel channel, TlsPeer peer) {
    if (!isMember(peer)) {
      return Optional.of("its certificate is that of " + peer + ", which is not one of " + members);
    }
    var admission = tls.orElseThrow().members();
    var refusal =
        admission.refusal(
            channel,
            peer,
            why -> {
              var unused = channel.close();
            });
    channel.closeFuture().addListener(closed -> admission.closed(channel));
    return refusal;
  }

  /** The cluster's own authority marks its members, so a new one needs no restart of the others. */
  private boolean isMember(TlsPeer peer) {
    var own = tls.orElseThrow().own().enrolled();
    return peer.enrolled()
        .map(
            other ->
                own.map(other::isMemberWith)
                    .orElseGet(() -> other.type() == Enrolled.Type.MEMBER && isListed(peer)))
        .orElseGet(() -> isListed(peer));
  }

  private boolean isListed(TlsPeer peer) {
    return members.stream().anyMatch(peer::is);
  }

  @Override
  CompletableFuture<byte[]> call(Address to, String type, byte[] payload, Duration patience) {
    if (!running) {
      return CompletableFuture.failedFuture(new ConnectException("the transport is closed"));
    }
    if (to.equals(address())) {
      return answer(to, type, payload)
          .orElseGet(
              () -> CompletableFuture.failedFuture(new ConnectException("no handler for " + type)));
    }
    var connection = connection(to);
    if (connection.isDone()) {
      return connection.thenCompose(l -> l.call(address(), type, payload, patience));
    }
    return connection
        .thenCompose(l -> l.call(address(), type, payload, patience))
        .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<MemberConnection> connection(Address to) {
    var made = new CompletableFuture<MemberConnection>();
    var existing = connections.putIfAbsent(to, made);
    if (existing != null) {
      return existing;
    }
    BackgroundTasks.whenComplete(
        made,
        (connection, failure) -> {
          if (failure != null) {
            connections.remove(to, made);
          }
        });
    connect(to, made);
    return made;
  }

  private Bootstrap client() {
    return new Bootstrap()
        .group(threads)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS);
  }

  @Override
  public CompletableFuture<Boolean> probe(Address to) {
    var accepted = new CompletableFuture<Boolean>();
    var attempt = client().handler(initializer(channel -> {})).connect(to.host(), to.port());
    attempt.addListener(done -> accepted.complete(done.isSuccess()));
    attempt.addListener(ChannelFutureListener.CLOSE);
    return accepted;
  }

  private void connect(Address to, CompletableFuture<MemberConnection> connected) {
    client()
        .handler(
            initializer(
                channel -> {
                  channel
                      .closeFuture()
                      .addListener(
                          ended -> {
                            connections.remove(to, connected);
                            closed(to);
                          });
                  open(channel, tls.map(t -> t.calling(to.host(), to.port())), connected);
                }))
        .connect(to.host(), to.port())
        .addListener(
            done -> {
              if (!done.isSuccess()) {
                connected.completeExceptionally(unconnected(done.cause()));
              } else if (tls.isEmpty()) {
                var channel = ((ChannelFuture) done).channel();
                connected.complete(channel.pipeline().get(MemberConnection.class));
              }
            });
  }

  /**
   * A timeout or a missing route may be due to the network. After any other error the member counts
   * as not running.
   */
  private static Exception unconnected(Throwable cause) {
    return cause instanceof ConnectTimeoutException || cause instanceof NoRouteToHostException
        ? new TimeoutException(cause.getMessage())
        : new ConnectException(cause.getMessage());
  }

  @Override
  public CompletableFuture<Void> stop() {
    running = false;
    var unused = channels.close();
    var stopped = new CompletableFuture<Void>();
    threads
        .shutdownGracefully(0, CLOSING_SECONDS, TimeUnit.SECONDS)
        .addListener(
            done -> {
              handshakes.shutdown();
              stopped.complete(null);
            });
    return stopped;
  }
}
