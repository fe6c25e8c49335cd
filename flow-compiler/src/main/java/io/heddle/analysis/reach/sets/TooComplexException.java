package io.heddle.analysis.reach.sets;

/** The analysis has reached a limit. Its {@link PacketSpace} cannot be used any more. */
public final class TooComplexException extends RuntimeException {
  private final boolean ofMemory;

  TooComplexException(String message, boolean ofMemory) {
    super(message, null, false, false);
    this.ofMemory = ofMemory;
  }

  /** Whether the nodes ran out, so that a new space may suffice. */
  public boolean ofMemory() {
    return ofMemory;
  }
}
