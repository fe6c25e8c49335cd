package io.heddle.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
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
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
  void onlyCommitsThatConcernTheQueryWakeItsLoop() {
    commit(network("s", "marked"), network("t", "plain"), port("a", "s"), port("b", "t"));
    follow(
        new LiveQuery<>(
            "namesakes",
            Domain.portsOf(MARKED),
            (uuid, rows) ->
                name(uuid, rows)
                    .filter(name -> rows.byName(LogicalSwitch.class, name).isPresent())));
    assertEquals("", run());
    commit(port("c", "t"), network("u", "plain"));
    commit(Edit.delete(LogicalSwitchPort.class, "b"), network("t", "other"));
    assertEquals(0, loop.size());

    commit(network("a", "plain"));
    assertEquals(">a", run());
    commit(port("u", "s"));
    assertEquals(">u", run());
    commit(network("c", "plain"));
    assertEquals(0, loop.size());
    commit(network("t", "marked"));
    assertEquals(">c", run());
    commit(Edit.delete(LogicalSwitchPort.class, "a"));
    assertEquals("a>", run());
  }

  @Test
  void aCommitDuringACallCausesNoSecondOneUnlessItConcernsTheQuery() {
    commit(network("s", "marked"), network("t", "plain"));
    var during = new ArrayDeque<>(List.of(port("a", "s"), port("b", "t")));
    var query = new LiveQuery<>("names", Domain.portsOf(MARKED), LiveQueryTest::name);
    query.subscribe(store, problems, loop::add, (rows, changes) -> commit(during.remove()));
    loop.remove().run();
    run();
    assertEquals(List.of("a"), List.copyOf(query.answers().values()));
  }

  @Test
  void aListenerMayAskForEveryCommit() {
    var query = LiveQuery.rows(LogicalSwitchPort.class);
    query.subscribe(
        store, problems, loop::add, rows -> !query.answers().isEmpty(), (rows, changes) -> {});
    run();
    commit(network("s", "plain"));
    assertEquals(0, loop.size());
    commit(port("a", "s"));
    run();
    commit(network("t", "plain"));
    assertEquals(1, loop.size());
  }

  /** Otherwise its engine and its listener would keep old snapshots in memory for ever. */
  @Test
  void manyOtherChangesWakeTheLoopOnce() {
    commit(network("t", "plain"));
    follow(new LiveQuery<>("names", Domain.portsOf(MARKED), LiveQueryTest::name));
    run();
    commit(
        IntStream.range(1, MergedCommits.IGNORED_CHANGES)
            .mapToObj(n -> network("n" + n, "plain"))
            .toArray(Operation[]::new));
    assertEquals(0, loop.size());
    commit(network("last", "plain"));
    assertEquals("", run());
    commit(network("next", "plain"));
    assertEquals(0, loop.size());
  }

  @Test
  void skippedCommitsChangeNoAnswer() {
    var any =
        Relation.listing(
            "ANY_MARKED",
            Domain.rows(LogicalSwitch.class, row -> row.containsExternalIds("marked")));
    List<Supplier<LiveQuery<?, ?>>> queries =
        List.of(
            () -> new LiveQuery<>("index", Domain.portsOf(MARKED), LiveQueryTest::name),
            () ->
                new LiveQuery<>(
                    "gate", Domain.rowsWhile(any, LogicalSwitchPort.class), LiveQueryTest::name),
            () ->
                new LiveQuery<>(
                    "kind",
                    new Domain.Once(),
                    (once, rows) -> Optional.of(rows.all(LogicalSwitch.class).size())),
            () ->
                new LiveQuery<>(
                    "keys",
                    Domain.keys(MARKED),
                    (key, rows) ->
                        Optional.of(
                            Set.copyOf(
                                rows.index(LogicalSwitchPort.class, "logical_switch", key)))),
            () ->
                new LiveQuery<>(
                    "rows",
                    Domain.keys(MARKED),
                    (key, rows) ->
                        Optional.of(
                            Set.copyOf(
                                rows.rows(LogicalSwitchPort.class, "logical_switch", key)))));
    var followed = queries.stream().map(Supplier::get).toList();
    followed.forEach(query -> query.subscribe(store, problems, loop::add, (rows, changes) -> {}));
    var random = Rotation.random(1);
    for (int step = 0; step < 200; step++) {
      var network = "n" + random.nextInt(3);
      var port = "p" + random.nextInt(4);
      var edit =
          switch (random.nextInt(6)) {
            case 0 -> Edit.delete(LogicalSwitch.class, network);
            case 1 -> Edit.delete(LogicalSwitchPort.class, port);
            case 2, 3 -> network(network, random.nextInt(3) == 0 ? "marked" : "plain");
            default -> port(port, network);
          };
      // Some are refused.
      store.commit(Edit.observation(edit)).join();
      while (!loop.isEmpty()) {
        loop.remove().run();
      }
      for (int i = 0; i < queries.size(); i++) {
        var fresh = queries.get(i).get();
        fresh.update(store.snapshot(), List.of());
        assertEquals(fresh.answers(), followed.get(i).answers(), "step " + step + ", query " + i);
      }
    }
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
