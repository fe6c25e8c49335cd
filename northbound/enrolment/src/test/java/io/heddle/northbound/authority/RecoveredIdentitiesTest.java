package io.heddle.northbound.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.state.RevisionJump;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualScheduler;
import io.heddle.v1.Identity;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A host is revoked in an old backup, and was invited again afterwards. */
class RecoveredIdentitiesTest {
  private final Snapshot revoked = rows(Identity.newBuilder().setRevoked(true));
  private final Snapshot invited = rows(Identity.newBuilder().setKey("new"));

  private static Snapshot rows(Identity.Builder host) {
    var store = new MemoryStore();
    store.commit(Edit.observation(Edit.put(host.setName("hv1").setType("host").build()))).join();
    return store.snapshot();
  }

  @Test
  void manyCommitsLeaveNoDoubtAboutTheNewerIdentity() {
    var later = invited.at(5_000_000_000L);
    assertEquals(List.of(), new RecoveredIdentities(later).consider(revoked));
    assertEquals(List.of(), new RecoveredIdentities(revoked).consider(later));
  }

  @Test
  void aRecoveryInBetweenIsReported() {
    var later = invited.at(RevisionJump.from(invited.revision(), VirtualScheduler.START));
    assertEquals(List.of("hv1"), new RecoveredIdentities(later).consider(revoked));
    assertEquals(List.of("hv1"), new RecoveredIdentities(revoked).consider(later));
  }
}
