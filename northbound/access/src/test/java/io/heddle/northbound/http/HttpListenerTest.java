package io.heddle.northbound.http;

import static io.heddle.model.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.heddle.model.Eventually;
import io.heddle.model.Needs;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The listener has one thread for requests, so a client that holds it would block the test. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HttpListenerTest {
  private static final ByteString LARGE =
      ByteString.copyFrom(new byte[HttpLimits.UNSENT_BYTES / 2]);

  private final List<AutoCloseable> parts = new ArrayList<>();
  private final AtomicInteger calls = new AtomicInteger();
  private HttpListener listener;

  private void listen(Optional<Tls> tls) throws IOException {
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    listener =
        new HttpListener(
            "test",
            any,
            tls,
            false,
            1,
            Eventually.NEVER,
            (call, body, exchange) -> exchange.reply(answer(call)));
    parts.add(listener);
  }

  private HttpReply answer(HttpCall call) {
    calls.incrementAndGet();
    var client = call.credentials();
    return switch (call.uri().getPath()) {
      case "/large" -> HttpReply.of(200, "application/octet-stream", LARGE);
      case "/fault" -> throw new IllegalStateException("a fault for the test");
      default ->
          HttpReply.text(
              200, client.peer().map(p -> p + " ").orElse("") + client.from().orElseThrow());
    };
  }

  @AfterEach
  void close() throws Exception {
    for (var part : parts) {
      part.close();
    }
  }

  private Socket connect(String from) throws IOException {
    var socket = new Socket();
    parts.add(socket);
    socket.setReceiveBufferSize(1 << 16);
    socket.bind(new InetSocketAddress(from, 0));
    socket.connect(listener.address());
    return socket;
  }

  private static Socket send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.1\r\nConnection: close\r\n\r\n";
  }

  private static String ask(Socket socket, String request) throws IOException {
    return new String(send(socket, request).getInputStream().readAllBytes(), UTF_8);
  }

  private void assertStatus(int status, String request) throws IOException {
    var response = ask(connect("127.0.0.1"), request);
    assertTrue(response.startsWith("HTTP/1.1 " + status), response);
  }

  /** An address that was looked up prints its name before the slash. */
  @Test
  void knowsAClientOfTlsByItsCertificateAndLooksUpNoName(@TempDir Path folder) throws Exception {
    var pki = new Pki(folder, "authority").issue("heddle").issue("prometheus");
    listen(Optional.of(new Tls(pki.files("heddle"))));
    // The first bytes of a handshake.
    send(connect("127.0.0.1"), "\u0016\u0003\u0001");
    var plain = connect("127.0.0.1");
    var factory = new Tls(pki.files("prometheus")).context().getSocketFactory();
    var response = ask(factory.createSocket(plain, "heddle", plain.getPort(), true), get("/"));
    assertTrue(response.endsWith("\nprometheus /127.0.0.1:" + plain.getLocalPort()), response);
  }

  @Test
  void stalledClientsLoseTheirOwnConnections() throws Exception {
    Needs.address("127.0.0.2");
    listen(Optional.empty());
    var other = connect("127.0.0.1");
    var stalled = new ArrayList<Socket>();
    for (int i = 0; i < HttpLimits.CONNECTIONS + 10; i++) {
      stalled.add(i == 0 ? connect("127.0.0.2") : send(connect("127.0.0.2"), "GET / HT"));
    }
    assertTrue(ask(connect("127.0.0.2"), get("/")).startsWith("HTTP/1.1 200"));
    assertEquals(-1, stalled.get(0).getInputStream().read());
    assertTrue(ask(other, get("/")).startsWith("HTTP/1.1 200"));
  }

  @Test
  void clientsThatDoNotReadHoldNoThreadAndLimitedMemory() throws Exception {
    listen(Optional.empty());
    var stalled = new ArrayList<Socket>();
    for (int i = 0; i < 3; i++) {
      stalled.add(send(connect("127.0.0.1"), get("/large")));
      eventually("the request is answered", () -> calls.get() == stalled.size());
    }
    assertStatus(200, get("/"));
    var nowhere = OutputStream.nullOutputStream();
    assertTrue(stalled.get(0).getInputStream().transferTo(nowhere) < LARGE.size());
    assertTrue(stalled.get(2).getInputStream().transferTo(nowhere) > LARGE.size());
  }

  @Test
  void answersUnusualRequests() throws Exception {
    listen(Optional.empty());
    assertStatus(400, "hello\r\n\r\n");
    assertStatus(400, get("/%zz"));
    assertStatus(
        400, get("/" + "a".repeat(HttpLimits.HEAD_BYTES)).substring(0, HttpLimits.HEAD_BYTES + 2));
    assertStatus(500, get("/fault"));
    assertStatus(200, "GET / HTTP/1.0\r\n\r\n");
    assertStatus(200, "GET / HTTP/1.1\r\n\r\n".repeat(2));
    assertTrue(ask(connect("127.0.0.1"), get("/").replace("GET", "HEAD")).endsWith("\r\n\r\n"));
    var halfClosed = send(connect("127.0.0.1"), "GET / HTTP/1.1\r\n\r\n");
    halfClosed.shutdownOutput();
    assertTrue(
        new String(halfClosed.getInputStream().readAllBytes(), UTF_8).startsWith("HTTP/1.1 200"));
  }

  @Test
  void reportsATakenPort() throws Exception {
    listen(Optional.empty());
    assertThrows(
        IOException.class,
        () -> new HttpListener("test", listener.address(), Optional.empty(), 1, this::answer));
  }
}
