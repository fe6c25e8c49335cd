package io.heddle.it.storm;

import io.heddle.it.storm.Gap.Kind;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Prints what happens, and judges the gaps that begin during each fault or its aftermath. */
final class Story {
  /** The time of day, as in the members' logs. */
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.S");

  private static final String ROW = "%-12s %5s %5s %5s %7s %8s %8s  %s";

  /** What a fault may interrupt. */
  enum Excuse {
    NONE,
    /** Members without a majority refuse commits. */
    COMMITS,
    /** An older version made no promise about DHCP, DNS and neighbour discovery. */
    SERVICES;

    boolean covers(Kind kind) {
      return (this == COMMITS && kind == Kind.COMMITS) || (this == SERVICES && kind.isService());
    }
  }

  private record Chapter(long begin, String what, Excuse excuse) {}

  private final List<Chapter> chapters = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  void tell(String what) {
    System.out.println(time(System.nanoTime()) + "  " + what);
  }

  /** Begins a chapter, which lasts until the next one. */
  void begin(String what, Excuse excuse) {
    chapters.add(new Chapter(System.nanoTime(), what, excuse));
    tell(what);
  }

  void fail(String why) {
    failures.add(time(System.nanoTime()) + "  " + why);
    tell("FAILED: " + why);
  }

  /** Prints the broken guarantees of the present chapter. */
  void review(List<Gap> gaps) {
    faults(chapters.size() - 1, gaps).forEach(fault -> System.out.println("          ! " + fault));
  }

  /** Prints the longest pauses of each chapter and all failures, and returns whether none exist. */
  boolean conclude(List<Gap> gaps) {
    System.out.println("\nThe longest pauses in seconds, and lost pings:");
    System.out.println(ROW.formatted("", "DHCP", "DNS", "ND", "commits", "VMs", "outside", ""));
    for (int i = 0; i < chapters.size(); i++) {
      var own = of(i, gaps);
      var chapter = chapters.get(i);
      System.out.println(
          ROW.formatted(
              time(chapter.begin()),
              pause(own, Kind.DHCP),
              pause(own, Kind.DNS),
              pause(own, Kind.ND),
              pause(own, Kind.COMMITS),
              lost(own, Kind.VMS),
              lost(own, Kind.OUTSIDE),
              chapter.what()));
      faults(i, gaps).forEach(fault -> failures.add(fault + " after: " + chapter.what()));
    }
    System.out.println();
    gaps.stream()
        .filter(gap -> gap.lost() > 0 && !gap.isTooLong())
        .forEach(gap -> System.out.println(time(gap.begin()) + "  " + gap));
    failures.stream().sorted().forEach(failure -> System.out.println("FAILED " + failure));
    return failures.isEmpty();
  }

  /** The longest gap of each kind, if it is too long. */
  private List<String> faults(int chapter, List<Gap> gaps) {
    var own = of(chapter, gaps);
    return List.of(Kind.values()).stream()
        .filter(kind -> !chapters.get(chapter).excuse().covers(kind))
        .flatMap(kind -> longest(own, kind).stream())
        .filter(Gap::isTooLong)
        .map(gap -> time(gap.begin()) + "  " + gap)
        .collect(Collectors.toList());
  }

  private List<Gap> of(int chapter, List<Gap> gaps) {
    long begin = chapters.get(chapter).begin();
    long end = chapter + 1 < chapters.size() ? chapters.get(chapter + 1).begin() : Long.MAX_VALUE;
    return gaps.stream()
        .filter(
            gap -> {
              long cause = gap.latestCause();
              return begin <= cause && cause < end;
            })
        .toList();
  }

  private static Optional<Gap> longest(List<Gap> gaps, Kind kind) {
    return gaps.stream().filter(gap -> gap.kind() == kind).max(Comparator.comparing(Gap::seconds));
  }

  private static String pause(List<Gap> gaps, Kind kind) {
    return longest(gaps, kind)
        .map(gap -> String.format(Locale.ROOT, "%.1f", gap.seconds()))
        .orElse("-");
  }

  private static String lost(List<Gap> gaps, Kind kind) {
    return gaps.stream().filter(gap -> gap.kind() == kind).mapToInt(Gap::lost).sum() + " lost";
  }

  private static String time(long nanos) {
    return TIME.format(LocalTime.now(ZoneId.systemDefault()).minusNanos(System.nanoTime() - nanos));
  }
}
