package io.heddle.it.scale;

import io.heddle.openflow.message.Protocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The groups of a switch that a test imitates, and its replies that sum up the flows. Offsets are
 * those of OpenFlow 1.3, sections 7.3.4.2 and 7.3.5.
 */
public final class Summaries {
  private static final int TABLES = 254;

  /** Takes one flow of the switch. */
  public interface Visitor {
    void flow(int table, long cookie);
  }

  /** Descriptions by number. */
  private final Map<Integer, byte[]> groups = new TreeMap<>();

  /** Adds or replaces a group. A description is like its group-mod, with a length first. */
  public void group(ByteBuf mod) {
    var description = mod.copy(Protocol.HEADER, mod.readableBytes() - Protocol.HEADER);
    description.setShort(0, description.readableBytes());
    groups.put(description.getInt(4), ByteBufUtil.getBytes(description));
    description.release();
  }

  public void clear() {
    groups.clear();
  }

  /**
   * Writes the body of the reply to a request for groups, tables or aggregate statistics, and
   * nothing for others.
   */
  public void reply(ByteBuf request, Consumer<Visitor> flows, ByteBuf out) {
    switch (request.getUnsignedShort(8)) {
      case Protocol.MULTIPART_GROUP_DESCRIPTION -> groups.values().forEach(out::writeBytes);
      case Protocol.MULTIPART_TABLE -> {
        var counts = new int[TABLES];
        flows.accept((table, cookie) -> counts[table]++);
        for (int table = 0; table < TABLES; table++) {
          out.writeByte(table).writeZero(3).writeInt(counts[table]).writeZero(16);
        }
      }
      case Protocol.MULTIPART_AGGREGATE -> {
        long wanted = request.getLong(32);
        long mask = request.getLong(40);
        int[] count = {0};
        flows.accept((table, cookie) -> count[0] += ((cookie ^ wanted) & mask) == 0 ? 1 : 0);
        out.writeZero(16).writeInt(count[0]).writeZero(4);
      }
      default -> {}
    }
  }
}
