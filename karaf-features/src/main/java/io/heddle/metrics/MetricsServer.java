package io.heddle.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.heddle.http.HttpServers;
import io.heddle.model.BackgroundTasks;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.Role;
import io.heddle.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the metrics at {@value #PATH} to clients with the role "read". */
public final class MetricsServer implements AutoCloseable {
  static final String PATH = "/metrics";

  public static final int DEFAULT_PORT = 9653;

  private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
  private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final Supplier<String> metrics;
  private final Endpoint endpoint;
  private final HttpServer server;
  private final ExecutorService threads;

  /**
   * @param metrics returns the text
   * @param tls empty for plain HTTP
   * @throws IOException if the address is not available
   */
  public MetricsServer(
      InetSocketAddress listen, Supplier<String> metrics, Endpoint endpoint, Optional<Tls> tls)
      throws IOException {
    this.metrics = metrics;
    this.endpoint = endpoint;
    this.server = HttpServers.create(listen, tls);
    this.threads =
        Executors.newFixedThreadPool(
            MetricsLimits.REQUESTS, BackgroundTasks.daemon("heddle-metrics"));
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
  }

  public InetSocketAddress address() {
    return server.getAddress();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      var client = endpoint.client(HttpServers.credentials(exchange));
      if (!exchange.getRequestURI().getPath().equals(PATH)) {
        send(exchange, 404, "The metrics are at " + PATH + ".\n");
      } else if (!exchange.getRequestMethod().equals("GET")) {
        send(exchange, 405, "Only GET is supported.\n");
      } else if (!client.hasRole(Role.READ)) {
        exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
        int status = client.isAnonymous() ? 401 : 403;
        send(exchange, status, client.refuse("reading metrics", Role.READ) + "\n");
      } else {
        send(exchange, 200, metrics.get());
      }
    } catch (RuntimeException fault) {
      LOG.error("the metrics could not be read", fault);
      throw fault;
    }
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    var bytes = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", TYPE);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
