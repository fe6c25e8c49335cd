package io.heddle.openflow.update;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.framework.pipeline.NatRules;
import io.heddle.model.net.Address;
import io.heddle.openflow.message.NatNotes;
import io.heddle.openflow.message.Notes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The back ends whose connections end when the last flow of a switch that declares them goes. */
public final class BackendUses {
  /** Number of flows per back end. */
  private final Map<BackendUse, Integer> flows = new HashMap<>();

  private final Map<Integer, NatRules> rules = new HashMap<>();

  /** Changes the number of flows with a use; returns whether they are its first. */
  boolean add(BackendUse use, int more) {
    int now = ZoneUses.count(flows, use, more);
    if (now == 0) {
      use.rule().ifPresent(this::remove);
    } else {
      use.rule()
          .ifPresent(rule -> rules.computeIfAbsent(rule.zone(), _ -> new NatRules()).add(rule));
    }
    return now == more;
  }

  private void remove(NatRule rule) {
    var inZone = rulesIn(rule.zone());
    inZone.remove(rule);
    if (inZone.isEmpty()) {
      rules.remove(rule.zone());
    }
  }

  NatRules rulesIn(int zone) {
    return Objects.requireNonNullElseGet(rules.get(zone), NatRules::new);
  }

  boolean contains(BackendUse use) {
    return flows.containsKey(use);
  }

  Set<BackendUse> all() {
    return flows.keySet();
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

  private static Address address(Family family, ByteBuffer flow, int at) {
    return family.address(new Bits(flow.getLong(at), flow.getLong(at + Long.BYTES)));
  }
}
