package io.heddle.northbound.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only clusters that had networks in an older format version keep the former filters. */
class LenientUpgradeTest {
  @ParameterizedTest
  @CsvSource({"7, true, true", "6, true, true", "7, false, false", "0, true, false"})
  void anUpgradeNotesExistingNetworks(int from, boolean networks, boolean lenient) {
    try (var store = new MemoryStore()) {
      if (from != 0) {
        store.commit(RollingUpgrade.raise(store.snapshot(), from)).join();
      }
      if (networks) {
        store
            .commit(Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName("s").build())))
            .join();
      }
      store.commit(RollingUpgrade.raise(store.snapshot(), 8)).join();
      assertEquals(
          List.of(ClusterVersion.newBuilder().setVersion(8).setLenient(lenient).build()),
          store.snapshot().rows(ClusterVersion.class).values().stream().map(Row::value).toList());
    }
  }
}
