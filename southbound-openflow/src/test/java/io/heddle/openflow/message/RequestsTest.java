package io.heddle.openflow.message;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Table;
import org.junit.jupiter.api.Test;

class RequestsTest {
  /** The limit of a service ({@code ServiceRow.BACKENDS_OF_SERVICE}). */
  private static final int BACK_ENDS = 1_000;

  /** The length of a message has 16 bits. */
  private static final int LONGEST = 0xffff;

  @Test
  void theGroupOfTheLargestServiceFitsIntoAMessage() {
    var out = new MessageBuffer(LONGEST);
    Requests.group(out, 1, new Action.Select(BACK_ENDS, Table.SWITCH_IN_BACKEND));
    assertTrue(out.size() <= LONGEST, () -> out.size() + " bytes");
  }
}
