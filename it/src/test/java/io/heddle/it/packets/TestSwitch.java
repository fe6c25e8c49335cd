package io.heddle.it.packets;

import io.heddle.framework.flow.Flow;
import io.heddle.framework.packet.Packet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The real ovs-vswitchd of one host in a packet test. Its tunnels leave by the port {@link #NIC}.
 */
public interface TestSwitch {
  String NIC = "nic";

  /** Switches that are started once and reused. */
  interface Pool<S extends TestSwitch> {
    /** Takes an empty switch from the pool. */
    S take();

    /** Empties a switch and returns it to the pool. */
    void give(S unused);
  }

  /** Connects the integration bridge to the controller on this port. */
  void begin(String datapathId, int controller);

  /** Overrides whether the datapath supports a feature ("true" or "false"). */
  void capable(String capability, String capable);

  /** The MAC address to which other hosts send tunnel packets. */
  String hardwareAddress();

  /** Sets the local addresses of tunnels, IPv4 or IPv6. */
  void have(List<String> ips);

  /** Adds the way to an address of another host. */
  void know(String ip, String mac);

  /**
   * Changes the ports of br-int to exactly these.
   *
   * @param wanted Interface settings by port name, in the syntax of ovs-vsctl(8); the type "dummy"
   *     means an interface on which the test sends and receives
   */
  void ports(Map<String, List<String>> wanted);

  /** Checks and prepares the switch after it has confirmed these flows. */
  void installed(List<Flow> plan);

  /** Reports each pass of a packet through the datapath, until the switch returns to its pool. */
  void watch(Consumer<DatapathFlow> watcher);

  /** Announces that the controller may send packets. Any thread may call this. */
  default void expectPacketOuts() {}

  /** Announces that the datapath refuses to store one connection, about which it may warn. */
  default void expectClash() {}

  /** Lets no learned flow expire, until the switch returns to its pool. */
  default void stopClock() {}

  /** Injects a packet into a port and waits until it is processed. */
  void receive(String port, Packet packet);

  /** The packets that each port has sent since the last call. */
  Map<String, List<Packet>> sent();

  /** Removes the datapath's cached flows, so that changed tables apply to the next packet. */
  void purge();

  /** The switch's own explanation of what it does with a packet. */
  String explain(int ofport, Packet packet);

  /** All flows of br-int in the syntax of ovs-ofctl(8). */
  String flows();
}
