package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.protocols.raft.RaftServer;
import io.heddle.northbound.raft.settings.LogSizes;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.Loop;
import io.heddle.runtime.VirtualScheduler;
import io.heddle.runtime.VirtualTime;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Real stores on one thread in virtual time, with tiny files, messages and intervals. {@link
 * Safety} and {@link Clients} check each step. It works only in classes of the {@link
 * RewritingLoader}. {@code -Dstory=true} prints the events.
 */
final class SimulatedCluster {
  static final Duration PATIENCE = Duration.ofSeconds(120);

  private static final ThreadLocal<SimulatedCluster> CURRENT = new ThreadLocal<>();
  private static final boolean PRINTS = Boolean.getBoolean("story");

  final VirtualTime time;
  final SplittableRandom random;
  final Loop loop;
  final Network network;
  final Safety safety = new Safety(this);
  final Clients clients = new Clients(this);

  /** The configured members of processes that start from now on. */
  final List<String> names = new ArrayList<>();

  final Map<String, Disk> disks = new TreeMap<>();
  final int messageBytes;
  Duration snapshotPause;
  Optional<Repair> undone = Optional.empty();
  UnaryOperator<StoreSettings> settings = UnaryOperator.identity();

  /** Begins to check the commits of a process. */
  Consumer<MemberProcess> watcher = clients::watch;

  /** Whether the test breaks Raft's assumptions on purpose, which ends the checks. */
  boolean damaged;

  private final Map<String, MemberProcess> members = new TreeMap<>();
  private final Map<VirtualScheduler, MemberProcess> processes = new HashMap<>();
  private final LogSizes sizes;
  private final int fileBytes;

  SimulatedCluster(long seed, int size) {
    CURRENT.set(this);
    this.time = new VirtualTime(seed);
    this.random = new SplittableRandom(~seed);
    this.loop = time.process().loop("test");
    this.network = new Network(this);
    this.sizes = new LogSizes(1024, 200, 300, random.nextInt(300, 3_000));
    this.fileBytes = random.nextInt(2_048, 5_000);
    this.messageBytes = 500 << random.nextInt(5);
    this.snapshotPause = Duration.ofMillis(random.nextInt(50, 2_000));
    IntStream.rangeClosed(1, size).forEach(number -> names.add("m" + number));
  }

  static SimulatedCluster current() {
    return CURRENT.get();
  }

  /** Starts all members. */
  SimulatedCluster found() {
    settle();
    return this;
  }

  /** The process of the task that runs. */
  MemberProcess process() {
    return processes.get(time.running().orElseThrow());
  }

  /** The member's last process, which may have ended. */
  MemberProcess member(String name) {
    return members.get(name);
  }

  Optional<MemberProcess> running(String name) {
    return Optional.ofNullable(members.get(name)).filter(MemberProcess::isAlive);
  }

  List<MemberProcess> running() {
    return members.values().stream().filter(MemberProcess::isAlive).toList();
  }

  /** The leader of the highest term. */
  Optional<MemberProcess> leading() {
    return running().stream()
        .filter(member -> member.has(RaftServer.Role.LEADER))
        .max(Comparator.comparingLong(member -> member.raft().getTerm()));
  }

  MemberProcess leader() {
    until("there is a leader", () -> leading().filter(MemberProcess::isReady).isPresent());
    return leading().orElseThrow();
  }

  MemberProcess follower(int number) {
    var leader = leader();
    return running().stream().filter(member -> !member.equals(leader)).toList().get(number);
  }

  /** Starts a member, unless it runs. */
  MemberProcess start(String name) {
    if (running(name).isEmpty()) {
      tell("start " + name);
      var peers = new TreeMap<String, InetSocketAddress>();
      names.forEach(peer -> peers.put(peer, InetSocketAddress.createUnresolved(peer, 1)));
      var address = peers.remove(name);
      var usual =
          StoreSettings.alone(Path.of("/store"))
              .clustered(name, address, peers)
              .with(
                  tiny ->
                      tiny.sizes(sizes).segmentBytes(fileBytes).heartbeat(Duration.ofMillis(250)));
      var process = new MemberProcess(this, settings.apply(usual), disk(name));
      processes.put(process.scheduler, process);
      members.put(name, process);
    }
    return member(name);
  }

  Disk disk(String name) {
    return disks.computeIfAbsent(name, absent -> new Disk());
  }

  /**
   * Ends a process at once. A task that runs continues, but nothing sees its writes and messages.
   */
  void crash(String name, Disk.Crash crash) {
    tell("crash " + name + ", unflushed data is " + crash);
    running(name).ifPresent(process -> process.scheduler.kill());
    disk(name).beforeChange = change -> {};
    disks.put(name, disk(name).after(crash, random));
  }

  /** Stops a member in order. */
  void stop(String name) {
    var process = member(name);
    var closed =
        process
            .scheduler
            .loop("main")
            .supply(
                () -> {
                  process.store().close();
                  return true;
                });
    until(name + " stops", () -> closed.isDone() || !process.isAlive());
    assertTrue(!process.isAlive() || closed.join());
    crash(name, Disk.Crash.KEPT);
  }

  /** Gives a member an empty disk. */
  void wipe(String name) {
    crash(name, Disk.Crash.LOST);
    tell("wipe " + name);
    disks.remove(name);
    safety.forget(name);
  }

  /** Kills a member, and commits until the others have compacted the entries that it lacks. */
  void leaveBehind(String name) {
    long last = member(name).log().lastIndex();
    crash(name, Disk.Crash.KEPT);
    while (running().stream().anyMatch(member -> member.log().firstIndex() <= last + 1)) {
      commit(leader(), 5);
      pass(100);
    }
  }

  void fill(String name, boolean full) {
    tell("the disk of " + name + (full ? " is full" : " has room"));
    disk(name).full = full;
    running(name).ifPresent(process -> process.mayFail |= full);
  }

  /** Starts stopped members until all are voters and ready. */
  void settle() {
    names.forEach(this::start);
    var restarts = loop.every(Duration.ofSeconds(1), () -> names.forEach(this::start));
    until("all members are ready", this::isSettled);
    restarts.cancel();
  }

  boolean isSettled() {
    for (var name : names) {
      if (running(name)
          .filter(
              member ->
                  member.isReady()
                      && member.store().membership().view().live().size() == names.size())
          .isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Ends all faults. Then each member must commit, and hold all acknowledged commits. */
  void verify() {
    network.heal();
    settle();
    running().forEach(member -> commit(member, 1));
    running().forEach(member -> clients.assertComplete(await(clients.read(member))));
  }

  /** Commits one after the other. */
  void commit(MemberProcess member, int count) {
    for (int i = 0; i < count; i++) {
      await(clients.commit(member));
    }
  }

  <T> T await(CompletableFuture<T> future) {
    until("there is an answer", future::isDone);
    return future.join();
  }

  void until(String what, BooleanSupplier holds) {
    assertTrue(time.runUntil(holds, PATIENCE), "never: " + what);
  }

  void pass(int millis) {
    time.runFor(Duration.ofMillis(millis));
  }

  /** Fails the run, even from a task that catches all exceptions. */
  void check(boolean holds, String rule, Supplier<String> detail) {
    if (!holds && !damaged) {
      time.fail(new AssertionError(rule + ": " + detail.get()));
    }
  }

  void tell(String event) {
    if (PRINTS) {
      System.out.printf("%7d ms %s%n", time.elapsed().toMillis(), event);
    }
  }
}
