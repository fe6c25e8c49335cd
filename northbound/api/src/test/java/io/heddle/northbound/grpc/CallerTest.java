package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The caller's identity as services see it. */
class CallerTest {
  private final AtomicReference<EndpointClient> seen = new AtomicReference<>();

  private Server serve(Optional<Tls> tls) throws Exception {
    var builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    tls.ifPresent(t -> builder.sslContext(new CurrentSslContext(t)));
    return builder
        .intercept(
            new Caller.Admission(new Endpoint("grpc", "heddle", AccessControl.withoutFile())))
        .addService(
            new HealthGrpc.HealthImplBase() {
              @Override
              public void check(
                  HealthCheckRequest request, StreamObserver<HealthCheckResponse> answer) {
                seen.set(Caller.current());
                answer.onNext(HealthCheckResponse.getDefaultInstance());
                answer.onCompleted();
              }
            })
        .build()
        .start();
  }

  private void call(Server server, Optional<SslContext> context) {
    var builder = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort());
    context.ifPresentOrElse(
        c -> builder.sslContext(c).overrideAuthority("heddle"), builder::usePlaintext);
    var channel = builder.build();
    try {
      HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Test
  void callerHasTheNamesInItsCertificate(@TempDir Path folder) throws Exception {
    var pki = new Pki(folder, "ca").issue("heddle").issue("operator");
    var context =
        GrpcSslContexts.forClient()
            .keyManager(pki.certificate("operator").toFile(), pki.key("operator").toFile())
            .trustManager(pki.authority().toFile())
            .build();
    call(serve(Optional.of(new Tls(pki.files("heddle")))), Optional.of(context));
    assertEquals(List.of("operator"), seen.get().credentials().peer().orElseThrow().names());
    assertTrue(seen.get().credentials().from().isPresent());
  }

  @Test
  void callerWithoutTlsIsAnonymous() throws Exception {
    call(serve(Optional.empty()), Optional.empty());
    assertEquals(Optional.empty(), seen.get().credentials().peer());
  }
}
