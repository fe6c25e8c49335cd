package io.heddle.framework.punt;

import java.util.List;
import java.util.UUID;

/** A handler whose replies follow from the packet and the rows alone. */
@FunctionalInterface
public interface Replies extends PacketInHandler {
  /** Packets for the switch that sent the packet-in; none if no reply is allowed. */
  List<Injection> replies(PuntedPacket packet);

  @Override
  default void punted(UUID chassis, PuntedPacket packet, Injector back) {
    replies(packet).forEach(back::inject);
  }
}
