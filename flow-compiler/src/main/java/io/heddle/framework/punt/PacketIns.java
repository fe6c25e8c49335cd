package io.heddle.framework.punt;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Punt;
import io.heddle.model.store.Store;
import java.util.Set;
import java.util.function.Function;

/**
 * Registers the handler of packet-ins. A feature lists it beside its flows.
 *
 * @param reasons the reasons of the packets that the handler gets; each reason has only one handler
 * @param replies whether the handler is one of {@link Replies}, which packet tests use as well
 * @param deputy whether the handler also serves the switches for which this member is a deputy
 * @param start creates the handler when the controller starts
 */
public record PacketIns(
    Set<Punt> reasons,
    boolean replies,
    boolean deputy,
    Function<PacketInServices, PacketInHandler> start) {
  public PacketIns {
    reasons = Sets.immutableEnumSet(reasons);
  }

  /** For packets whose replies follow from the packet and the rows. */
  public static PacketIns replied(Set<Punt> reasons, Function<Store, Replies> start) {
    return repliedWith(reasons, services -> start.apply(services.store()));
  }

  /** The same for replies that also depend on the time, or on chance. */
  public static PacketIns repliedWith(
      Set<Punt> reasons, Function<PacketInServices, Replies> start) {
    return new PacketIns(reasons, true, true, start::apply);
  }

  /** For packets whose handler also writes rows, waits, or remembers packets. */
  public static PacketIns handled(
      Set<Punt> reasons, Function<PacketInServices, PacketInHandler> start) {
    return new PacketIns(reasons, false, false, start);
  }

  /** For a handler that gets no packets but sends some. */
  public static PacketIns sent(Function<PacketInServices, PacketInHandler> start) {
    return handled(Set.of(), start);
  }

  /** For a handler that needs no majority, and does no harm if two members run it for a moment. */
  public PacketIns alsoAsDeputy() {
    return new PacketIns(reasons, replies, true, start);
  }
}
