package io.heddle.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.heddle.model.MemoryStore;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LiveQueryTest {
  private static final Relation<String, UUID> MARKED =
      Relation.toSubjects(
          "MARKED",
          Domain.rows(LogicalSwitch.class, row -> row.containsExternalIds("marked")),
          (uuid, rows) -> Stream.of(uuid.toString()));

  private final MemoryStore store = new MemoryStore();
  private final Problems problems = new Problems();
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<String> heard = new ArrayList<>();

  private void commit(Operation... edits) {
    assertInstanceOf(
        Outcome.Committed.class, store.commit(Edit.observation(List.of(edits))).join());
  }

  private static Operation network(String name, String mark) {
    return Edit.put(LogicalSwitch.newBuilder().setName(name).putExternalIds(mark, "").build());
  }

  private static Operation port(String name, String network) {
    return Edit.put(LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch(network).build());
  }

  private static Optional<String> name(UUID port, Reads rows) {
    return rows.row(LogicalSwitchPort.class, port).map(Row::name);
  }

  private Store.Subscription follow(LiveQuery<UUID, String> query) {
    return query.subscribe(
        store,
        problems,
        loop::add,
        (rows, changes) ->
            changes.forEach(
                one -> heard.add(one.before().orElse("") + ">" + one.after().orElse(""))));
  }

  private String run() {
    heard.clear();
    loop.remove().run();
    assertEquals(0, loop.size());
    return heard.stream().sorted().collect(Collectors.joining(" "));
  }

  @Test
  void theFirstAnswersAndMergedCommitsArriveOnTheLoop() {
    commit(network("s", "marked"), network("t", "plain"), port("a", "s"), port("b", "t"));
    follow(new LiveQuery<>("names", Domain.portsOf(MARKED), LiveQueryTest::name));
    assertEquals(">a", run());
    commit(port("c", "s"), port("d", "s"), port("e", "t"));
    commit(Edit.delete(LogicalSwitchPort.class, "d"));
    assertEquals(">c", run());
    commit(
        network("s", "plain"), network("t", "marked"), Edit.delete(LogicalSwitchPort.class, "c"));
    assertEquals(">b >e a> c>", run());
  }

  @Test
  void aPartSeesStatusColumns() {
    commit(network("s", "marked"), port("a", "s"));
    var query =
        new LiveQuery<>(
            "names",
            Domain.portsOf(MARKED),
            (uuid, rows) -> rows.get(LogicalSwitchPort.class, uuid).map(row -> "" + row.getUp()));
    follow(query);
    assertEquals(">false", run());
    commit(
        Edit.update(
            query.answers().keySet().iterator().next(),
            LogicalSwitchPort.newBuilder().setUp(true).build(),
            "up"));
    assertEquals("false>true", run());
  }

  @Test
  void aFaultCostsOneAnswerUntilItsRowsChange() {
    commit(network("s", "marked"), port("s", "s"), port("t", "s"));
    follow(
        new LiveQuery<>(
            "names",
            Domain.portsOf(MARKED),
            (uuid, rows) ->
                name(uuid, rows).map(name -> rows.shared(LiveQueryTest::existing, name))));
    assertEquals(">s", run());
    commit(network("t", "plain"));
    assertEquals(">t", run());
  }

  private List<String> subjects() {
    return problems.list().stream().map(one -> one.kind() + " " + one.name()).toList();
  }

  @Test
  void aFaultIsAProblemOfItsRowUntilTheQuerySucceedsOrTheRowGoes() {
    commit(network("s", "marked"), port("s", "s"), port("t", "s"), port("u", "s"), port("v", "s"));
    var subscription =
        follow(
            new LiveQuery<>(
                "names",
                Domain.portsOf(MARKED),
                (uuid, rows) -> name(uuid, rows).map(name -> existing(name, rows))));
    run();
    assertEquals(
        List.of("LogicalSwitchPort t", "LogicalSwitchPort u", "LogicalSwitchPort v"), subjects());
    var first = problems.list().get(0);
    assertEquals(
        "internal fault in names: java.util.NoSuchElementException: No value present; report it"
            + " with Heddle's log",
        first.message());
    assertEquals(
        store.snapshot().rowByName(LogicalSwitchPort.class, "t").map(Row::uuid), first.row());

    commit(network("t", "plain"));
    run();
    assertEquals(List.of("LogicalSwitchPort u", "LogicalSwitchPort v"), subjects());
    commit(Edit.delete(LogicalSwitchPort.class, "u"), Edit.delete(LogicalSwitch.class, "t"));
    assertEquals("t>", run());
    assertEquals(List.of("LogicalSwitchPort t", "LogicalSwitchPort v"), subjects());

    commit(port("w", "s"));
    subscription.close();
    run();
    assertEquals(List.of(), subjects());
  }

  @Test
  void aFailedUpdateLosesNoChange() {
    var failing = new AtomicBoolean();
    commit(network("s", "marked"), port("a", "s"), port("b", "s"));
    follow(
        new LiveQuery<>(
            "names",
            Domain.rows(
                LogicalSwitchPort.class,
                row -> {
                  if (failing.getAndSet(false)) {
                    throw new IllegalStateException();
                  }
                  return true;
                }),
            LiveQueryTest::name));
    assertEquals(">a >b", run());
    failing.set(true);
    commit(Edit.delete(LogicalSwitchPort.class, "a"), port("c", "s"));
    assertThrows(IllegalStateException.class, this::run);
    assertEquals(List.of("query names"), subjects());
    commit(port("d", "s"));
    assertEquals(">c >d a>", run());
    assertEquals(List.of(), subjects());
  }

  private static String existing(String network, AllRows rows) {
    return rows.byName(LogicalSwitch.class, network).orElseThrow().getName();
  }
}
