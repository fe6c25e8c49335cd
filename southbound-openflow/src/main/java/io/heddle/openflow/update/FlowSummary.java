package io.heddle.openflow.update;

import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.FlowSum;
import io.heddle.openflow.message.ChecksumGroup;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * What a switch tells about its flows in three short replies. The {@link ChecksumGroup} shows which
 * flows Heddle has sent last. The number of flows in each table shows that none was added or
 * deleted since, and the number of flows with a short cookie that none was replaced: people and OVN
 * write cookies of at most 32 bits, while Heddle's are hashes of 64.
 */
public final class FlowSummary {
  /** Size of a table's statistics, in bytes (OpenFlow 1.3 section 7.3.5.4). */
  private static final int TABLE_STATS = 24;

  /** Size of aggregate statistics, and the offset of their number of flows (section 7.3.5.3). */
  private static final int AGGREGATE = 24;

  private static final int FLOWS_AT = 16;

  private OptionalLong checksum = OptionalLong.empty();
  private int flows;
  private long tables;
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
          int table = body.get(at) & 0xff;
          if (Table.of(table).filter(Table::learned).isEmpty()) {
            flows += body.getInt(at + 4);
            tables += body.getInt(at + 4) * FlowSum.weight(table);
          }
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

  /** The totals of the flows, apart from those that the switch has learned. Needs the checksum. */
  public FlowSum sum() {
    return new FlowSum(flows, checksum.orElseThrow(), tables, shortCookies);
  }
}
