package io.heddle.metrics;

import com.google.protobuf.ByteString;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.http.HostNames;
import io.heddle.northbound.http.HttpCall;
import io.heddle.northbound.http.HttpListener;
import io.heddle.northbound.http.HttpReply;
import io.heddle.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the metrics at {@value #PATH} to local users, and to clients with the role "read". */
public final class MetricsServer implements AutoCloseable {
  static final String PATH = "/metrics";

  public static final int DEFAULT_PORT = 9653;

  private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final Supplier<String> metrics;
  private final HostNames names;
  private final Endpoint endpoint;
  private final HttpListener server;

  /**
   * @param names the DNS names by which local clients may reach it, separated by commas
   * @param metrics returns the text
   * @param tls empty for plain HTTP
   * @throws IOException if the address is not available
   */
  public MetricsServer(
      InetSocketAddress listen,
      String names,
      Supplier<String> metrics,
      Endpoint endpoint,
      Optional<Tls> tls)
      throws IOException {
    this.metrics = metrics;
    this.names = HostNames.of(names);
    this.endpoint = endpoint;
    this.server =
        new HttpListener("heddle-metrics", listen, tls, MetricsLimits.REQUESTS, this::answer);
  }

  public InetSocketAddress address() {
    return server.address();
  }

  private HttpReply answer(HttpCall call) {
    var client = endpoint.client(call.credentials());
    // Browsers always send the header.
    if (call.credentials().onlyLocal()
        && !call.header("Host").isEmpty()
        && names.own(call).isEmpty()) {
      return HttpReply.text(403, HostNames.UNKNOWN + "\n");
    } else if (!call.uri().getPath().equals(PATH)) {
      return HttpReply.text(404, "The metrics are at " + PATH + ".\n");
    } else if (!call.method().equals("GET")) {
      return HttpReply.text(405, "Only GET is supported.\n");
    } else if (!client.mayReadMetrics()) {
      var why = client.refuse("reading metrics", Role.READ) + "\n";
      return HttpReply.text(client.isAnonymous() ? 401 : 403, why)
          .with(Map.of("WWW-Authenticate", "Bearer"));
    }
    return HttpReply.of(200, TYPE, ByteString.copyFromUtf8(metrics.get()));
  }

  @Override
  public void close() {
    server.close();
  }
}
