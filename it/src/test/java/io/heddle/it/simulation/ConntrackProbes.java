package io.heddle.it.simulation;

import java.nio.ByteBuffer;

/** What a switch with room in its conntrack table does with the controller's probes. */
public final class ConntrackProbes {
  public static final String NOTE = "CONNTRACK_AFTER";

  private static final int DESTINATION_AT = 30;
  private static final int DESTINATION = 0xf000_0002;

  private ConntrackProbes() {}

  public static boolean is(byte[] frame) {
    return frame.length > DESTINATION_AT + Integer.BYTES
        && ByteBuffer.wrap(frame).getShort(12) == 0x0800
        && ByteBuffer.wrap(frame).getInt(DESTINATION_AT) == DESTINATION;
  }

  /** Returns the probe with its translated destination. */
  public static byte[] stored(byte[] frame) {
    return ByteBuffer.wrap(frame.clone()).putInt(DESTINATION_AT, DESTINATION + 1).array();
  }
}
