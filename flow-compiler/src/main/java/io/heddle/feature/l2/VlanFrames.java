package io.heddle.feature.l2;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.topology.PortVlans;
import java.util.ArrayList;
import java.util.List;

/** Matches and actions for the frames of a port's VLANs. */
final class VlanFrames {
  /** The bit of VLAN_TCI that is set if there is a tag. */
  private static final int TAGGED = 0x1000;

  private static final int VLAN_ID = PortVlans.VLAN_ID;

  private VlanFrames() {}

  /** Selects frames without a tag, or with one that contains only a priority. */
  static Match withoutVlan(Match frames) {
    return frames.and(Field.VLAN_TCI, Bits.ZERO, Bits.of(VLAN_ID));
  }

  /** Selects frames without a tag. */
  static Match withoutTag(Match frames) {
    return frames.and(Field.VLAN_TCI, Bits.ZERO, Bits.of(TAGGED));
  }

  /** Selects frames with the tag of the port's own VLAN. */
  static Match ofOwn(PortVlans vlans, Match frames) {
    return frames.and(Field.VLAN_TCI, Bits.of(TAGGED | vlans.tag()), Bits.of(TAGGED | VLAN_ID));
  }

  /** Gives a frame the tag of the port's own VLAN, and keeps its priority. */
  static Action addTag(PortVlans vlans) {
    return load(Field.VLAN_TCI, 0, 13, TAGGED | vlans.tag());
  }

  /** Selects the frames of {@code trunks} that have a tag, with as few matches as possible. */
  static List<Match> ofTrunks(PortVlans vlans, Match frames) {
    var matches = new ArrayList<Match>();
    for (var range : vlans.trunks()) {
      for (int vlan = range.first(); vlan <= range.last(); ) {
        int size = vlan == 0 ? VLAN_ID + 1 : Integer.lowestOneBit(vlan);
        while (vlan + size - 1 > range.last()) {
          size /= 2;
        }
        var mask = Bits.of(TAGGED | (VLAN_ID & -size));
        matches.add(frames.and(Field.VLAN_TCI, Bits.of(TAGGED | vlan), mask));
        vlan += size;
      }
    }
    return matches;
  }
}
