package io.heddle.framework.punt;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The connected switches, for packets that are no replies to packet-ins. */
public final class ConnectedSwitches implements PacketSender {
  private final Map<UUID, Injector> switches = new ConcurrentHashMap<>();

  /** Whether the switch of a chassis is connected. */
  public boolean reaches(UUID chassis) {
    return switches.containsKey(chassis);
  }

  @Override
  public void inject(UUID chassis, Injection injection) {
    var to = switches.get(chassis);
    if (to != null) {
      to.inject(injection);
    }
  }

  /** Sends a packet to every connected switch. */
  public void inject(Injection injection) {
    switches.values().forEach(to -> to.inject(injection));
  }

  void add(UUID chassis, Injector to) {
    switches.put(chassis, to);
  }

  /** Removes a connection. A newer one of the same chassis, which may have begun before, stays. */
  void remove(UUID chassis, Injector to) {
    switches.remove(chassis, to);
  }
}
