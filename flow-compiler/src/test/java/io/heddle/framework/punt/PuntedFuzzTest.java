package io.heddle.framework.punt;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import java.util.Arrays;
import java.util.Map;

/** Any frame that a tenant makes its switch punt leads to a reply or to none. */
class PuntedFuzzTest {
  private final ErrorReplies errors = new ErrorReplies(ErrorReplies.ROUTING);

  /** The first byte selects the reason, and the others are the frame. */
  @FuzzTest(maxDuration = "60s")
  void answer(byte[] bytes) {
    if (bytes.length < 1 + Packet.SHORTEST || bytes.length > Packet.LONGEST) {
      return;
    }
    var reasons = Punt.values();
    var reason = reasons[(bytes[0] & 0xff) % reasons.length];
    var packet = Packet.of(Arrays.copyOfRange(bytes, 1, bytes.length));
    assertNotNull(packet.toString());
    var registers = Map.of(Field.DATAPATH, Bits.of(1), Field.MTU, Bits.of(1400));
    errors
        .reply(new PuntedPacket(new Action.Punt(reason), packet, registers))
        .ifPresent(injection -> assertNotNull(injection.packet().toString()));
  }
}
