package io.heddle.ovsdb.ipfix;

import io.heddle.model.net.Address;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A message of Open vSwitch's IPFIX exporter (RFC 7011), which has one record.
 *
 * <p>Open vSwitch sends its templates only every ten minutes, so a member that starts or takes a
 * host over would be blind for that long. But the ID of a template determines its fields
 * (ofproto-dpif-ipfix.c; the same from version 2.8 to 3.5 and later), so this class needs none.
 *
 * @param sequence the number of data records that the exporter has sent before, modulo 2^32
 * @param data false for messages with templates, which do not count in the sequence
 * @param flow empty for templates and the exporter's statistics
 */
record IpfixMessage(int sequence, boolean data, Optional<FlowRecord> flow) {
  private static final int VERSION = 10;
  private static final int FIRST_TEMPLATE = 256;

  // The digits of a template's number, from the lowest, and their ranges.
  private static final int DIRECTIONS = 2;
  private static final int TUNNELS = 2;
  private static final int TRANSPORTS = 5;
  private static final int NETWORKS = 3;
  private static final int LINKS = 2;

  private static final int ICMP = 4;
  private static final int LONG_FIELD = 255;

  /**
   * The fields that Heddle uses.
   *
   * @param exporter the field virtualObsID
   * @param point the observation point ID
   * @param protocol as in {@link SampledPacket}
   */
  record FlowRecord(
      String exporter,
      long point,
      long sourceMac,
      long destinationMac,
      String ingress,
      Optional<Address> source,
      Optional<Address> destination,
      int protocol,
      int port) {}

  /** Empty if the datagram is no such message. */
  static Optional<IpfixMessage> read(ByteBuffer in) {
    try {
      int length = in.remaining();
      if (in.getChar() != VERSION || in.getChar() != length) {
        return Optional.empty();
      }
      in.getInt(); // export time
      int sequence = in.getInt();
      in.getInt(); // observation domain
      int template = in.getChar() - FIRST_TEMPLATE;
      in.getChar(); // length of the set
      if (template < 0 || template >= DIRECTIONS * TUNNELS * TRANSPORTS * NETWORKS * LINKS) {
        return Optional.of(new IpfixMessage(sequence, template >= 0, Optional.empty()));
      }
      // Heddle's samples are of the ingress direction, and its exporters leave tunnels out.
      return template % (DIRECTIONS * TUNNELS) != 0
          ? Optional.empty()
          : Optional.of(
              new IpfixMessage(
                  sequence, true, Optional.of(flow(template / (DIRECTIONS * TUNNELS), in))));
    } catch (BufferUnderflowException tooShort) {
      return Optional.empty();
    }
  }

  private static FlowRecord flow(int protocols, ByteBuffer in) {
    int transport = protocols % TRANSPORTS;
    int network = protocols / TRANSPORTS % NETWORKS;
    boolean tagged = protocols / (TRANSPORTS * NETWORKS) != 0;
    long point = Integer.toUnsignedLong(in.getInt());
    skip(in, 1); // direction
    long sourceMac = mac(in);
    long destinationMac = mac(in);
    int protocol = in.getChar();
    skip(in, 1 + 4 + 4); // length of the header, index and type of the interface
    var ingress = text(in);
    text(in); // description of the interface
    skip(in, tagged ? 5 : 0);
    var source = Optional.<Address>empty();
    var destination = Optional.<Address>empty();
    int port = 0;
    if (network != 0) {
      boolean ipv6 = network == 2;
      skip(in, 2); // version and TTL
      protocol = Byte.toUnsignedInt(in.get());
      skip(in, 3); // DSCP, precedence and class of service
      source = Optional.of(address(ipv6, in));
      destination = Optional.of(address(ipv6, in));
      skip(in, ipv6 ? 4 : 0); // flow label
      skip(in, transport == 0 ? 0 : 2); // source port, or ICMP type and code
      port = transport == 0 || transport == ICMP ? 0 : in.getChar();
    }
    return new FlowRecord(
        text(in), point, sourceMac, destinationMac, ingress, source, destination, protocol, port);
  }

  private static void skip(ByteBuffer in, int bytes) {
    if (in.remaining() < bytes) {
      throw new BufferUnderflowException();
    }
    in.position(in.position() + bytes);
  }

  private static long mac(ByteBuffer in) {
    return (long) in.getChar() << Integer.SIZE | Integer.toUnsignedLong(in.getInt());
  }

  private static Address address(boolean ipv6, ByteBuffer in) {
    return ipv6
        ? new Address(128, in.getLong(), in.getLong())
        : Address.ipv4(Integer.toUnsignedLong(in.getInt()));
  }

  /** A field of variable length (section 7). Open vSwitch never uses the long form. */
  private static String text(ByteBuffer in) {
    var bytes = new byte[in.get() & LONG_FIELD];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
