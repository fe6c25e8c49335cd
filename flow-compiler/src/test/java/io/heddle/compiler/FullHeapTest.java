package io.heddle.compiler;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.Features;
import io.heddle.framework.plan.Plans.PlanChange;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The heap counts as full while a switch with the name "large" exists, or while a test says so. */
class FullHeapTest {
  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();
  private final Problems problems = new Problems();
  private final List<PlanChange> plans = new ArrayList<>();
  private CompileLoop loop;
  private UUID host;

  /** The number of further checks that find the heap full. */
  private int shortages;

  @BeforeEach
  void network() {
    commit(Edit.observation(TestNetwork.chassis("hv", 1, "geneve")));
    host = store.snapshot().named(Schema.rows().kind(Chassis.class), "hv").iterator().next();
  }

  @AfterEach
  void stop() {
    loop.close();
  }

  private boolean isFull() {
    return shortages-- > 0
        || !store.snapshot().named(Schema.rows().kind(LogicalSwitch.class), "large").isEmpty();
  }

  private void start() {
    var heap = new HeapGuard("m1", this::isFull);
    var routes = new Announcements();
    loop = new CompileLoop(store, Features.ALL, progress, problems, routes, time.process(), heap);
    follow();
  }

  private void follow() {
    var unused = loop.follow(host, plans::add);
  }

  private void commit(Transaction transaction) {
    assertInstanceOf(Outcome.Committed.class, store.commit(transaction).join());
  }

  private static Transaction addition(String name) {
    var rows = new ArrayList<>(List.of(TestNetwork.logicalSwitch(name)));
    for (int i = 0; i < 10; i++) {
      rows.add(TestNetwork.port(name + i, name, TestNetwork.address(i)));
    }
    return Edit.transaction(rows);
  }

  private List<String> full() {
    return problems.list().stream()
        .filter(p -> p.kind().equals("Heap"))
        .map(Problem::name)
        .toList();
  }

  private void compiles() {
    time.eventually("it compiles", () -> progress.compiled() == store.snapshot().revision());
    assertEquals(List.of(), full());
  }

  private void stops() {
    time.eventually("the problem", () -> full().equals(List.of("m1")));
  }

  private String failure(CompletableFuture<?> answer) {
    time.eventually("the answer", answer::isDone);
    return assertThrows(CompletionException.class, answer::join).getCause().getMessage();
  }

  private void hasTheWholePlan(PlanChange plan) {
    assertTrue(plan.whole());
    assertEquals(
        Network.of(Features.ALL, store.snapshot().valid()).hashes().chassis().get(host),
        plan.layers().values().stream().mapToLong(layer -> layer.sum().cookies()).sum());
  }

  @Test
  void noHostGetsAPlanUntilTheChangeIsUndone() {
    start();
    compiles();
    time.becomes(1, plans::size);
    long before = progress.compiled();
    plans.clear();
    commit(addition("large"));
    stops();
    follow();
    commit(addition("small"));
    assertTrue(failure(loop.read(Network::hashes)).contains("heddlectl rollback"));
    long revision = store.snapshot().revision();
    assertTrue(failure(loop.forecast(addition("other"), revision)).contains("do not fit"));
    time.runFor(HeapShortage.RETRY.multipliedBy(2));
    assertEquals(List.of(), plans);
    assertEquals(before, progress.compiled());

    commit(Edit.transaction(Edit.delete(LogicalSwitch.class, "large")));
    time.runFor(Duration.ofSeconds(1));
    assertEquals(2, plans.size(), "one for each follower");
    plans.forEach(this::hasTheWholePlan);
    compiles();
  }

  @Test
  void aStartWithSuchRowsWaitsForTheirRemoval() {
    commit(addition("large"));
    start();
    stops();
    time.runFor(Duration.ofSeconds(1));
    assertEquals(List.of(), plans);
    commit(Edit.transaction(Edit.delete(LogicalSwitch.class, "large")));
    compiles();
    hasTheWholePlan(plans.getFirst());
  }

  @Test
  void theProblemsOfTheBudgetReturnWithTheCompiler() {
    var ports = IntStream.range(0, 200).mapToObj(n -> "" + n * n).collect(joining(","));
    var rule = Acl.newBuilder().addSwitches("small").setDirection("to-lport").setAction("drop");
    commit(addition("small"));
    commit(
        Edit.transaction(
            Edit.put(NbGlobal.newBuilder().putOptions("flow_budget", "1").build()),
            Edit.put(rule.setMatch("tcp.dst == {" + ports + "}").build())));
    commit(addition("large"));
    start();
    stops();
    commit(Edit.transaction(Edit.delete(LogicalSwitch.class, "large")));
    compiles();
    assertEquals(1, problems.list().stream().filter(p -> p.message().contains("budget;")).count());
  }

  @Test
  void itTriesAgainWithoutACommit() {
    shortages = 1;
    start();
    stops();
    time.runFor(HeapShortage.RETRY.minusSeconds(10));
    assertEquals(List.of(), plans);
    time.runFor(Duration.ofSeconds(20));
    hasTheWholePlan(plans.getFirst());
    compiles();
  }

  @Test
  void aPlanThatDoesNotFitFailsAlone() {
    start();
    compiles();
    shortages = 1;
    var forecast = loop.forecast(addition("planned"), store.snapshot().revision());
    assertTrue(failure(forecast).contains("the flows after this change do not fit"));
    hasTheWholePlan(plans.getLast());
    commit(addition("small"));
    compiles();
  }
}
