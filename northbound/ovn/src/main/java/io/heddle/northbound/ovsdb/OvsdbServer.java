package io.heddle.northbound.ovsdb;

import io.heddle.model.cluster.Membership;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.Databases;
import io.heddle.northbound.ovsdb.database.ServerDatabase;
import io.heddle.northbound.ovsdb.database.StoreDatabase;
import io.heddle.northbound.ovsdb.monitor.SharedContents;
import io.heddle.northbound.ovsdb.monitor.SharedUpdates;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.unix.UserServerChannel;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.tls.Tls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves databases with the protocol of RFC 7047 and the extensions of ovsdb-server. */
public final class OvsdbServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OvsdbServer.class);
  private static final int THREADS = 2;
  private static final long CLOSE_SECONDS = 3;

  /** Answers that are ready at the same time are flushed together, up to this number. */
  private static final int FLUSHES = 256;

  /** Interval at which monitors of {@code _Server} get this member's current index. */
  private static final long INDEX_MILLIS = 500;

  private final OvsdbLimits limits;
  private final Optional<Tls> tls;
  private final Endpoint endpoint;
  private final ClientSession.Server server;
  private final Set<ClientSession> sessions = ConcurrentHashMap.newKeySet();
  private final AtomicInteger connections = new AtomicInteger();
  private final IncomingBytes incomingBytes;
  private final List<Database.Listening> listening = new ArrayList<>();
  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(THREADS, OvsdbServer::thread, NioIoHandler.newFactory());

  /** One thread, so that expensive queries cannot starve writers. */
  private final ExecutorService queryThread =
      Executors.newSingleThreadExecutor(BackgroundTasks.daemon("ovsdb-look"));

  private final Channel listener;

  /**
   * Serves the store as one of OVN's databases.
   *
   * @param membership the store's cluster membership
   * @throws CannotListenException if the address cannot be bound
   */
  public static OvsdbServer of(
      OvnDatabase ovnDatabase, Store store, Membership membership, OvsdbServerSettings settings)
      throws CannotListenException {
    var database = new StoreDatabase(ovnDatabase, store, membership, settings.limits());
    try {
      var server = new OvsdbServer(List.of(database), membership, settings);
      server.listening.add(database::close);
      return server;
    } catch (CannotListenException e) {
      database.close();
      throw e;
    }
  }

  /** Serves the store as OVN's northbound database. */
  public static OvsdbServer of(Store store, Membership membership, OvsdbServerSettings settings)
      throws CannotListenException {
    return of(OvnDatabase.NORTHBOUND, store, membership, settings);
  }

  /**
   * Starts to serve the databases and {@code _Server}.
   *
   * @throws CannotListenException if the address cannot be bound
   */
  OvsdbServer(List<Database> databases, Membership membership, OvsdbServerSettings settings)
      throws CannotListenException {
    this.limits = settings.limits();
    this.incomingBytes = new IncomingBytes(limits);
    var self = new ServerDatabase(databases, membership, limits);
    var all = new ArrayList<>(databases);
    all.add(self);
    this.tls = settings.tls();
    this.endpoint = new Endpoint("ovsdb", membership.view().self(), settings.access());
    this.server =
        new ClientSession.Server(
            new Databases(UUID.randomUUID(), List.copyOf(all)),
            new Locks<>(),
            new SharedUpdates(limits),
            new SharedContents(limits),
            new QueryExecutor(queryThread, limits),
            limits);
    listening.add(self::close);
    tls.ifPresent(this::warmUp);
    try {
      this.listener = listen(settings.address());
    } catch (CannotListenException e) {
      self.close();
      throw e;
    }
    BackgroundTasks.repeat(
        threads, self::update, INDEX_MILLIS, INDEX_MILLIS, TimeUnit.MILLISECONDS);
    BackgroundTasks.repeat(
        threads, () -> sessions.forEach(ClientSession::checkLocks), 1, 1, TimeUnit.SECONDS);
    long unused = SharedContents.UNUSED.toMillis();
    BackgroundTasks.repeat(
        threads, server.contents()::sweep, unused, unused, TimeUnit.MILLISECONDS);
    for (var database : all) {
      listening.add(
          database.listen(commit -> sessions.forEach(session -> session.signal(database, commit))));
    }
  }

  private static Thread thread(Runnable task) {
    return BackgroundTasks.daemon("ovsdb-io").newThread(task);
  }

  /** Uses a listener of its own, so that no client connects to a server that is still cold. */
  private void warmUp(Tls keys) {
    TlsWarmUp.inMemory(keys);
    var bound = bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    if (bound.isSuccess()) {
      TlsWarmUp.overSocket(keys, bound.channel().localAddress());
      var unused = bound.channel().close().awaitUninterruptibly();
    }
  }

  private ChannelFuture bind(InetSocketAddress address) {
    return new ServerBootstrap()
        .group(threads)
        .channel(UserServerChannel.class)
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.SO_KEEPALIVE, true)
        .childOption(
            ChannelOption.WRITE_BUFFER_WATER_MARK,
            new WriteBufferWaterMark(limits.outgoingBytes() / 2, limits.outgoingBytes()))
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                accept(channel);
              }
            })
        .bind(address)
        .awaitUninterruptibly();
  }

  private Channel listen(InetSocketAddress address) throws CannotListenException {
    var bound = bind(address);
    if (!bound.isSuccess()) {
      var unused = threads.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
      queryThread.shutdown();
      throw new CannotListenException("OVSDB", address, bound.cause());
    }
    return bound.channel();
  }

  /** Serves a new connection. */
  void accept(Channel channel) {
    var unusedToo = channel.closeFuture().addListener(closed -> connections.decrementAndGet());
    if (connections.incrementAndGet() > limits.connections()) {
      LOG.warn(
          "Closed an OVSDB connection: the limit connections of {} is reached",
          limits.connections());
      var unused = channel.close();
      return;
    }
    tls.ifPresent(t -> ClientHandshake.begin(channel, t));
    long probe = limits.probe().toMillis();
    channel
        .pipeline()
        .addLast(
            new FlushConsolidationHandler(FLUSHES, true),
            new IdleStateHandler(true, 0, 0, probe, TimeUnit.MILLISECONDS),
            new RequestDecoder(limits, incomingBytes),
            new ClientConnection(channel, endpoint, server, sessions));
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /** The number of open connections. */
  int connections() {
    return sessions.size();
  }

  @Override
  public void close() {
    listening.forEach(Database.Listening::close);
    var unused = listener.close().awaitUninterruptibly();
    var unusedToo =
        threads.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    queryThread.shutdownNow();
  }
}
