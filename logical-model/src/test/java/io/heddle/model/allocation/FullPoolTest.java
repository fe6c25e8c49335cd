package io.heddle.model.allocation;

import static io.heddle.model.store.Edit.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.TestRows;
import io.heddle.model.Thorough;
import io.heddle.model.store.Edit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A row for which no number is left is refused. */
@Thorough
class FullPoolTest {
  @Test
  void theRefusalNamesTheSwitchAndTheLimit() {
    var rows = new TestRows();
    rows.commit(put(TestRows.sw("blue")));
    var ports = IntStream.range(0, 32_766).mapToObj(n -> put(TestRows.port("p" + n, "blue")));
    rows.commit(Edit.transaction(ports.toList()).toBuilder().setLarge(true).build());
    assertEquals(
        "LogicalSwitch blue has reached its limit of 32766 ports; delete some",
        rows.refuseOnce(put(TestRows.port("last", "blue"))).message());
  }
}
