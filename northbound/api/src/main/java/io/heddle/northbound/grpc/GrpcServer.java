package io.heddle.northbound.grpc;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.LogLevels;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.change.Planner;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.authority.JoinRequests;
import io.heddle.northbound.grpc.json.JsonApi;
import io.heddle.northbound.http.HttpListener;
import io.heddle.northbound.http.HttpService;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.tls.Tls;
import io.heddle.v1.api.NorthboundGrpc;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The gRPC API: heddle.v1.Northbound, Resources, Audit, Cluster and OvnMigration, health and
 * reflection on one port.
 */
public final class GrpcServer implements AutoCloseable {
  /** The interval at which the health service checks readiness. */
  private static final long READINESS_MILLISECONDS = 500;

  private static final long CLOSE_SECONDS = 3;
  private static final int PARSERS = 2;
  private static final int THREADS = Math.max(4, Runtime.getRuntime().availableProcessors());

  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, threads("grpc-timer"));
  private final ExecutorService executor =
      Executors.newFixedThreadPool(THREADS, threads("grpc-call"));
  private final EventLoopGroup acceptor = eventLoops(1, "grpc-accept");
  private final EventLoopGroup connections = eventLoops(2, "grpc-io");
  private final HealthStatusManager health = new HealthStatusManager();
  private final Supplier<List<String>> lacking;
  private final Watchers watchers;
  private final Waiters waiters;
  private final Server server;
  private final String self;
  private final GrpcSettings settings;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Starts to serve without the service {@code heddle.v1.Cluster}. */
  public GrpcServer(
      Store store,
      Progress progress,
      Problems problems,
      CommitHistory history,
      Supplier<List<String>> lacking,
      GrpcSettings settings)
      throws CannotListenException {
    this(
        store,
        Optional.empty(),
        progress,
        problems,
        new MatchCheck(text -> Optional.empty()),
        CounterReader.NOTHING,
        ActivityReader.NOTHING,
        ConnectionReader.NOTHING,
        new Reachability(Optional::empty),
        new AccessAnalysis(Optional::empty),
        LogLevels.FIXED,
        history,
        lacking,
        settings);
  }

  /**
   * Starts to serve.
   *
   * @param language checks the match expressions of transactions
   * @param counters reads the counters of all hosts
   * @param activity reads what all members and hosts do
   * @param observed reads the connections that all hosts have sampled
   * @param reachability explains whether ports reach each other
   * @param analysis checks guards for all packets
   * @param lacking what does not work, one sentence each; the health service reports SERVING if the
   *     list is empty. Called several times a second, so it must be fast
   * @throws CannotListenException if the address cannot be bound
   */
  public GrpcServer(
      Store store,
      Optional<Cluster> cluster,
      Progress progress,
      Problems problems,
      MatchCheck language,
      CounterReader counters,
      ActivityReader activity,
      ConnectionReader observed,
      Reachability reachability,
      AccessAnalysis analysis,
      LogLevels logLevels,
      CommitHistory history,
      Supplier<List<String>> lacking,
      GrpcSettings settings)
      throws CannotListenException {
    var limits = settings.limits();
    var refusals = new GrpcErrors(limits.errorBytes());
    var lists = new ListRequests(store, limits, refusals, InstantSource.system());
    this.lacking = lacking;
    // Each call has a timer task, and almost all of them are cancelled.
    timer.setRemoveOnCancelPolicy(true);
    this.watchers = new Watchers(store, history, limits, refusals, executor);
    this.waiters = new Waiters(history, progress, limits, refusals);
    var reads =
        new ReadRequests(
            store,
            progress,
            problems,
            lacking,
            () -> cluster.map(Cluster::members).orElse(List.of()),
            activity,
            settings.program().version(),
            limits,
            refusals);
    var threads = new CallThreads(executor);
    var commits = new CommitRequests(store, language, limits, refusals);
    var planner = new Planner(reachability, analysis);
    var changes = new ChangeRequests(store, planner, observed, commits, executor, limits, refusals);
    var service =
        new NorthboundService(
            store,
            threads,
            commits,
            changes,
            reads,
            lists,
            new CounterRequests(store, counters, activity.traffic(), reads, lists, refusals),
            new TraceRequests(reachability, counters, problems, refusals),
            new CaptureRequests(reachability, counters, refusals),
            analysis,
            new ActivityRequests(store, activity, observed, limits, refusals),
            watchers,
            waiters);
    this.self = cluster.map(Cluster::self).orElse("");
    var builder = builder(settings, threads, new Endpoint("grpc", self, settings.access()));
    builder.addService(service).addService(new AuditService(store, limits, refusals));
    builder.addService(
        new ResourceService(store, commits, changes, observed, executor, limits, refusals));
    builder.addService(new MigrationService(store, progress, settings.program(), limits, refusals));
    cluster.ifPresent(
        c ->
            builder.addService(
                new ClusterService(
                    store,
                    c,
                    changes,
                    logLevels,
                    settings
                        .program()
                        .log()
                        .map(path -> new LogFile(path, c.self(), limits.pageBytes())),
                    refusals,
                    limits)));
    settings.enrolment().ifPresent(own -> builder.addService(new EnrolmentService(own)));
    this.settings = settings;

    this.server = listening(builder, settings.address());
    BackgroundTasks.repeat(
        timer, this::tellHealth, 0, READINESS_MILLISECONDS, TimeUnit.MILLISECONDS);
    BackgroundTasks.repeat(timer, lists::expire, 10, 10, TimeUnit.SECONDS);
  }

  private NettyServerBuilder builder(
      GrpcSettings settings, CallThreads threads, Endpoint endpoint) {
    var limits = settings.limits();
    tellHealth();
    var builder = NettyServerBuilder.forAddress(settings.address());
    settings.tls().ifPresent(tls -> builder.sslContext(new CurrentSslContext(tls)));
    return builder
        .channelFactory(() -> new BoundedServerChannel(limits.connections()))
        .bossEventLoopGroup(acceptor)
        .workerEventLoopGroup(connections)
        .directExecutor()
        .callExecutor(threads)
        .intercept(new Caller.Admission(endpoint))
        .intercept(new CallLimiter(limits, timer))
        .addStreamTracerFactory(new RequestBytes(limits))
        .flowControlWindow(limits.windowBytes())
        .maxInboundMessageSize(limits.messageBytes())
        .maxInboundMetadataSize(limits.metadataBytes())
        .maxConcurrentCallsPerConnection(limits.callsPerConnection())
        .handshakeTimeout(limits.handshakeTime().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTime(limits.keepAlive().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(limits.keepAliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveTime(limits.clientKeepAlive().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .maxConnectionIdle(limits.idle().toMillis(), TimeUnit.MILLISECONDS)
        .addService(health.getHealthService())
        .addService(ProtoReflectionServiceV1.newInstance())
        .addService(olderReflection());
  }

  /**
   * Version v1alpha of the reflection service, which older versions of grpcurl and other clients
   * use.
   */
  @SuppressWarnings("deprecation")
  private static BindableService olderReflection() {
    return io.grpc.protobuf.services.ProtoReflectionService.newInstance();
  }

  private Server listening(NettyServerBuilder builder, InetSocketAddress address)
      throws CannotListenException {
    try {
      return builder.build().start();
    } catch (IOException e) {
      release();
      throw new CannotListenException("gRPC", address, e);
    }
  }

  private void tellHealth() {
    var status = lacking.get().isEmpty() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
    health.setStatus(NorthboundGrpc.SERVICE_NAME, status);
  }

  /**
   * Also serves the API as HTTP with JSON, and the requests of machines that join. The caller
   * closes the listener.
   */
  public HttpListener serveHttp(InetSocketAddress address, Optional<Tls> tls)
      throws CannotListenException {
    var httpEndpoint = new Endpoint("http", self, settings.access());
    var admission = new Caller.Admission(httpEndpoint);
    HttpService api =
        new JsonApi(
            server.getServices().stream()
                .map(service -> ServerInterceptors.intercept(service, admission))
                .toList(),
            (credentials, method) ->
                MethodRoles.needed(method)
                    .map(httpEndpoint.client(credentials)::hasRole)
                    .orElse(true),
            settings.limits().messageBytes(),
            executor);
    var all =
        settings
            .enrolment()
            .map(own -> api.with(JoinRequests.PATH, new JoinRequests(own)))
            .orElse(api);
    try {
      return new HttpListener("heddle-http", address, tls, true, PARSERS, all);
    } catch (IOException e) {
      throw new CannotListenException("HTTP (http.port)", address, e);
    }
  }

  /** Also serves the API to the console, at a Unix socket. The caller runs the result to stop. */
  public Runnable serveConsole(Path socket) throws IOException {
    var endpoint = new Endpoint("console", self, settings.access());
    return ConsoleServer.start(
            socket,
            endpoint,
            builder ->
                builder
                    .bossEventLoopGroup(acceptor)
                    .workerEventLoopGroup(connections)
                    .executor(executor)
                    .maxInboundMessageSize(settings.limits().messageBytes())
                    .addServices(server.getServices()))
        ::shutdownNow;
  }

  /** The bound port, also if the settings left the choice to the system. */
  public int port() {
    return server.getPort();
  }

  /** The full names of all methods. */
  List<String> methods() {
    return server.getServices().stream()
        .flatMap(service -> service.getMethods().stream())
        .map(method -> method.getMethodDescriptor().getFullMethodName())
        .toList();
  }

  /** The number of open watches. */
  public int watching() {
    return watchers.count();
  }

  /** The number of clients that wait for a revision. */
  public int waiting() {
    return waiters.count();
  }

  /** Ends all calls. Watchers get the revision from which they can resume. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    health.enterTerminalState();
    server.shutdown();
    watchers.close();
    try {
      server.awaitTermination(1, TimeUnit.SECONDS);
      server.shutdownNow().awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
      // Calls that are being answered still need the event loops.
      executor.shutdown();
      executor.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
    release();
  }

  private void release() {
    waiters.close();
    watchers.close();
    timer.shutdownNow();
    executor.shutdown();
    var unused = acceptor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    var unusedToo = connections.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /** Uses plain NIO, because native transports would have to be unpacked from OSGi bundles. */
  private static EventLoopGroup eventLoops(int threads, String name) {
    return new MultiThreadIoEventLoopGroup(threads, threads(name), NioIoHandler.newFactory());
  }

  private static ThreadFactory threads(String name) {
    var number = new AtomicInteger();
    return task -> {
      var thread = new Thread(task, name + "-" + number.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }
}
