package io.heddle.openflow;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import io.heddle.openflow.message.MessageBuffer;
import io.heddle.openflow.message.Protocol;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/** Connections of a test that pretends to be a switch. */
final class FakeSwitch {
  private FakeSwitch() {}

  static Socket dial(OpenflowSide controller) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), controller.port());
    socket.setSoTimeout(Eventually.PATIENCE_MILLIS);
    return socket;
  }

  /** Expects the other end to close the connection, and discards all bytes before that. */
  static void assertClosed(Socket socket) throws IOException {
    try {
      while (socket.getInputStream().read() >= 0) {
        Thread.onSpinWait();
      }
    } catch (java.net.SocketException reset) {
      assertTrue(reset.getMessage().contains("reset"), reset.getMessage());
    }
  }

  static byte[] bytes(int... values) {
    var bytes = new byte[values.length];
    for (int i = 0; i < values.length; i++) {
      bytes[i] = (byte) values[i];
    }
    return bytes;
  }

  private static final byte[] HELLO = bytes(4, 0, 0, 8, 0, 0, 0, 1);

  /** Connects and sends a features reply with that datapath ID. */
  static Socket introduce(OpenflowSide controller, long datapathId) throws IOException {
    var socket = dial(controller);
    var out = socket.getOutputStream();
    out.write(HELLO);
    out.write(
        new MessageBuffer(32)
            .u8(4)
            .u8(Protocol.FEATURES_REPLY)
            .u16(32)
            .u32(1)
            .u64(datapathId)
            .zeros(16)
            .toArray());
    return socket;
  }
}
