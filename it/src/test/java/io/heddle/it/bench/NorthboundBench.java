package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.print;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import io.heddle.it.ovn.ReferenceDatabase;
import io.heddle.model.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds the same ports to Heddle as distributed, over OVSDB and over gRPC, and to ovsdb-server, with
 * one member each and with three. Heddle always waits for its disk. ovsdb-server does that only as
 * a cluster, so one member is compared with a cluster of one and with a standalone server. Heddle
 * is warmed up by {@link #WARM} rounds through each API, so that the JIT compiler has optimised it
 * as after a long run; ovsdb-server needs no warm-up. Then they take turns, and the figures are
 * medians of {@link #ROUNDS} rounds. After each round the ports are deleted, and the next one
 * starts {@value #REST_SECONDS} s later, so that the clean-up of one does not slow down another.
 *
 * <p>Properties: {@code heddle.bench.repetitions}, {@code heddle.bench.windows} for the numbers of
 * transactions in flight, such as "1,64", and {@code heddle.bench.only}, a regular expression that
 * the names of the compared servers contain, such as "OVSDB|syncing".
 */
class NorthboundBench {
  /** With two processors, Heddle uses only Java's quick compiler, which is done after a round. */
  private static final int WARM = Runtime.getRuntime().availableProcessors() > 2 ? 40 : 1;

  private static final int ROUNDS = Integer.getInteger("heddle.bench.repetitions", 5);
  private static final int REST_SECONDS = 2;
  private static final int SWITCHES = 20;
  private static final String SYNCING = "ovsdb-server, syncing";
  private static final Pattern ONLY = Pattern.compile(System.getProperty("heddle.bench.only", ""));
  private static final List<String> WINDOWS =
      Splitter.on(',').splitToList(System.getProperty("heddle.bench.windows", "1,16,64,8"));

  /**
   * @param window the number of transactions in flight
   */
  private record Load(int window, int transactions, int portsEach, int switches) {}

  private static final List<Load> LOADS =
      Stream.of(
              new Load(1, 1_000, 1, 1),
              new Load(16, 2_500, 1, SWITCHES),
              new Load(64, 5_000, 1, SWITCHES),
              new Load(8, 100, 100, SWITCHES))
          .filter(load -> WINDOWS.contains("" + load.window()))
          .toList();

  @TempDir Path folder;

  /** One API of one database, with its results. */
  private static final class Door {
    private final String name;
    private final Callable<LoadClient> client;
    private final DoubleSupplier cpuSeconds;
    private final List<List<LoadClient.Result>> rounds = new ArrayList<>();
    private double spent;

    Door(String name, Callable<LoadClient> client, DoubleSupplier cpuSeconds) {
      this.name = name;
      this.client = client;
      this.cpuSeconds = cpuSeconds;
    }

    /**
     * Uses a connection of its own, because ovsdb-server closes connections that are idle during
     * the turns of others.
     */
    void round(boolean counts) throws Exception {
      var results = new ArrayList<LoadClient.Result>();
      double before = cpuSeconds.getAsDouble();
      try (var load = client.call()) {
        for (var one : LOADS) {
          results.add(load.run(one.window(), one.transactions(), one.portsEach(), one.switches()));
        }
        if (counts) {
          rounds.add(results);
          spent += cpuSeconds.getAsDouble() - before;
        }
        load.clear();
      }
      Thread.sleep(Duration.ofSeconds(REST_SECONDS).toMillis());
    }

    double median(int load, ToDoubleFunction<LoadClient.Result> figure) {
      return BenchFigures.median(
          rounds.stream().mapToDouble(r -> figure.applyAsDouble(r.get(load))).toArray());
    }
  }

  @Test
  @Timeout(1_200)
  void oneMember() throws Exception {
    try (var controller = new Distribution(folder, Map.of());
        var syncing = ReferenceDatabase.cluster(folder, 1).get(0);
        var standalone = new ReferenceDatabase(folder)) {
      compare(
          List.of(controller),
          ImmutableMap.of(SYNCING, List.of(syncing), "ovsdb-server, no sync", List.of(standalone)));
    }
  }

  /** All members run on this machine and share its disk. */
  @Test
  @Timeout(1_800)
  void threeMembers() throws Exception {
    var members = new TreeMap<String, String>();
    for (int i = 1; i <= 3; i++) {
      members.put("m" + i, "127.0.0.1:" + FreePort.next());
    }
    var list = Joiner.on(",").withKeyValueSeparator("=").join(members);
    var controllers = new ArrayList<Distribution>();
    List<ReferenceDatabase> references = List.of();
    try {
      for (var member : members.keySet()) {
        controllers.add(
            new Distribution(
                Files.createDirectory(folder.resolve(member)),
                Map.of(
                    "HEDDLE_CLUSTER_MEMBERS",
                    list,
                    "HEDDLE_CLUSTER_INSECURE",
                    "true",
                    "HEDDLE_CLUSTER_MEMBER",
                    member)));
      }
      references = ReferenceDatabase.cluster(folder, 3);
      compare(controllers, Map.of(SYNCING, references));
    } finally {
      references.forEach(ReferenceDatabase::close);
      for (var controller : controllers) {
        controller.close();
      }
    }
  }

  private static void compare(
      List<Distribution> controllers, Map<String, List<ReferenceDatabase>> references)
      throws Exception {
    controllers.forEach(Distribution::awaitReady);
    int heddle = PortLoad.leader(controllers.stream().map(c -> c.northbound).toList());
    int api =
        controllers.stream().filter(c -> c.northbound == heddle).findFirst().orElseThrow().grpc;
    addSwitches(heddle);
    DoubleSupplier ours = () -> controllers.stream().mapToDouble(Distribution::cpuSeconds).sum();
    var doors = new ArrayList<Door>();
    doors.add(new Door("Heddle, OVSDB", () -> new PortLoad(heddle, SWITCHES), ours));
    doors.add(new Door("Heddle, gRPC", () -> new GrpcLoad(api), ours));
    doors.removeIf(door -> !ONLY.matcher(door.name).find());
    for (int i = 0; i < WARM; i++) {
      for (var door : doors) {
        door.round(false);
      }
    }
    for (var reference : references.entrySet()) {
      if (ONLY.matcher(reference.getKey()).find()) {
        doors.add(door(reference.getKey(), reference.getValue()));
      }
    }
    for (int i = 0; i < ROUNDS; i++) {
      for (var door : doors) {
        door.round(true);
      }
    }
    report(controllers.size() == 1 ? "one member" : controllers.size() + " members", doors);
  }

  private static Door door(String name, List<ReferenceDatabase> servers) throws IOException {
    int leader = PortLoad.leader(servers.stream().map(ReferenceDatabase::port).toList());
    addSwitches(leader);
    return new Door(
        name,
        () -> new PortLoad(leader, SWITCHES),
        () -> servers.stream().mapToDouble(ReferenceDatabase::cpuSeconds).sum());
  }

  private static void addSwitches(int port) throws IOException {
    try (var client = new PortLoad(port, SWITCHES)) {
      client.addSwitches();
    }
  }

  /** Prints the rates, and their ratios to that of the syncing ovsdb-server, or else the first. */
  private static void report(String members, List<Door> doors) {
    var base =
        doors.stream().filter(door -> door.name.equals(SYNCING)).findFirst().orElse(doors.get(0));
    for (int i = 0; i < LOADS.size(); i++) {
      var load = LOADS.get(i);
      for (var door : doors) {
        double rate = door.median(i, LoadClient.Result::transactions);
        print(
            "%-10s | %2d in flight | %3d ports each | %-21s | %,8.0f transactions/s |"
                + " %,8.0f ports/s | median %7.2f ms | p99 %7.2f ms | %5.2f times",
            members,
            load.window(),
            load.portsEach(),
            door.name,
            rate,
            door.median(i, LoadClient.Result::ports),
            door.median(i, LoadClient.Result::median),
            door.median(i, LoadClient.Result::p99),
            rate / base.median(i, LoadClient.Result::transactions));
      }
    }
    int ports = LOADS.stream().mapToInt(l -> l.transactions() * l.portsEach()).sum() * ROUNDS;
    for (var door : doors) {
      print(
          "%-10s | %-21s | %.3f ms of processor time for each of %,d ports, all loads together",
          members, door.name, 1_000 * door.spent / ports, ports);
    }
  }
}
