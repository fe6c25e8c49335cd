package io.heddle.analysis.reach.sets;

/**
 * The fields of a {@link PacketSet}, in the order of their BDD variables. The destination is first,
 * because routes and translations divide by it. The source is last, so that all rules share the
 * nodes of an address set.
 */
public enum HeaderField {
  /** An IPv4 address takes the first 32 variables. */
  DESTINATION(3, 128),
  PROTOCOL(131, 8),
  /** For ICMP, the type. */
  DESTINATION_PORT(139, 16),
  /** For ICMP, the code. */
  SOURCE_PORT(155, 16),
  SOURCE(171, 128);

  /** The variable that is true for IP packets. */
  static final int IP = 0;

  /** The variable that is true for IPv6. */
  static final int SIX = 1;

  /** The variable that is true for frames to a group address. */
  static final int GROUP = 2;

  static final int VARIABLES = 299;

  /** The variable of the highest bit. */
  final int first;

  final int width;

  HeaderField(int first, int width) {
    this.first = first;
    this.width = width;
  }

  /** The number of bits. */
  public int width() {
    return width;
  }
}
