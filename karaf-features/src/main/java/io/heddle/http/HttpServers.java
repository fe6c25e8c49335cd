package io.heddle.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.heddle.northbound.access.Credentials;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsPeer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Creates servers of the JDK that authenticate their clients as the API does. */
public final class HttpServers {
  /** Time for a client to send its request. */
  public static final Duration REQUEST_TIME = Duration.ofSeconds(10);

  private static final String BEARER = "Bearer ";

  static {
    // The JDK reads these once for all its servers, and has no other way to set them.
    System.setProperty("sun.net.httpserver.maxReqTime", "" + REQUEST_TIME.toSeconds());
    System.setProperty("sun.net.httpserver.maxRspTime", "" + 6 * REQUEST_TIME.toSeconds());
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private HttpServers() {}

  /**
   * Returns a server that is bound and not started.
   *
   * @param tls empty for plain HTTP
   * @throws IOException if the address is not available
   */
  public static HttpServer create(InetSocketAddress listen, Optional<Tls> tls) throws IOException {
    return tls.isPresent() ? encrypted(listen, tls.get()) : HttpServer.create(listen, 0);
  }

  /** The client's certificate, bearer token and address. */
  public static Credentials credentials(HttpExchange exchange) {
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
}
