package io.heddle.framework.punt;

import java.util.UUID;

/** Sends packets to the switches of chassis. */
@FunctionalInterface
public interface PacketSender {
  /** Returns at once. The packet is lost if the switch is not connected or not reading. */
  void inject(UUID chassis, Injection injection);
}
