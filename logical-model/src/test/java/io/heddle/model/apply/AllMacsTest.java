package io.heddle.model.apply;

import static io.heddle.model.TestRows.giving;
import static io.heddle.model.TestRows.port;
import static io.heddle.model.TestRows.sw;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.TestRows;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.NewerParts;
import io.heddle.model.store.Edit;
import io.heddle.v1.ClusterVersion;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients choose MAC addresses at random, so ports may have each unicast address. */
class AllMacsTest {
  private final TestRows rows = new TestRows();

  private void version(int number) {
    rows.observe(Edit.put(new UUID(1, 1), ClusterVersion.newBuilder().setVersion(number).build()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0a:fe:00:00:00:01",
        "0A:FF:12:34:56:78 10.0.0.1",
        "0a:fe:00:00:00:01 10.0.0.2/24"
      })
  void onlyOlderMembersRefuseThoseOfNextHops(String addresses) {
    version(FormatVersion.ALL_MACS - 1);
    rows.commit(Edit.put(sw("s")));
    var put = Edit.put(port("p", "s", addresses));
    var why = rows.refuseOnce(put).message();
    assertTrue(why.endsWith(NewerParts.CAUSE), why);
    version(FormatVersion.ALL_MACS);
    rows.commit(put);
  }

  @Test
  void theyCanBeAllocated() {
    version(FormatVersion.ALL_MACS);
    rows.commit(
        giving("s", "subnet", "10.0.0.0/24", "mac_prefix", "0a:fe:00"),
        Edit.put(port("p", "s", "dynamic")));
    assertEquals("0a:fe:00:00:00:02 10.0.0.2", rows.given("p"));
  }
}
