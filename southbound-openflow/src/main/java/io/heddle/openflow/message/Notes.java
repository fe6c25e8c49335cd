package io.heddle.openflow.message;

/** The layout of the note actions in which Heddle stores facts about a flow in the switch. */
public final class Notes {
  /** "zone" in ASCII; begins a note that names the owner of a conntrack zone. */
  public static final int ZONE = 0x7a6f6e65;

  /** Length of that note's action, in bytes. */
  public static final int ZONE_LENGTH = 24;

  /** "back" in ASCII; begins a note that declares a back end. */
  public static final int BACKEND = 0x6261636b;

  /** Length of that note's action, in bytes. */
  public static final int BACKEND_LENGTH = 56;

  /** Bytes of an address in a note. IPv4 addresses are right-aligned. */
  public static final int ADDRESS = 16;

  private Notes() {}
}
