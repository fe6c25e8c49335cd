package io.heddle.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.heddle.model.BackgroundTasks;
import io.heddle.northbound.access.Credentials;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.Role;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsPeer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the metrics at {@value #PATH} to clients with the role "read". */
public final class MetricsServer implements AutoCloseable {
  static final String PATH = "/metrics";

  public static final int DEFAULT_PORT = 9653;

  private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
  private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";
  private static final String BEARER = "Bearer ";

  static {
    // The server of the JDK has no other way to limit this, and nothing else here uses it.
    System.setProperty(
        "sun.net.httpserver.maxReqTime", "" + MetricsLimits.REQUEST_TIME.toSeconds());
  }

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
    this.server = tls.isPresent() ? encrypted(listen, tls.get()) : HttpServer.create(listen, 0);
    this.threads =
        Executors.newFixedThreadPool(
            MetricsLimits.REQUESTS, BackgroundTasks.daemon("heddle-metrics"));
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
  }

  private static HttpServer encrypted(InetSocketAddress listen, Tls tls) throws IOException {
    var server = HttpsServer.create(listen, 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls.context()) {
          /** The newest certificate, because its file may have been replaced. */
          @Override
          public SSLContext getSSLContext() {
            return tls.context();
          }

          @Override
          public void configure(HttpsParameters connection) {
            connection.setSSLParameters(tls.accepting().getSSLParameters());
          }
        });
    return server;
  }

  public InetSocketAddress address() {
    return server.getAddress();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      var client = endpoint.client(credentials(exchange));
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

  private static Credentials credentials(HttpExchange exchange) {
    Optional<TlsPeer> peer =
        exchange instanceof HttpsExchange encrypted
            ? TlsPeer.of(encrypted.getSSLSession())
            : Optional.empty();
    var token =
        Optional.ofNullable(exchange.getRequestHeaders().getFirst("Authorization"))
            .filter(header -> header.regionMatches(true, 0, BEARER, 0, BEARER.length()))
            .map(header -> header.substring(BEARER.length()).strip());
    return new Credentials(peer, token, Optional.of(exchange.getRemoteAddress()));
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
