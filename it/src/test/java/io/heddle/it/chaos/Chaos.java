package io.heddle.it.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Table;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Host;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.History;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import io.heddle.v1.SnapshotRecord;
import io.heddle.v1.api.NorthboundGrpc;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Clients append to registers while faults come and go. Then the history must be linearizable, all
 * members must be equal, and every switch must have the planned flows. A slow machine only reduces
 * the number of operations: the sole failure by time is an operation that never completes.
 */
final class Chaos implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(60);
  private static final int SPREAD_MILLIS = 5_000;
  private static final int LONGEST_CALM_MILLIS = 3_000;

  /** In a long run, one in this many faults is a long absence. */
  private static final int ABSENCES = 15;

  /** Additional bytes per commit in a long run, so that the log is compacted often. */
  private static final int BALLAST_BYTES = 32 << 10;

  /**
   * Limit for a member's disk usage, however much was written: a few log files of 32 MB, and up to
   * four copies of the state, because a snapshot and a checkpoint are replaced only once the next
   * one is complete. After half an hour the usage was 127 MB without the history, of which each
   * copy has one.
   */
  private static final long DISK_BYTES = (160L << 20) + 4 * History.BYTES;

  /** Far longer than any operation takes that completes at all. */
  private static final Duration NEVER = Duration.ofMinutes(3);

  /** Offset in a backup of the number of records. */
  private static final int RECORDS_OFFSET = 16;

  private static final Pattern FLOW = Pattern.compile("cookie=0x([0-9a-f]+), .*? table=(\\d+),");

  private final long seed;
  private final Random random;
  private final LabCluster cluster;
  private final RegisterAppender.Shared shared;
  private final RegisterWatcher watcher;
  private final ExecutorService watching = Executors.newSingleThreadExecutor();
  private final boolean longRun;
  private final List<String> story = new ArrayList<>();
  private final long started = System.nanoTime();
  private long mostOnDisk;
  private Future<?> watched;

  private Chaos(long seed, Path logs, boolean longRun) throws IOException {
    this.seed = seed;
    this.random = new Random(seed);
    this.longRun = longRun;
    this.cluster = new LabCluster(logs);
    this.shared =
        new RegisterAppender.Shared(
            LabCluster.NAMES, cluster::connect, LONGEST_PAUSE, longRun ? BALLAST_BYTES : 0);
    this.watcher = new RegisterWatcher(shared, seed);
  }

  /**
   * Causes faults for the given time, and then checks the result.
   *
   * @param logs folder for the members' output, which replaces that of an earlier run
   * @param longRun whether members are also away for minutes
   */
  static void run(long seed, Duration length, Path logs, boolean longRun) throws Exception {
    if (Files.exists(logs)) {
      MoreFiles.deleteRecursively(logs);
    }
    try (var chaos = new Chaos(seed, logs, longRun)) {
      try {
        chaos.begin();
        chaos.suffer(length);
        chaos.check();
      } catch (Exception | AssertionError e) {
        throw new AssertionError(
            "seed %d (logs in %s), after %s: %s"
                .formatted(seed, logs.toAbsolutePath(), String.join("; ", chaos.story), e),
            e);
      }
    }
  }

  private void tell(String what) {
    var line = "%.1f s %s".formatted((System.nanoTime() - started) / 1e9, what);
    story.add(line);
    System.out.println("chaos " + line);
  }

  private void begin() {
    cluster.start();
    Northbound.await("the network to be committed", NEVER, () -> commit(Registers.rows()));
    cluster.addHosts();
    tell("all is there; seed " + seed);
  }

  private boolean commit(List<Operation> operations) {
    var channel = cluster.connect("m1");
    try {
      var api = NorthboundGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
      return api.commit(Edit.transaction(operations)).getRevision() > 0;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Code.UNAVAILABLE) {
        return false;
      }
      throw e;
    } finally {
      channel.shutdownNow();
    }
  }

  private void suffer(Duration length) throws InterruptedException, ExecutionException {
    watched = watching.submit(watcher);
    var threads = Executors.newFixedThreadPool(CLIENTS);
    var clients = new ArrayList<Future<?>>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(threads.submit(new RegisterAppender(shared, shared.members, random.nextLong())));
    }
    try {
      long end = System.nanoTime() + length.toNanos();
      for (int i = 0; System.nanoTime() < end; i++) {
        pause(random.nextInt(LONGEST_CALM_MILLIS));
        suffer(next(i), clients);
        measure();
        assertTrue(clients.stream().noneMatch(Future::isDone), "a client has ended");
        if (watched.isDone()) {
          watched.get();
        }
      }
      awaitProgress("when all was over", clients);
    } finally {
      shared.end();
      threads.shutdown();
      for (var client : clients) {
        client.get();
      }
    }
    tell(shared.history + "; at most %,d bytes on a disk".formatted(mostOnDisk));
  }

  private Fault next(int number) {
    Supplier<String> leader = () -> cluster.leader().orElse("m1");
    return longRun && number % ABSENCES == ABSENCES - 1
        ? new Fault.Absence(leader.get(), random.nextBoolean())
        : Fault.next(number, random, leader);
  }

  private void measure() {
    for (var member : LabCluster.NAMES) {
      mostOnDisk = Math.max(mostOnDisk, cluster.used(member));
    }
    assertTrue(mostOnDisk <= DISK_BYTES, "a member has " + mostOnDisk + " bytes on its disk");
  }

  private void suffer(Fault fault, List<Future<?>> clients) throws InterruptedException {
    long hold = fault.least().toMillis() + random.nextInt(SPREAD_MILLIS);
    tell(fault.toString());
    fault.begin(cluster);
    pause(hold);
    if (fault.minority()) {
      awaitProgress("during " + fault, clients);
    }
    fault.end(cluster);
    tell("over");
  }

  private static void pause(long millis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(millis);
  }

  /** Waits for a commit that begins from now on. */
  private void awaitProgress(String when, List<Future<?>> clients) {
    long since = System.nanoTime();
    Northbound.await(
        "a commit " + when,
        NEVER,
        () -> clients.stream().anyMatch(Future::isDone) || shared.history.acknowledged(since));
    tell("a commit after %.1f s".formatted((System.nanoTime() - since) / 1e9));
  }

  private void check() throws Exception {
    var last = agreement();
    tell("all members have the same at revision " + last.revision());
    var finals = new TreeMap<String, List<Integer>>();
    // Later revisions changed no switch, so a watch of switches need not report them.
    var changed = new AtomicLong();
    last.rows(LogicalSwitch.class)
        .values()
        .forEach(
            row -> {
              changed.accumulateAndGet(row.version(), Math::max);
              var register = row.as(LogicalSwitch.class);
              if (register.containsExternalIds("generation")) {
                finals.put(register.getName(), RegisterAppender.values(register));
              }
            });
    watcher.end(changed.get());
    watched.get(NEVER.toSeconds(), TimeUnit.SECONDS);
    tell(watcher.toString());
    assertEquals(List.of(), watcher.faults());
    assertEquals(finals, watcher.registers());
    assertEquals(List.of(), Linearizability.faults(shared.history, finals));
    assertTrue(shared.history.acknowledged() > 0);
    cluster.hosts().forEach(this::awaitPlan);
  }

  /** Waits until all members are at one revision, and compares their contents. */
  private Snapshot agreement() {
    var found = new AtomicReference<Snapshot>();
    Northbound.await(
        "all members to be at one revision",
        NEVER,
        () -> {
          var all = new TreeMap<String, byte[]>();
          LabCluster.NAMES.forEach(
              name -> cluster.backup(name).ifPresent(backup -> all.put(name, backup)));
          var revisions = new TreeSet<Long>();
          all.values().forEach(backup -> revisions.add(snapshot(backup).revision()));
          if (all.size() < LabCluster.NAMES.size() || revisions.size() > 1) {
            return false;
          }
          var first = all.firstEntry().getValue();
          all.forEach((name, backup) -> assertEquals(content(first), content(backup), name));
          found.set(snapshot(first));
          return true;
        });
    return found.get();
  }

  private static Snapshot snapshot(byte[] backup) {
    try {
      return SnapshotFile.read(new ByteArrayInputStream(backup));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Everything that must be equal on all members: the rows, the remembered requests in their order,
   * and the numbers assigned last.
   */
  private static List<String> content(byte[] backup) {
    var content = new TreeSet<String>();
    int place = 0;
    try (var in = new DataInputStream(new ByteArrayInputStream(backup))) {
      in.skipNBytes(RECORDS_OFFSET);
      long records = in.readLong();
      for (long i = 0; i < records; i++) {
        var record = SnapshotRecord.parseDelimitedFrom(in);
        content.add((record.hasReceipt() ? "receipt %6d ".formatted(place++) : "") + record);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return List.copyOf(content);
  }

  /**
   * Waits until the host has the planned flows, which are compiled here again from a member's rows.
   */
  private void awaitPlan(Host host) {
    var last = new AtomicReference<>("no member answered");
    try {
      Northbound.await(
          host.name() + " to hold the plan",
          NEVER,
          () -> {
            var installed = installed(host);
            return cluster
                .snapshot("m1")
                .filter(
                    snapshot -> {
                      var planned = plan(snapshot, host.name());
                      last.set("planned %s, installed %s".formatted(planned, installed));
                      return planned.filter(installed::equals).isPresent();
                    })
                .isPresent();
          });
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + ": " + last.get(), e);
    }
  }

  private static Optional<Set<String>> plan(Snapshot snapshot, String host) {
    var network = Network.of(Features.ALL, snapshot);
    return snapshot.named(Schema.rows().kind(Chassis.class), host).stream()
        .findFirst()
        .map(
            uuid -> {
              var flows = new TreeSet<String>();
              network
                  .plan(uuid)
                  .flatMap(unit -> unit.flows().stream())
                  .forEach(f -> flows.add(f.table().number() + " " + Long.toHexString(f.cookie())));
              return flows;
            });
  }

  private static Set<String> installed(Host host) {
    var flows = new TreeSet<String>();
    for (var line : host.flows("br-int")) {
      var flow = FLOW.matcher(line);
      if (flow.find()
          && Table.of(Integer.parseInt(flow.group(2))).filter(Table::learned).isEmpty()) {
        flows.add(flow.group(2) + " " + flow.group(1));
      }
    }
    return flows;
  }

  @Override
  public void close() {
    watching.shutdownNow();
    cluster.close();
  }
}
