package io.heddle.openflow.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Mapping of a Geneve option (RFC 8926 section 3.5) to one of a switch's tun_metadata fields.
 *
 * @param length length of the option's data, in bytes
 * @param index number of the field
 */
public record TunnelOption(int optionClass, int type, int length, int index) {
  /** Mapping that {@link io.heddle.framework.flow.Field#TUNNEL_PORTS} needs. */
  public static final TunnelOption PORTS = new TunnelOption(0x102, 0x80, 4, 0);

  /** Size of a reply before its mappings, in bytes. */
  private static final int REPLY = 16;

  private static final int MAPPING = 8;

  /** Reads the body of an NXT_TLV_TABLE_REPLY after the experimenter ID and type. */
  public static List<TunnelOption> read(ByteBuffer reply) {
    var options = new ArrayList<TunnelOption>();
    reply.position(reply.position() + REPLY);
    while (reply.remaining() >= MAPPING) {
      int optionClass = reply.getShort() & 0xffff;
      int type = reply.get() & 0xff;
      int length = reply.get() & 0xff;
      int index = reply.getShort() & 0xffff;
      reply.getShort();
      options.add(new TunnelOption(optionClass, type, length, index));
    }
    return options;
  }

  /** Whether a switch cannot have both mappings. */
  public boolean conflictsWith(TunnelOption other) {
    boolean same = optionClass == other.optionClass && type == other.type;
    return !equals(other) && (same || index == other.index);
  }

  @Override
  public String toString() {
    return "class 0x%x type 0x%x length %d in tun_metadata%d"
        .formatted(optionClass, type, length, index);
  }
}
