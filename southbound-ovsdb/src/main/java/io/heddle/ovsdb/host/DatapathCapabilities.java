package io.heddle.ovsdb.host;

import io.heddle.model.net.DatapathCapability;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Capabilities of the datapath of a host's integration bridge. Open vSwitch reports them in a row
 * of table {@code Datapath}, but only if a controller has created that row; ovn-controller does
 * that too.
 */
final class DatapathCapabilities {
  /** Datapath type of a bridge whose datapath_type is empty. */
  static final String KERNEL = "system";

  static final String CHECK_LENGTH = "heddle-check-pkt-len";

  private DatapathCapabilities() {}

  /**
   * Capabilities by {@link DatapathCapability#key}, without those that the host does not report.
   */
  static Map<String, String> of(Bridge bridge, HostState host) {
    var reported =
        host.datapath(type(bridge)).map(HostRows.Datapath::capabilities).orElse(Map.of());
    var known = new TreeMap<String, String>();
    for (var capability : DatapathCapability.values()) {
      var value = reported.get(capability.key());
      if (value != null) {
        known.put(capability.key(), String.valueOf(value.equals("true")));
      }
    }
    if (host.root().filter(root -> !checksLength(root)).isPresent()) {
      known.put(DatapathCapability.CHECK_PKT_LEN.key(), "off");
    }
    return known;
  }

  /**
   * Network cards may lack the check, and the userspace datapath before 3.6.1 may take the frames
   * of TSO for too long.
   */
  private static boolean checksLength(OpenVSwitch root) {
    return JoinRequest.truth(root.externalIds().getOrDefault(CHECK_LENGTH, ""))
        .orElseGet(
            () ->
                Stream.of("hw-offload", "userspace-tso-enable")
                    .map(root.otherConfig()::get)
                    .noneMatch(Boolean::parseBoolean));
  }

  /**
   * Creates the row if it is missing. Open vSwitch fills it only once, when the row is created, so
   * the bridge must be running by then.
   */
  static Optional<HostEdit> edit(OpenVSwitch root, Bridge bridge) {
    return root.datapaths()
        .filter(rows -> bridge.datapathId().isPresent() && !rows.containsKey(type(bridge)))
        .map(rows -> new HostEdit.AddDatapath(root.uuid(), type(bridge)));
  }

  static String type(Bridge bridge) {
    return bridge.datapathType().isEmpty() ? KERNEL : bridge.datapathType();
  }
}
