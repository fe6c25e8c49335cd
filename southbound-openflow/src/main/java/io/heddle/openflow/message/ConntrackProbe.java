package io.heddle.openflow.message;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A datagram that opens a connection in a conntrack zone and returns to the controller. It passes
 * no table and no port. If the connection has no room, the kernel drops the datagram
 * (ovs_ct_execute in net/openvswitch/conntrack.c), and the userspace datapath passes it on without
 * its NAT (conn_not_found in lib/conntrack.c).
 *
 * @param number the datagram's source port, from 1 to 65535
 */
public record ConntrackProbe(int zone, int number) {
  /** What a returned datagram shows. */
  public enum Outcome {
    /** A copy from before connection tracking. */
    SENT,
    STORED,
    REFUSED
  }

  public record Answer(ConntrackProbe probe, Outcome outcome) {}

  /** The user data of the controller actions. VMs cannot choose that. */
  private static final String BEFORE = "CONNTRACK_BEFORE";

  private static final String AFTER = "CONNTRACK_AFTER";

  // Reserved addresses (RFC 1112 section 4).
  private static final long SOURCE = 0xf000_0001L;
  private static final long DESTINATION = 0xf000_0002L;
  private static final long TRANSLATED = 0xf000_0003L;

  private static final int DISCARD_PORT = 9;
  private static final int UDP_AT = HeaderOffsets.ETHERNET + HeaderOffsets.IPV4_HEADER;
  private static final int ZONE_AT = UDP_AT + HeaderOffsets.UDP_HEADER;
  private static final int LENGTH = ZONE_AT + Short.BYTES;

  /**
   * Returns the packet-out.
   *
   * @param copied whether the switch also returns a copy that proves the datagram was sent
   */
  public byte[] request(int xid, boolean copied) {
    var translation = Translation.destination(Address.ip(Bits.of(TRANSLATED).bytes(4)));
    var commit =
        new Action.Ct(
            new Action.Zone.Number(zone),
            true,
            Optional.empty(),
            Optional.of(translation),
            List.of());
    return Requests.packetOut(
        xid,
        Protocol.PORT_CONTROLLER,
        actions -> {
          if (copied) {
            actions.toController(BEFORE);
          }
          actions.write(List.of(commit));
          actions.toController(AFTER);
        },
        frame());
  }

  /**
   * Returns the request that deletes the connection (NXT_CT_FLUSH, since Open vSwitch 3.1). With a
   * whole tuple, the switch visits no other connection.
   */
  public byte[] deletion(int xid) {
    var out = Requests.header(new MessageBuffer(128), Protocol.EXPERIMENTER, xid, 0);
    out.u32(Protocol.NICIRA).u32(Protocol.NX_CT_FLUSH).u8(HeaderOffsets.UDP).zeros(7);
    int tuple = out.size();
    out.u16(Protocol.NX_CT_ORIGINAL).u16(0).zeros(4);
    out.u16(Protocol.NX_CT_TUPLE_SRC).u16(20).zeros(10).u16(0xffff).u32(SOURCE).zeros(4);
    out.u16(Protocol.NX_CT_TUPLE_DST).u16(20).zeros(10).u16(0xffff).u32(DESTINATION).zeros(4);
    out.u16(Protocol.NX_CT_TUPLE_SRC_PORT).u16(6).u16(number).zeros(2);
    out.u16(Protocol.NX_CT_TUPLE_DST_PORT).u16(6).u16(DISCARD_PORT).zeros(2);
    out.setU16(tuple + 2, out.size() - tuple);
    out.u16(Protocol.NX_CT_ZONE).u16(6).u16(zone).zeros(2);
    out.setU16(2, out.size());
    return out.toArray();
  }

  private byte[] frame() {
    var out = new MessageBuffer(LENGTH).zeros(12).u16(HeaderOffsets.IPV4);
    out.u16(0x4500).u16(LENGTH - HeaderOffsets.ETHERNET).u32(0).u8(64).u8(HeaderOffsets.UDP).u16(0);
    out.u32(SOURCE).u32(DESTINATION);
    out.u16(number).u16(DISCARD_PORT).u16(LENGTH - UDP_AT).u16(0).u16(zone);
    return Packet.corrected(out.toArray()).bytes();
  }

  static Optional<Answer> read(String note, byte[] bytes) {
    if (!(note.equals(BEFORE) || note.equals(AFTER)) || bytes.length < LENGTH) {
      return Optional.empty();
    }
    var frame = ByteBuffer.wrap(bytes);
    var probe = new ConntrackProbe(frame.getChar(ZONE_AT), frame.getChar(UDP_AT));
    boolean translated = frame.getInt(UDP_AT - Integer.BYTES) == (int) TRANSLATED;
    var after = translated ? Outcome.STORED : Outcome.REFUSED;
    return Optional.of(new Answer(probe, note.equals(BEFORE) ? Outcome.SENT : after));
  }
}
