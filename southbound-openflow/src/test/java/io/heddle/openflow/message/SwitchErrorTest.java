package io.heddle.openflow.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class SwitchErrorTest {
  private static String name(int type, int code, int experimenter) {
    return new SwitchError(1, type, code, experimenter, ByteBuffer.allocate(0)).toString();
  }

  @Test
  void standardErrorsHaveTheirNames() {
    assertEquals("BAD_REQUEST IS_SLAVE", name(1, 10, 0));
    assertEquals("BAD_ACTION BAD_OUT_PORT", name(2, 4, 0));
    assertEquals("BAD_INSTRUCTION UNSUP_INST", name(3, 1, 0));
    assertEquals("BAD_MATCH BAD_PREREQ", name(4, 9, 0));
    assertEquals("FLOW_MOD_FAILED TABLE_FULL", name(5, 1, 0));
    assertEquals("GROUP_MOD_FAILED OUT_OF_GROUPS", name(6, 3, 0));
    assertEquals("ROLE_REQUEST_FAILED STALE", name(11, 0, 0));
    assertEquals("METER_MOD_FAILED OUT_OF_METERS", name(12, 10, 0));
  }

  @Test
  void unknownErrorsHaveTheirNumbers() {
    assertEquals("BAD_MATCH code 99", name(4, 99, 0));
    assertEquals("error type 77 code 1", name(77, 1, 0));
    assertEquals("experimenter 0x00002320 error 5", name(0xffff, 5, Protocol.NICIRA));
  }

  @Test
  void errorsOfBundlesHaveTheirNames() {
    assertEquals("BUNDLE_FAILED TIMEOUT", name(0xffff, 2314, Protocol.ONF));
    assertEquals("BUNDLE_FAILED code 16", name(0xffff, 2316, Protocol.ONF));
  }
}
