package io.heddle.northbound.bgp.wire;

import io.heddle.model.net.Address;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Unsigned numbers and parts of buffers. All throw a {@link BufferUnderflowException} at the end.
 */
final class Bytes {
  private Bytes() {}

  static int u8(ByteBuffer in) {
    return Byte.toUnsignedInt(in.get());
  }

  static int u16(ByteBuffer in) {
    return Short.toUnsignedInt(in.getShort());
  }

  static int u24(ByteBuffer in) {
    return u8(in) << 16 | u16(in);
  }

  static long u32(ByteBuffer in) {
    return Integer.toUnsignedLong(in.getInt());
  }

  /** Consumes bytes, and returns them as a buffer of their own. */
  static ByteBuffer take(ByteBuffer in, int length) {
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    var part = in.slice(in.position(), length);
    in.position(in.position() + length);
    return part;
  }

  /** Reads an IP address of 4 or 16 bytes. */
  static Address ip(ByteBuffer in, int length) {
    var bytes = new byte[length];
    in.get(bytes);
    return Address.ip(bytes);
  }

  static ByteBuffer put24(ByteBuffer out, int number) {
    return out.put((byte) (number >> 16)).putShort((short) number);
  }

  /** The bytes before the buffer's position. */
  static byte[] written(ByteBuffer out) {
    var bytes = new byte[out.position()];
    out.get(0, bytes);
    return bytes;
  }
}
