package io.heddle.client;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.heddle.runtime.Timings;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.v1.api.EnrolmentGrpc;
import io.heddle.v1.api.LostConnections;
import io.heddle.v1.api.PlanProgress;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A blocking Java client for the gRPC API, with one part for each service. Calls throw {@link
 * StatusRuntimeException} on failure. If a member does not answer, they go to the next one.
 */
public final class HeddleClient implements AutoCloseable {
  /** The server's address unless the user specifies another one. */
  public static final String DEFAULT_SERVER = ServerAddresses.DEFAULT;

  static final Duration PLAN_TIME = Duration.ofMinutes(5);

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final int MESSAGE_BYTES = 64 << 20;
  private static final int METADATA_BYTES = 64 << 10;

  private final Servers servers;
  private Duration resourceTime = Duration.ZERO;
  private PlanWait plans = new PlanWait(progress -> {});

  /**
   * Connects with TLS to the members of a cluster, as an invited client.
   *
   * @param folder the one that {@code heddle-join} has written; see {@link ClientFolder}
   */
  public static HeddleClient invited(Path folder) throws IOException, TlsException {
    var files = new ClientFolder(folder);
    return new HeddleClient(
        String.join(",", files.members()), new Tls(files.tls()), Optional.empty());
  }

  /**
   * Connects with plain TCP.
   *
   * @param servers "HOST:PORT", "HOST" for the default port, or another gRPC target; for a cluster
   *     the comma-separated addresses of its members
   * @throws IllegalArgumentException if an address is invalid
   */
  public HeddleClient(String servers) {
    this(servers, Optional.empty());
  }

  /**
   * Connects with plain TCP.
   *
   * @param token authenticates the client
   */
  public HeddleClient(String servers, Optional<String> token) {
    this.servers = servers(servers, token, false, NettyChannelBuilder::usePlaintext);
  }

  public HeddleClient(String servers, Tls tls, Optional<String> serverName) {
    this(servers, tls, serverName, Optional.empty());
  }

  /**
   * @param serverName the name in the server's certificate, if it differs from the host's name
   * @param token authenticates the client, in addition to its certificate
   */
  public HeddleClient(
      String servers, Tls tls, Optional<String> serverName, Optional<String> token) {
    var context = context(tls);
    this.servers =
        servers(
            servers,
            token,
            true,
            builder -> {
              serverName.ifPresent(builder::overrideAuthority);
              return builder.sslContext(context);
            });
  }

  /**
   * Connects to one server through a channel that the caller has configured.
   *
   * @param server its name in messages
   */
  public HeddleClient(String server, NettyChannelBuilder channel) {
    this.servers = new Servers(List.of(server), List.of(prepared(channel).build()), false);
  }

  /** Rows, their changes, plans, problems and traces. */
  public NorthboundClient northbound() {
    return new NorthboundClient(servers, plans);
  }

  /** Networks, ports, rules and the other resources. */
  public ResourceClient resources() {
    return new ResourceClient(servers, resourceTime, plans, () -> cluster().members().getVersion());
  }

  /** Members, their logs, and backups. */
  public ClusterClient cluster() {
    return new ClusterClient(servers, plans);
  }

  public AuditClient audit() {
    return new AuditClient(servers);
  }

  public MigrationClient migration() {
    return new MigrationClient(servers);
  }

  /** Calls the service that invites and revokes. */
  public <T> T enrolment(Function<EnrolmentGrpc.EnrolmentBlockingStub, T> call) {
    return servers.ask(
        channel ->
            call.apply(EnrolmentGrpc.newBlockingStub(channel).withDeadlineAfter(Timings.CALL)));
  }

  /** The address of the server that has answered last. */
  public String server() {
    return servers.address();
  }

  /** Reports the progress of calls that wait for a member's first plan, in parts returned later. */
  public void onPlanProgress(Consumer<PlanProgress> listener) {
    plans = new PlanWait(listener);
  }

  /** Raises the time limit of changes and plans of resources, in parts returned later. */
  public void allowForResources(Duration time) {
    resourceTime = time;
  }

  @Override
  public void close() {
    servers.close();
  }

  private static Servers servers(
      String servers,
      Optional<String> token,
      boolean encrypted,
      UnaryOperator<NettyChannelBuilder> security) {
    var headers = new Metadata();
    token.ifPresent(t -> headers.put(AUTHORIZATION, "Bearer " + t));
    var authentication = MetadataUtils.newAttachHeadersInterceptor(headers);
    var addresses = ServerAddresses.parse(servers);
    return new Servers(
        addresses,
        addresses.stream()
            .map(
                server -> prepared(NettyChannelBuilder.forTarget(server).intercept(authentication)))
            .map(builder -> security.apply(builder).build())
            .toList(),
        encrypted);
  }

  private static NettyChannelBuilder prepared(NettyChannelBuilder channel) {
    return channel
        .maxInboundMessageSize(MESSAGE_BYTES)
        .maxInboundMetadataSize(METADATA_BYTES)
        .intercept(new LostConnections());
  }

  private static SslContext context(Tls tls) {
    var http2 =
        new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    return new JdkSslContext(
        tls.context(),
        true,
        null,
        IdentityCipherSuiteFilter.INSTANCE,
        http2,
        ClientAuth.NONE,
        Tls.protocols(),
        false);
  }
}
