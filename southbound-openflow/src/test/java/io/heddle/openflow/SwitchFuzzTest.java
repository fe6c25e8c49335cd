package io.heddle.openflow;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.heddle.openflow.message.PacketIn;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.message.TunnelOption;
import io.heddle.openflow.update.FlowDump;
import io.heddle.openflow.update.Meters;
import io.heddle.openflow.wire.OpenflowMessage;
import java.nio.BufferUnderflowException;

/**
 * Any bytes of a switch are either parsed or refused as invalid, which ends the connection ({@link
 * io.heddle.openflow.wire.OpenflowChannel}).
 */
class SwitchFuzzTest {
  /** A parser that may refuse the bytes as invalid. */
  private interface Reading {
    void read();
  }

  private static void makesSenseOrNot(Reading reading) {
    try {
      reading.read();
    } catch (BufferUnderflowException | IllegalArgumentException none) {
      // Refused as invalid: Line.makingSense ends the connection.
    }
  }

  /** A whole message, header included. */
  @FuzzTest(maxDuration = "60s")
  void message(byte[] bytes) {
    if (bytes.length < Protocol.HEADER) {
      return;
    }
    var message = new OpenflowMessage(bytes);
    makesSenseOrNot(
        () -> {
          if (PacketIn.is(message)) {
            PacketIn.read(message).ifPresent(p -> assertNotNull(p.packet().toString()));
          }
        });
    makesSenseOrNot(() -> SwitchError.of(message).cookie());
    makesSenseOrNot(() -> SwitchError.of(message).meter());
    makesSenseOrNot(() -> assertNotNull(SwitchError.of(message).toString()));
    makesSenseOrNot(() -> new FlowDump().read(message.body()));
    makesSenseOrNot(() -> new Meters().read(message.body()));
    makesSenseOrNot(() -> TunnelOption.read(message.body()));
  }
}
