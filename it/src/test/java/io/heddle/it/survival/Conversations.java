package io.heddle.it.survival;

import static io.heddle.it.survival.SurvivalNetwork.FLOATING;
import static io.heddle.it.survival.SurvivalNetwork.SERVICES;
import static io.heddle.it.survival.SurvivalNetwork.VMS;

import io.heddle.it.Northbound;
import io.heddle.it.lab.RunningProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Opens connections of each {@link Way} and {@link Kind} in a network, lets an event happen, and
 * finds those that still work. The program {@code connections} of the lab plays their ends.
 */
public final class Conversations {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  public enum Way {
    SNAT,
    /** Three VMs with one source port connect to one server, so SNAT changes two ports. */
    SAME_PORTS,
    FLOATING_OUT,
    TO_VM,
    FLOATING_IN,
    PORT_FORWARD,
    BALANCER,
    FROM_VM;

    /** The VMs that may move receive UDP streams, and send none. */
    boolean has(Kind kind) {
      return kind != Kind.UDP || compareTo(TO_VM) <= 0;
    }
  }

  /** See the program. */
  public enum Kind {
    DOWN,
    UP,
    WAIT,
    IDLE,
    UDP
  }

  /**
   * @param line its ends, as the program reads them
   */
  public record Connection(Addresses version, Way way, Kind kind, String line) {}

  /**
   * @param foreign the streams that have got datagrams of another one
   */
  public record Result(
      List<Connection> all,
      List<Connection> lost,
      List<Connection> reset,
      List<Connection> foreign) {
    public int survivors() {
      return all.size() - lost.size();
    }

    /** Counts the lost connections by their version, way and kind. */
    public Map<String, Long> losses() {
      return lost.stream()
          .collect(
              Collectors.groupingBy(
                  one -> one.version() + " " + one.way() + " " + one.kind(),
                  TreeMap::new,
                  Collectors.counting()));
    }
  }

  private final SurvivalNetwork network;
  private final Path folder;
  private final int each;

  /** The last source port. Hosts still track the connections of earlier events. */
  private int port = 10_000;

  /**
   * @param each the number of connections of each IP version, way and kind; 12 make 432 per version
   */
  public Conversations(SurvivalNetwork network, Path folder, int each) {
    this.network = network;
    this.folder = folder;
    this.each = each;
  }

  /**
   * @param limit the time after the event in which a connection must work again
   */
  public Result across(Event event, Duration limit) throws IOException, InterruptedException {
    return across(event, limit, result -> result.lost().isEmpty());
  }

  /** The same for events that some connections need not survive. */
  Result across(Event event, Duration limit, Predicate<Result> enough)
      throws IOException, InterruptedException {
    event.prepare(network);
    var round = Files.createTempDirectory(folder, event.name());
    var plan = plan();
    Files.write(round.resolve("plan"), plan.stream().map(Connection::line).toList());
    var ends = new ArrayList<RunningProgram>();
    Result result;
    try {
      var program = network.lab().program("connections");
      network.machines().forEach((name, vm) -> ends.add(vm.start(program, "" + round, name)));
      Northbound.await("all servers", PATIENCE, () -> lines(round, "ready").size() == ends.size());
      Files.createFile(round.resolve("connect"));
      if (!awaitAll(round, "open", plan, PATIENCE)) {
        throw new AssertionError(
            "these did not open: "
                + without(plan, noted(round, "open", plan))
                + "\nerrors: "
                + lines(round, "error"));
      }
      event.happen(network);
      Files.createFile(round.resolve("go"));
      long end = System.nanoTime() + limit.toNanos();
      while (!enough.test(result(round, plan)) && System.nanoTime() - end < 0) {
        Thread.sleep(200);
      }
      result = result(round, plan);
    } finally {
      ends.forEach(RunningProgram::close);
    }
    event.undo(network);
    return result;
  }

  private static Result result(Path round, List<Connection> plan) {
    return new Result(
        plan,
        without(plan, noted(round, "alive", plan)),
        noted(round, "reset", plan),
        noted(round, "foreign", plan));
  }

  private static List<Connection> without(List<Connection> all, List<Connection> some) {
    return all.stream().filter(one -> !some.contains(one)).toList();
  }

  private static boolean awaitAll(Path round, String what, List<Connection> plan, Duration limit)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (lines(round, what).size() < plan.size()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      Thread.sleep(200);
    }
    return true;
  }

  private static List<Connection> noted(Path round, String what, List<Connection> plan) {
    return lines(round, what).stream().map(line -> plan.get(Integer.parseInt(line))).toList();
  }

  private static List<String> lines(Path round, String what) {
    try {
      var file = round.resolve(what);
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Connection> plan() {
    var plan = new ArrayList<Connection>();
    for (var version : network.versions()) {
      for (var way : Way.values()) {
        for (var kind : Kind.values()) {
          for (int i = 0; way.has(kind) && i < each; i++) {
            // The gaps leave SNAT a free port nearby.
            port += way == Way.SAME_PORTS && i % 3 != 0 ? 0 : 4;
            var line = kind.name().toLowerCase(Locale.ROOT) + " " + ends(version, way, i);
            plan.add(new Connection(version, way, kind, line));
          }
        }
      }
    }
    return plan;
  }

  private String ends(Addresses v, Way way, int i) {
    var vm = List.of("a", "b", "c").get(i % 3);
    var far = v.far(8 + i / 3 % 2);
    var inside = " " + v.any() + " " + port + " ";
    var outside = "x " + far + " " + port + " ";
    return switch (way) {
      case SNAT, SAME_PORTS -> vm + inside + far + " 7000";
      case FLOATING_OUT -> "f" + inside + far + " 7000";
      case TO_VM -> vm + inside + v.inside(VMS.get("p")) + " 7000";
      case FLOATING_IN -> outside + v.provider(FLOATING) + " 8082";
      case PORT_FORWARD -> outside + v.provider(SERVICES) + " 81";
      case BALANCER -> outside + v.provider(SERVICES) + " 80";
      case FROM_VM -> "p" + inside + v.inside(VMS.get(vm)) + " 8082";
    };
  }
}
