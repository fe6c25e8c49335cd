package io.heddle.openflow.update;

import io.heddle.flow.Table;
import io.heddle.openflow.message.ChecksumGroup;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * What a switch tells about its flows in three short replies. The {@link ChecksumGroup} shows which
 * flows Heddle has sent last. The number of flows in each table shows that none was added or
 * deleted since, and the number of flows with a short cookie that none was replaced: people and OVN
 * write cookies of at most 32 bits, while Heddle's are hashes of 64.
 */
public final class FlowSummary {
  /** The bits of a cookie that are zero in a short one. */
  public static final long HIGH_BITS = -1L << Integer.SIZE;

  /** Size of a table's statistics, in bytes (OpenFlow 1.3 section 7.3.5.4). */
  private static final int TABLE_STATS = 24;

  /** Size of aggregate statistics, and the offset of their number of flows (section 7.3.5.3). */
  private static final int AGGREGATE = 24;

  private static final int FLOWS_AT = 16;
  static final int TABLES = 256;

  private OptionalLong checksum = OptionalLong.empty();
  private final int[] flowsOfTables = new int[TABLES];
  private int shortCookies = -1;

  /**
   * Reads the body of one multipart reply.
   *
   * @throws IllegalArgumentException if it is of another type than the three
   */
  public void read(int type, ByteBuffer body) {
    switch (type) {
      case Protocol.MULTIPART_GROUP_DESCRIPTION ->
          ChecksumGroup.read(body).ifPresent(found -> checksum = OptionalLong.of(found));
      case Protocol.MULTIPART_TABLE -> {
        for (int at = 0; at + TABLE_STATS <= body.limit(); at += TABLE_STATS) {
          flowsOfTables[body.get(at) & 0xff] = body.getInt(at + 4);
        }
      }
      case Protocol.MULTIPART_AGGREGATE ->
          shortCookies = body.limit() < AGGREGATE ? -1 : body.getInt(FLOWS_AT);
      default -> throw new IllegalArgumentException("a reply of type " + type + " in a summary");
    }
  }

  /** Whether Heddle has sent flows to the switch since ovs-vswitchd started. */
  public boolean hasChecksum() {
    return checksum.isPresent();
  }

  /** Whether the switch has exactly these flows, apart from those that it has learned. */
  boolean proves(SentFlows flows) {
    return checksum.equals(OptionalLong.of(flows.sum()))
        && shortCookies == flows.shortCookies()
        && writtenTables().allMatch(table -> flowsOfTables[table] == flows.inTable(table));
  }

  /** Number of flows, apart from those that the switch has learned. */
  public int flows() {
    return writtenTables().map(table -> flowsOfTables[table]).sum();
  }

  private static IntStream writtenTables() {
    return IntStream.range(0, TABLES)
        .filter(table -> Table.of(table).filter(Table::learned).isEmpty());
  }
}
