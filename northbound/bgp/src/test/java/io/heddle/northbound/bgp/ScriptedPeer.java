package io.heddle.northbound.bgp;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.bgp.wire.Hex;
import io.heddle.v1.BgpPeer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** A peer that sends the bytes that a test gives it. */
abstract class ScriptedPeer implements AutoCloseable {
  /** IPv4 unicast, and AS 65001 in four bytes. */
  static final String PLAIN = "01 04 00010001  41 04 0000fde9";

  private int keepalives;

  abstract int port();

  /** Waits for the member's next connection. */
  abstract void takeConnection() throws IOException;

  abstract void write(byte[] bytes) throws IOException;

  /** Waits for so many bytes; returns fewer at the end of the connection. */
  abstract byte[] read(int count) throws IOException;

  BgpPeer.Builder row(String name) {
    return BgpPeer.newBuilder()
        .setName(name)
        .setAddress("127.0.0.1")
        .setPort(port())
        .setLocalAs(65000)
        .setPeerAs(65001)
        .setConnectRetry(1);
  }

  /** Accepts the next connection, and returns the member's OPEN message. */
  String accept(int holdTime, String capabilities) throws IOException {
    acceptSilently();
    var open = next();
    send(Hex.open(holdTime, capabilities) + Hex.message(4, ""));
    return open;
  }

  /** Accepts the next connection, and does not answer. */
  void acceptSilently() throws IOException {
    hangUp();
    takeConnection();
    keepalives = 0;
  }

  void send(String hex) throws IOException {
    write(Hex.bytes(hex));
  }

  /** The next message but a keepalive; empty at the end of the connection. */
  String next() throws IOException {

    while (true) {
      var header = read(19);
      if (header.length < 19) {
        return "";
      }
      var body = read(ByteBuffer.wrap(header).getShort(16) - 19);
      if (header[18] != 4) {
        return HexFormat.of().formatHex(header) + HexFormat.of().formatHex(body);
      }
      keepalives++;
      assertTrue(keepalives < 100, "the member sends only keepalives");
    }
  }

  /** The number of keepalives that {@link #next} has skipped in this connection. */
  int keepalives() {
    return keepalives;
  }

  /** Skips updates, and returns the message after them. */
  String afterUpdates() throws IOException {
    var message = next();
    return message.startsWith("02", 36) ? afterUpdates() : message;
  }

  /** Ends the connection without a notification. */
  abstract void hangUp() throws IOException;

  @Override
  public void close() throws IOException {
    hangUp();
  }
}
