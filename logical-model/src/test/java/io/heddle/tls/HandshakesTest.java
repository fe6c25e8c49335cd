package io.heddle.tls;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.runtime.StoppableTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class HandshakesTest {
  private final StoppableTime time = StoppableTime.stopped();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> busy = new CompletableFuture<>();

  /** Occupies the only thread, and returns the handshake that does so. */
  private Handshakes.Handshake occupy(Handshakes handshakes) {
    var running = new CompletableFuture<Void>();
    var handshake = handshakes.begin(why -> {});
    handshake.execute(
        () -> {
          running.complete(null);
          busy.join();
        });
    running.join();
    return handshake;
  }

  @Test
  void begunHandshakesComeFirstThenTheNewestAndClosedOnesNever() {
    var handshakes = new Handshakes(1, Duration.ofMinutes(1), time::nanos);
    var begun = occupy(handshakes);
    handshakes.begin(events::add).execute(() -> events.add("old"));
    begun.execute(() -> events.add("begun"));
    var abandoned = handshakes.begin(events::add);
    abandoned.execute(() -> events.add("abandoned"));
    handshakes.begin(events::add).execute(() -> events.add("new"));
    abandoned.closed();
    assertEquals(3, handshakes.backlog());
    busy.complete(null);
    becomes(List.of("begun", "new", "old"), () -> events);
  }

  @Test
  void timeInTheQueueDoesNotCountAgainstThePeer() {
    var handshakes = new Handshakes(1, Duration.ofSeconds(1), time::nanos);
    var unused = occupy(handshakes);
    var queued = handshakes.begin(events::add);
    queued.execute(() -> events.add("served"));
    time.pass(Duration.ofMinutes(1));
    assertEquals(time.nanos(), queued.askedAt());
    // The limit of this later handshake is checked after that of the queued one.
    var silent = new CompletableFuture<String>();
    var unusedToo = handshakes.begin(silent::complete);
    time.pass(Duration.ofSeconds(1));
    becomes(true, silent::isDone);
    assertEquals(List.of(), events);

    busy.complete(null);
    becomes(List.of("served"), () -> events);
    var idle = new CompletableFuture<Void>();
    handshakes.begin(why -> {}).execute(() -> idle.complete(null));
    idle.join();
    time.pass(Duration.ofSeconds(1));
    becomes(List.of("served", "it did not continue the TLS handshake within 1 s"), () -> events);
  }

  @Test
  void onlyAnAuthenticatedPeerMaySendMuch() {
    var handshakes = new Handshakes(1, Duration.ofMinutes(1), time::nanos);
    var known = handshakes.begin(events::add);
    known.completed();
    known.received(Handshakes.MOST_BYTES + 1);
    assertEquals(List.of(), events);
    handshakes.begin(events::add).received(Handshakes.MOST_BYTES + 1);
    assertEquals(List.of("it sent more than 262144 bytes during the TLS handshake"), events);
  }
}
