package io.heddle.framework.pipeline;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;

/** The bits of a connection's label that hold the ID of its group of network functions. */
public final class StoredFunction {
  public static final int POSITION = 64;
  public static final int WIDTH = 8;
  public static final Bits MASK = Bits.ones(WIDTH).shiftLeft(POSITION);

  private StoredFunction() {}

  /** Restricts a match to connections that are stored with a group. */
  public static Match is(int group, Match match) {
    return match.and(Field.CT_LABEL, Bits.of(group).shiftLeft(POSITION), MASK);
  }
}
