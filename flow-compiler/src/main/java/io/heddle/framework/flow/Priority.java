package io.heddle.framework.flow;

import java.util.Optional;

/** The priority of a flow: a place in a {@link Band}, or a number for a table without bands. */
public sealed interface Priority permits Band, Priority.InBand, Priority.Bare {
  /** A priority for a table that only one topic writes. */
  static Priority of(int value) {
    return new Bare(value);
  }

  /** From 0 to 65535; of all matching flows the one with the highest value applies. */
  int value();

  /** The band that it must lie in. */
  Optional<Band> band();

  /** A higher or lower priority in the same band. */
  default Priority plus(int steps) {
    var band = band();
    return band.isPresent() ? new InBand(band.get(), value() + steps) : of(value() + steps);
  }

  /** A priority above the lowest one of its band. */
  record InBand(Band in, int value) implements Priority {
    @Override
    public Optional<Band> band() {
      return Optional.of(in);
    }
  }

  /** A priority without a band. */
  record Bare(int value) implements Priority {
    @Override
    public Optional<Band> band() {
      return Optional.empty();
    }
  }
}
