package io.heddle.openflow.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A growing byte buffer in network byte order, in which lengths can be set later. */
public final class MessageBuffer {
  private static final VarHandle U16 = view(short[].class);
  private static final VarHandle U32 = view(int[].class);
  private static final VarHandle U64 = view(long[].class);

  private byte[] bytes;
  private int size;

  public MessageBuffer(int capacity) {
    bytes = new byte[capacity];
  }

  private static VarHandle view(Class<?> array) {
    return MethodHandles.byteArrayViewVarHandle(array, ByteOrder.BIG_ENDIAN);
  }

  public int size() {
    return size;
  }

  public MessageBuffer u8(int value) {
    room(1);
    bytes[size++] = (byte) value;
    return this;
  }

  public MessageBuffer u16(int value) {
    room(2);
    U16.set(bytes, size, (short) value);
    size += 2;
    return this;
  }

  public MessageBuffer u32(long value) {
    room(4);
    U32.set(bytes, size, (int) value);
    size += 4;
    return this;
  }

  public MessageBuffer u64(long value) {
    room(8);
    U64.set(bytes, size, value);
    size += 8;
    return this;
  }

  public MessageBuffer raw(byte[] more) {
    room(more.length);
    System.arraycopy(more, 0, bytes, size, more.length);
    size += more.length;
    return this;
  }

  public MessageBuffer zeros(int count) {
    room(count);
    size += count;
    return this;
  }

  /** Appends zeros until the distance from the given offset is a multiple of 8. */
  MessageBuffer padTo8(int from) {
    return zeros(-(size - from) & 7);
  }

  /** Overwrites two bytes at the given offset. */
  public void setU16(int at, int value) {
    U16.set(bytes, at, (short) value);
  }

  /** Removes all bytes from the given offset on. */
  public void truncate(int to) {
    Arrays.fill(bytes, to, size, (byte) 0);
    size = to;
  }

  public byte[] toArray() {
    return Arrays.copyOf(bytes, size);
  }

  /** Bytes beyond {@link #size} are always 0, so zeros are written by advancing the size. */
  private void room(int more) {
    if (size + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * bytes.length));
    }
  }
}
