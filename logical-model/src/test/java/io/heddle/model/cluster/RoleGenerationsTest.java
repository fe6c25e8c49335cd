package io.heddle.model.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.RoleGeneration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All members derive the same generation ID, and only the owner of a chassis can raise it. */
class RoleGenerationsTest {
  private final MemoryStore store = new MemoryStore();
  private UUID chassis;
  private UUID other;

  @BeforeEach
  void start() {
    chassis = chassis("hv1");
    other = chassis("hv2");
    divide(1);
  }

  private UUID chassis(String name) {
    var row = Chassis.newBuilder().setName(name).build();
    store.commit(Edit.observation(Edit.put(row))).join();
    return store.snapshot().named(Schema.rows().kind(Chassis.class), name).iterator().next();
  }

  private void divide(int weight) {
    var row = Division.newBuilder().putShares("m1", weight).build();
    store.commit(Edit.observation(Edit.put(Ownership.ROW, row))).join();
  }

  private Ownership ownership() {
    return Ownership.of(store.snapshot(), "m1", false);
  }

  private long generation(UUID of) {
    return RoleGenerations.of(store.snapshot(), ownership(), of);
  }

  private Outcome surpass(Snapshot seen, long latest) {
    var ownership = Ownership.of(seen, "m1", false);
    return store.commit(RoleGenerations.surpass(seen, ownership, chassis, latest)).join();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 7, 1L << 40, Long.MAX_VALUE, Long.MIN_VALUE, -2, -1})
  void theNextGenerationFollowsOnTheLatest(long latest) {
    assertInstanceOf(Outcome.Committed.class, surpass(store.snapshot(), latest));
    assertEquals(latest + 1, generation(chassis));
    assertEquals(ownership().epoch(), generation(other));
    long epoch = ownership().epoch();
    divide(2);
    long later = ownership().epoch() - epoch;
    assertTrue(later > 0);
    assertEquals(latest + 1 + later, generation(chassis));
    assertInstanceOf(Outcome.Committed.class, surpass(store.snapshot(), latest + 1_000));
    assertEquals(latest + 1_001, generation(chassis));
    assertEquals(1, store.snapshot().rows(RoleGeneration.class).size());
  }

  @Test
  void aMemberWithAnOldSnapshotRaisesNoGeneration() {
    var before = store.snapshot();
    divide(2);
    assertInstanceOf(Outcome.Refused.class, surpass(before, 1_000));
    var since = store.snapshot();
    assertInstanceOf(Outcome.Committed.class, surpass(since, 1_000));
    assertInstanceOf(Outcome.Refused.class, surpass(since, 500));
    assertEquals(1_001, generation(chassis));
  }

  @Test
  void deletingAChassisDeletesItsGeneration() {
    surpass(store.snapshot(), 1_000);
    store.commit(Edit.observation(List.of(Edit.delete(Chassis.class, chassis)))).join();
    assertEquals(0, store.snapshot().rows(RoleGeneration.class).size());
  }
}
