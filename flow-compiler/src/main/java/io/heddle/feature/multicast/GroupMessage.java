package io.heddle.feature.multicast;

import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.ReceivedPacket;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a message of IGMP (RFC 1112, RFC 2236, RFC 3376) or MLD (RFC 2710, RFC 3810) says about
 * groups.
 */
sealed interface GroupMessage {
  /** The protocol and, in reports, its version, such as "IGMPv3". */
  String protocol();

  /**
   * A question for the groups of others.
   *
   * @param from the source address
   * @param to all hosts, or only the members of a group
   */
  record Query(String protocol, Address from, Address to) implements GroupMessage {}

  /** Groups that a host has joined or left. */
  record Report(String protocol, List<Change> changes) implements GroupMessage {}

  /** One group of a report. */
  record Change(Address group, boolean member) {}

  /** Reads a message; empty if the packet contains no valid one. */
  static Optional<GroupMessage> of(Packet packet) {
    var headers = packet.headers();
    boolean whole = headers.l3Whole() && headers.fragment() == 0;
    if (!whole || !Packet.corrected(packet.bytes()).equals(packet)) {
      return Optional.empty();
    }
    var body = ByteBuffer.wrap(packet.bytes(), headers.l4(), headers.length() - headers.l4());
    if (headers.etherType() == HeaderOffsets.IPV4 && headers.ipProto() == HeaderOffsets.IGMP) {
      return new Reader(packet, body.slice(), 4).igmp();
    }
    return headers.etherType() == HeaderOffsets.IPV6 && headers.ipProto() == HeaderOffsets.ICMPV6
        ? new Reader(packet, body.slice(), 16).mld()
        : Optional.empty();
  }

  /**
   * Reads the message of a packet.
   *
   * @param address length of an IP address
   */
  record Reader(Packet packet, ByteBuffer message, int address) {
    private static final int IS_INCLUDE = 1;
    private static final int TO_INCLUDE = 3;

    /**
     * The last type that shows a membership. The next one only names sources that a host no longer
     * wants.
     */
    private static final int ALLOW_SOURCES = 5;

    private static final int HEADER = 8;

    private Optional<GroupMessage> igmp() {
      if (message.remaining() < HEADER) {
        return Optional.empty();
      }
      return switch (message.get(0)) {
        case 0x11 -> Optional.of(query("IGMP"));
        case 0x12 -> Optional.of(single("IGMPv1", HEADER - address, true));
        case 0x16 -> Optional.of(single("IGMPv2", HEADER - address, true));
        case 0x17 -> Optional.of(single("IGMPv2", HEADER - address, false));
        case 0x22 -> Optional.of(records("IGMPv3"));
        default -> Optional.empty();
      };
    }

    private Optional<GroupMessage> mld() {
      int type = message.remaining() < HEADER ? 0 : message.get(0) & 0xff;
      if (type != 143 && message.remaining() < HEADER + address) {
        return Optional.empty();
      }
      return switch (type) {
        case 130 -> Optional.of(query("MLD"));
        case 131 -> Optional.of(single("MLDv1", HEADER, true));
        case 132 -> Optional.of(single("MLDv1", HEADER, false));
        case 143 -> Optional.of(records("MLDv2"));
        default -> Optional.empty();
      };
    }

    private GroupMessage query(String protocol) {
      var received = new ReceivedPacket(packet);
      return new Query(protocol, Address.ip(received.source()), Address.ip(received.destination()));
    }

    private GroupMessage single(String protocol, int at, boolean member) {
      return new Report(protocol, List.of(new Change(address(at), member)));
    }

    private Address address(int at) {
      var bytes = new byte[address];
      message.get(at, bytes);
      return Address.ip(bytes);
    }

    /** Reads as many records as are whole. */
    private GroupMessage records(String protocol) {
      var changes = new ArrayList<Change>();
      int records = message.getShort(HEADER - 2) & 0xffff;
      int at = HEADER;
      for (int i = 0; i < records && at + 4 + address <= message.remaining(); i++) {
        int type = message.get(at);
        int sources = message.getShort(at + 2) & 0xffff;
        if (type >= IS_INCLUDE && type <= ALLOW_SOURCES) {
          // A host that includes the packets of no source has left.
          boolean left = sources == 0 && (type == IS_INCLUDE || type == TO_INCLUDE);
          changes.add(new Change(address(at + 4), !left));
        }
        at += 4 + address * (1 + sources) + 4 * (message.get(at + 1) & 0xff);
      }
      return new Report(protocol, List.copyOf(changes));
    }
  }
}
