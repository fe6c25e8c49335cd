package io.heddle.framework.punt;

import java.util.UUID;

/** Handles packet-ins with certain reasons. {@link PacketIns} registers it. */
public interface PacketInHandler extends PacketInReceiver, AutoCloseable {
  /** Does nothing, for handlers that only send packets. */
  @Override
  default void punted(UUID chassis, PuntedPacket packet, Injector back) {}

  /** Stops its threads and subscriptions. */
  @Override
  default void close() {}
}
