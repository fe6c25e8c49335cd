package io.heddle.analysis.reach.sets;

import java.util.List;

/**
 * A set of frames that is known only between two bounds.
 *
 * @param sure frames that are certainly in it
 * @param possible these and all others that may be
 */
public record Estimate(PacketSet sure, PacketSet possible) {
  public static Estimate exactly(PacketSet set) {
    return new Estimate(set, set);
  }

  /** Any part of the set. */
  public static Estimate atMost(PacketSet set) {
    return new Estimate(set.space().none(), set);
  }

  public static Estimate union(List<Estimate> all, PacketSpace space) {
    return new Estimate(
        space.union(all.stream().map(Estimate::sure).toList()),
        space.union(all.stream().map(Estimate::possible).toList()));
  }

  public Estimate and(Estimate other) {
    return new Estimate(sure.and(other.sure), possible.and(other.possible));
  }

  public Estimate and(PacketSet other) {
    return and(exactly(other));
  }

  public Estimate or(Estimate other) {
    return new Estimate(sure.or(other.sure), possible.or(other.possible));
  }

  public Estimate not() {
    return new Estimate(possible.not(), sure.not());
  }

  public Estimate minus(Estimate other) {
    return new Estimate(sure.minus(other.possible), possible.minus(other.sure));
  }

  /** The same, but none of the given frames is certain. */
  public Estimate doubting(PacketSet frames) {
    return new Estimate(sure.minus(frames), possible);
  }

  /** The same, but no frame is certain. */
  public Estimate doubted() {
    return atMost(possible);
  }
}
