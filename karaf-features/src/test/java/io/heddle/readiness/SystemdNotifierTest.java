package io.heddle.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.Needs;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages that arrive at a socket such as that of systemd. */
class SystemdNotifierTest {
  /** Prints each datagram in one line. systemd-notify also sends BARRIER=1, to wait for us. */
  private static final String RECEIVER =
      """
      import socket, sys
      receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
      receiver.bind(sys.argv[1])
      print("bound", flush=True)
      while True:
          message = receiver.recv(65536).decode()
          if message != "BARRIER=1":
              print(message.strip().replace("\\n", "|"), flush=True)
      """;

  @TempDir Path folder;

  @Test
  void messagesArriveInOrder() throws Exception {
    Needs.programs("systemd-notify", "python3");
    var socket = folder.resolve("notify").toString();
    var receiver = new ProcessBuilder("python3", "-c", RECEIVER, socket).start();
    try (var lines =
        new BufferedReader(
            new InputStreamReader(receiver.getInputStream(), StandardCharsets.UTF_8))) {
      assertEquals("bound", lines.readLine());
      var manager = new SystemdNotifier(Map.of("NOTIFY_SOCKET", socket));
      manager.ready("works on 0.0.0.0:6653");
      manager.status("a reason\nREADY=0");
      manager.stopping();
      var received = new ArrayList<String>();
      for (int i = 0; i < 3; i++) {
        received.add(lines.readLine());
      }
      assertEquals(
          List.of(
              "READY=1|STATUS=works on 0.0.0.0:6653",
              "STATUS=a reason READY=0",
              "STOPPING=1|STATUS=Heddle is stopping"),
          received);
    } finally {
      receiver.destroyForcibly();
    }
  }

  /** Neither blocks nor throws. */
  @Test
  void failuresAreIgnored() {
    new SystemdNotifier(Map.of()).ready("works");
    var missing = folder.resolve("missing").toString();
    new SystemdNotifier(Map.of("NOTIFY_SOCKET", missing)).ready("works");
  }
}
