package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.Reach;
import io.heddle.compiler.TestNetwork;
import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Time that the controller needs for {@code heddlectl trace} in a network of 25,000 ports. */
class TraceBench {
  private static final int HOSTS = 500;
  private static final int PORTS_PER_SWITCH = 50;
  private static final int REPETITIONS = 20;

  /** Ports of each switch that are in the group with access rules. */
  private static final int GUARDED = 10;

  private final MemoryStore store = new MemoryStore();

  private void commit(List<Operation> operations) {
    if (store.commit(Edit.observation(operations)).join() instanceof Outcome.Refused refused) {
      throw new IllegalStateException(refused.toString());
    }
  }

  @Test
  void pingInOneSwitch() throws Exception {
    var operations = new ArrayList<Operation>();
    for (int host = 0; host < HOSTS; host++) {
      operations.addAll(TestNetwork.chassis("hv" + host, host, "geneve"));
    }
    commit(operations);
    for (int s = 0; s < HOSTS; s++) {
      operations.clear();
      operations.add(TestNetwork.logicalSwitch("s" + s));
      for (int p = 0; p < PORTS_PER_SWITCH; p++) {
        var name = "s" + s + "-p" + p;
        var number = s * PORTS_PER_SWITCH + p;
        operations.add(TestNetwork.port(name, "s" + s, TestNetwork.address(number)));
        operations.add(TestNetwork.bind(name, "hv" + (s + p) % HOSTS, 1 + p));
      }
      commit(operations);
    }
    time("a ping in one switch", i -> List.of("s" + i + "-p0", "s" + i + "-p9"));
  }

  /** The rules are those of Neutron's default security group, and one for HTTPS. */
  @Test
  void connectionThroughRouterAndRules() throws Exception {
    var version = ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build();
    commit(List.of(Edit.put(version), Edit.put(PortGroup.newBuilder().setName("g").build())));
    RouterBench.transactions(HOSTS, PORTS_PER_SWITCH).forEach(this::commit);
    for (int s = 0; s < HOSTS; s++) {
      var prefix = "s" + s + "-p";
      commit(IntStream.range(0, GUARDED).mapToObj(p -> join(prefix + p)).toList());
    }
    commit(
        List.of(
            rule("from-lport", 1001, "inport == @g && ip", "drop"),
            rule("to-lport", 1001, "outport == @g && ip", "drop"),
            rule("from-lport", 1002, "inport == @g && ip4", "allow-related"),
            rule("to-lport", 1002, "outport == @g && ip4.src == $g_ip4", "allow-related"),
            rule("to-lport", 1002, "outport == @g && tcp.dst == 443", "allow-related")));
    time(
        "a TCP connection through a router and access rules",
        i -> List.of("s" + i + "-p0", "s" + (i + 1) + "-p9", "tcp", "443"));
  }

  private Operation join(String port) {
    var uuid = store.snapshot().index(LogicalSwitchPort.class, "name", port).iterator().next();
    var change = LogicalSwitchPort.newBuilder().addPortGroups("g").build();
    return Edit.update(uuid, change, "port_groups");
  }

  private static Operation rule(String direction, int priority, String match, String action) {
    return Edit.put(
        Acl.newBuilder()
            .addPortGroups("g")
            .setDirection(direction)
            .setPriority(priority)
            .setMatch(match)
            .setAction(action)
            .build());
  }

  private void time(String what, IntFunction<List<String>> question) throws Exception {
    var progress = new Progress();
    try (var loop =
        new CompileLoop(
            store,
            Features.ALL,
            progress,
            new Problems(),
            new Announcements(),
            Scheduler.system())) {
      progress.whenCompiled(store.snapshot().revision()).get();
      var reach = new Reach(loop);
      var times = new double[REPETITIONS];
      var processor = new double[REPETITIONS];
      var threads = ManagementFactory.getThreadMXBean();
      long compiler = loop.read(network -> Thread.currentThread().getId()).get();
      for (int i = 0; i < REPETITIONS; i++) {
        long start = System.nanoTime();
        long used = threads.getThreadCpuTime(compiler);
        var answer = reach.ask(question.apply(i), Optional.empty()).get();
        times[i] = (System.nanoTime() - start) / 1e6;
        processor[i] = (threads.getThreadCpuTime(compiler) - used) / 1e6;
        assertTrue(answer.works(), answer.verdict());
      }
      print(
          "25,000 ports, %d hosts: the trace of %s takes %.0f ms, the first one %.0f ms;"
              + " processor time %.0f ms, the first one %.0f ms",
          HOSTS, what, median(times), times[0], median(processor), processor[0]);
    }
  }
}
