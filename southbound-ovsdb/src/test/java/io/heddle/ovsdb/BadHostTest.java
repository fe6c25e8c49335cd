package io.heddle.ovsdb;

import static io.heddle.model.Eventually.NEVER;
import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.heddle.model.Eventually;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A misbehaving host harms at most itself, never another host. */
@Order(1)
class BadHostTest {
  private static final byte[] WITHOUT_FAIL_MODE =
      """
      {"id": 0, "method": "transact", "params": ["Open_vSwitch", {"op": "update", "table": "Bridge",
       "where": [["name", "==", "br-int"]], "row": {"fail_mode": ["set", []]}}]}
      """
          .getBytes(StandardCharsets.UTF_8);

  private static final Duration LIMIT = Duration.ofSeconds(2);

  private final ControllerSide control =
      new ControllerSide(
          ControllerSide.loopback()
              .with(
                  s -> s.timing(ControllerSide.QUICK).maxConnections(8).maxMessageBytes(1 << 20)));
  private final OvsHost hv1 = OvsHost.withPerHostPorts("hv1");
  private final List<OvsHost> others = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();

  @BeforeEach
  void join() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    eventually("hv1 has joined", () -> control.encaps("hv1").size() == 1);
    eventually("it has a bridge", () -> !hv1.get("Bridge", "br-int", "datapath_id").isEmpty());
  }

  @AfterEach
  void close() throws IOException {
    others.forEach(OvsHost::close);
    hv1.close();
    control.close();
    for (var socket : sockets) {
      socket.close();
    }
  }

  /** Turns time limits on. The clock is stopped afterwards, so that hosts can join first. */
  private void limit(Duration handshake, Duration deadAfter, Duration takeover) {
    control.time.stop();
    control.restart(ControllerSide.limits(handshake, deadAfter, takeover));
    eventually("hv1 is back", () -> control.southbound().connected("hv1").isPresent());
  }

  private OvsHost host(String name) {
    var host = OvsHost.withPerHostPorts(name);
    others.add(host);
    return host;
  }

  private Socket connect() throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), control.port());
    socket.setSoTimeout(Eventually.PATIENCE_MILLIS);
    sockets.add(socket);
    return socket;
  }

  /** True once the other side has closed the connection; fails after the socket's read timeout. */
  private static boolean isClosed(Socket socket) {
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (java.net.SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private void hv1Works() {
    var device = "tap" + System.nanoTime() % 1_000_000;
    hv1.plug(device, "works");
    eventually("hv1 works", () -> control.bindings("hv1").contains("works " + device));
    hv1.vsctl("del-port", device);
  }

  @Test
  void everyIfaceIdBindsOrIsAProblem() {
    var ids =
        List.of(
            "lsp\"1\\", "\\", "\\\\", "\"", "{}[]", "ü 🙂 漢", "a\nb\tc", "'; drop table", "\u007f");
    for (int i = 0; i < ids.size(); i++) {
      var quoted =
          ids.get(i)
              .replace("\\", "\\\\")
              .replace("\"", "\\\"")
              .replace("\n", "\\n")
              .replace("\t", "\\t");
      hv1.plug("tap" + i, "\"" + quoted + "\"");
    }
    hv1.plug("tap-long", "x".repeat(10_240));
    var expected = new ArrayList<String>();
    for (int i = 0; i < ids.size(); i++) {
      expected.add(ids.get(i) + " tap" + i);
    }
    expected.sort(null);
    becomes(expected, () -> control.bindings("hv1"));
    eventually(
        "the long one is a problem",
        () -> control.hasProblem("hv1", "10240 characters long, more than 255"));
    assertTrue(control.southbound().connected("hv1").isPresent());
    hv1Works();
  }

  @Test
  void malformedMessagesEndTheirConnection() throws IOException {

    var deep = "{\"a\":".repeat(200);
    var long1 = "{\"a\":\"" + "x".repeat(2 << 20);
    for (var nonsense :
        List.of(
            "GET / HTTP/1.1\r\n\r\n",
            "{\"a\":]",
            deep,
            long1,
            "{\"method\":5}",
            "{}",
            "{\"id\":null,\"result\":[1],\"error\":null}\u0000")) {
      var socket = connect();
      try {
        socket.getOutputStream().write(nonsense.getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        // The controller may close the connection before all bytes are written.
      }
      assertTrue(isClosed(socket), nonsense.substring(0, Math.min(30, nonsense.length())));
    }
    eventually("it is said", () -> control.hasProblem("127.0.0.1", "was dropped: "));
    hv1Works();
  }

  @Test
  void reportsAnErrorReplyAndKeepsTheConnection() throws IOException {
    var json = new ObjectMapper();
    var rows =
        """
        {"Open_vSwitch":{"00000000-0000-0000-0000-000000000001":{"new":{"external_ids":["map",[
          ["system-id","hv2"],["ovn-encap-type","geneve"],["ovn-encap-ip","192.0.2.2"]]]}}}}
        """;
    var socket = connect();
    var refused = new AtomicLong();
    var host =
        new Thread(
            () -> {
              try (var requests =
                  json.readerFor(JsonNode.class).<JsonNode>readValues(socket.getInputStream())) {
                while (requests.hasNext()) {
                  var request = requests.next();
                  var reply =
                      switch (request.path("method").asText()) {
                        case "get_schema" ->
                            "\"result\":" + Files.readString(OvsHost.SCHEMA) + ",\"error\":null";
                        case "monitor" -> "\"result\":" + rows + ",\"error\":null";
                        case "echo" -> "\"result\":[],\"error\":null";
                        default -> "\"error\":{\"error\":\"not allowed\",\"details\":\"why not\"}";
                      };
                  refused.addAndGet(reply.startsWith("\"error") ? 1 : 0);
                  var message = "{\"id\":" + request.get("id") + "," + reply + "}";
                  socket.getOutputStream().write(message.getBytes(StandardCharsets.UTF_8));
                }
              } catch (IOException e) {
                // The socket is closed when the test ends.
              }
            });
    host.start();
    eventually(
        "the error is named",
        () ->
            control.hasProblem(
                "hv2", "refuses the configuration: a request was answered with an error: {"));
    assertTrue(control.hasProblem("hv2", "why not"));
    eventually("it is tried again", () -> refused.get() > 1);
    assertTrue(control.southbound().connected("hv2").isPresent());
  }

  @Test
  void dropsASilentConnection() throws IOException {
    limit(LIMIT, NEVER, NEVER);
    control.time.resume();
    var socket = connect();
    assertTrue(isClosed(socket));
    eventually(
        "it is said",
        () ->
            control.hasProblem(
                "127.0.0.1", "it did not send its tables within 2 s; check the host"));
    hv1Works();
  }

  @Test
  void dropsAConnectionThatNeverCompletesAMessage() throws Exception {
    limit(LIMIT, NEVER, NEVER);
    control.time.resume();
    var socket = connect();
    int drops = 0;
    try {
      while (drops < 1000) {
        drops++;
        socket.getOutputStream().write('{');
        socket.getOutputStream().write("\"x\":".getBytes(StandardCharsets.UTF_8));
        Thread.sleep(100);
      }
    } catch (IOException e) {
      // The controller closed the connection, as expected.
    }
    assertTrue(drops < 1000, "it is still connected");
  }

  @Test
  void stopsReadingFromAHostThatReadsNoReplies() throws IOException {

    try (var calm = new ControllerSide();
        var socket = new Socket(InetAddress.getLoopbackAddress(), calm.port())) {
      var echo = "{\"id\":1,\"method\":\"echo\",\"params\":[\"" + "x".repeat(100_000) + "\"]}";
      var sent = new AtomicLong();
      var writer = new Thread(() -> flood(socket, echo.getBytes(StandardCharsets.UTF_8), sent));
      writer.start();
      eventually("it sends", () -> sent.get() > 0);
      long before = -1;
      while (before != sent.get() && before < 64 << 20) {
        before = sent.get();
        stays("it is open", Duration.ofSeconds(1), writer::isAlive);
      }
      assertTrue(before < 64 << 20, before + " bytes were taken in");
    }
  }

  private static void flood(Socket socket, byte[] bytes, AtomicLong sent) {
    try {
      while (true) {
        socket.getOutputStream().write(bytes);
        sent.addAndGet(bytes.length);
      }
    } catch (IOException e) {
      // The socket is closed when the test ends.
    }
  }

  @Test
  void moreConnectionsThanAllowedAreRefused() throws IOException {
    limit(LIMIT, NEVER, NEVER);
    var crowd = new ArrayList<Socket>();
    for (int i = 0; i < 12; i++) {
      crowd.add(connect());
    }
    eventually(
        "it is said", () -> control.hasProblem("127.0.0.1", "a connection was refused: all"));
    hv1Works();
    control.time.resume();
    for (var socket : crowd) {
      assertTrue(isClosed(socket));
    }
    host("hv2").join(control.port(), "geneve", "192.0.2.2");
    eventually("there is room again", () -> control.southbound().connected("hv2").isPresent());
  }

  @Test
  void refusesASecondHostWithTheSameName() {
    var twin = host("hv1");
    twin.join(control.port(), "geneve", "192.0.2.9");
    eventually("it is said", () -> control.hasProblem("hv1", "two connections claim"));
    var problem = control.problems.list().get(0).message();
    var peers = control.southbound().hosts().stream().map(OvsdbHost::peer).toList();
    assertEquals(2, peers.size());
    assertTrue(peers.stream().allMatch(problem::contains), problem + " names " + peers);
    stays(
        "the first is unaffected",
        Duration.ofSeconds(3),
        () ->
            control.encaps("hv1").equals(List.of("geneve 192.0.2.1 {csum=true}"))
                && control.hasProblem("hv1", "two connections claim"));
    assertEquals("", twin.vsctl("list-br").strip());
    hv1Works();
    twin.vsctl(
        "set",
        "Open_vSwitch",
        ".",
        "external_ids:system-id=hv2",
        "external_ids:hostname=hv2.example");
    becomes(List.of("geneve 192.0.2.9 {csum=true}"), () -> control.encaps("hv2"));
    eventually("all is well", () -> control.problems.list().isEmpty());
  }

  @Test
  void aReconnectingHostReplacesItsHalfOpenConnection() {
    limit(NEVER, NEVER, LIMIT);
    control.time.resume();
    hv1.freezeDatabase(true);
    var reborn = host("hv1");
    reborn.join(control.port(), "geneve", "192.0.2.1");
    eventually("the new one is configured", () -> reborn.vsctl("list-br").strip().equals("br-int"));
    reborn.plug("tap1", "p1");
    becomes(List.of("p1 tap1"), () -> control.bindings("hv1"));
    hv1.freezeDatabase(false);
  }

  @Test
  void aHangingHostIsDroppedAndDelaysNoOther() {
    limit(NEVER, LIMIT, NEVER);
    var hv2 = host("hv2");
    hv2.join(control.port(), "geneve", "192.0.2.2");
    eventually("hv2 has joined", () -> control.southbound().connected("hv2").isPresent());
    hv2.freezeDatabase(true);
    control.time.resume();
    eventually("hv2 is given up", () -> control.southbound().connected("hv2").isEmpty());
    eventually(
        "and it is said",
        () -> control.hasProblem("hv2", " s; check the host and the network to it"));
    control.time.stop();
    hv2.freezeDatabase(false);
    eventually("hv2 is back", () -> control.southbound().connected("hv2").isPresent());

    hv2.freezeDatabase(true);
    var hv3 = host("hv3");
    hv3.join(control.port(), "geneve", "192.0.2.3");
    eventually(
        "hv1 has a tunnel to hv3 meanwhile", () -> hv1.ports("br-int").contains("ovn-hv3-0"));
    hv1Works();
    hv2.freezeDatabase(false);
    becomes(Optional.of(2), () -> control.southbound().connected("hv2").map(OvsdbHost::tunnels));
  }

  @Test
  void reportsADuplicateTunnelAddress() {
    var hv2 = host("hv2");
    hv2.join(control.port(), "geneve", "192.0.2.1");
    eventually(
        "it is said", () -> control.hasProblem("hv2", "192.0.2.1 is that of chassis \"hv1\""));
    assertEquals(List.of(), control.encaps("hv2"));
    assertEquals(1, control.encaps("hv1").size());
    hv2.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-encap-type=vxlan");
    hv2.plug("tap1", "seen after the other type");
    eventually("its change has been looked at", () -> control.bindings("hv2").size() == 1);
    assertTrue(control.hasProblem("hv2", "192.0.2.1 is that of chassis \"hv1\""));
    assertEquals(List.of(), control.encaps("hv2"));
    hv2.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-encap-type=geneve");
    hv2.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-encap-ip=192.0.2.2");
    becomes(List.of("geneve 192.0.2.2 {csum=true}"), () -> control.encaps("hv2"));
    eventually("all is well", () -> control.problems.list().isEmpty());
  }

  @Test
  void aHostWithoutANameIsReportedAndJoinsOnceItHasOne() {
    var hv2 = host("hv2");
    hv2.vsctl("--no-wait", "set-manager", "tcp:127.0.0.1:" + control.port());
    var missing = "external_ids:system-id is not set";
    eventually(
        "it is said",
        () -> control.problems.list().stream().anyMatch(p -> p.message().contains(missing)));
    hv2.join(control.port(), "geneve", "192.0.2.2");
    eventually("it joins", () -> control.encaps("hv2").size() == 1);
    eventually("all is well", () -> control.problems.list().isEmpty());
  }

  @Test
  void limitsRepairsOfAHostThatRevertsThem() {
    // The limit is a rate, which a slow machine would not reach.
    control.time.stop();
    var stop = new AtomicBoolean();
    var foe =
        new Thread(
            () -> {
              try (var database = hv1.database()) {
                var answer = ByteBuffer.allocate(4096);
                while (!stop.get()) {
                  database.write(ByteBuffer.wrap(WITHOUT_FAIL_MODE));
                  database.read(answer.clear());
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    foe.start();
    try {
      eventually("it is said", () -> control.hasProblem("hv1", "keeps changing"));
    } finally {
      stop.set(true);
      control.time.resume();
    }
    becomes("secure", () -> hv1.vsctl("get-fail-mode", "br-int").strip());
    eventually("it is over", () -> control.problems.list().isEmpty());
  }
}
