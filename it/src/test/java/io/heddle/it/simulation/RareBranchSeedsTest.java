package io.heddle.it.simulation;

import static io.heddle.runtime.RareBranch.BATCH_REFUSED;
import static io.heddle.runtime.RareBranch.MEMBER_REMOVED;
import static io.heddle.runtime.RareBranch.OWNER_CUT_OFF;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RareBranchSeedsTest {
  @Test
  void theCoverLeavesOutSeedsThatAddNoBranch() {
    var seeds = new RareBranchSeeds();
    seeds.add(1, Set.of(BATCH_REFUSED));
    seeds.add(2, Set.of(BATCH_REFUSED, OWNER_CUT_OFF));
    seeds.add(3, Set.of());
    seeds.add(4, Set.of(MEMBER_REMOVED));

    assertEquals(Set.of(2L, 4L), seeds.cover());
    assertEquals(
        EnumSet.complementOf(EnumSet.of(BATCH_REFUSED, OWNER_CUT_OFF, MEMBER_REMOVED)),
        seeds.missing());
  }
}
