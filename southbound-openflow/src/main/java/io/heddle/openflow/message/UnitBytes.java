package io.heddle.openflow.message;

import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Unit;
import io.heddle.openflow.wire.ByteSlice;
import java.util.List;

/** A unit's flows, encoded as consecutive messages that add them. Shared by all switches. */
public final class UnitBytes {
  private static final int TYPICAL_FLOW = 256;

  private final byte[] bytes;

  /** End offset of each flow's message, which is the start offset of the next. */
  private final int[] ends;

  private UnitBytes(byte[] bytes, int[] ends) {
    this.bytes = bytes;
    this.ends = ends;
  }

  /**
   * @param limited whether the switch has meters for the flows
   */
  public static UnitBytes of(Unit unit, boolean limited) {
    return limited
        ? unit.encoded(UnitBytes.class, first -> encode(first.flows(), true))
        : encode(unit.flows(), false);
  }

  private static UnitBytes encode(List<Flow> flows, boolean limited) {
    var out = new MessageBuffer(TYPICAL_FLOW * flows.size());
    var ends = new int[flows.size()];
    for (int i = 0; i < ends.length; i++) {
      FlowBytes.add(out, flows.get(i), limited);
      ends[i] = out.size();
    }
    return new UnitBytes(out.toArray(), ends);
  }

  private int start(int flow) {
    return flow == 0 ? 0 : ends[flow - 1];
  }

  /** Whether the flow was left out because its message would be too long. */
  public boolean tooLong(int flow) {
    return start(flow) == ends[flow];
  }

  /**
   * Returns as many whole messages as fit into the given number of bytes, but at least one.
   *
   * @param first index of the first flow
   * @param end index after the last flow
   */
  public ByteSlice slice(int first, int end, int most) {
    int from = start(first);
    int last = first;
    while (last + 1 < end && ends[last + 1] - from <= most) {
      last++;
    }
    return new ByteSlice(bytes, from, ends[last] - from);
  }

  /** Index of the first flow after the slice. */
  public int after(ByteSlice slice, int first) {
    int end = slice.from() + slice.length();
    int flow = first;
    while (flow < ends.length && ends[flow] <= end) {
      flow++;
    }
    return flow;
  }
}
