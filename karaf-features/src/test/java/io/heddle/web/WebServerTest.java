package io.heddle.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.metrics.OneMember;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.Readiness;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.Role;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.DomainSet;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Origin;
import io.heddle.v1.PortGroup;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server's checks, and answers that the browser tests do not cover. */
class WebServerTest {
  private final MemoryStore store = new MemoryStore();

  @TempDir private Path folder;

  private WebServer serve(AccessControl access, Optional<Tls> tls) throws IOException {
    var sources =
        new WebSources(
            store,
            new Progress(),
            new Problems(),
            new OneMember(),
            new Readiness(Scheduler.system()::nanos),
            new Reachability(Optional::empty),
            new AccessAnalysis(Optional::empty),
            CounterReader.NOTHING,
            ActivityReader.NOTHING,
            ConnectionReader.NOTHING);
    var listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return new WebServer(
        listen, "Heddle.example, b", sources, new Endpoint("web", "", access), tls);
  }

  private WebServer serve() throws IOException {
    return serve(AccessControl.withoutFile(), Optional.empty());
  }

  private AccessControl roles(String... lines) throws Exception {
    return AccessControl.of(Files.writeString(folder.resolve("access"), String.join("\n", lines)));
  }

  /** Returns the whole response. Java's own client cannot send another Host. */
  private static String send(WebServer server, String request, String... headers)
      throws IOException {
    try (var socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      var lines = new ArrayList<>(List.of(request + " HTTP/1.1", "Connection: close"));
      lines.addAll(List.of(headers));
      if (lines.stream().noneMatch(line -> line.startsWith("Host:"))) {
        lines.add("Host: localhost:9654");
      }
      var text = String.join("\r\n", lines) + "\r\n\r\n";
      socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static int status(WebServer server, String request, String... headers)
      throws IOException {
    return Integer.parseInt(send(server, request, headers).split(" ", -1)[1]);
  }

  private void commit(Message... rows) {
    var origin = Origin.newBuilder().setWho("alice").setProof(Origin.Proof.TOKEN);
    var transaction = Edit.transaction(Stream.of(rows).map(Edit::put).toList()).toBuilder();
    assertInstanceOf(
        Outcome.Committed.class, store.commit(transaction.setOrigin(origin).build()).join());
  }

  @ParameterizedTest
  @CsvSource({
    "200, Host: 127.0.0.1:9654",
    "200, Host: [::1]:9654",
    "200, Host: heddle.EXAMPLE",
    "403, Host: other.example:9654",
    "403, Host: localhost.other.example",
    "403, Host: 127.0.0.1.other.example",
    "403, Host:",
    "200, Origin: http://localhost:9654",
    "403, Origin: http://localhost:8080",
    "403, Origin: null",
    "200, Sec-Fetch-Site: same-origin",
    "403, Sec-Fetch-Site: same-site",
    "403, Sec-Fetch-Site: cross-site"
  })
  void onlyThePageItselfGetsData(int expected, String header) throws IOException {
    try (var server = serve()) {
      assertEquals(expected, status(server, "GET /data/pulse", header));
    }
  }

  @Test
  void servesOnlyItsFilesAndChangesNothing() throws IOException {
    try (var server = serve()) {
      var page = send(server, "GET /", "Sec-Fetch-Site: cross-site");
      assertTrue(page.contains("<title>Heddle</title>"), page);
      assertTrue(page.contains("default-src 'none'; script-src 'self';"), page);
      assertEquals(200, status(server, "GET /page.js"));
      assertEquals(404, status(server, "GET /WebServer.class"));
      assertEquals(404, status(server, "GET /data/nothing"));
      assertEquals(404, status(server, "GET /data/row?kind=Acl&id=none"));
      assertEquals(400, status(server, "GET /data/ports?offset=-1"));
      assertEquals(405, status(server, "POST /data/pulse"));
      // More often than there are places for slow requests.
      for (int i = 0; i <= WebLimits.SLOW_REQUESTS; i++) {
        assertEquals(400, status(server, "GET /data/connections?verdict=maybe"));
        assertTrue(send(server, "GET /data/trace?from=a&to=b").endsWith("has not started yet"));
      }
    }
  }

  @Test
  void dataNeedsTheRoleReadAndTheNamesOfClientsTheRoleAdmin() throws Exception {
    commit(LogicalSwitch.newBuilder().setName("blue").build());
    var reader = BearerToken.generate("reader");
    var admin = BearerToken.generate("admin");
    var access = roles(reader.line(Role.READ), admin.line(Role.ADMIN));
    try (var server = serve(access, Optional.empty())) {
      assertEquals(200, status(server, "GET /"));
      assertEquals(401, status(server, "GET /data/commits"));
      assertEquals(401, status(server, "GET /data/commits", "Authorization: Bearer wrong"));
      var read = send(server, "GET /data/commits", "Authorization: Bearer " + reader.text());
      assertTrue(read.contains("blue") && !read.contains("alice"), read);
      var all = send(server, "GET /data/commits", "Authorization: Bearer " + admin.text());
      assertTrue(all.contains("alice"), all);
    }
  }

  @Test
  void aPortShowsItsDomainNames() throws IOException {
    commit(
        LogicalSwitch.newBuilder().setName("s").build(),
        PortGroup.newBuilder().setName("g").build(),
        LogicalSwitchPort.newBuilder()
            .setName("p")
            .setLogicalSwitch("s")
            .addPortGroups("g")
            .build(),
        DomainSet.newBuilder()
            .setName("names")
            .addDomains("*.example.org")
            .addClients("g")
            .build());
    try (var server = serve()) {
      var page = send(server, "GET /data/row?kind=LogicalSwitchPort&id=p");
      assertTrue(page.contains("*.example.org"), page);
    }
  }

  @Test
  void aPortShowsItsFloatingIpButNotThatOfAnotherTenant() throws IOException {
    var rule = Nat.newBuilder().setType("dnat_and_snat").setLogicalIp("10.0.0.5");
    var port = LogicalSwitchPort.newBuilder().setLogicalSwitch("s");
    commit(
        LogicalSwitch.newBuilder().setName("s").build(),
        LogicalRouter.newBuilder().setName("r").build(),
        LogicalRouter.newBuilder().setName("other").build(),
        LogicalRouterPort.newBuilder()
            .setName("r-s")
            .setLogicalRouter("r")
            .setMac("0e:00:00:00:00:01")
            .addNetworks("10.0.0.1/24")
            .build(),
        port.clone().setName("s-r").setType("router").putOptions("router-port", "r-s").build(),
        port.clone().setName("p").addAddresses("0a:00:00:00:00:05 10.0.0.5").build(),
        rule.clone().addRouters("r").setExternalIp("192.0.2.5").build(),
        rule.clone().addRouters("other").setExternalIp("192.0.2.6").build());
    try (var server = serve()) {
      var page = send(server, "GET /data/row?kind=LogicalSwitchPort&id=p");
      assertTrue(page.contains("192.0.2.5") && !page.contains("192.0.2.6"), page);
    }
  }

  @Test
  void secretsAreHiddenEvenFromAdmins() throws IOException {
    var peer = BgpPeer.newBuilder().setName("leaf").setAddress("192.0.2.254").setLocalAs(65000);
    commit(peer.setPassword("sesame-1").putExternalIds("api-token", "sesame=2").build());
    commit(peer.setPassword("sesame-3").putExternalIds("api-token", "sesame=4").build());
    long changed = store.snapshot().revision();
    try (var server = serve()) {
      var row = send(server, "GET /data/row?kind=BgpPeer&id=leaf");
      var difference = send(server, "GET /data/commit?revision=" + changed);
      for (var answer : List.of(row, difference)) {
        assertTrue(answer.contains("[\"(hidden)\"]") && answer.contains("api-token"), answer);
        assertFalse(answer.contains("sesame"), answer);
      }
      for (var data :
          List.of("peers", "search?q=192.0.2.254", "commits", "commit?revision=" + (changed - 1))) {
        var answer = send(server, "GET /data/" + data);
        assertTrue(answer.contains("leaf") && !answer.contains("sesame"), answer);
      }
      assertTrue(send(server, "GET /data/search?q=sesame").contains("\"total\":0"));
    }
  }

  @Test
  void withTlsACertificateNeedsTheRoleRead() throws Exception {
    var pki = new Pki(folder, "authority").issue("operator").issue("other");
    pki.issue("heddle", "heddle", 30, "ec -pkeyopt ec_paramgen_curve:prime256v1", "DNS:localhost");
    var tls = Optional.of(new Tls(pki.files("heddle")));
    try (var server = serve(roles("read certificate operator"), tls)) {
      var url = URI.create("https://localhost:" + server.address().getPort() + "/data/pulse");
      for (var expected : Map.of("operator", 200, "other", 403).entrySet()) {
        var context = new Tls(pki.files(expected.getKey())).context();
        var response =
            HttpClient.newBuilder()
                .sslContext(context)
                .build()
                .send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.discarding());
        assertEquals(expected.getValue(), response.statusCode());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, one",
    "10.0.0., one two",
    "10.0.0.8/29, two",
    "fd00:0::0:1, one",
    "fd00::/16, one vip",
    "fd00::80, vip",
    "0A-00-00-00-00-02, two",
    "0a00.0000.0002, two",
    "0a0000000002, two",
    "my+VM, two",
    "10.0.0.99, ''"
  })
  void findsRowsByAddressInAnySpelling(String text, String names) throws IOException {
    var port = LogicalSwitchPort.newBuilder().setLogicalSwitch("s");
    commit(
        LogicalSwitch.newBuilder().setName("s").build(),
        port.clone().setName("one").addAddresses("0a:00:00:00:00:01 10.0.0.1 fd00::1").build(),
        port.clone()
            .setName("two")
            .addAddresses("0a:00:00:00:00:02 10.0.0.12")
            .putExternalIds("neutron:port_name", "My vm")
            .build(),
        LoadBalancer.newBuilder().setName("vip").putVips("[fd00::80]:80", "").build());
    try (var server = serve()) {
      var answer = send(server, "GET /data/search?q=" + text);
      var found = Pattern.compile("\"name\":\"(\\w+)\"").matcher(answer).results();
      assertEquals(names, found.map(hit -> hit.group(1)).collect(Collectors.joining(" ")));
    }
  }
}
