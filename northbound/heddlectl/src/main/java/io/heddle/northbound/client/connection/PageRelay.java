package io.heddle.northbound.client.connection;

import com.google.protobuf.ByteString;
import io.heddle.client.ServerAddresses;
import io.heddle.northbound.http.HttpCall;
import io.heddle.northbound.http.HttpListener;
import io.heddle.northbound.http.HttpReply;
import io.heddle.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;

/**
 * Serves the web page of a controller on the loopback, with this user's credentials. The path
 * begins with a secret, which keeps out the other users of this machine and the other sites in the
 * browser.
 */
public final class PageRelay implements AutoCloseable {
  private static final int REQUESTS = 8;
  private static final Duration ANSWER = Duration.ofMinutes(1);
  private static final Set<String> OF_THE_CONNECTION =
      Set.of("connection", "content-length", "date", "transfer-encoding");

  /** How the user proves itself to the controller, and the name that it expects there. */
  public record Login(Optional<Tls> tls, Optional<String> serverName, Optional<String> token) {}

  private final String prefix = "/" + UUID.randomUUID() + "/";
  private final List<String> pages;
  private final Login login;
  private final HttpClient client;
  private final HttpListener listener;

  /** The index of the member that has answered last. */
  private volatile int current;

  /**
   * @param servers the value of --server; its ports are ignored
   * @param port on the loopback; 0 for any free one
   * @throws IOException if no member shows its page to this user, or the port is taken
   */
  public PageRelay(String servers, int webPort, Login login, int port) throws IOException {
    var scheme = login.tls().isPresent() ? "https://" : "http://";
    this.pages =
        ServerAddresses.parse(servers).stream()
            .map(server -> scheme + server.replaceFirst(":\\d+$", "") + ":" + webPort + "/")
            .toList();
    this.login = login;
    var builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(Tls.HANDSHAKE);
    login.tls().map(Tls::context).ifPresent(builder::sslContext);
    var parameters = new SSLParameters(null, Tls.protocols());
    login.serverName().ifPresent(name -> parameters.setServerNames(List.of(new SNIHostName(name))));
    this.client = builder.sslParameters(parameters).build();
    var first = fetch("", List.of());
    if (first.status() != 200) {
      throw new IOException(first.body().toStringUtf8());
    }
    this.listener =
        new HttpListener(
            "heddle-page",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            REQUESTS,
            this::answer);
  }

  public URI url() {
    return URI.create("http://127.0.0.1:" + listener.address().getPort() + prefix);
  }

  private HttpReply answer(HttpCall call) {
    var target = call.uri().toString();
    var secret = prefix.getBytes(StandardCharsets.UTF_8);
    if (!MessageDigest.isEqual(
        secret, Arrays.copyOf(target.getBytes(StandardCharsets.UTF_8), secret.length))) {
      return HttpReply.text(403, "Open the whole address that \"heddlectl web\" has printed.");
    }
    return call.method().equals("GET")
        ? fetch(target.substring(prefix.length()), call.header("If-None-Match"))
        : HttpReply.text(405, "Only GET is supported.");
  }

  private HttpReply fetch(String target, List<String> tags) {
    var failures = new StringJoiner("; ", "no member serves the page: ", "");
    int first = current;
    for (int i = 0; i < pages.size(); i++) {
      int member = (first + i) % pages.size();
      var request = HttpRequest.newBuilder(URI.create(pages.get(member) + target)).timeout(ANSWER);
      tags.forEach(tag -> request.header("If-None-Match", tag));
      login.token().ifPresent(token -> request.header("Authorization", "Bearer " + token));
      try {
        var reply = reply(client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray()));
        current = member;
        return reply;
      } catch (IOException e) {
        failures.add(
            pages.get(member) + ": " + Objects.requireNonNullElse(e.getMessage(), "no connection"));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return HttpReply.text(502, failures.toString());
  }

  private static HttpReply reply(HttpResponse<byte[]> response) {
    var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    response
        .headers()
        .map()
        .forEach((name, values) -> headers.put(name, String.join(", ", values)));
    OF_THE_CONNECTION.forEach(headers::remove);
    return new HttpReply(response.statusCode(), headers, ByteString.copyFrom(response.body()));
  }

  @Override
  public void close() {
    listener.close();
  }
}
