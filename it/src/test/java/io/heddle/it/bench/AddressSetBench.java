package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.compiler.Network;
import io.heddle.compiler.TestNetwork;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.ClusterVersion;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Processor time to compile one more address of a set that five access rules use. */
class AddressSetBench {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /** Enough for Java to optimise the compiler, as in a controller that has run for a while. */
  private static final int WARM_UP = 3_000;

  private static final int REPETITIONS = 200;

  @Test
  void oneAddress() throws InvalidProtocolBufferException {
    measure(1_000, WARM_UP);
    measure(10_000, WARM_UP);
    // With the added address, this is the limit. Java has optimised everything by now.
    measure(99_999, 0);
  }

  /** A row as the controller receives it: it shares no text with the stored row. */
  private static AddressSet received(List<String> addresses) throws InvalidProtocolBufferException {
    return AddressSet.parseFrom(
        AddressSet.newBuilder().addAllAddresses(addresses).build().toByteString());
  }

  private static void measure(int members, int warmUp) throws InvalidProtocolBufferException {
    var world = TestNetwork.of(1, 10, 2);
    world.observe(Edit.put(ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build()));
    var addresses =
        new ArrayList<>(
            IntStream.range(0, members)
                .mapToObj(i -> "10.%d.%d.%d".formatted(7 + i / 62_500, i / 250 % 250, i % 250))
                .toList());
    world.commit(Edit.put(AddressSet.newBuilder().setName("s").addAllAddresses(addresses).build()));
    for (int i = 0; i < 5; i++) {
      world.commit(
          Edit.put(
              Acl.newBuilder()
                  .addSwitches("s0")
                  .setDirection("to-lport")
                  .setPriority(i)
                  .setMatch("ip4.src == $s && tcp.dst == {" + i + ", 443, 8080}")
                  .setAction("allow-related")
                  .build()));
    }
    var uuid = world.uuid(AddressSet.class, "s");
    var times = new double[REPETITIONS];
    var random = new Random(1);
    int units = 0;
    for (int i = -warmUp; i < REPETITIONS; i++) {
      var more = new ArrayList<>(addresses);
      more.add(random.nextInt(members + 1), "192.0.2." + (i & 255));
      var row = received(more);
      var changes = world.commitOnly(Edit.transaction(Edit.update(uuid, row, "addresses")));
      long start = THREADS.getCurrentThreadCpuTime();
      var step = world.network().update(world.snapshot(), changes);
      if (i >= 0) {
        times[i] = (THREADS.getCurrentThreadCpuTime() - start) / 1e6;
      }
      units = step.units().values().stream().mapToInt(Network.UnitChanges::size).sum();
      world.commit(Edit.update(uuid, received(addresses), "addresses"));
    }
    print(
        "%,d addresses, 5 rules, one address added: compiled median %.2f ms, p95 %.2f ms; %d flows",
        members, median(times), percentile(times, 95), units);
  }
}
