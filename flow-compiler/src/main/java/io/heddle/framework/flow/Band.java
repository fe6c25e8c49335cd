package io.heddle.framework.flow;

import java.util.Optional;

/**
 * A range of priorities with one purpose. A table that several topics write declares its bands
 * beside itself, so that one place shows their order and the reasons for it.
 *
 * <p>As the priority of a flow, a band stands for its lowest number, and {@link #plus} gives the
 * others. Bands are compared by identity: tables that share a band share its constant.
 */
public final class Band implements Priority {
  private final int lowest;
  private final int highest;
  private final Optional<Band> itself = Optional.of(this);

  private Band(int lowest, int highest) {
    this.lowest = lowest;
    this.highest = highest;
  }

  /** A band of one priority. */
  static Band at(int priority) {
    return new Band(priority, priority);
  }

  static Band of(int lowest, int highest) {
    return new Band(lowest, highest);
  }

  @Override
  public int value() {
    return lowest;
  }

  @Override
  public Optional<Band> band() {
    return itself;
  }

  /** Its highest priority, for flows that count down from there. */
  public Priority top() {
    return plus(highest - lowest);
  }

  boolean contains(int priority) {
    return lowest <= priority && priority <= highest;
  }

  @Override
  public String toString() {
    return lowest == highest ? Integer.toString(lowest) : lowest + " to " + highest;
  }
}
