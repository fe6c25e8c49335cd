package io.heddle.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.heddle.engine.Relation.Pair;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UnionTest {
  private static final Relation<String, String> NOTES = Relation.union("NOTES");

  private static final Relation<String, String> OF_SWITCHES =
      NOTES.part(
          new Relation<>(
              "OF_SWITCHES",
              LogicalSwitch.class,
              (uuid, reads) ->
                  note(
                      reads
                          .get(LogicalSwitch.class, uuid)
                          .orElseThrow()
                          .getExternalIdsOrThrow("note"))));

  private static final Relation<String, String> OF_ROUTERS =
      NOTES.part(
          new Relation<>(
              "OF_ROUTERS",
              LogicalRouter.class,
              (uuid, reads) ->
                  note(
                      reads
                          .get(LogicalRouter.class, uuid)
                          .orElseThrow()
                          .getExternalIdsOrThrow("note"))));

  private static final Relation<String, Integer> SIZES =
      new Relation<>(
          "SIZES",
          Domain.keys(NOTES),
          (key, reads) -> List.of(new Pair<>(key, reads.related(NOTES, key).size())));

  private Snapshot snapshot = Snapshot.empty();

  private record Notes() implements Query<List<Set<?>>> {
    @Override
    public List<Set<?>> answer(Reads reads) {
      return List.of(
          Set.copyOf(reads.related(NOTES, "all")), Set.copyOf(reads.related(SIZES, "all")));
    }
  }

  @Test
  void aUnionHasAPairWhileAnyPartHasIt() {
    var relations =
        RelationOrder.of(List.of(List.of(OF_SWITCHES, NOTES, SIZES), List.of(OF_ROUTERS)));
    var engine =
        new Engine(
            relations, List.of(), List.of(new Roots<>(new Domain.Once(), once -> new Notes())));
    assertEquals(
        List.of(List.of(Set.of("a"), Set.of(1))), step(engine, logicalSwitch("a"), router("a")));
    assertEquals(List.of(List.of(Set.of("a", "b"), Set.of(2))), step(engine, logicalSwitch("b")));
    assertEquals(List.of(), step(engine, logicalSwitch("a"), router("b")));
    assertEquals(List.of(List.of(Set.of("b"), Set.of(1))), step(engine, logicalSwitch("b")));
  }

  @Test
  void aUnionFollowsItsPartsInAllLists() {
    assertEquals(
        List.of(OF_SWITCHES, OF_ROUTERS, NOTES, SIZES),
        RelationOrder.of(
            List.of(List.of(NOTES, SIZES), List.of(OF_SWITCHES), List.of(OF_ROUTERS))));
    assertEquals(List.of(OF_ROUTERS, NOTES), RelationOrder.of(List.of(List.of(OF_ROUTERS))));
  }

  @Test
  void aPartCannotReadItsUnion() {
    assertThrows(
        IllegalArgumentException.class,
        () -> RelationOrder.of(List.of(List.of(NOTES, OF_SWITCHES))));
  }

  /** Returns the answers that changed. */
  private List<?> step(Engine engine, Operation... operations) {
    var applied = StateMachine.apply(snapshot, Edit.transaction(operations));
    snapshot = applied.snapshot();
    return engine.update(snapshot, applied.changes()).stream()
        .map(changed -> changed.after().orElseThrow())
        .toList();
  }

  private static List<Pair<String, String>> note(String text) {
    return List.of(new Pair<>("all", text));
  }

  private static Operation logicalSwitch(String note) {
    return Edit.put(LogicalSwitch.newBuilder().setName("s").putExternalIds("note", note).build());
  }

  private static Operation router(String note) {
    return Edit.put(LogicalRouter.newBuilder().setName("r").putExternalIds("note", note).build());
  }
}
