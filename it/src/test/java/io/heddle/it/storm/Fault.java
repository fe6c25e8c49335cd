package io.heddle.it.storm;

import io.heddle.it.lab.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A fault that affects members for some time.
 *
 * @param what in words
 * @param least the time that it needs to have its full effect
 */
record Fault(String what, Duration least, Runnable begin, Runnable end) {
  private static final Duration SHORT = Duration.ofSeconds(4);
  private static final Duration LONG = Duration.ofSeconds(12);
  private static final int SLOW_PERCENT = 5;
  private static final int STARTING_PERCENT = 25;

  /** The last two make the other members' certificates invalid: not yet valid, and expired. */
  private static final List<Duration> JUMPS =
      List.of(
          Duration.ofSeconds(40),
          Duration.ofSeconds(-40),
          Duration.ofMinutes(-30),
          Duration.ofDays(2),
          Duration.ofDays(-2),
          Duration.ofDays(4_000));

  /** The kinds, whose names in lower case select them. */
  enum Kind {
    KILL,
    RESTART,
    SLOW_START,
    PAUSE,
    SLOW,
    FULL_DISK,
    CLOCK,
    PARTITION,
    ONE_WAY,
    NO_HOSTS,
    NO_PEER,
    UNPLUG,
    /** Two members have a fault each, or no member hears another. */
    MAJORITY;

    /** Whether the fault goes to the leader, and not to the owner of a host. */
    boolean hitsLeader(Random random) {
      int quarters =
          switch (this) {
            case NO_HOSTS -> 0;
            case CLOCK, NO_PEER -> 3;
            default -> 2;
          };
      return random.nextInt(4) < quarters;
    }

    /** The kinds in a list such as "kill,slow-start"; all if it is empty. */
    static List<Kind> parse(String list) {
      return list.isEmpty()
          ? List.of(values())
          : Stream.of(list.split(",", -1)).map(Kind::named).toList();
    }

    private static Kind named(String word) {
      return Stream.of(values())
          .filter(kind -> kind.toString().equals(word))
          .findFirst()
          .orElseThrow(
              () -> new IllegalArgumentException(word + " is not one of " + List.of(values())));
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  static Fault of(Kind kind, PackagedCluster cluster, String member, Random random) {
    var machine = cluster.machine(member);
    var others = othersThan(member);
    return switch (kind) {
      case KILL -> restart(cluster, member, "KILL", " is killed");
      case RESTART -> restart(cluster, member, "TERM", " is stopped");
      case SLOW_START ->
          new Fault(
              member + " is killed, and starts with a quarter of a core",
              LONG.multipliedBy(2),
              () -> {
                cluster.end(member, "KILL");
                machine.throttle(STARTING_PERCENT);
                cluster.launch(member);
              },
              machine::unthrottle);
      case PAUSE ->
          new Fault(
              member + " is paused",
              SHORT,
              () -> cluster.signal(member, "STOP"),
              () -> cluster.signal(member, "CONT"));
      case SLOW ->
          new Fault(
              member + " gets a twentieth of a core",
              LONG,
              () -> machine.throttle(SLOW_PERCENT),
              machine::unthrottle);
      case FULL_DISK -> fullDisk(cluster, member, random.nextInt(8 << 10));
      case CLOCK -> {
        var jump = JUMPS.get(random.nextInt(JUMPS.size()));
        yield new Fault(
            "the clock of %s jumps by %+,d s".formatted(member, jump.toSeconds()),
            SHORT,
            () -> cluster.clock(member, jump),
            () -> cluster.clock(member, Duration.ZERO));
      }
      case PARTITION -> cut(machine, others, Direction.BOTH, SHORT);
      case ONE_WAY ->
          cut(
              machine,
              others.subList(random.nextInt(2), 2),
              random.nextBoolean() ? Direction.IN : Direction.OUT,
              SHORT);
      case NO_HOSTS -> cut(machine, Site.HOSTS, Direction.any(random), SHORT);
      case NO_PEER -> cut(machine, List.of(Site.PEER), Direction.any(random), LONG);
      case UNPLUG ->
          new Fault(
              "the cable of " + member + " is pulled",
              SHORT,
              () -> machine.cable(false),
              () -> machine.cable(true));
      case MAJORITY -> majority(cluster, member, random);
    };
  }

  private enum Direction {
    IN(" does not hear "),
    OUT(" is not heard by "),
    BOTH(" is cut off from ");

    private final String text;

    Direction(String text) {
      this.text = text;
    }

    static Direction any(Random random) {
      return values()[random.nextInt(values().length)];
    }
  }

  private static Fault restart(PackagedCluster cluster, String member, String signal, String what) {
    return new Fault(
        member + what, SHORT, () -> cluster.end(member, signal), () -> cluster.launch(member));
  }

  /** A member that could not write its log continues by itself, as docs/cluster.md says. */
  private static Fault fullDisk(PackagedCluster cluster, String member, int left) {
    return new Fault(
        "the disk of " + member + " is full",
        SHORT,
        () -> cluster.machine(member).fillDisk(left),
        () -> cluster.machine(member).freeDisk());
  }

  private static Fault cut(Machine member, List<String> from, Direction direction, Duration least) {
    Consumer<Boolean> set =
        deaf -> {
          for (var other : from) {
            if (direction != Direction.OUT) {
              member.lab().deaf(member.name(), other, deaf);
            }
            if (direction != Direction.IN) {
              member.lab().deaf(other, member.name(), deaf);
            }
          }
        };
    return new Fault(
        member.name() + direction.text + String.join(", ", from),
        least,
        () -> set.accept(true),
        () -> set.accept(false));
  }

  private static Fault majority(PackagedCluster cluster, String member, Random random) {
    var others = new ArrayList<>(othersThan(member));
    var second = others.remove(random.nextInt(2));
    if (random.nextInt(4) == 0) {
      return of(Kind.PARTITION, cluster, member, random)
          .and(cut(cluster.machine(second), others, Direction.BOTH, SHORT));
    }
    var kinds = List.of(Kind.KILL, Kind.PAUSE, Kind.UNPLUG, Kind.FULL_DISK);
    return of(kinds.get(random.nextInt(kinds.size())), cluster, member, random)
        .and(of(kinds.get(random.nextInt(kinds.size())), cluster, second, random));
  }

  private Fault and(Fault other) {
    return new Fault(
        what + ", and " + other.what,
        LONG,
        () -> List.of(begin, other.begin).forEach(Runnable::run),
        () -> List.of(end, other.end).forEach(Runnable::run));
  }

  private static List<String> othersThan(String member) {
    return PackagedCluster.NAMES.stream().filter(other -> !other.equals(member)).toList();
  }
}
