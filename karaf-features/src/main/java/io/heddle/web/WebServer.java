package io.heddle.web;

import com.google.common.hash.Hashing;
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
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the web page and the manual to all clients, and its data to those with the role "read". No
 * request changes the configuration.
 */
public final class WebServer implements AutoCloseable {
  public static final int DEFAULT_PORT = 9654;

  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
  private static final String DATA = "/data/";
  private static final String MANUAL = "/manual/";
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

  private final ManualFiles manual =
      new ManualFiles(Path.of(System.getProperty("karaf.home", ""), "manual"));
  private final WebData data;
  private final Endpoint endpoint;
  private final Origins origins;
  private final HttpListener server;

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
    this.origins = new Origins(HostNames.of(names));
    this.server =
        new HttpListener(
            "heddle-web", listen, tls, WebLimits.REQUESTS, call -> protect(answer(call)));
  }

  public InetSocketAddress address() {
    return server.address();
  }

  /** The manual brings its own content security policy. */
  private static HttpReply protect(HttpReply reply) {
    return reply.with(PROTECTION).with(reply.headers());
  }

  private HttpReply answer(HttpCall call) {
    try {
      return route(call);
    } catch (Refusal refusal) {
      return HttpReply.text(refusal.status(), refusal.getMessage());
    } catch (IllegalArgumentException invalid) {
      return HttpReply.text(400, String.valueOf(invalid.getMessage()));
    } catch (IOException | RuntimeException fault) {
      LOG.error("A request of the web page failed", fault);
      return HttpReply.text(500, "Internal fault; see Heddle's log.");
    }
  }

  private HttpReply route(HttpCall call) throws IOException {
    var path = call.uri().getPath();
    origins.check(call, path.startsWith(DATA));
    if (!call.method().equals("GET")) {
      return HttpReply.text(405, "Only GET is supported.").with(Map.of("Allow", "GET"));
    }
    if (path.startsWith(MANUAL)) {
      return manual.get(path.substring(MANUAL.length()));
    }
    return path.startsWith(DATA)
        ? data(call, path.substring(DATA.length()))
        : file(path.length() <= 1 ? "index.html" : path.substring(1));
  }

  private HttpReply data(HttpCall call, String name) {
    var client = endpoint.client(call.credentials());
    if (!client.hasRole(Role.READ)) {
      return HttpReply.text(client.isAnonymous() ? 401 : 403, client.refuse("the page", Role.READ))
          .with(Map.of("WWW-Authenticate", "Bearer"));
    }
    var administrator = Optional.of(client).filter(one -> one.hasRole(Role.ADMIN));
    var request = Request.of(call.uri().getRawQuery(), administrator.map(one -> one.origin()));
    var json = ByteString.copyFromUtf8(data.answer(name, request));
    // Most commits change nothing that a view shows.
    var tag = "\"" + Hashing.farmHashFingerprint64().hashBytes(json.asReadOnlyByteBuffer()) + "\"";
    var reply =
        call.header("If-None-Match").contains(tag)
            ? new HttpReply(304, Map.of(), ByteString.EMPTY)
            : HttpReply.of(200, JSON, json);
    return reply.with(Map.of("ETag", tag));
  }

  private static HttpReply file(String name) throws IOException {
    try (var file = FILES.containsKey(name) ? WebServer.class.getResourceAsStream(name) : null) {
      if (file == null) {
        throw new Refusal(404, "There is no such file.");
      }
      return HttpReply.of(200, FILES.get(name), ByteString.readFrom(file));
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
