package io.heddle.web;

import com.google.common.hash.Hashing;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the web page to all clients, and its data to those with the role "read". No request
 * changes anything.
 */
public final class WebServer implements AutoCloseable {
  public static final int DEFAULT_PORT = 9654;

  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
  private static final String DATA = "/data/";
  private static final String JSON = "application/json; charset=utf-8";

  /** The files of the page with their types. The build puts them next to this class. */
  private static final Map<String, String> FILES =
      Map.of(
          "index.html", "text/html; charset=utf-8",
          "page.js", "text/javascript; charset=utf-8",
          "page.css", "text/css; charset=utf-8",
          "icon.svg", "image/svg+xml");

  /** Trusted types without a policy keep any text from becoming markup or code. */
  private static final Map<String, String> PROTECTION =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
              + " require-trusted-types-for 'script'; trusted-types 'none'",
          "X-Content-Type-Options",
          "nosniff",
          "Referrer-Policy",
          "no-referrer",
          "Cross-Origin-Opener-Policy",
          "same-origin",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Cache-Control",
          "no-store");

  private final WebData data;
  private final Endpoint endpoint;
  private final Origins origins;
  private final HttpServer server;
  private final ExecutorService threads;

  /**
   * @param names the DNS names by which browsers may reach it, separated by commas
   * @param tls empty for plain HTTP
   * @throws IOException if the address is not available
   */
  public WebServer(
      InetSocketAddress listen,
      String names,
      WebSources sources,
      Endpoint endpoint,
      Optional<Tls> tls)
      throws IOException {
    this.data = new WebData(sources);
    this.endpoint = endpoint;
    this.origins = Origins.of(names);
    this.server = HttpServers.create(listen, tls);
    this.threads =
        Executors.newFixedThreadPool(WebLimits.REQUESTS, BackgroundTasks.daemon("heddle-web"));
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
  }

  public InetSocketAddress address() {
    return server.getAddress();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      PROTECTION.forEach(exchange.getResponseHeaders()::set);
      try {
        route(exchange);
      } catch (Refusal refusal) {
        refuse(exchange, refusal.status(), refusal.getMessage());
      } catch (IllegalArgumentException invalid) {
        refuse(exchange, 400, String.valueOf(invalid.getMessage()));
      } catch (RuntimeException fault) {
        LOG.error("A request of the web page failed", fault);
        refuse(exchange, 500, "Internal fault; see Heddle's log.");
      }
    }
  }

  private void route(HttpExchange exchange) throws IOException {
    var path = exchange.getRequestURI().getPath();
    origins.check(exchange.getRequestHeaders(), path.startsWith(DATA));
    if (!exchange.getRequestMethod().equals("GET")) {
      exchange.getResponseHeaders().set("Allow", "GET");
      throw new Refusal(405, "Only GET is supported.");
    } else if (path.startsWith(DATA)) {
      sendData(exchange, path.substring(DATA.length()));
    } else {
      sendFile(exchange, path.equals("/") ? "index.html" : path.substring(1));
    }
  }

  private void sendData(HttpExchange exchange, String name) throws IOException {
    var client = endpoint.client(HttpServers.credentials(exchange));
    if (!client.hasRole(Role.READ)) {
      exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
      throw new Refusal(client.isAnonymous() ? 401 : 403, client.refuse("the page", Role.READ));
    }
    var request = Request.of(exchange.getRequestURI().getRawQuery(), client.hasRole(Role.ADMIN));
    var bytes = data.answer(name, request).getBytes(StandardCharsets.UTF_8);
    // Most commits change nothing that a view shows.
    var tag = "\"" + Hashing.farmHashFingerprint64().hashBytes(bytes) + "\"";
    exchange.getResponseHeaders().set("ETag", tag);
    if (tag.equals(exchange.getRequestHeaders().getFirst("If-None-Match"))) {
      exchange.sendResponseHeaders(304, -1);
    } else {
      send(exchange, 200, JSON, bytes);
    }
  }

  private static void sendFile(HttpExchange exchange, String name) throws IOException {
    try (var file = FILES.containsKey(name) ? WebServer.class.getResourceAsStream(name) : null) {
      if (file == null) {
        throw new Refusal(404, "There is no such file.");
      }
      send(exchange, 200, FILES.get(name), file.readAllBytes());
    }
  }

  private static void refuse(HttpExchange exchange, int status, String why) throws IOException {
    send(exchange, status, "text/plain; charset=utf-8", why.getBytes(StandardCharsets.UTF_8));
  }

  private static void send(HttpExchange exchange, int status, String type, byte[] bytes)
      throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
    } else {
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
