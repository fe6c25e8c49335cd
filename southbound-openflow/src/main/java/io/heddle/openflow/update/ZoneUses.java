package io.heddle.openflow.update;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.StatefulActions.ZoneOwner;
import io.heddle.openflow.message.NatNotes;
import io.heddle.openflow.message.Notes;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The conntrack zones that the flows of one switch use, and their owners. They are read from the
 * switch's flows, not derived from cookies: another version of Heddle may write other flows, with
 * other cookies, for the same port, whose connections must survive that. A zone for which no flow
 * names an owner is shared with the host or other programs, so its connections are never deleted.
 */
public final class ZoneUses {
  public static final ZoneUses NONE = new ZoneUses();

  private static final int EXPERIMENTER_ACTION = 16;

  /** Number of flows per use. */
  private final Map<ZoneOwner, Integer> flows = new HashMap<>();

  private final BackendUses backends = new BackendUses();

  /** The back ends whose connections depend on the same flows. */
  public BackendUses backends() {
    return backends;
  }

  boolean isEmpty() {
    return flows.isEmpty();
  }

  public Set<Integer> owned() {
    return flows.keySet().stream().map(ZoneOwner::zone).collect(Collectors.toSet());
  }

  boolean contains(ZoneOwner use) {
    return flows.containsKey(use);
  }

  /**
   * Changes the number of flows with a need, if that is a zone or a back end. Returns whether they
   * are its first.
   */
  boolean add(Action need, int more) {
    return need instanceof ZoneOwner use
        ? count(flows, use, more) == more
        : need instanceof Action.BackendUse backend && backends.add(backend, more);
  }

  /** Adds to a count and returns the result. */
  static <T> int count(Map<T, Integer> counts, T key, int more) {
    return Objects.requireNonNullElse(
        counts.merge(key, more, (a, b) -> a + b == 0 ? null : a + b), 0);
  }

  /**
   * Adds the zones that a flow of the switch uses.
   *
   * @param from offset of the flow's match, which its instructions follow (OpenFlow 1.3 section
   *     7.3.5.2)
   * @throws IllegalArgumentException if a part's length exceeds the flow
   */
  void read(ByteBuffer flow, int from, int end) {
    // The match's length excludes its padding to 8 bytes.
    int at = from + (length(flow, from, end) + 7 & ~7);
    while (at < end) {
      int length = length(flow, at, end);
      if (flow.getShort(at) == Protocol.INSTRUCTION_APPLY_ACTIONS) {
        actions(flow, at + 8, at + length);
      }
      at += length;
    }
  }

  private void actions(ByteBuffer flow, int from, int end) {
    for (int at = from; at < end; ) {
      int length = length(flow, at, end);
      boolean extension = (flow.getShort(at) & 0xffff) == Protocol.ACTION_EXPERIMENTER;
      if (extension && length >= EXPERIMENTER_ACTION && flow.getInt(at + 4) == Protocol.NICIRA) {
        extension(flow, at, length);
      }
      at += length;
    }
  }

  private void extension(ByteBuffer flow, int at, int length) {
    int subtype = flow.getShort(at + 8);
    if (subtype == Protocol.NX_CLONE) {
      actions(flow, at + EXPERIMENTER_ACTION, at + length);
    } else if (subtype == Protocol.NX_NOTE
        && length == Notes.ZONE_LENGTH
        && flow.getInt(at + 10) == Notes.ZONE) {
      add(new ZoneOwner(flow.getShort(at + 14) & 0xffff, flow.getLong(at + 16)), 1);
    } else if (subtype == Protocol.NX_NOTE
        && (length == Notes.BACKEND_LENGTH || length == NatNotes.LENGTH)
        && flow.getInt(at + 10) == Notes.BACKEND) {
      backends.add(BackendUses.read(flow, at), 1);
    }
  }

  private static int length(ByteBuffer flow, int at, int end) {
    int length = end - at < 4 ? 0 : flow.getShort(at + 2) & 0xffff;
    if (length < 4 || length > end - at) {
      throw new IllegalArgumentException("a part of %d bytes in a flow".formatted(length));
    }
    return length;
  }
}
