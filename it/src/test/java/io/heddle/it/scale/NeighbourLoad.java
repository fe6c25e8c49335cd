package io.heddle.it.scale;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;

import com.google.common.primitives.Doubles;
import com.google.gson.JsonObject;
import io.heddle.northbound.ovsdb.cloud.OneNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;

/** Times the changes of a small tenant while another client loads a large network. */
final class NeighbourLoad {
  private static final int PAUSE_MILLIS = 100;

  private final Members members;
  private final IntFunction<List<JsonObject>> change;
  private int repetition;

  /**
   * @param repetition the first one of the change that has not been made yet
   */
  NeighbourLoad(Members members, IntFunction<List<JsonObject>> change, int repetition) {
    this.members = members;
    this.change = change;
    this.repetition = repetition;
  }

  /** Returns when all ports of the network are up. */
  void measure(OneNetwork network) throws IOException, InterruptedException, ExecutionException {
    var committed = new ArrayList<Double>();
    var installed = new ArrayList<Double>();
    try (var thread = Executors.newSingleThreadExecutor();
        var small = members.client()) {
      var load = thread.submit(() -> load(network));
      while (!load.isDone()) {
        var steps = small.steps(change.apply(repetition++));
        committed.add(steps.get(NorthboundClient.COMMITTED));
        installed.add(steps.get("hv_cfg"));
        Thread.sleep(PAUSE_MILLIS);
      }
      print(
          "%,d ports in transactions of %,d are up after %.1f s; %d rules meanwhile: committed after %s, installed after %s",
          network.vms(),
          network.batch(),
          load.get(),
          committed.size(),
          text(committed),
          text(installed));
    }
  }

  private double load(OneNetwork network) throws IOException, InterruptedException {
    long start = System.nanoTime();
    try (var client = members.client()) {
      for (var transaction : (Iterable<List<JsonObject>>) network.network()::iterator) {
        client.write(transaction);
      }
      client.awaitUp();
    }
    return (System.nanoTime() - start) / 1e9;
  }

  private static String text(List<Double> millis) {
    var times = Doubles.toArray(millis);
    return "%.0f ms (longest %.0f ms)".formatted(median(times), percentile(times, 100));
  }
}
