package io.heddle.openflow.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The statistics of a meter (OpenFlow 1.3 section 7.3.5.12).
 *
 * @param packets those that have reached the meter; -1 if the switch does not count them
 * @param bytes their size, or -1
 * @param dropped the packets that its bands have dropped
 */
public record MeterCount(int id, long packets, long bytes, long dropped) {
  /** Size of a meter's statistics before its bands, and of a band, in bytes. */
  private static final int STATS = 40;

  private static final int BAND = 16;
  private static final int LENGTH_AT = 4;
  private static final int PACKETS_AT = 16;
  private static final int BYTES_AT = 24;

  /** Reads the body of a multipart reply. */
  public static List<MeterCount> all(ByteBuffer statistics) {
    var meters = new ArrayList<MeterCount>();
    while (statistics.hasRemaining()) {
      int at = statistics.position();
      int there = statistics.remaining();
      int length = there < STATS ? there : statistics.getShort(at + LENGTH_AT) & 0xffff;
      if (length < STATS || length > there) {
        throw new IllegalArgumentException(
            "a meter of %d bytes, but only %d are left".formatted(length, there));
      }
      long dropped = 0;
      for (int band = at + STATS; band + BAND <= at + length; band += BAND) {
        dropped += Math.max(0, statistics.getLong(band));
      }
      meters.add(
          new MeterCount(
              statistics.getInt(at),
              statistics.getLong(at + PACKETS_AT),
              statistics.getLong(at + BYTES_AT),
              dropped));
      statistics.position(at + length);
    }
    return meters;
  }
}
