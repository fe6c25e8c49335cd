package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.reach.Analyzer;
import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.Reach;
import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.change.Planner;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.Guard;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Time that the controller needs for {@code heddlectl plan} with 25,000 ports, 10,000 ACLs and 100
 * guards. Each of 500 switches is on one router and has a group with 20 ACLs. {@code
 * -Dplan.switches} makes the network smaller.
 */
class PlanBench {
  private static final int SWITCHES = Integer.getInteger("plan.switches", 500);
  private static final int PORTS_PER_SWITCH = 50;
  private static final int RULES_PER_GROUP = 20;
  private static final int REPETITIONS = Math.min(20, SWITCHES / 5);

  private final MemoryStore store = new MemoryStore();

  private void commit(List<Operation> operations) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.observation(operations)).join());
  }

  private void build() {
    RoutedSwitches.transactions(SWITCHES, PORTS_PER_SWITCH).forEach(this::commit);
    for (int s = 0; s < SWITCHES; s++) {
      var rows = new ArrayList<Operation>();
      rows.add(Edit.put(PortGroup.newBuilder().setName("g" + s).build()));
      for (int p = 0; p < PORTS_PER_SWITCH; p++) {
        var uuid =
            store
                .snapshot()
                .index(LogicalSwitchPort.class, "name", "s" + s + "-p" + p)
                .iterator()
                .next();
        rows.add(
            Edit.update(
                uuid,
                LogicalSwitchPort.newBuilder().addPortGroups("g" + s).build(),
                "port_groups"));
      }
      rows.add(rule(s, 1000, "ip", "drop"));
      for (int r = 1; r < RULES_PER_GROUP; r++) {
        rows.add(allow(s, 8000 + r));
      }
      commit(rows);
    }
    commit(IntStream.range(0, SWITCHES / 5).mapToObj(PlanBench::guard).toList());
  }

  private static Operation guard(int group) {
    var guard =
        Guard.newBuilder().setName("guard" + group).setRule("never-reaches").setAction("refuse");
    return Edit.put(
        guard.setFrom("any").setTo("group:g" + group).setMatch("tcp.dst == 22").build());
  }

  /** Admits the next group. */
  private static Operation allow(int group, int port) {
    var match = "ip4.src == $g%d_ip4 && tcp.dst == %d".formatted((group + 1) % SWITCHES, port);
    return rule(group, 1001, match, "allow-related");
  }

  private static Operation rule(int group, int priority, String match, String action) {
    var acl =
        Acl.newBuilder().addPortGroups("g" + group).setDirection("to-lport").setPriority(priority);
    return Edit.put(
        acl.setMatch("outport == @g" + group + " && " + match).setAction(action).build());
  }

  @Test
  void plans() {
    build();
    var progress = new Progress();
    try (var loop =
            new CompileLoop(
                store,
                Features.ALL,
                progress,
                new Problems(),
                new Announcements(),
                Scheduler.system());
        var analyzer = new Analyzer(Scheduler.system())) {
      progress.whenCompiled(store.snapshot().revision()).join();
      var reachability = Reachability.of(new Reach(loop));
      var analysis = AccessAnalysis.of(analyzer);
      var planner = new Planner(reachability, analysis);
      time("a new ACL", planner, i -> Edit.transaction(allow(i, 5432)));
      time("an ACL that breaks a guard", planner, i -> Edit.transaction(allow(i, 22)));
      time(
          "a new ACL, with --prune",
          planner,
          i -> Edit.transaction(allow(i, 443)).toBuilder().setOwner("a").build());
      time(
          "a deleted port",
          planner,
          i -> Edit.transaction(Edit.delete(LogicalSwitchPort.class, "s" + i + "-p0")));
      time(
          "a deleted switch",
          planner,
          i -> Edit.transaction(Edit.delete(LogicalSwitch.class, "s" + i)));
    }
  }

  private void time(String what, Planner planner, IntFunction<Transaction> change) {
    var times = new double[REPETITIONS];
    for (int i = 0; i < REPETITIONS; i++) {
      long start = System.nanoTime();
      var transaction = change.apply(i);
      var forecast = planner.forecast(transaction, store.snapshot().revision()).join();
      var plan = planner.plan(transaction, forecast).join().plan();
      times[i] = (System.nanoTime() - start) / 1e6;
      assertTrue(plan.getHostsCount() > 0, what);
    }
    print(
        "%,d ports, %,d ACLs, %d guards: the plan of %s takes %.0f ms, the first one %.0f ms",
        SWITCHES * PORTS_PER_SWITCH,
        SWITCHES * RULES_PER_GROUP,
        SWITCHES / 5,
        what,
        median(times),
        times[0]);
  }
}
