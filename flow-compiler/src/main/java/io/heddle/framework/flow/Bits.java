package io.heddle.framework.flow;

import io.heddle.model.net.Address;
import io.heddle.runtime.Recent;
import java.util.HexFormat;

/** Up to 128 bits, right-aligned: the value of a field, or a mask. */
public record Bits(long high, long low) {
  private static final int WIDEST = 128;

  /** Cached, because most of the many keys, numbers and masks are small. */
  private static final Bits[] SMALL = new Bits[4096];

  private static final Bits[] ONES = new Bits[WIDEST + 1];

  private static final Recent<Bits> OF_MATCHES = new Recent<>();

  static {
    for (int low = 0; low < SMALL.length; low++) {
      SMALL[low] = new Bits(0, low);
    }
    for (int width = 0; width <= WIDEST; width++) {
      ONES[width] = new Bits(lowest(width - Long.SIZE), lowest(width));
    }
  }

  public static final Bits ZERO = of(0);

  /** The given number of lowest bits of a long. */
  private static long lowest(int count) {
    return count <= 0 ? 0 : -1L >>> (Long.SIZE - Math.min(count, Long.SIZE));
  }

  // Explicit equals and hashCode for speed: bits are compared once per field of each flow.

  @Override
  public boolean equals(Object other) {
    return other instanceof Bits bits && high == bits.high && low == bits.low;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }

  public static Bits of(long low) {
    return 0 <= low && low < SMALL.length ? SMALL[(int) low] : new Bits(0, low);
  }

  /** Returns an equal object that other matches probably have too, which saves memory. */
  Bits shared() {
    if (high == 0 && 0 <= low && low < SMALL.length) {
      return SMALL[(int) low];
    }
    return OF_MATCHES.shared(this);
  }

  /** Converts at most 16 bytes in network byte order. */
  public static Bits of(byte[] bytes) {
    long high = 0;
    long low = 0;
    for (byte b : bytes) {
      high = high << 8 | low >>> 56;
      low = low << 8 | (b & 0xff);
    }
    return new Bits(high, low);
  }

  public static Bits of(Address address) {
    return new Bits(address.high(), address.low());
  }

  /** The given number of lowest bits set. */
  public static Bits ones(int width) {
    return ONES[width];
  }

  public Bits and(Bits other) {
    return within(other) ? this : new Bits(high & other.high, low & other.low);
  }

  public Bits or(Bits other) {
    return new Bits(high | other.high, low | other.low);
  }

  public Bits not() {
    return new Bits(~high, ~low);
  }

  public Bits shiftLeft(int n) {
    if (n == 0) {
      return this;
    }
    return n >= 64
        ? new Bits(low << (n - 64), 0)
        : new Bits(high << n | low >>> (64 - n), low << n);
  }

  public Bits shiftRight(int n) {
    if (n == 0) {
      return this;
    }
    return n >= 64
        ? new Bits(0, high >>> (n - 64))
        : new Bits(high >>> n, low >>> n | high << (64 - n));
  }

  /** Whether any bit is set in both. */
  public boolean overlaps(Bits other) {
    return (high & other.high) != 0 || (low & other.low) != 0;
  }

  /** Whether all set bits are also set in the mask. */
  public boolean within(Bits mask) {
    return (high & ~mask.high) == 0 && (low & ~mask.low) == 0;
  }

  public boolean isZero() {
    return high == 0 && low == 0;
  }

  /** The lowest {@code length} bytes in network byte order. */
  public byte[] bytes(int length) {
    var bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[length - 1 - i] =
          (byte) ((i < Long.BYTES ? low : high) >>> (i % Long.BYTES * Byte.SIZE));
    }
    return bytes;
  }

  @Override
  public String toString() {
    return "0x"
        + (high == 0
            ? Long.toHexString(low)
            : Long.toHexString(high) + HexFormat.of().toHexDigits(low));
  }
}
