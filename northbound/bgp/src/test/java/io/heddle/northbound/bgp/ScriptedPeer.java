package io.heddle.northbound.bgp;

import io.heddle.northbound.bgp.wire.Hex;
import io.heddle.v1.BgpPeer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** A peer on the loopback address that sends the bytes that a test gives it. */
final class ScriptedPeer implements AutoCloseable {
  /** IPv4 unicast, and AS 65001 in four bytes. */
  static final String PLAIN = "01 04 00010001  41 04 0000fde9";

  private static final int PATIENCE_MILLIS = 60_000;

  private final ServerSocket listener;
  private Socket socket = new Socket();
  private int keepalives;

  ScriptedPeer() throws IOException {
    this(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
  }

  private ScriptedPeer(ServerSocket listener) throws IOException {
    this.listener = listener;
    listener.setSoTimeout(PATIENCE_MILLIS);
  }

  /** The same peer, for the session of a further member. */
  ScriptedPeer another() throws IOException {
    return new ScriptedPeer(listener);
  }

  BgpPeer.Builder row(String name) {
    return BgpPeer.newBuilder()
        .setName(name)
        .setAddress("127.0.0.1")
        .setPort(listener.getLocalPort())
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
    socket.close();
    socket = listener.accept();
    socket.setSoTimeout(PATIENCE_MILLIS);
    keepalives = 0;
  }

  void send(String hex) throws IOException {
    socket.getOutputStream().write(Hex.bytes(hex));
  }

  /** The next message but a keepalive; empty at the end of the connection. */
  String next() throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    while (true) {
      var header = in.readNBytes(19);
      if (header.length < 19) {
        return "";
      }
      var body = in.readNBytes(ByteBuffer.wrap(header).getShort(16) - 19);
      if (header[18] != 4) {
        return HexFormat.of().formatHex(header) + HexFormat.of().formatHex(body);
      }
      keepalives++;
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
  void hangUp() throws IOException {
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
    listener.close();
  }
}
