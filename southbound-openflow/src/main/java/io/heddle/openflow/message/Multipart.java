package io.heddle.openflow.message;

import java.nio.ByteBuffer;

/** Reads multipart replies (OpenFlow 1.3 section 7.3.5). */
public final class Multipart {
  private Multipart() {}

  /**
   * Reads the length of the next entry of a reply.
   *
   * @param least minimum length of such an entry
   * @throws IllegalArgumentException if the length is below the minimum or exceeds the reply
   */
  public static int entry(ByteBuffer entries, int least) {
    int there = entries.remaining();
    int length = there < least ? there : entries.getShort(entries.position()) & 0xffff;
    if (length < least || length > there) {
      throw new IllegalArgumentException(
          "an entry of %d bytes, but only %d are left".formatted(length, there));
    }
    return length;
  }
}
