package io.heddle.it.events;

import static java.util.function.Predicate.not;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.events.Event.Change;
import io.heddle.it.events.Event.Repair;
import io.heddle.it.platform.Cloud;
import io.heddle.model.Rotation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same {@link Story} happens under OVN and under Heddle, on real hosts. After each event, every
 * path that works under OVN works under Heddle, without duplicates or a flapping MAC address. Open
 * connections that survive a change under OVN do so under Heddle. {@code make events} runs more.
 */
@Tag("long")
class EventsIT {
  /** Until then, a path may work only because no host has noticed the event. */
  private static final Duration DETECTION = Site.BFD_INTERVAL.multipliedBy(4);

  /** A gateway that returns waits for its sessions before it takes its ports back. */
  private static final Duration FAILBACK = Duration.ofSeconds(6);

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private record Both<T>(T ovn, T heddle) {}

  @TempDir static Path folder;
  private static ExecutorService second;
  private static Both<Site> sites;

  @BeforeAll
  static void start() throws Exception {
    second = Executors.newSingleThreadExecutor();
    var ovn = new Site(new ControlPlane.Ovn(Files.createDirectory(folder.resolve("ovn"))));
    sites = new Both<>(ovn, new Site(new ControlPlane.Heddle(folder.resolve("heddle"))));
    onBoth(Site::start);
    System.out.printf(
        "The lab of OVN is %s, that of Heddle %s.%n", sites.ovn.labName(), sites.heddle.labName());
  }

  @AfterAll
  static void stop() throws Exception {
    second.close();
    sites.ovn.close();
    sites.heddle.close();
  }

  @TestFactory
  Stream<DynamicTest> stories() {
    return Rotation.seeds("EventsIT", 2)
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> play(seed)));
  }

  private static void play(long seed) throws InterruptedException {
    var story = Story.of(seed);
    System.out.println(story);
    onBoth(site -> site.begin(story));
    for (var event : story.events()) {
      var where =
          "make events SEED=%d NETWORKS=1 repeats it. %s%nAfter %s".formatted(seed, story, event);
      var open = sites.ovn.situation().paths();
      var surviving =
          event instanceof Change change
              ? change.step().surviving().stream()
                  .filter(not(sites.ovn.situation()::excuses))
                  .toList()
              : List.<Cloud.Path>of();
      if (!surviving.isEmpty()) {
        onBoth(site -> site.attempt(/* keep= */ true));
      }
      onBoth(site -> site.play(event));
      var verdict = judge(event);
      System.out.printf("After %s, %d paths work under OVN.%n", event, verdict.demanded());
      assertEquals(List.of(), verdict.faults(), where);
      if (event.equals(story.events().getFirst())) {
        verdict.exempt().forEach(path -> System.out.println("Fails under OVN: " + path));
        assertTrue(verdict.demanded() > 0, "no path works under OVN; " + where);
      }
      if (!surviving.isEmpty()) {
        assertEquals(
            List.of(), broken(open, surviving), "connections survive only under OVN; " + where);
      }
    }
  }

  private static Verdict judge(Event event) throws InterruptedException {
    Thread.sleep(event instanceof Repair ? FAILBACK : DETECTION);
    var verdict = new Verdict(sites.ovn.situation());
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    do {
      var round = both(site -> site.attempt(/* keep= */ false));
      verdict.add(round.ovn, round.heddle);
    } while (!verdict.isReached() && System.nanoTime() < deadline);
    return verdict;
  }

  private static List<String> broken(List<Cloud.Path> open, List<Cloud.Path> surviving) {
    var heard =
        both(site -> site.resume(site == sites.ovn ? DETECTION : DETECTION.multipliedBy(2)));
    return IntStream.range(0, open.size())
        .filter(i -> surviving.contains(open.get(i)) && heard.ovn.get(i) && !heard.heddle.get(i))
        .mapToObj(i -> Verdict.text(open.get(i)))
        .toList();
  }

  private static <T> Both<T> both(Function<Site, T> action) {
    var ovn = CompletableFuture.supplyAsync(() -> action.apply(sites.ovn), second);
    var heddle = action.apply(sites.heddle);
    return new Both<>(ovn.join(), heddle);
  }

  private static void onBoth(Consumer<Site> action) {
    both(
        site -> {
          action.accept(site);
          return site;
        });
  }
}
