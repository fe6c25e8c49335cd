package io.heddle.framework.punt;

import io.heddle.framework.flow.Punt;
import java.util.List;
import java.util.UUID;

/** Receives packet-ins. */
@FunctionalInterface
public interface PacketInReceiver {
  /** Ignores all packets. */
  PacketInReceiver NOTHING = (chassis, packet, back) -> {};

  /**
   * Receives a packet-in. The packets of one switch come in order and one at a time, those of
   * several switches concurrently. The method must return quickly, since other packets wait.
   *
   * @param back sends packets to the same switch; has no effect once its connection has ended
   */
  void punted(UUID chassis, PuntedPacket packet, Injector back);

  /** Receives a copy for a capture, on the network thread. */
  default void copied(UUID chassis, CopiedPacket copy) {}

  /**
   * The switch of a chassis is connected, and can receive packets that are no replies.
   *
   * @param back as in {@link #punted}
   */
  default void connected(UUID chassis, Injector back) {}

  /**
   * Whether a member may handle packets with this reason for a switch that it does not own. It does
   * so as a deputy, when the owner does not.
   */
  default boolean deputizes(Punt reason) {
    return false;
  }

  /** Whether switches need regular packets from a controller, also while they send none. */
  default boolean sendsHeartbeats() {
    return false;
  }

  /** Like {@link #connected}, for a deputy; {@link #disconnected} ends it. */
  default void deputized(UUID chassis, Injector back) {}

  /**
   * Returns the packets that a switch needs after a change of its flows, before the change counts
   * as installed. The method must return quickly.
   */
  default List<Injection> afterFlows() {
    return List.of();
  }

  /** This connection has ended. Another one of the same chassis may have begun before. */
  default void disconnected(UUID chassis, Injector back) {}
}
