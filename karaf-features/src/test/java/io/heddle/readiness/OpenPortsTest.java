package io.heddle.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.FreePort;
import io.heddle.model.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OpenPortsTest {
  OpenPortsTest() {
    Needs.file(Path.of("/proc/self/net/tcp"));
  }

  @Test
  void openedAndClosedPortsAreDetected() throws IOException {
    var socket = listen(FreePort.next());
    var everywhere = new ServerSocket(FreePort.next());
    int one = socket.getLocalPort();
    int other = everywhere.getLocalPort();
    var ports = new OpenPorts(Map.of("one", one, "the other", other));
    assertEquals(List.of(), ports.check());
    assertEquals(List.of(), ports.check());
    assertEquals(1, ports.searches(), "what was found is not searched for again");
    socket.close();
    assertEquals(List.of("one does not listen on port " + one), ports.check());
    try (var again = listen(one)) {
      assertEquals(List.of(), ports.check());
    }
    everywhere.close();
    assertEquals(
        List.of("one does not listen on port " + one, "the other does not listen on port " + other),
        ports.check());
  }

  /** A program that another test starts keeps a closed socket of this process for a moment. */
  private static ServerSocket listen(int port) throws IOException {
    var socket = new ServerSocket();
    socket.setOption(StandardSocketOptions.SO_REUSEPORT, true);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return socket;
  }

  /** The local port of an outgoing connection is not a listening port. */
  @Test
  void connectionsDoNotCountAsListeners() throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var client = new Socket(InetAddress.getLoopbackAddress(), server.getLocalPort())) {
      int port = client.getLocalPort();
      assertEquals(
          List.of("x does not listen on port " + port), new OpenPorts(Map.of("x", port)).check());
    }
  }

  @Test
  void portsOfOtherProcessesAreIgnored() throws Exception {
    var other =
        new ProcessBuilder(
                Needs.program("perl"),
                "-MIO::Socket::INET",
                "-e",
                "$| = 1; $s = IO::Socket::INET->new(Listen => 1, LocalAddr => '127.0.0.1');"
                    + " print $s->sockport, qq(\n); sleep 60")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (var said = other.inputReader()) {
      int port = Integer.parseInt(said.readLine());
      assertEquals(
          List.of("x does not listen on port " + port), new OpenPorts(Map.of("x", port)).check());
    } finally {
      other.destroyForcibly().waitFor();
    }
  }
}
