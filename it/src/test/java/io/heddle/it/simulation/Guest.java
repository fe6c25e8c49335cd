package io.heddle.it.simulation;

import com.google.common.net.InetAddresses;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.IpPackets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import io.heddle.runtime.Loop;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The VM of the port "guestN", which moves between hosts. It has the address 10.1.0.N. */
final class Guest {
  private final SimulatedCluster cluster;
  private final int number;
  private final Loop thread;
  private SimulatedHost host;

  Guest(SimulatedCluster cluster, int number) {
    this.cluster = cluster;
    this.number = number;
    this.thread = cluster.time().process().loop("guest");
    this.host = cluster.hosts().get((number + 1) % cluster.hosts().size());
    host.plug(name());
  }

  String name() {
    return "guest" + number;
  }

  Address ip() {
    return ip("10.1.0." + number);
  }

  static Address ip(String text) {
    return Address.ip(InetAddresses.forString(text).getAddress());
  }

  void move(RandomGenerator random) {
    host.unplug(name());
    host = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
    host.plug(name());
    cluster.story().tell(name() + " moves to " + host.name());
  }

  void every(Duration pause, Runnable task) {
    thread.every(pause, task);
  }

  /** Passes on the packets for its address that a controller sends on its present host. */
  void receive(Field port, int value, Consumer<Packet> receiver) {
    for (var at : cluster.hosts()) {
      at.bridge()
          .deliverTo(
              packet -> {
                if (at == host
                    && packet.get(port).equals(Optional.of(Bits.of(value)))
                    && packet.address(Family::destination).equals(Optional.of(ip()))) {
                  receiver.accept(packet);
                }
              });
    }
  }

  /** A packet from its own addresses. */
  Packet packet(Address to, int protocol, ByteBuffer message) {
    return IpPackets.of(
        0x0a00_0000_0100L + number, 0x0e00_0000_0001L, ip(), to, protocol, message.rewind());
  }

  /** Lets its host send a packet of its port to the controllers. */
  void punt(Punt reason, Packet packet) {
    var rows = cluster.log().newest();
    rows.byName(LogicalSwitchPort.class, name())
        .ifPresent(
            port ->
                punt(
                    reason,
                    packet,
                    rows.get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
                        .orElseThrow()
                        .getTunnelKey(),
                    port.getTunnelKey()));
  }

  /** The same for a packet that has reached its router. */
  void puntAtRouter(Punt reason, Packet packet) {
    var rows = cluster.log().newest();
    rows.byName(LogicalRouter.class, "g")
        .ifPresent(
            router ->
                punt(
                    reason,
                    packet,
                    router.getTunnelKey(),
                    rows.byName(LogicalRouterPort.class, "g-green").orElseThrow().getTunnelKey()));
  }

  private void punt(Punt reason, Packet packet, long datapath, long port) {
    host.bridge()
        .punt(reason.name(), packet.bytes(), Map.of(Field.DATAPATH, datapath, Field.INPORT, port));
  }
}
