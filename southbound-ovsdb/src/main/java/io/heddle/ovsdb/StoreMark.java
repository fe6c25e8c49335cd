package io.heddle.ovsdb;

import io.heddle.model.host.Admission;
import io.heddle.ovsdb.host.HostEdit;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The cluster ID in a host's external_ids, which shows the store that its flows come from. */
final class StoreMark {
  private static final String KEY = Admission.STORE;

  private StoreMark() {}

  static boolean isForeign(OpenVSwitch root, UUID cluster) {
    return !root.externalIds().getOrDefault(KEY, cluster.toString()).equals(cluster.toString());
  }

  /** Returns the edit that marks an admitted host, if it lacks the mark. */
  static List<HostEdit> edits(OpenVSwitch root, UUID cluster) {
    var mark = cluster.toString();
    return mark.equals(root.externalIds().get(KEY))
        ? List.of()
        : List.of(
            new HostEdit.SetKeys("Open_vSwitch", root.uuid(), Set.of(KEY), Map.of(KEY, mark)));
  }
}
