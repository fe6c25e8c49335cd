package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The packets that get from one place to their target, with their headers at that place.
 *
 * @param sure those that certainly do
 * @param onPath these, and those that may, with a reply that comes back to this place
 * @param astray those that may, and whose further way or whose reply is not known
 * @param trail what happens to the packet, if a single one is explained
 */
public record Passage(PacketSet sure, PacketSet onPath, PacketSet astray, List<Cause> trail) {
  static Passage of(PacketSet sure) {
    return new Passage(sure, sure, sure.space().none(), List.of());
  }

  static Passage astray(PacketSet packets) {
    var none = packets.space().none();
    return new Passage(none, none, packets, List.of());
  }

  /** The packets that get there in any of several ways, with the given trail. */
  static Passage union(List<Passage> ways, List<Cause> trail, PacketSpace space) {
    return new Passage(
        space.union(ways.stream().map(Passage::sure).toList()),
        space.union(ways.stream().map(Passage::onPath).toList()),
        space.union(ways.stream().map(Passage::astray).toList()),
        trail);
  }

  public PacketSet possible() {
    return onPath.or(astray);
  }

  public Estimate estimate() {
    return new Estimate(sure, possible());
  }

  /** With a condition on the first packet. */
  Passage and(Estimate passing) {
    return new Passage(
        sure.and(passing.sure()),
        onPath.and(passing.possible()),
        astray.and(passing.possible()),
        trail);
  }

  /**
   * With a condition on the reply.
   *
   * @param leaving the packets whose replies may go on by another way
   */
  Passage replied(Estimate returning, PacketSet leaving) {
    return new Passage(
        sure.and(returning.sure()),
        onPath.and(returning.possible()),
        astray.or(onPath.and(leaving)),
        trail);
  }

  Passage withSure(PacketSet now) {
    return new Passage(now, onPath, astray, trail);
  }

  Passage map(UnaryOperator<PacketSet> ofSure, UnaryOperator<PacketSet> ofOthers) {
    return new Passage(ofSure.apply(sure), ofOthers.apply(onPath), ofOthers.apply(astray), trail);
  }

  Passage after(Cause first) {
    return new Passage(
        sure, onPath, astray, Stream.concat(Stream.of(first), trail.stream()).toList());
  }

  Passage then(Cause last) {
    return new Passage(
        sure, onPath, astray, Stream.concat(trail.stream(), Stream.of(last)).toList());
  }

  public Optional<Cause> first(Role role) {
    return trail.stream().filter(cause -> cause.role() == role).findFirst();
  }

  public Optional<Cause> last(Role role) {
    return trail.stream().filter(cause -> cause.role() == role).reduce((one, next) -> next);
  }
}
