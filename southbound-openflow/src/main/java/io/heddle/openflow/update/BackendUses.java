package io.heddle.openflow.update;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.flow.Bits;
import io.heddle.flow.Flow;
import io.heddle.flow.IpAddress;
import io.heddle.flow.IpAddress.Family;
import io.heddle.flow.StatefulActions.BackendUse;
import io.heddle.flow.StatefulActions.NatRule;
import io.heddle.openflow.message.NatNotes;
import io.heddle.openflow.message.Notes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The back ends whose connections end when the last flow of a switch that declares them goes. */
public final class BackendUses {
  /** Number of flows per back end. */
  private final Map<BackendUse, Integer> flows = new HashMap<>();

  private final SetMultimap<Integer, NatRule> rules = HashMultimap.create();

  /** Adds a use by one more flow; returns whether it is the first. */
  boolean add(BackendUse use) {
    use.rule().ifPresent(rule -> rules.put(rule.zone(), rule));
    return flows.merge(use, 1, Integer::sum) == 1;
  }

  void remove(BackendUse use) {
    flows.computeIfPresent(use, (u, count) -> count == 1 ? null : count - 1);
    use.rule().filter(any -> !contains(use)).ifPresent(rule -> rules.remove(rule.zone(), rule));
  }

  Set<NatRule> rulesIn(int zone) {
    return rules.get(zone);
  }

  boolean contains(BackendUse use) {
    return flows.containsKey(use);
  }

  Set<BackendUse> all() {
    return flows.keySet();
  }

  static void forEach(Flow flow, Consumer<BackendUse> sink) {
    for (int i = 0; i < flow.actions().size(); i++) {
      if (flow.actions().get(i) instanceof BackendUse use) {
        sink.accept(use);
      }
    }
  }

  /** Reads the declaration in a note action that begins with {@link Notes#BACKEND}. */
  public static BackendUse read(ByteBuffer flow, int note) {
    int at = note + 14;
    if (flow.getShort(note + 2) == NatNotes.LENGTH) {
      return BackendUse.ofRule(NatNotes.read(flow.duplicate().position(at)));
    }
    var family = flow.get(at) == 6 ? Family.IPV6 : Family.IPV4;
    return new BackendUse(
        flow.getInt(at + 6),
        flow.get(at + 1) & 0xff,
        address(family, flow, at + 10),
        flow.getShort(at + 2) & 0xffff,
        address(family, flow, at + 10 + Notes.ADDRESS),
        flow.getShort(at + 4) & 0xffff);
  }

  private static IpAddress address(Family family, ByteBuffer flow, int at) {
    return new IpAddress(family, new Bits(flow.getLong(at), flow.getLong(at + Long.BYTES)));
  }
}
