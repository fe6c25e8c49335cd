package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.TestServer.aSwitch;
import static io.heddle.northbound.grpc.TestServer.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.http.HttpLimits;
import io.heddle.northbound.http.HttpListener;
import io.heddle.v1.LogicalSwitch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API as HTTP, with Java's own client and plain sockets. */
class HttpApiTest {
  private static final String BLUE =
      """
      {"operations": [{"put": {"row": {"@type": "type.googleapis.com/heddle.v1.LogicalSwitch", "name": "blü"}}}]}""";

  private final BearerToken reader = BearerToken.generate("reader");
  private final BearerToken admin = BearerToken.generate("admin");
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private TestServer server;
  private HttpListener http;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    var roles =
        Files.writeString(
            folder.resolve("access"), reader.line(Role.READ) + "\n" + admin.line(Role.ADMIN));
    server = new TestServer(Optional.empty(), AccessControl.of(roles));
    http =
        server.server.serveHttp(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty());
  }

  @AfterEach
  void stop() {
    http.close();
    server.close();
  }

  @Test
  void commitsAreReadBackAndAudited() throws Exception {
    expect(200, "\"revision\":\"", post(admin, "Northbound/Commit", BLUE).expectContinue(true));
    expect(
        200, "\"name\":\"blü\"", post(reader, "Northbound/List", "{\"kind\": \"LogicalSwitch\"}"));
    expect(200, "\"http\"", post(admin, "Audit/ListCommits", ""));
    var ofWindows =
        "{\"kind\": \"LogicalSwitch\",\r\n\"name\": \"blü\", \"staleOk\": true}"
            .getBytes(StandardCharsets.UTF_16);
    expect(
        200, "blü", post(reader, "Northbound/Get", "").POST(BodyPublishers.ofByteArray(ofWindows)));
  }

  @Test
  void resourcesAreCreatedReadAndDeleted() throws Exception {
    var web = "{\"network\": {\"name\": \"web\", \"subnets\": [\"10.0.1.0/24\"]}}";
    var vm = "{\"port\": {\"name\": \"vm1\", \"network\": \"web\"}}";
    var both = "\"resources\": [" + web + ", " + vm + "]}";
    expect(
        400,
        "is no subnet",
        post(admin, "Resources/ChangeResources", "{" + both.replace("/24", "")));
    expect(200, "10.0.1.2", post(admin, "Resources/ChangeResources", "{" + both));
    expect(400, "exists already", post(admin, "Resources/ChangeResources", "{" + both));
    expect(400, "RESOURCE_EXISTS", post(admin, "Resources/ChangeResources", "{" + both));
    var delete = "{\"action\": \"DELETE\", \"resources\": [";
    expect(400, "RESOURCE_IN_USE", post(admin, "Resources/ChangeResources", delete + web + "]}"));
    expect(
        400,
        "RESOURCE_NOT_FOUND",
        post(admin, "Resources/ChangeResources", delete + vm.replace("vm1", "vm2") + "]}"));
    var rule =
        "{\"resources\": [{\"rule\": {\"target\": \"vm1\", \"verdict\": \"deny\", \"from\": %s}}]}";
    expect(400, "is empty", post(admin, "Resources/ChangeResources", rule.formatted("\"\"")));
    expect(200, "\"any\"", post(admin, "Resources/ChangeResources", rule.formatted("null")));
    expect(200, "10.0.1.2", post(reader, "Resources/GetResource", vm));
    expect(200, "vm1", post(reader, "Resources/ListResources", "{}"));
    expect(
        200,
        "revision",
        post(admin, "Resources/ChangeResources", "{\"action\": \"DELETE\", " + both));
    expect(404, "vm1", post(reader, "Resources/GetResource", vm));
  }

  @Test
  void eachMethodIsDescribedAndNeedsItsRole() throws Exception {
    var paths =
        JsonParser.parseString(expect(200, "openapi", request("/openapi.json")))
            .getAsJsonObject()
            .getAsJsonObject("paths");
    var methods =
        server.server.methods().stream().filter(name -> name.startsWith("heddle.v1.")).toList();
    assertTrue(methods.size() > 25);
    for (var method : methods) {
      var name = method.substring("heddle.v1.".length());
      assertTrue(paths.has("/v1/" + name), name);
      expect(401, "ROLE_LACKING", request("/v1/" + name).POST(BodyPublishers.ofString("{}")));
      if (MethodRoles.needed(method).orElseThrow() != Role.READ) {
        expect(403, "has the role read", post(reader, name, "{}"));
      }
    }
  }

  @Test
  void mistakesAreNamedAndChangeNothing() throws Exception {
    long revision = server.store.snapshot().revision();
    expect(
        403,
        "browsers",
        post(admin, "Northbound/Commit", BLUE).header("Origin", "http://example.org"));
    expect(405, "POST", post(admin, "Northbound/List", "").GET());
    expect(404, "/openapi.json", post(admin, "Northbound/Lost", ""));
    expect(
        404,
        "\"code\":5",
        post(admin, "Northbound/Get", "{\"kind\": \"LogicalSwitch\", \"name\": \"red\"}"));
    expect(400, "in the body", post(admin, "Northbound/List?kind=Nat", ""));
    expect(400, "line 2", post(admin, "Northbound/Commit", BLUE + "\n" + BLUE));
    expect(400, "not one JSON value", post(admin, "Northbound/Commit", "[".repeat(100_000)));
    expect(400, "nmae", post(admin, "Northbound/Commit", BLUE.replace("name", "nmae")));
    expect(
        400,
        "field_violations",
        post(admin, "Northbound/Commit", BLUE.replace("Switch", "SwitchPort")));
    expect(
        429,
        "message_bytes",
        post(admin, "Northbound/Commit", BLUE.replace("blü", "b".repeat(5 << 20))));
    try (var socket = open("Commit", HttpLimits.BODY_BYTES + 1, "")) {
      assertTrue(
          new String(socket.getInputStream().readAllBytes(), UTF_8).startsWith("HTTP/1.1 413"));
    }
    assertEquals(revision, server.store.snapshot().revision());
  }

  @Test
  void aWatchSendsEachChangeAndEndsWithItsClient() throws Exception {
    try (var lines =
        client
            .send(post(reader, "Northbound/Watch", "{}").build(), BodyHandlers.ofLines())
            .body()) {
      var events = lines.iterator();
      assertTrue(events.next().contains("SNAPSHOT"));
      for (int i = 0; i < 20; i++) {
        server.store.commit(Edit.transaction(aSwitch("switch" + i))).join();
        assertTrue(events.next().contains("\"switch" + i + "\""));
      }
    }
    eventually("the watch ends", () -> server.server.watching() == 0);
  }

  @Test
  void aWaitEndsWithItsClient() throws Exception {
    server.store.commit(Edit.transaction(aSwitch("red"))).join();
    var body =
        "{\"revision\": " + server.store.snapshot().revision() + ", \"stage\": \"INSTALLED\"}";
    try (var socket = open("WaitFor", body.length(), body)) {
      eventually("the wait begins", () -> server.server.waiting() == 1);
    }
    eventually("the wait ends", () -> server.server.waiting() == 0);
  }

  @Test
  void theLinesOfABackupRestoreIt() throws Exception {
    expect(200, "revision", post(admin, "Northbound/Commit", BLUE));
    // More often than backups and restores may run at the same time.
    for (int i = 0; i < 3; i++) {
      var backup = expect(200, "data", post(admin, "Cluster/Backup", ""));
      server.store.commit(Edit.transaction(aSwitch("red"))).join();
      expect(200, "revision", post(admin, "Cluster/Restore", backup));
      assertEquals(1, server.store.snapshot().rows(LogicalSwitch.class).size());
    }
  }

  private Socket open(String method, int length, String body) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), http.address().getPort());
    socket.setSoTimeout(120_000);
    socket
        .getOutputStream()
        .write(
            "POST /v1/Northbound/%s HTTP/1.1\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(method, admin.text(), length, body)
                .getBytes(UTF_8));
    return socket;
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http.address().getPort() + path))
        .timeout(Duration.ofMinutes(2));
  }

  private HttpRequest.Builder post(BearerToken token, String method, String body) {
    return request("/v1/" + method)
        .header("Authorization", "Bearer " + token.text())
        .POST(BodyPublishers.ofString(body));
  }

  private String expect(int status, String part, HttpRequest.Builder request) throws Exception {
    var response = client.send(request.build(), BodyHandlers.ofString());
    assertEquals(status, response.statusCode(), response::body);
    assertTrue(response.body().contains(part), response::body);
    return response.body();
  }
}
