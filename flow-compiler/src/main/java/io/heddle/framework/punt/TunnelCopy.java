package io.heddle.framework.punt;

/**
 * The registers of a copy that a tunnel has made for a capture. Its ingress port is a {@link
 * #mark}, and its egress port is the key of the other host.
 */
public final class TunnelCopy {
  /** Above the keys of all ports. */
  private static final int FIRST = 1 << 16;

  private TunnelCopy() {}

  /**
   * @param capture the row's capture_key
   */
  public static int mark(int capture, boolean arriving) {
    return FIRST + 2 * capture + (arriving ? 1 : 0);
  }

  /** Whether a copy with this ingress port was made at a tunnel. */
  public static boolean is(int inport) {
    return inport >= FIRST;
  }

  /** Whether such a copy has come out of its tunnel. */
  public static boolean arrives(int inport) {
    return inport % 2 == 1;
  }
}
