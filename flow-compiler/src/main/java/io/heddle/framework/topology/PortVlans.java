package io.heddle.framework.topology;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Bits;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The VLANs that a switch port has, according to its options vlan_tag and vlan_trunks. They apply
 * in switches that let frames with VLAN tags pass.
 *
 * @param applies whether the port has only these VLANs; if not, {@code fault} is the reason
 * @param tag the VLAN of frames that the port sends without a tag; 0 for none
 * @param trunks the VLANs of frames that have a tag at the port; 0 means frames without a tag
 * @param fault why the options do not have their normal effect, worded for operators
 */
public record PortVlans(boolean applies, int tag, List<Range> trunks, Optional<String> fault) {
  public static final String TAG = "vlan_tag";
  public static final String TRUNKS = "vlan_trunks";

  /** The bits of a tag that contain the VLAN. */
  public static final int VLAN_ID = 0xfff;

  /** The ID 4095 is reserved (IEEE 802.1Q); access rules use it for their answers. */
  private static final int LAST = 4094;

  private static final String PASS = "vlan-passthru";
  private static final Pattern RANGE = Pattern.compile("(\\d{1,4})(?:-(\\d{1,4}))?");

  /** VLANs with consecutive IDs. */
  public record Range(int first, int last) {}

  /** Whether a switch lets frames with VLAN tags pass. */
  public record Passes(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return passes(network.get(LogicalSwitch.class, logicalSwitch).orElseThrow());
    }
  }

  public static boolean passes(LogicalSwitch row) {
    return row.getOtherConfigOrDefault(PASS, "false").equalsIgnoreCase("true");
  }

  /** Whether a VM's port has only some VLANs of its switch, for code outside of queries. */
  public static boolean restrict(LogicalSwitchPort port, LogicalSwitch in) {
    var options = port.getOptionsOrDefault(TAG, "") + port.getOptionsOrDefault(TRUNKS, "");
    return !options.isBlank() && port.getParentName().isEmpty() && passes(in);
  }

  public PortVlans {
    trunks = List.copyOf(trunks);
  }

  /** The VLANs of a port; empty if it has neither option. */
  static Optional<PortVlans> of(LogicalSwitchPort port, boolean ofVm, Reads network) {
    var options = port.getOptionsMap();
    var tag = options.getOrDefault(TAG, "").strip();
    var trunks = options.getOrDefault(TRUNKS, "").strip();
    if (tag.isEmpty() && trunks.isEmpty()) {
      return Optional.empty();
    }
    var option = "options:" + (tag.isEmpty() ? TRUNKS : TAG);
    if (!ofVm || !port.getParentName().isEmpty()) {
      return Optional.of(without(option + " has no effect on this type of port; remove it"));
    }
    if (!network.ask(new Passes(UUID.fromString(port.getLogicalSwitch())))) {
      return Optional.of(
          without(
              option
                  + " has no effect: its switch lacks other_config:"
                  + PASS
                  + "=true; set it there or remove the option"));
    }
    return Optional.of(read(tag, trunks));
  }

  private static PortVlans without(String fault) {
    return new PortVlans(false, 0, List.of(), Optional.of(fault));
  }

  /** A port with an invalid option carries nothing, because it might reach the wrong VLAN. */
  private static PortVlans read(String tag, String trunks) {
    int own = tag.isEmpty() ? 0 : number(tag);
    if (!tag.isEmpty() && (own < 1 || own > LAST)) {
      return invalid(TAG, tag, "a VLAN from 1 to " + LAST);
    }
    return ranges(trunks)
        .map(all -> new PortVlans(true, own, all, Optional.empty()))
        .orElseGet(() -> invalid(TRUNKS, trunks, "a list of VLANs such as 10,20-30"));
  }

  private static int number(String text) {
    return text.matches("\\d{1,4}") ? Integer.parseInt(text) : -1;
  }

  private static PortVlans invalid(String option, String value, String expected) {
    var fault = "options:%s is \"%s\", not %s, so the port carries no frames; set one";
    return new PortVlans(true, 0, List.of(), Optional.of(fault.formatted(option, value, expected)));
  }

  /** Reads a list of VLANs; empty if it is invalid. */
  private static Optional<List<Range>> ranges(String text) {
    var vlans = new BitSet(LAST + 1);
    for (var part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      var range = RANGE.matcher(part.strip());
      if (!range.matches()) {
        return Optional.empty();
      }
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      if (first > last || last > LAST) {
        return Optional.empty();
      }
      vlans.set(first, last + 1);
    }
    var ranges = new ArrayList<Range>();
    for (int first = vlans.nextSetBit(0); first >= 0; ) {
      int end = vlans.nextClearBit(first);
      ranges.add(new Range(first, end - 1));
      first = vlans.nextSetBit(end);
    }
    return Optional.of(ranges);
  }

  /** Whether frames of a VLAN have their tag at the port. */
  private boolean carries(int vlan) {
    return trunks.stream().anyMatch(range -> range.first() <= vlan && vlan <= range.last());
  }

  /** Whether frames without a tag pass the port as they are. */
  public boolean untagged() {
    return tag == 0 && carries(0);
  }

  /** Whether frames of the port's own VLAN leave it without their tag. */
  public boolean strips() {
    return tag != 0 && !carries(tag);
  }

  /** Whether a frame from a port has no VLAN, or that of the port itself. */
  public static boolean isOwn(Bits tci, Optional<LogicalSwitchPort> port) {
    long vlan = tci.low() & VLAN_ID;
    return vlan == 0
        || port.filter(row -> vlan == number(row.getOptionsOrDefault(TAG, "").strip())).isPresent();
  }
}
