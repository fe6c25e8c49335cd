package io.heddle.northbound.raft.cluster;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import io.heddle.model.FreePort;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.transport.Transport;
import io.heddle.runtime.StoppableTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailureDetectorTest {
  /** Heartbeats in an election timeout. */
  private static final int HEARTBEATS = 4;

  private final StoppableTime time = StoppableTime.stopped();

  @TempDir Path folder;

  @Test
  void theEndOfAMemberIsNoticedBeforeTheNextHeartbeat() {
    var first = FreePort.loopback();
    var second = FreePort.loopback();
    try (var m1 = start("m1", first, Map.of("m2", second))) {
      var detector = m1.failureDetector();
      try (var m2 = start("m2", second, Map.of("m1", first))) {
        detector.sendHeartbeat(Set.of("m2"));
        eventually("m2 answers", () -> detector.reports().containsKey("m2"));
        assertFalse(detector.isLost("m2"));
      }
      eventually("m2 is gone", () -> detector.isLost("m2"));
      assertFalse(detector.mayRun("m2"));
    }
  }

  @Test
  void onlyTheTimeInWhichThisMemberRunsCountsAsSilence() {
    var first = FreePort.loopback();
    var second = FreePort.loopback();
    try (var m1 = start("m1", first, Map.of("m2", second));
        var unused = start("m2", second, Map.of("m1", first))) {
      var detector = m1.failureDetector();
      detector.sendHeartbeat(Set.of("m2"));
      eventually("m2 answers", () -> detector.reports().containsKey("m2"));

      time.pass(Eventually.NEVER.multipliedBy(3));
      assertTrue(detector.reports().containsKey("m2"), "before the next heartbeat");
      for (int i = 0; i <= 2 * HEARTBEATS; i++) {
        detector.sendHeartbeat(Set.of());
        assertTrue(detector.reports().containsKey("m2"));
        time.pass(Eventually.NEVER.dividedBy(HEARTBEATS));
      }
      assertFalse(detector.reports().containsKey("m2"));
      assertTrue(detector.mayRun("m2"));
    }
  }

  @Test
  void aSilentMemberMayRunOnlyWhileItsMachineAcceptsConnections() throws Exception {
    var at = FreePort.loopback();
    try (var m2 = new ServerSocket(at.getPort(), 1, at.getAddress());
        var m1 = start("m1", FreePort.loopback(), Map.of("m2", at))) {
      m2.setSoTimeout(Eventually.PATIENCE_MILLIS);
      var detector = m1.failureDetector();
      detector.sendHeartbeat(Set.of("m2"));
      try (var connection = m2.accept()) {
        answerHeartbeat(connection);
        eventually("m2 answers", () -> detector.reports().containsKey("m2"));

        // Its process stands still.
        outlastSilence(detector);
        try (var probe = m2.accept()) {
          assertEquals(-1, probe.getInputStream().read());
        }
        assertTrue(detector.mayRun("m2"));
        answerHeartbeat(connection);
        eventually("m2 answers again", () -> detector.reports().containsKey("m2"));

        // With a full backlog, the kernel drops SYNs, as a partition or a loss of power does.
        try (var first = new Socket(at.getAddress(), at.getPort());
            var second = new Socket(at.getAddress(), at.getPort())) {
          outlastSilence(detector);
          eventually("m2 is unreachable", () -> !detector.mayRun("m2"));
          assertFalse(detector.isLost("m2"));
        }
      }
    }
  }

  private void outlastSilence(FailureDetector detector) {
    while (detector.reports().containsKey("m2")) {
      time.pass(Eventually.NEVER.dividedBy(HEARTBEATS));
      detector.sendHeartbeat(Set.of("m2"));
    }
  }

  /** Answers one request as m2, in the frames of {@code MemberConnection}. */
  private static void answerHeartbeat(Socket connection) throws IOException {
    var in = new DataInputStream(connection.getInputStream());
    long number = ByteBuffer.wrap(in.readNBytes(in.readInt())).getLong(1);
    var report = MemberReport.newBuilder().setMember("m2").build().toByteArray();
    var frame = ByteBuffer.allocate(13 + report.length);
    frame.putInt(9 + report.length).put((byte) 2).putLong(number).put(report);
    connection.getOutputStream().write(frame.array());
  }

  private MemberLinks start(
      String name, InetSocketAddress own, Map<String, InetSocketAddress> others) {
    var settings =
        StoreSettings.alone(folder)
            .clustered(name, own, others)
            .withElectionTimeout(Eventually.NEVER)
            .withHeartbeat(Eventually.NEVER.dividedBy(HEARTBEATS));
    var links = new MemberLinks(settings, Transport.of(settings), time);
    links.messaging().start().join();
    return links;
  }
}
