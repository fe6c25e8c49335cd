package io.heddle.it.fabric;

import io.heddle.it.lab.Lab;
import io.heddle.it.storm.Gap;
import io.heddle.it.storm.PackagedCluster;
import io.heddle.it.storm.Traffic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Causes and repairs each {@link Fault} of the {@link Fabric} under traffic. An outage lasts from
 * the first lost datagram of any connection to the last one. The script {@code it/fabric/fabric}
 * runs it.
 */
public final class FabricTrial {
  /** Twice the longest allowed outage, so that the repair cannot end one in time. */
  private static final Duration FAULT = Duration.ofSeconds(4);

  /** The time after which the traffic counts a datagram as lost. */
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(2);

  /** Separates the losses of a repair from those of the next fault. */
  private static final Duration CALM = Duration.ofMillis(300);

  /** Times are those of {@link System#nanoTime}. */
  private record Phase(String name, Duration allowed, long begin, long end) {}

  private final Redundancy redundancy;
  private final Traffic traffic;
  private final Deque<Phase> unjudged = new ArrayDeque<>();
  private String hostOfVm = "gw2";
  private long lastEnd;
  private boolean passed = true;

  private FabricTrial(Redundancy redundancy, Traffic traffic) {
    this.redundancy = redundancy;
    this.traffic = traffic;
  }

  /**
   * @param arguments {@code FOLDER DISTRIBUTION external|reflected REGEX}
   */
  public static void main(String[] arguments) throws Exception {
    var folder = Path.of(arguments[0]);
    var chosen = Pattern.compile(arguments[3]);
    var lab = Lab.up();
    Runtime.getRuntime().addShutdownHook(new Thread(lab::close));
    System.out.println("The lab is " + lab.environment().get("LAB_PREFIX"));
    var fabric = new Fabric(lab, folder, arguments[2].equals("reflected"));
    boolean passed = false;
    try (var cluster = new PackagedCluster(lab, folder, Path.of(arguments[1]), Fabric.HOSTS);
        var traffic = new Traffic(lab)) {
      for (var member : PackagedCluster.NAMES) {
        cluster.launch(member);
      }
      fabric.wire(cluster);
      try {
        passed = new FabricTrial(new Redundancy(fabric, cluster), traffic).run(chosen);
      } finally {
        if (!passed) {
          fabric.describe();
          Files.writeString(
              folder.resolve("state"),
              cluster.heddlectl("problems") + cluster.heddlectl("bgp", "learned"));
        }
      }
    } finally {
      fabric.stop();
    }
    System.out.println(passed ? "PASS" : "FAILED");
    System.exit(passed ? 0 : 1);
  }

  private boolean run(Pattern chosen) throws Exception {
    var faults =
        Fault.all(redundancy).stream().filter(one -> chosen.matcher(one.name()).find()).toList();
    if (faults.isEmpty()) {
      throw new IllegalArgumentException("no fault matches " + chosen);
    }
    redundancy.awaitMembers();
    redundancy.fabric().configure(redundancy.cluster());
    redundancy.awaitAll();
    redundancy.fabric().start(traffic);
    lastEnd = System.nanoTime();
    try {
      phase("no fault", Duration.ZERO, this::requireTrafficOnAllLinks);
      for (var fault : faults) {
        suffer(fault);
      }
    } finally {
      pause(LAST_ANSWERS);
      judge();
    }
    return passed;
  }

  private void suffer(Fault fault) throws Exception {
    if (fault.vacated().filter(hostOfVm::equals).isPresent()) {
      hostOfVm = hostOfVm.equals("gw1") ? "gw2" : "gw1";
      // The lab unplugs the VM, so these losses say nothing about the fabric.
      redundancy.fabric().floating().moveTo(redundancy.fabric().host(hostOfVm));
      redundancy.fabric().floating().awaitReaches(Fabric.CLIENT, FAULT);
      redundancy.awaitAll();
      lastEnd = System.nanoTime();
    }
    phase(
        fault.name(),
        fault.allowed(),
        () -> {
          fault.cause().run();
          pause(FAULT);
        });
    phase(
        "  and its repair",
        fault.allowed(),
        () -> {
          fault.repair().run();
          redundancy.awaitAll();
          pause(CALM);
        });
  }

  /** A cut of an unused link would prove nothing. */
  private void requireTrafficOnAllLinks() {
    for (var link : redundancy.fabric().links()) {
      redundancy
          .fabric()
          .routers()
          .get(link.upper())
          .shell(
              "for way in in out; do timeout 10 tcpdump --immediate-mode -pnc 1 -Q $way -i to-%s port 7000; done"
                  .formatted(link.lower()));
    }
  }

  /** Phases follow each other without a pause, so that no loss escapes. */
  private void phase(String name, Duration allowed, Fault.Step step) throws Exception {
    long begin = lastEnd;
    try {
      step.run();
    } finally {
      lastEnd = System.nanoTime();
      unjudged.add(new Phase(name, allowed, begin, lastEnd));
    }
    judge();
  }

  private void judge() {
    long known = System.nanoTime() - LAST_ANSWERS.toNanos();
    // TCP backs off, so its silences are longer than the outage.
    var gaps = traffic.gaps().stream().filter(gap -> gap.lost() > 0).toList();
    while (!unjudged.isEmpty() && unjudged.peek().end() <= known) {
      var phase = unjudged.remove();
      judge(
          phase,
          gaps.stream()
              .filter(gap -> gap.end() > phase.begin() && gap.begin() < phase.end())
              .toList());
    }
  }

  private void judge(Phase phase, List<Gap> gaps) {
    var outage =
        Duration.ofNanos(
            gaps.stream().mapToLong(Gap::end).max().orElse(0)
                - gaps.stream().mapToLong(Gap::begin).min().orElse(0));
    boolean good =
        outage.compareTo(phase.allowed()) <= 0
            && gaps.stream().noneMatch(gap -> gap.kind() == Gap.Kind.ENDED);
    System.out.printf(
        "%-12s  %-22s %5d ms%s%n",
        time(phase.begin()), phase.name(), outage.toMillis(), good ? "" : "  FAILED");
    if (!good) {
      passed = false;
      gaps.forEach(gap -> System.out.println("    " + time(gap.begin()) + "  " + gap));
    }
  }

  /** The time of day, as in the logs. */
  private static LocalTime time(long nanos) {
    return LocalTime.now(ZoneId.systemDefault())
        .minusNanos(System.nanoTime() - nanos)
        .truncatedTo(ChronoUnit.MILLIS);
  }

  private static void pause(Duration time) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
  }
}
