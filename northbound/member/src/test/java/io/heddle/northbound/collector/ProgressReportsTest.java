package io.heddle.northbound.collector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.LocalMessenger;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.progress.Progress;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member reports its progress to another: soon, and once for many confirmations. */
class ProgressReportsTest {
  private static final UUID HV1 = new UUID(0, 1);

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();

  /** Counts the messages from m1 to m2. */
  private final AtomicInteger messages = new AtomicInteger();

  private final List<BiConsumer<String, byte[]>> heard = new ArrayList<>();
  private final Progress here = new Progress();
  private final Progress there = new Progress();
  private ProgressReports telling;
  private ProgressReports hearing;

  @BeforeEach
  void start() {
    there.divided(5, Set.of("m1"), Set.of(), Set.of());
    hearing =
        new ProgressReports(
            there,
            new MemberMessenger() {
              @Override
              public void send(String subject, byte[] word) {}

              @Override
              public Listening listen(String subject, BiConsumer<String, byte[]> listener) {
                heard.add(listener);
                return () -> {};
              }
            },
            scheduler);
    telling =
        new ProgressReports(
            here,
            new MemberMessenger() {
              @Override
              public void send(String subject, byte[] word) {
                messages.incrementAndGet();
                heard.forEach(listener -> listener.accept("m1", word));
              }

              @Override
              public Listening listen(String subject, BiConsumer<String, byte[]> listener) {
                return () -> {};
              }
            },
            scheduler);
    here.divided(5, Set.of("m2"), Set.of(), Set.of());
    here.connected(HV1);
  }

  private void await(CompletableFuture<?> installed) {
    time.eventually("the revision is installed", installed::isDone);
    installed.join();
  }

  @AfterEach
  void stop() {
    telling.close();
    hearing.close();
  }

  @Test
  void newsIsSentAtOnceAndTheRestTwiceASecond() {
    long start = scheduler.nanos();
    for (int revision = 1; revision <= 20; revision++) {
      here.compiled(revision);
      there.compiled(revision);
      var installed = there.whenInstalled(revision);
      here.installed(HV1, revision);
      await(installed);
    }
    long halfSeconds = TimeUnit.NANOSECONDS.toMillis(scheduler.nanos() - start) / 500;
    assertTrue(halfSeconds < 10, "each of them took the next telling of all");
    int sent = messages.get();
    time.eventually("reports get lost, so they are repeated", () -> messages.get() > sent);
  }

  @Test
  void reportsAreRepeatedRarelyUnlessAMemberDiffers() {
    var links = new LocalMessenger();
    var received = new AtomicInteger();
    try (var unused = new ProgressReports(here, links.of("m1"), scheduler);
        var listening =
            links.of("m2").listen("progress", (from, bytes) -> received.incrementAndGet())) {
      links.of("m2").send("progress", ByteBuffer.allocate(16).putLong(5).putLong(0).array());
      time.runFor(Duration.ofSeconds(5));
      received.set(0);
      time.runFor(Duration.ofSeconds(10));
      assertEquals(5, received.getAndSet(0), 1);

      // The report of a member that has just started.
      links.of("m2").send("progress", new byte[16]);
      time.runFor(Duration.ofSeconds(10));
      assertEquals(20, received.get(), 1);
    }
  }

  @Test
  void theOwnerOfAllChassisReportsToMembersWithoutAny() {
    there.divided(6, Set.of("m1"), Set.of(), Set.of());
    here.divided(6, Set.of(), Set.of(HV1), Set.of());
    here.compiled(1);
    there.compiled(1);
    here.installed(HV1, 1);
    await(there.whenInstalled(1));
  }

  @Test
  void manyConfirmationsNeedFewMessages() {
    here.compiled(10_000);
    there.compiled(10_000);
    for (int revision = 1; revision <= 10_000; revision++) {
      here.installed(HV1, revision);
    }
    await(there.whenInstalled(10_000));
    assertTrue(messages.get() < 5_000, "a word for each of " + messages.get());
    telling.close();
    int sent = messages.get();
    here.gone(HV1);
    time.runFor(Duration.ofSeconds(5));
    assertEquals(sent, messages.get());
  }
}
