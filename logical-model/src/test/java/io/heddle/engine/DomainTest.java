package io.heddle.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.engine.Relation.Pair;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The roots of each kind of domain, and the rows that they see. */
class DomainTest {
  private record RowOf(UUID port) implements Query<Row> {
    @Override
    public Row answer(Reads reads) {
      return reads.row(LogicalSwitchPort.class, port).orElseThrow();
    }
  }

  private record NameOf(UUID port) implements Query<String> {
    @Override
    public String answer(Reads reads) {
      return reads.row(LogicalSwitchPort.class, port).orElseThrow().name();
    }
  }

  private static final Facts<UUID, Row> PORTS =
      new Facts<>(Domain.rows(LogicalSwitchPort.class), RowOf::new);

  private static final Relation<UUID, UUID> PORTS_IN =
      new Relation<>(
          "PORTS_IN",
          PORTS,
          (Row row) ->
              List.of(
                  new Pair<>(
                      UUID.fromString(row.as(LogicalSwitchPort.class).getLogicalSwitch()),
                      row.uuid())));

  private static final Domain<UUID> MARKED =
      Domain.rows(LogicalSwitch.class, row -> row.containsExternalIds("marked"));

  private Snapshot snapshot = Snapshot.empty();
  private Engine engine;

  private static Operation logicalSwitch(String name, String key) {
    return Edit.put(LogicalSwitch.newBuilder().setName(name).putExternalIds(key, "").build());
  }

  private void follow(Domain<UUID> ports) {
    engine = new Engine(List.of(), List.of(), List.of(new Roots<>(ports, NameOf::new)));
    assertEquals(
        "",
        step(
            logicalSwitch("s", "plain"),
            logicalSwitch("t", "plain"),
            port("a", "s"),
            port("b", "t")));
  }

  /** Commits each operation, updates the engine once, and returns the new and removed roots. */
  private String step(Operation... operations) {
    var changes = new ArrayList<Change>();
    for (var operation : operations) {
      var applied = StateMachine.apply(snapshot, Edit.observation(operation));
      assertTrue(applied.outcome() instanceof Outcome.Committed, applied.outcome()::toString);
      snapshot = applied.snapshot();
      changes.addAll(applied.changes());
    }
    return engine.update(snapshot, changes).stream()
        .map(
            root -> root.after().map(name -> "+" + name).orElseGet(() -> "-" + root.before().get()))
        .sorted()
        .collect(Collectors.joining(" "));
  }

  private void followsAddresses() {
    int cells = engine.size();
    assertEquals("+a +c", step(port("a", "s", "unknown"), port("c", "s", "unknown")));
    assertEquals("", step(port("a", "s"), port("a", "s", "unknown")));
    assertEquals("-a -c", step(port("a", "s"), Edit.delete(LogicalSwitchPort.class, "c")));
    assertEquals(cells, engine.size());
  }

  @Test
  void otherRowsCostNothing() {
    follow(Domain.rows(LogicalSwitchPort.class, row -> row.getAddressesCount() > 0));
    assertEquals(0, engine.size() + engine.queriesRun());
    followsAddresses();
  }

  @Test
  void followsTheAnswersOfFacts() {
    follow(
        Domain.of(
            PORTS,
            row ->
                Optional.of(row.uuid())
                    .filter(any -> row.as(LogicalSwitchPort.class).getAddressesCount() > 0)));
    followsAddresses();
  }

  @Test
  void followsTheValuesOfSomeKeys() {
    follow(Domain.under(MARKED, PORTS_IN));
    assertEquals("+a +c", step(logicalSwitch("s", "marked"), port("c", "s"), port("d", "t")));
    assertEquals("+e", step(port("e", "s")));
    assertEquals("-a -c -e", step(port("f", "s"), logicalSwitch("s", "plain")));
  }

  @Test
  void hasAllRowsWhileARelationHasValues() {
    var any =
        new Relation<Domain.Once, UUID>(
            "ANY", MARKED, (uuid, reads) -> List.of(new Pair<>(new Domain.Once(), uuid)));
    follow(Domain.rowsWhile(any, LogicalSwitchPort.class));
    assertEquals("+a +b +c", step(logicalSwitch("s", "marked"), port("c", "s")));
    assertEquals(
        "+d", step(logicalSwitch("s", "plain"), logicalSwitch("t", "marked"), port("d", "s")));
    assertEquals(
        "-a -b -c -d",
        step(Edit.delete(LogicalSwitchPort.class, "c"), logicalSwitch("t", "plain")));
    assertEquals(0, engine.size());
  }

  @Test
  void refusesARelationThatIsListedBeforeItsDomain() {
    var early = Relation.of("EARLY", Domain.keys(PORTS_IN));
    assertThrows(
        IllegalArgumentException.class,
        () -> new Engine(List.of(early, PORTS_IN), List.of(), List.of()));
  }

  @Test
  void neitherDomainsNorQueriesCanSeeAStatus() {
    var up = Domain.rows(LogicalSwitchPort.class, LogicalSwitchPort::getUp);
    follow(up);
    var port = snapshot.index(LogicalSwitchPort.class, "name", "a").iterator().next();
    var before = engine.ask(new RowOf(port));
    step(Edit.update(port, LogicalSwitchPort.newBuilder().setUp(true).build(), "up"));

    var fresh = new Engine(List.of(), List.of(), List.of(new Roots<>(up, NameOf::new)));
    assertEquals(List.of(), fresh.update(snapshot, Difference.between(Snapshot.empty(), snapshot)));
    assertEquals(before, fresh.ask(new RowOf(port)), "nor the version that has changed it");
  }

  private static Operation port(String name, String logicalSwitch, String... addresses) {
    return Edit.put(
        LogicalSwitchPort.newBuilder()
            .setName(name)
            .setLogicalSwitch(logicalSwitch)
            .addAllAddresses(List.of(addresses))
            .build());
  }
}
