package io.heddle.northbound.unix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Needs;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The users of real connections. Each test decides when the server accepts. */
class UserServerChannelTest {
  private static final String HERE = "127.0.0.1";

  private final Server server = new Server();

  /** Runs without an event loop. */
  private static final class Server extends UserServerChannel {
    int listen(String address) throws IOException {
      javaChannel().bind(new InetSocketAddress(address, 0)).configureBlocking(true);
      return javaChannel().socket().getLocalPort();
    }

    SocketAddress accept() throws Exception {
      var accepted = new ArrayList<Object>();
      assertEquals(1, doReadMessages(accepted));
      var connection = (Channel) accepted.getFirst();
      var client = connection.remoteAddress();
      connection.unsafe().closeForcibly();
      return client;
    }
  }

  @AfterEach
  void close() {
    server.unsafe().closeForcibly();
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, 127.0.0.1", "::1, ::1", "::, 127.0.0.1", "::, ::ffff:127.0.0.1"})
  void findsAnotherUser(String listen, String connect) throws Exception {
    Needs.root();
    Needs.address(listen.contains(":") ? "::1" : listen);
    var process = connectAs(65534, connect, server.listen(listen));
    var client = assertInstanceOf(LocalClient.class, server.accept());
    assertEquals("nobody", client.account().name());
    assertFalse(client.isPrivileged());
    process.waitFor();
  }

  private static Process connectAs(int uid, String address, int port) throws IOException {
    var script = "exec 3<>/dev/tcp/%s/%d; read -rt 60 <&3".formatted(address, port);
    return new ProcessBuilder(
            Needs.program("setpriv"), "--reuid=" + uid, "--clear-groups", "bash", "-c", script)
        .start();
  }

  @Test
  void aClientThatOnlyWaitsForItsAnswerKeepsItsUser() throws Exception {
    try (var socket = new Socket(InetAddress.ofLiteral(HERE), server.listen(HERE))) {
      socket.shutdownOutput();
      assertTrue(assertInstanceOf(LocalClient.class, server.accept()).isPrivileged());
    }
  }

  @Test
  void aClosedSocketHasNoUser() throws Exception {
    new Socket(InetAddress.ofLiteral(HERE), server.listen(HERE)).close();
    assertFalse(server.accept() instanceof LocalClient);
  }

  @Test
  void aResetConnectionDoesNotGetTheNextUserOfItsPort() throws Exception {
    int port = server.listen(HERE);
    var first = new Socket(InetAddress.ofLiteral(HERE), port);
    var address = first.getLocalAddress();
    int reused = first.getLocalPort();
    first.setSoLinger(true, 0);
    first.close();
    try (var second = new Socket(InetAddress.ofLiteral(HERE), port, address, reused)) {
      assertFalse(server.accept() instanceof LocalClient);
      assertEquals(
          second.getLocalPort(), assertInstanceOf(LocalClient.class, server.accept()).getPort());
    }
  }

  /** Linux reports all other users as nobody, which here is also the server's own user. */
  @Test
  void usersOutsideTheServersNamespaceAreUnknown() throws Exception {
    Needs.namespaces();
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var line = new ArrayList<>(List.of("unshare", "--user", "--map-user=65534", java, "-cp"));
    line.addAll(List.of(System.getProperty("java.class.path"), InNamespace.class.getName()));
    var process = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (var out = process.inputReader(StandardCharsets.UTF_8)) {
      var client = connectAs(4711, HERE, Integer.parseInt(out.readLine()));
      assertEquals("InetSocketAddress", out.readLine());
      client.waitFor();
    } finally {
      process.destroy();
    }
  }

  /** Prints its port, and the class of its first client's address. */
  static final class InNamespace {
    private InNamespace() {}

    static void main() throws Exception {
      var server = new Server();
      System.out.println(server.listen(HERE));
      System.out.println(server.accept().getClass().getSimpleName());
    }
  }
}
