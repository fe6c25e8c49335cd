package io.heddle.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.Role;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsServerTest {
  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir private Path folder;

  private static MetricsServer serve(AccessControl access, Optional<Tls> tls) throws IOException {
    return new MetricsServer(
        ANY, "proxy.example", () -> "heddle 1\n", new Endpoint("metrics", "m1", access), tls);
  }

  private AccessControl roles(String lines) throws Exception {
    return AccessControl.of(Files.writeString(folder.resolve("access"), lines));
  }

  private static HttpResponse<String> get(HttpClient client, String url, String... headers)
      throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static HttpResponse<String> get(MetricsServer server, String path, String... headers)
      throws Exception {
    var url = "http://127.0.0.1:" + server.address().getPort() + path;
    return get(HttpClient.newHttpClient(), url, headers);
  }

  @Test
  void servesThisMachineUnlessRolesSayOtherwise() throws Exception {
    try (var server = serve(AccessControl.withoutFile(), Optional.empty())) {
      var answer = get(server, "/metrics");
      assertEquals("200 heddle 1\n", answer.statusCode() + " " + answer.body());
      assertEquals(404, get(server, "/").statusCode());
    }
  }

  @Test
  void aSiteCannotReadThemUnderItsOwnName() throws Exception {
    try (var server = serve(AccessControl.withoutFile(), Optional.empty())) {
      for (var own : List.of("localhost:9653", "[::1]:9653", "Proxy.example")) {
        assertTrue(answer(server, "Host: " + own).startsWith("HTTP/1.1 200"), own);
      }
      assertTrue(answer(server, "Accept: */*").startsWith("HTTP/1.1 200"));
      var refused = answer(server, "Host: www.example.org:9653");
      assertTrue(refused.startsWith("HTTP/1.1 403") && refused.contains("web.names"), refused);
    }
  }

  /** Java's HTTP client does not let its caller choose the header Host. */
  private static String answer(MetricsServer server, String header) throws IOException {
    try (var socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      var request = "GET /metrics HTTP/1.1\r\nConnection: close\r\n" + header + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void tokenNeedsTheRoleRead() throws Exception {
    var token = BearerToken.generate("prometheus");
    try (var server = serve(roles(token.line(Role.READ)), Optional.empty())) {
      var refused = get(server, "/metrics");
      assertEquals(401, refused.statusCode());
      assertTrue(refused.body().contains("needs the role read"), refused.body());
      assertEquals(
          200, get(server, "/metrics", "Authorization", "Bearer " + token.text()).statusCode());
      assertEquals(401, get(server, "/metrics", "Authorization", "Bearer wrong").statusCode());
    }
  }

  @Test
  void certificateNeedsTheRoleRead() throws Exception {
    var pki = new Pki(folder, "authority").issue("prometheus").issue("other");
    pki.issue("heddle", "heddle", 30, "ec -pkeyopt ec_paramgen_curve:prime256v1", "DNS:localhost");
    try (var server =
        serve(roles("read certificate prometheus"), Optional.of(new Tls(pki.files("heddle"))))) {
      var url = "https://localhost:" + server.address().getPort() + "/metrics";
      assertEquals(200, get(client(new Tls(pki.files("prometheus")).context()), url).statusCode());
      assertEquals(403, get(client(new Tls(pki.files("other")).context()), url).statusCode());
      assertThrows(IOException.class, () -> get(HttpClient.newHttpClient(), url));
    }
  }

  private static HttpClient client(SSLContext context) {
    return HttpClient.newBuilder().sslContext(context).build();
  }
}
