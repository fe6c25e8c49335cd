package io.heddle.it.scale;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.heddle.openflow.message.Protocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.collection.LongObjectHashMap;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The flows of a {@link StandInSwitch}, by cookie. Of most flows it keeps only the table, the
 * priority and the length. Offsets are those of OpenFlow 1.3, sections 7.3.4.1 and 7.3.5.2.
 */
final class StandInFlows {
  /** Size of a flow-mod, and of a flow's statistics, before the match. */
  private static final int HEAD = 48;

  /** An empty match, and an instruction with a note, which replaces all that is not kept. */
  private static final int SHORTEST_BODY = 32;

  /** The notes that Heddle reads back. */
  private static final int ZONE = word("zone");

  private static final int BACK_END = word("back");

  /** The beginning of the note of a DHCP packet-in. */
  private static final int DHCP = word("DHCP");

  /** Shared by all switches; there are few different ones. */
  private static final Interner<Stored> STORED = Interners.newStrongInterner();

  /**
   * @param body the match and the instructions; empty unless they contain one of these notes
   */
  private record Stored(int table, int priority, int length, ByteString body) {}

  /** A flow-mod that waits for the commit of its bundle; without a flow it deletes. */
  record Modification(long cookie, Optional<Stored> flow) {}

  private final LongObjectHashMap<Stored> flows = new LongObjectHashMap<>();
  private long modifications;

  static boolean deletesAll(ByteBuf mod) {
    return mod.getByte(25) == Protocol.FLOW_DELETE
        && mod.getUnsignedByte(24) == Protocol.ALL_TABLES
        && mod.getLong(16) == 0;
  }

  static Modification read(ByteBuf mod) {
    long cookie = mod.getLong(8);
    if (mod.getByte(25) != Protocol.FLOW_ADD) {
      return new Modification(cookie, Optional.empty());
    }
    var body = ByteBufUtil.getBytes(mod, HEAD, mod.readableBytes() - HEAD);
    boolean kept = contains(body, ZONE) || contains(body, BACK_END) || contains(body, DHCP);
    var flow =
        new Stored(
            mod.getUnsignedByte(24),
            mod.getUnsignedShort(30),
            body.length,
            kept ? ByteString.copyFrom(body) : ByteString.EMPTY);
    return new Modification(cookie, Optional.of(kept ? flow : STORED.intern(flow)));
  }

  private static int word(String text) {
    return Ints.fromByteArray(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Netty's search would take most of the time of a stand-in. */
  private static boolean contains(byte[] bytes, int word) {
    int last = 0;
    for (byte next : bytes) {
      last = (last << 8) | (next & 0xff);
      if (last == word) {
        return true;
      }
    }
    return false;
  }

  void apply(Modification change) {
    modifications++;
    change
        .flow()
        .ifPresentOrElse(
            flow -> flows.put(change.cookie(), flow), () -> flows.remove(change.cookie()));
  }

  void clear() {
    flows.clear();
  }

  /** The number of flows that were added or deleted. */
  long modifications() {
    return modifications;
  }

  void forEach(Summaries.Visitor visitor) {
    flows.entries().forEach(entry -> visitor.flow(entry.value().table(), entry.key()));
  }

  int size() {
    return flows.size();
  }

  /** Returns each flow as "TABLE PRIORITY COOKIE", the cookie in hexadecimal. */
  Set<String> list() {
    var all = new HashSet<String>();
    flows.forEach(
        (cookie, flow) -> all.add("%d %d %x".formatted(flow.table(), flow.priority(), cookie)));
    return all;
  }

  /** Returns the matches of the flows that send DHCP messages to the controller. */
  List<ByteBuf> dhcpMatches() {
    return flows.values().stream()
        .filter(flow -> contains(flow.body().toByteArray(), DHCP))
        .map(flow -> Unpooled.wrappedBuffer(flow.body().asReadOnlyByteBuffer()))
        .map(body -> body.slice(4, body.getUnsignedShort(2) - 4))
        .toList();
  }

  /**
   * Writes the statistics of all flows, each as long as the real flow.
   *
   * @param room returns a buffer that has room for so many bytes
   */
  void dump(IntFunction<ByteBuf> room) {
    for (var entry : flows.entries()) {
      var flow = entry.value();
      int length = flow.length() < SHORTEST_BODY && flow.body().isEmpty() ? 8 : flow.length();
      var out = room.apply(HEAD + length);
      out.writeShort(HEAD + length)
          .writeByte(flow.table())
          .writeZero(9)
          .writeShort(flow.priority());
      out.writeZero(10).writeLong(entry.key()).writeZero(16);
      if (!flow.body().isEmpty()) {
        out.writeBytes(flow.body().asReadOnlyByteBuffer());
        continue;
      }
      out.writeShort(Protocol.MATCH_OXM).writeShort(4).writeZero(4);
      if (length > 8) {
        out.writeShort(Protocol.INSTRUCTION_APPLY_ACTIONS).writeShort(length - 8).writeZero(4);
        out.writeShort(Protocol.ACTION_EXPERIMENTER)
            .writeShort(length - 16)
            .writeInt(Protocol.NICIRA);
        out.writeShort(Protocol.NX_NOTE).writeZero(length - 26);
      }
    }
  }
}
