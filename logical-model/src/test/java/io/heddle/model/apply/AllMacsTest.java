package io.heddle.model.apply;

import static io.heddle.model.TestRows.giving;
import static io.heddle.model.TestRows.port;
import static io.heddle.model.TestRows.sw;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.FirstRows;
import io.heddle.model.TestRows;
import io.heddle.model.store.Edit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients choose MAC addresses at random, so ports may have each unicast address. */
class AllMacsTest {
  private final TestRows rows = new TestRows();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0a:fe:00:00:00:01",
        "0A:FF:12:34:56:78 10.0.0.1",
        "0a:fe:00:00:00:01 10.0.0.2/24"
      })
  void onlyOldEntriesRefuseThoseOfNextHops(String addresses) {
    rows.snapshot = FirstRows.ofFormat(6);
    rows.commit(Edit.put(sw("s")));
    var put = Edit.put(port("p", "s", addresses));
    assertEquals("addresses[0]", rows.refuseOnce(put).field());
    rows.observe(FirstRows.format(7));
    rows.commit(put);
  }

  @Test
  void theyCanBeAllocated() {

    rows.commit(
        giving("s", "subnet", "10.0.0.0/24", "mac_prefix", "0a:fe:00"),
        Edit.put(port("p", "s", "dynamic")));
    assertEquals("0a:fe:00:00:00:02 10.0.0.2", rows.given("p"));
  }
}
