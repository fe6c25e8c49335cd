package io.heddle.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.engine.Relation.Pair;
import io.heddle.model.Rotation;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DerivationTest {
  private static final Relation<Character, Character> LEFT = pairs("left");
  private static final Relation<Character, Character> RIGHT = pairs("right");
  private static final Relation<String, Boolean> DERIVED =
      Relation.derived(
          "DERIVED",
          List.of(
              Derivation.join(LEFT, RIGHT, (one, other) -> new Pair<>("" + one + other, true)),
              Derivation.each(LEFT, (key, value) -> List.of(new Pair<>("" + key + value, true)))));

  private final Random random = Rotation.random(1);

  private record Key(String text) implements Query<String> {
    @Override
    public String answer(Reads reads) {
      return text;
    }
  }

  /** Each row has one pair of two digits for each side. */
  private static Relation<Character, Character> pairs(String side) {
    return new Relation<>(
        side,
        LogicalSwitch.class,
        (uuid, reads) -> {
          var pair = reads.get(LogicalSwitch.class, uuid).orElseThrow().getExternalIdsOrThrow(side);
          return List.of(new Pair<>(pair.charAt(0), pair.charAt(1)));
        });
  }

  @Test
  void equalsAComputationFromAllRowsWhileBothSidesChange() {
    var engine =
        new Engine(
            List.of(LEFT, RIGHT, DERIVED),
            List.of(),
            List.of(new Roots<>(Domain.keys(DERIVED), Key::new)));
    var snapshot = Snapshot.empty();
    var keys = new HashSet<Object>();
    for (int step = 0; step < 300; step++) {
      var edits = Stream.generate(this::edit).limit(1 + random.nextInt(3)).toList();
      var applied = StateMachine.apply(snapshot, Edit.transaction(edits));
      snapshot = applied.snapshot();
      for (var changed : engine.update(snapshot, applied.changes())) {
        changed.before().ifPresent(keys::remove);
        changed.after().ifPresent(keys::add);
      }
      assertEquals(naive(snapshot), keys, "step " + step);
    }
  }

  private Operation edit() {
    var name = "s" + random.nextInt(6);
    var row = LogicalSwitch.newBuilder().setName(name);
    Stream.of("left", "right")
        .forEach(side -> row.putExternalIds(side, "" + random.nextInt(3) + random.nextInt(4)));
    return random.nextInt(4) == 0 ? Edit.delete(LogicalSwitch.class, name) : Edit.put(row.build());
  }

  private static Set<Object> naive(Snapshot snapshot) {
    var keys = new HashSet<Object>();
    var rows = snapshot.rows(LogicalSwitch.class).values();
    for (var one : rows) {
      var left = one.as(LogicalSwitch.class).getExternalIdsOrThrow("left");
      keys.add(left);
      rows.stream()
          .map(other -> other.as(LogicalSwitch.class).getExternalIdsOrThrow("right"))
          .filter(right -> right.charAt(0) == left.charAt(0))
          .forEach(right -> keys.add(left.substring(1) + right.substring(1)));
    }
    return keys;
  }
}
