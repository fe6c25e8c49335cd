package io.heddle.northbound.raft.cluster;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.Eventually;
import io.heddle.model.FreePort;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.transport.Transport;
import io.heddle.runtime.Scheduler;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailureDetectorTest {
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
    }
  }

  private MemberLinks start(
      String name, InetSocketAddress own, Map<String, InetSocketAddress> others) {
    var settings =
        StoreSettings.alone(folder)
            .clustered(name, own, others)
            .withElectionTimeout(Eventually.NEVER);
    var links = new MemberLinks(settings, Transport.of(settings), Scheduler.system());
    links.messaging().start().join();
    return links;
  }
}
