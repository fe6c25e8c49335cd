package io.heddle.northbound.client.file;

import com.google.protobuf.ByteString;
import io.heddle.v1.CapturedPacket;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes captured packets in the format of Wireshark and tcpdump (draft-ietf-opsawg-pcapng). Each
 * point is an interface, which is described before its first packet.
 */
public final class Pcapng {
  private static final int SECTION = 0x0a0d0d0a;
  private static final int INTERFACE = 1;
  private static final int PACKET = 6;
  private static final int BYTE_ORDER = 0x1a2b3c4d;
  private static final short ETHERNET = 1;
  private static final short NAME = 2;

  private final DataOutputStream out;
  private final Map<String, Integer> interfaces = new HashMap<>();

  /** Writes the header at once, because a reader at a pipe waits for it. */
  public Pcapng(OutputStream to) throws IOException {
    out = new DataOutputStream(new BufferedOutputStream(to));
    // Version 1.0, and a section of unknown length.
    block(SECTION, ByteBuffer.allocate(16).putInt(BYTE_ORDER).putInt(1 << 16).putLong(-1));
    out.flush();
  }

  /** Writes and flushes packets. */
  public void write(List<CapturedPacket> packets) throws IOException {
    for (var packet : packets) {
      int point = number(packet.getHost() + ": " + packet.getPoint());
      var frame = packet.getFrame();
      long microseconds =
          packet.getTime().getSeconds() * 1_000_000 + packet.getTime().getNanos() / 1000;
      var body = ByteBuffer.allocate(20 + padded(frame.size())).putInt(point).putLong(microseconds);
      block(PACKET, body.putInt(frame.size()).putInt(packet.getLength()).put(frame.toByteArray()));
    }
    out.flush();
  }

  private int number(String point) throws IOException {
    if (interfaces.putIfAbsent(point, interfaces.size()) == null) {
      var name = point.getBytes(StandardCharsets.UTF_8);
      // Frames of any length; the last four bytes end the options.
      var body =
          ByteBuffer.allocate(16 + padded(name.length))
              .putShort(ETHERNET)
              .putShort((short) 0)
              .putInt(0);
      block(INTERFACE, body.putShort(NAME).putShort((short) name.length).put(name));
    }
    return interfaces.get(point);
  }

  private static int padded(int length) {
    return Math.ceilDiv(length, 4) * 4;
  }

  private void block(int type, ByteBuffer body) throws IOException {
    int length = 12 + body.capacity();
    out.writeInt(type);
    out.writeInt(length);
    ByteString.copyFrom(body.clear()).writeTo(out);
    out.writeInt(length);
  }
}
