package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketIns;
import io.heddle.model.net.TunnelProtocol;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Flows for the controller's tunnel probes. A probe goes through a tunnel to another chassis, whose
 * switch returns it through its own tunnel. The first switch then sends it to the controller. So
 * one packet checks both directions, without a session. Probes use network 0, which no port can
 * have. The source address of a probe can name the tunnel to take in both directions.
 *
 * <p>Hosts derive the outer source port from the headers of the inner packet, and bonds and ECMP
 * choose a link by that port. So probes of the MTU are UDP datagrams, whose source port is the
 * number of their <b>path</b>.
 */
public final class TunnelProbes implements Feature {
  /** IEEE 802, local experimental Ethertype 1. */
  public static final int ETHERTYPE = 0x88b5;

  /** Destination MACs of probes and of returned probes: local addresses that no port has. */
  public static final long REQUEST = 0x0afe_0000_0001L;

  private static final long REPLY = 0x0afe_0000_0002L;

  /**
   * Source MAC of probes that take the tunnels of the hosts' own settings. Those for a shared port
   * have its number in the last two bytes.
   */
  static final long BY_OWN = 0x0afe_0001_0000L;

  private static final Bits NAMING = Bits.of(0xffff_ffff_0000L);

  /** Priority at which such probes end if their tunnel is missing; above all ways to a chassis. */
  static final int NO_SUCH_TUNNEL = 130;

  /** Length of the shortest Ethernet frame, without its checksum. */
  static final int SHORT = 60;

  /** The number of paths. */
  static final int PATHS = 0x1_0000;

  private static final int NETWORK = 0;

  /** The dummy address of RFC 7600, and the discard port. */
  private static final int ADDRESS = 0xc000_0008;

  private static final short PORT = 9;

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.fixed(TunnelProbes::emit));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.TUNNEL_PROBE), TunnelCheck::new));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var naming = probes().and(Field.ETH_SRC, Bits.of(BY_OWN), NAMING);
    out.flow(layer, Flow.of(Table.TUNNEL_OUT, TunnelOutBands.NO_SUCH_TUNNEL, naming));
    // Field.CHASSIS is the chassis that the probe came from.
    out.flow(
        layer,
        Flow.of(
                Table.TUNNEL_IN,
                TunnelInBands.FOR_CHASSIS,
                probe(REQUEST),
                load(Field.ETH_DST, REPLY),
                // A probe that came by VXLAN has no value here, and a return by Geneve reads it.
                load(Field.OUTPORT, 0),
                Action.mayReturn())
            .then(Stage.TUNNELS));
    out.flow(
        layer,
        Flow.of(
            Table.TUNNEL_IN,
            TunnelInBands.FOR_CHASSIS,
            probe(REPLY),
            Action.punt(Punt.TUNNEL_PROBE, Meter.SHARED)));
  }

  private static Match probe(long to) {
    return Match.of(Field.DATAPATH, NETWORK).and(Field.ETH_DST, to);
  }

  private static Match probes() {
    return Match.of(Field.DATAPATH, NETWORK).and(Field.ETH_TYPE, ETHERTYPE);
  }

  /** Probes and returned probes with this source MAC. */
  static Match from(long source) {
    return probes().and(Field.ETH_SRC, source);
  }

  /** Source MAC of probes that take the port for this protocol. */
  static long by(TunnelProtocol protocol) {
    return BY_OWN | protocol.ofport();
  }

  /**
   * A probe for the chassis with this key.
   *
   * @param length of the frame, in bytes
   * @param source its source MAC; 0 for short probes by the tunnel in use
   */
  static Injection to(int key, int length, long source) {
    return injection(key, frame(REQUEST, source, ETHERTYPE, length), Stage.TUNNELS);
  }

  /** The same by one of the paths of the tunnel. */
  static Injection to(int key, int path, int length, long source) {
    var frame = frame(REQUEST, source, HeaderOffsets.IPV4, length);
    int size = frame.capacity() - HeaderOffsets.ETHERNET;
    // Without "don't fragment", to which Linux would answer with an error of its own.
    frame.putShort((short) 0x4500).putShort((short) size).putInt(0);
    frame.put((byte) 1).put((byte) HeaderOffsets.UDP).putShort((short) 0);
    frame.putInt(ADDRESS).putInt(ADDRESS);
    frame
        .putShort((short) path)
        .putShort(PORT)
        .putShort((short) (size - HeaderOffsets.IPV4_HEADER));
    return injection(key, frame, Stage.TUNNELS);
  }

  /** The path of a returned probe; empty if it names none. */
  static Optional<Integer> path(Packet probe) {
    return probe.get(Field.UDP_SRC).map(port -> (int) port.low());
  }

  /** A packet that takes the way of a probe which the chassis with this key has returned. */
  static Injection echo(int key, long source) {
    return injection(key, frame(REPLY, source, ETHERTYPE, SHORT), Stage.TUNNEL_ARRIVAL);
  }

  private static Injection injection(int key, ByteBuffer frame, Stage stage) {
    return new Injection(Packet.corrected(frame), Map.of(Field.CHASSIS, Bits.of(key)), stage);
  }

  private static ByteBuffer frame(long destination, long source, int type, int length) {
    return ByteBuffer.allocate(Math.max(length, SHORT))
        .put(Bits.of(destination).bytes(6))
        .put(Bits.of(source).bytes(6))
        .putShort((short) type);
  }
}
