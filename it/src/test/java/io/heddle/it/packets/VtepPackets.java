package io.heddle.it.packets;

import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.TracedNetwork.Wire;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.net.Address;
import io.heddle.packets.TestScene;
import io.heddle.v1.EvpnRoute;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The VTEPs of EVPN in packet files, as VXLAN packets in the network between real switches. */
final class VtepPackets {
  /** The MAC address that all VTEPs have in that network. */
  static final String MAC = "aa:55:00:00:ff:ff";

  /** Hexadecimal digits of the Ethernet, UDP and VXLAN headers. */
  private static final int HEADERS = 2 * (14 + 8 + 8);

  private VtepPackets() {}

  static Stream<String> addresses(TestScene scene) {
    return scene.snapshot().rows(EvpnRoute.class).values().stream()
        .map(row -> row.as(EvpnRoute.class).getVtep())
        .distinct();
  }

  /** The columns of a host's tunnel interface. */
  static List<String> columns(Wire.Vteps wire, String number) {
    var options =
        Stream.of("key=flow", "remote_ip=flow", "local_ip=flow", "dst_port=" + wire.udpPort());
    return Stream.concat(
            Stream.of("type=vxlan", number), options.map(option -> "options:" + option))
        .toList();
  }

  /** Returns the packet by which a VTEP sends a frame to a host (RFC 7348 section 5). */
  static Packet wrap(
      TestScene scene,
      TracedNetwork.Host host,
      TestSwitch real,
      Address vtep,
      int vni,
      Packet frame) {
    return Packet.parse(
        "eth %s > %s %s %s > %s udp 50000 > %d data 08000000%06x00%s"
            .formatted(
                MAC,
                real.hardwareAddress(),
                vtep.isIpv4() ? "ip" : "ip6",
                vtep.toString(),
                ConnectedSwitches.addresses(scene, host.chassis()).values().iterator().next(),
                ((Wire.Vteps) host.wires().get(EvpnHost.OFPORT)).udpPort(),
                vni,
                frame.hex()));
  }

  /** Returns a packet that a host has sent to a VTEP as {@link TestScene} prints it; else empty. */
  static Optional<String> unwrap(TracedNetwork.Host host, Packet sent) {
    var hex = sent.hex();
    if (!hex.startsWith(MAC.replace(":", ""))) {
      return Optional.empty();
    }
    var family = sent.get(Field.IPV4_SRC).isPresent() ? Family.IPV4 : Family.IPV6;
    int frame = HEADERS + 2 * (family == Family.IPV4 ? 20 : 40);
    var end =
        Wire.Vteps.end(
            family.address(sent.get(family.source()).orElseThrow()),
            family.address(sent.get(family.destination()).orElseThrow()),
            Long.parseLong(hex.substring(frame - 8, frame - 2), 16));
    return Optional.of(
        TestScene.text(host.name(), end.name(), Packet.parse("hex " + hex.substring(frame))));
  }
}
