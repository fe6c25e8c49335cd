package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;

import com.google.common.collect.ObjectArrays;
import io.heddle.it.lab.Vm;

/**
 * Compares the TCP throughput of two networks. The machine's speed varies, so short streams
 * alternate between both, and each is compared only with the one next to it.
 */
final class Throughput {
  private static final int ROUNDS = Integer.getInteger("heddle.bench.repetitions", 11);

  private Throughput() {}

  /** A client and a server that reach each other through one of the networks. */
  record Path(Vm client, Vm server, String address) {
    /** Mbit/s during two seconds, after the stream has become fast. */
    double measure(String... options) {
      var words = ObjectArrays.concat(new String[] {"-t", "2", "-O", "0.5"}, options, String.class);
      return client.iperf(server, address, words) / 1e6;
    }
  }

  /** Prints the medians of both, and the median and the quartiles of their ratio. */
  static void compare(String what, Path heddle, String peer, Path theirs, String... options) {
    var ours = new double[ROUNDS];
    var others = new double[ROUNDS];
    var ratios = new double[ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      if (i % 2 == 0) {
        ours[i] = heddle.measure(options);
        others[i] = theirs.measure(options);
      } else {
        others[i] = theirs.measure(options);
        ours[i] = heddle.measure(options);
      }
      ratios[i] = ours[i] / others[i];
    }
    print(
        "%s: Heddle %.0f Mbit/s, %s %.0f Mbit/s, ratio %.2f (half of all: %.2f to %.2f)",
        what,
        median(ours),
        peer,
        median(others),
        median(ratios),
        percentile(ratios, 25),
        percentile(ratios, 75));
  }
}
