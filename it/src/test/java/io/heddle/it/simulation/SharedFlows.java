package io.heddle.it.simulation;

import io.heddle.openflow.message.Protocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The flows of all simulated switches. Each switch has flows for each other host, so a flow is
 * stored once, and costs further switches one bit. A cookie is the hash of its flow.
 */
final class SharedFlows {
  private static final int COOKIE = 8;
  private static final int COOKIE_MASK = 16;
  private static final int TABLE = 24;

  private final Map<Long, Flow> byCookie = new HashMap<>();

  /** The flows that have reached a second switch. */
  private final List<Flow> numbered = new ArrayList<>();

  /** Frees the flows. All switches must be empty. */
  void clear() {
    byCookie.clear();
    numbered.clear();
  }

  static final class Flow {
    private final OfSwitch first;
    private final long cookie;
    private final byte[] mod;
    private int number = -1;

    private Flow(OfSwitch first, ByteBuf mod) {
      this.first = first;
      this.cookie = mod.getLong(COOKIE);
      this.mod = ByteBufUtil.getBytes(mod);
    }

    long cookie() {
      return cookie;
    }

    int table() {
      return Byte.toUnsignedInt(mod[TABLE]);
    }

    ByteBuf mod() {
      return Unpooled.wrappedBuffer(mod);
    }
  }

  /** The flows of one switch. */
  final class OfSwitch {
    /** The flows that no other switch had before this one. */
    private final Set<Flow> own = new HashSet<>();

    private final BitSet shared = new BitSet();
    private long cookieSum;

    int size() {
      return own.size() + shared.cardinality();
    }

    long cookieSum() {
      return cookieSum;
    }

    /** In no particular order. */
    Stream<Flow> all() {
      return Stream.concat(own.stream(), shared.stream().mapToObj(numbered::get));
    }

    void add(ByteBuf mod) {
      Long cookie = mod.getLong(COOKIE);
      var flow = byCookie.get(cookie);
      if (flow == null) {
        flow = new Flow(this, mod);
        byCookie.put(cookie, flow);
      }
      if (has(flow)) {
        return;
      }
      cookieSum += cookie;
      if (flow.first == this) {
        own.add(flow);
        return;
      }
      if (flow.number < 0) {
        flow.number = numbered.size();
        numbered.add(flow);
      }
      shared.set(flow.number);
    }

    /** Deletes the flow with the cookie of a flow-mod, if it is in a table that this names. */
    void delete(ByteBuf mod) {
      var flow = byCookie.get(mod.getLong(COOKIE));
      int table = mod.getUnsignedByte(TABLE);
      if (mod.getLong(COOKIE_MASK) == 0 && table == Protocol.ALL_TABLES) {
        clear();
      } else if (flow != null
          && has(flow)
          && (table == flow.table() || table == Protocol.ALL_TABLES)) {
        cookieSum -= flow.cookie;
        if (!own.remove(flow)) {
          shared.clear(flow.number);
        }
      }
    }

    void clear() {
      own.clear();
      shared.clear();
      cookieSum = 0;
    }

    private boolean has(Flow flow) {
      return flow.first == this ? own.contains(flow) : flow.number >= 0 && shared.get(flow.number);
    }
  }
}
