package io.heddle.it.storm;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.it.chaos.Registers;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * The clients that write throughout a storm: one of the API at each member, ovn-nbctl at any
 * member, and clients of both kinds that try to break the guards.
 */
final class Writers implements AutoCloseable {
  static final Duration LONGEST_PAUSE = Duration.ofMillis(1_500);
  private static final Duration INTERVAL = Duration.ofSeconds(4);
  private static final String TIMEOUT = "--timeout=8";

  private static final Transaction FORBIDDEN =
      Site.rows(
          """
          {kind: Acl, name: forbidden, port_groups: [db], direction: to-lport, priority: 1002, match: "tcp.dst == 7001", action: allow}
          """);

  private final PackagedCluster cluster;
  private final Registers registers;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> running = new ArrayList<>();
  private final Set<String> addressSets = ConcurrentHashMap.newKeySet();
  private final Set<String> faults = ConcurrentHashMap.newKeySet();
  private final AtomicInteger refusals = new AtomicInteger();
  private volatile boolean over;

  Writers(PackagedCluster cluster, long seed) {
    this.cluster = cluster;
    this.registers =
        new Registers(
            PackagedCluster.NAMES,
            member -> cluster.connect(member, "writer"),
            LONGEST_PAUSE,
            seed);
    repeat(this::writeByNbctl);
    repeat(this::breakGuards);
  }

  /** The times in which no member acknowledged a commit. */
  List<Gap> gaps() {
    var times = new ArrayList<>(registers.acknowledgements());
    times.add(System.nanoTime());
    var gaps = new ArrayList<Gap>();
    for (int i = 1; i < times.size(); i++) {
      if (times.get(i) - times.get(i - 1) > LONGEST_PAUSE.toNanos()) {
        gaps.add(new Gap(Gap.Kind.COMMITS, times.get(i - 1), times.get(i), 0, "at all members"));
      }
    }
    return gaps;
  }

  /** Ends all writing, and waits for the last answers. */
  void stop() throws Exception {
    over = true;
    registers.stop();
    for (var client : running) {
      client.get();
    }
  }

  /** After {@link #stop}: what contradicts the answers that the clients got. */
  List<String> faults() throws Exception {
    var all = new ArrayList<>(faults);
    all.addAll(registers.faults());
    var present = cluster.nbctl(TIMEOUT, "--bare", "--columns=name", "list", "Address_Set");
    addressSets.stream()
        .filter(name -> present.output().lines().noneMatch(name::equals))
        .forEach(name -> all.add("the acknowledged address set " + name + " is lost"));
    if (cluster.nbctl(TIMEOUT, "acl-list", "db").output().contains("7001")) {
      all.add("an ACL exists that a guard forbids");
    }
    if (addressSets.isEmpty() || refusals.get() == 0) {
      all.add("ovn-nbctl or the guards never answered");
    }
    return all;
  }

  @Override
  public String toString() {
    return "%s; %d commits by ovn-nbctl; %d refused by guards"
        .formatted(registers, addressSets.size(), refusals.get());
  }

  @Override
  public void close() {
    over = true;
    threads.shutdownNow();
    registers.close();
  }

  private void repeat(IntConsumer step) {
    running.add(
        threads.submit(
            () -> {
              for (int number = 0; !over; number++) {
                step.accept(number);
                TimeUnit.MILLISECONDS.sleep(INTERVAL.toMillis());
              }
              return null;
            }));
  }

  private void writeByNbctl(int number) {
    var name = "set" + number;
    if (cluster.nbctl(TIMEOUT, "create", "Address_Set", "name=" + name).status() == 0) {
      addressSets.add(name);
    }
  }

  private void breakGuards(int number) {
    if (number % 4 == 3) {
      var result = cluster.nbctl(TIMEOUT, "ls-del", "sw1");
      if (result.status() == 0) {
        faults.add("ovn-nbctl deleted more ports than a guard allows");
      } else if (result.output().contains("few-deletions")) {
        refusals.incrementAndGet();
      }
      return;
    }
    var member = PackagedCluster.NAMES.get(number % 4);
    try {
      cluster.ask(member, api -> api.commit(FORBIDDEN));
      faults.add(member + " accepted an ACL that a guard forbids");
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Code.FAILED_PRECONDITION) {
        refusals.incrementAndGet();
      }
    }
  }
}
