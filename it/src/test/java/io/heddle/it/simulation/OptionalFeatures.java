package io.heddle.it.simulation;

import io.heddle.runtime.Loop;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The features that a seed has chosen. */
final class OptionalFeatures {
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private final SimulatedCluster cluster;
  private final Consumer<Operation> client;
  private final Loop thread;
  private final RandomGenerator random;
  private final List<RandomRows> files = new ArrayList<>();
  private final List<Workload> workloads = new ArrayList<>();

  OptionalFeatures(Set<Workload.Kind> kinds, SimulatedCluster cluster, Consumer<Operation> client) {
    var process = cluster.time().process();
    this.cluster = cluster;
    this.client = client;
    this.thread = process.loop("features");
    this.random = process.random();
    var guests = new HashMap<Integer, Guest>();
    for (var kind : kinds) {
      workloads.add(
          kind.start(
              cluster,
              number -> guests.computeIfAbsent(number, any -> new Guest(cluster, number))));
      kind.file().ifPresent(name -> files.add(new RandomRows(name, random)));
    }
    if (guests.containsKey(1) || guests.containsKey(2)) {
      files.add(0, new RandomRows("common", random));
    }
  }

  List<Operation> rows() {
    return files.stream().flatMap(file -> file.all(cluster.log().newest()).stream()).toList();
  }

  /** Changes something from time to time, until {@link #stop}. */
  void work() {
    thread.after(
        Duration.ofNanos(random.nextLong(PAUSE.toNanos())),
        () -> {
          if (workloads.isEmpty() || random.nextBoolean()) {
            changeRow();
          } else {
            workloads.get(random.nextInt(workloads.size())).change(random);
          }
          work();
        });
  }

  void changeRow() {
    if (!files.isEmpty()) {
      client.accept(files.get(random.nextInt(files.size())).change(cluster.log().newest()));
    }
  }

  void stop() {
    thread.close();
    workloads.forEach(Workload::heal);
  }

  List<String> lacking() {
    return workloads.stream().flatMap(one -> one.lacking(cluster.log().newest()).stream()).toList();
  }
}
