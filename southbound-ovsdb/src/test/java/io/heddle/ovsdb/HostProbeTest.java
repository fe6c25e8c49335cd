package io.heddle.ovsdb;

import static io.heddle.model.Eventually.NEVER;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.heddle.model.MemoryStore;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.ovsdb.wire.OvsdbTransport;
import io.heddle.runtime.Scheduler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HostProbeTest {
  @Test
  void aMemberDoesNotCountItsOwnDelayAgainstAHost() throws Exception {
    var timing = ControllerSide.limits(NEVER, Duration.ofSeconds(2), NEVER);
    var settings = ControllerSide.loopback().withTiming(timing);
    var timer = Scheduler.system().loop("timer");
    var progress = new Progress();
    var context =
        SessionContext.of(
            new MemoryStore(),
            new UUID(0, 1),
            progress,
            new PendingHosts(progress, Runnable::run, Scheduler.system()),
            new Problems(),
            snapshot -> Ownership.sole("m1", 1),
            settings,
            new Observations(Scheduler.system().clock(), () -> 0),
            Scheduler.system(),
            timer);
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var transport = new OvsdbTransport(settings.maxMessageBytes(), () -> Runnable::run)) {
      var address = (InetSocketAddress) listener.getLocalSocketAddress();
      var connection = transport.connect(address, Optional.empty(), Duration.ofMinutes(1)).get();
      var resumed = new AtomicLong();
      connection.later(
          Duration.ZERO,
          () -> {
            new HostProbe(context, connection, () -> true).beat();
            Uninterruptibles.sleepUninterruptibly(timing.deadAfter());
            resumed.set(System.nanoTime());
          });

      try (var host = listener.accept()) {
        // The host never answers, so the member ends the connection.
        var sent = new String(host.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        var waited = Duration.ofNanos(System.nanoTime() - resumed.get());
        assertTrue(sent.contains("echo"), sent);
        var due = timing.deadAfter().minus(timing.probeInterval());
        assertTrue(waited.compareTo(due) >= 0, waited::toString);
      }
    } finally {
      timer.close();
    }
  }
}
