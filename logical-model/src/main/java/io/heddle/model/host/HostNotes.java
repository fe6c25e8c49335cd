package io.heddle.model.host;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Notes for programs on a host, such as a CNI plugin: the keys of {@code external_ids} that begin
 * with {@link #PREFIX}. Heddle copies those of a port and its groups to the port's interface.
 */
public final class HostNotes {
  public static final String PREFIX = "heddle-host:";

  private HostNotes() {}

  /** Returns the notes for a port's interface. The port's own replace those of its groups. */
  public static Map<String, String> of(LogicalSwitchPort port, Snapshot snapshot) {
    var notes = new HashMap<String, String>();
    port.getPortGroupsList().stream()
        .sorted()
        .flatMap(uuid -> snapshot.get(PortGroup.class, UUID.fromString(uuid)).stream())
        .forEach(group -> notes.putAll(in(group.getExternalIdsMap())));
    notes.putAll(in(port.getExternalIdsMap()));
    return notes;
  }

  /** Returns the notes among these {@code external_ids}. */
  public static Map<String, String> in(Map<String, String> externalIds) {
    return externalIds.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(PREFIX))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
