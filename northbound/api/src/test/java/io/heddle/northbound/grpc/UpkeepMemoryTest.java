package io.heddle.northbound.grpc;

import static io.heddle.model.Eventually.eventually;

import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import org.junit.jupiter.api.Test;

/** Rows that have been replaced since the start would be a second copy of the network. */
class UpkeepMemoryTest extends EnrolmentFixture {
  @Test
  void aMemberWithAnAuthorityDoesNotKeepItsFirstRows() {
    for (int i = 0; i < 3; i++) {
      store
          .commit(Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName("s" + i).build())))
          .join();
    }
    eventually(
        "the first rows are collected",
        () -> {
          System.gc();
          return firstRows.get() == null;
        });
  }
}
