package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.analysis.reach.Analyzer;
import io.heddle.analysis.reach.UntimedAnalysis;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Flow;
import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rollbacks;
import io.heddle.model.Seeds;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.change.PastChanges;
import io.heddle.model.change.Planner;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Chassis;
import io.heddle.v1.Controller;
import io.heddle.v1.HostFlows;
import io.heddle.v1.Operation;
import io.heddle.v1.PlannedProblem;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * In random networks, a plan equals what the commit then does, and a rollback restores the flows.
 * The expected flows are compiled from scratch, and the problems are those of a running compiler.
 */
class RandomPlansTest {
  private static final int COMMITS = Depth.choose(8, 40);

  /** The number of commits that build the network first. */
  private static final int UNCHECKED = Depth.choose(50, 100);

  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();
  private final Problems problems = new Problems();
  private final CompileLoop compiler =
      new CompileLoop(
          store, Features.ALL, progress, problems, new Announcements(), Scheduler.system());
  private final Analyzer analyzer = UntimedAnalysis.analyzer();

  @AfterEach
  void close() {
    analyzer.close();
    compiler.close();
  }

  private Planner planner() {
    var reachability = Reachability.of(new Reach(compiler));
    var analysis = AccessAnalysis.of(analyzer);
    return new Planner(reachability, analysis);
  }

  private Outcome commit(Transaction transaction) {
    var outcome = store.commit(transaction).join();
    progress.whenCompiled(store.snapshot().revision()).join();
    return outcome;
  }

  @ParameterizedTest
  @Seeds(2)
  void planEqualsCommitAndRollbackRestoresTheFlows(long seed) {
    var random = new Random(seed);
    var history = new RandomHistory(random);
    commit(Edit.observation(history.beginning()));
    int withFlows = 0;
    for (int i = 0; i < UNCHECKED + COMMITS || withFlows <= COMMITS / 8; i++) {
      assertTrue(i < UNCHECKED + COMMITS + 200, withFlows + " plans had flows");
      var operations = new ArrayList<>(history.next(store.snapshot()));
      if (random.nextInt(4) == 0) {
        operations.add(acl(random));
      }
      var ofClient = operations.stream().filter(operation -> !isFact(operation)).toList();
      commit(Edit.observation(operations.stream().filter(RandomPlansTest::isFact).toList()));
      if (i < UNCHECKED) {
        commit(Edit.transaction(ofClient));
      } else if (check(Edit.transaction(ofClient), random.nextBoolean())) {
        withFlows++;
      }
    }
  }

  /** A deleted chassis takes facts with it, which only its host can report again. */
  private static boolean isFact(Operation operation) {
    var kind =
        operation.hasPut()
            ? Schema.rows().kind(operation.getPut().getRow())
            : Schema.rows().kind(operation.getDelete().getKind());
    return kind.orElseThrow().options().getSouthbound();
  }

  private static Operation acl(Random random) {
    var matches =
        List.of("tcp.dst == {80, 443} && ip4.src == $g0_ip4", "ip4", "outport == @none", "udp");
    var acl =
        Acl.newBuilder()
            .addPortGroups("g" + random.nextInt(2))
            .setDirection("to-lport")
            .setPriority(random.nextInt(3))
            .setMatch(matches.get(random.nextInt(matches.size())))
            .setAction(random.nextBoolean() ? "drop" : "allow-related");
    return Edit.put(new UUID(1, random.nextInt(5)), acl.build());
  }

  /** Returns whether the commit changed flows. */
  private boolean check(Transaction transaction, boolean keep) {
    var before = store.snapshot();
    var problemsBefore = problems();
    Planner.Planned planned;
    try {
      var planner = planner();
      planned =
          planner.plan(transaction, planner.forecast(transaction, before.revision()).join()).join();
    } catch (Planner.RefusedException refused) {
      assertEquals(refused.refusal(), commit(transaction));
      return false;
    }
    var plan = planned.plan();
    var flowsBefore = flows(Network.of(Features.ALL, before.valid()));
    assertSame(before, store.snapshot());
    assertEquals(
        flowsBefore, compiler.read(RandomPlansTest::flows).join(), "a plan changes nothing");

    // A fact gives new rows other UUIDs, unless the plan is saved.
    var fact = Controller.newBuilder().setName("m").setIncarnation("" + before.revision());
    commit(Edit.observation(Edit.put(fact.build())));
    assertInstanceOf(Outcome.Committed.class, commit(planned.saved()));
    var after = store.snapshot();
    var flowsAfter = flows(Network.of(Features.ALL, after.valid()));
    assertEquals(flowsAfter, compiler.read(RandomPlansTest::flows).join());
    assertEquals(hosts(flowsBefore, flowsAfter), plan.getHostsList());
    assertEquals(rows(before, after), rows(plan));
    boolean capped =
        Sets.union(problemsBefore, problems()).stream()
            .anyMatch(text -> text.contains(" more interfaces "));
    assertEquals(
        comparable(Sets.difference(problems(), problemsBefore), capped),
        comparable(texts(plan.getNewProblemsList()), capped));
    assertEquals(
        comparable(Sets.difference(problemsBefore, problems()), capped),
        comparable(texts(plan.getResolvedProblemsList()), capped));
    if (plan.getDifference().getRowsCount() == 0) {
      return false;
    }
    var made = plan.getDifference().toBuilder();
    made.getRowsBuilderList().forEach(row -> row.clearDependent());
    assertEquals(made.build(), new PastChanges(after).of(after.revision()));
    assertInstanceOf(Outcome.Refused.class, commit(planned.saved()), "it is stale now");

    assertInstanceOf(Outcome.Committed.class, commit(Rollbacks.of(after.revision())));
    assertEquals(flowsBefore, compiler.read(RandomPlansTest::flows).join());
    if (keep) {
      commit(Rollbacks.of(store.snapshot().revision()));
      assertEquals(flowsAfter, compiler.read(RandomPlansTest::flows).join());
    }
    return plan.getHostsCount() > 0;
  }

  private static Map<String, Set<Flow>> flows(Network network) {
    var flows = new TreeMap<String, Set<Flow>>();
    for (var chassis : network.snapshot().rows(Chassis.class).values()) {
      flows.put(
          chassis.name(),
          network
              .plan(chassis.uuid())
              .flatMap(unit -> unit.flows().stream())
              .collect(Collectors.toSet()));
    }
    return flows;
  }

  private static List<HostFlows> hosts(
      Map<String, Set<Flow>> before, Map<String, Set<Flow>> after) {
    return before.keySet().stream()
        .filter(host -> !before.get(host).equals(after.get(host)))
        .map(
            host ->
                HostFlows.newBuilder()
                    .setChassis(host)
                    .setAdded(Sets.difference(after.get(host), before.get(host)).size())
                    .setRemoved(Sets.difference(before.get(host), after.get(host)).size())
                    .build())
        .toList();
  }

  private static Set<String> rows(Snapshot before, Snapshot after) {
    var rows = Maps.difference(Rollbacks.configuration(before), Rollbacks.configuration(after));
    var found = new TreeSet<String>();
    rows.entriesOnlyOnLeft().keySet().forEach(uuid -> found.add("DELETED " + uuid));
    rows.entriesOnlyOnRight().keySet().forEach(uuid -> found.add("ADDED " + uuid));
    rows.entriesDiffering().keySet().forEach(uuid -> found.add("CHANGED " + uuid));
    return found;
  }

  private static Set<String> rows(ChangePlan plan) {
    return plan.getDifference().getRowsList().stream()
        .map(row -> row.getType() + " " + row.getUuid())
        .collect(Collectors.toSet());
  }

  /**
   * A running compiler lists only a host's first unmatched interfaces, and counts the others. A
   * plan sees only those that it changes.
   */
  private static Set<String> comparable(Set<String> problems, boolean capped) {
    return Sets.filter(problems, text -> !capped || !text.contains("iface-id"));
  }

  private Set<String> problems() {
    return problems.byRow().stream()
        .map(p -> p.kind() + " " + p.name() + ": " + p.message())
        .collect(Collectors.toSet());
  }

  private static Set<String> texts(List<PlannedProblem> problems) {
    return problems.stream()
        .map(p -> p.getKind() + " " + p.getName() + ": " + p.getMessage())
        .collect(Collectors.toSet());
  }
}
