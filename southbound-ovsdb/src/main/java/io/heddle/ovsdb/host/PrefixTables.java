package io.heddle.ovsdb.host;

import com.google.common.collect.Sets;
import io.heddle.model.host.Ipv6Prefixes;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.wire.RowValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The Flow_Table rows for {@link Ipv6Prefixes}. A host with rows of its operator gets none. */
final class PrefixTables {
  static final String TABLE = "Flow_Table";

  private PrefixTables() {}

  static List<HostEdit> edits(HostState host, OpenVSwitch root, Bridge bridge) {
    boolean needed = Ipv6Prefixes.areNeededBy(root.version());
    var edits = new ArrayList<HostEdit>();
    if (needed && host.flowTables().isEmpty()) {
      new TreeMap<>(Ipv6Prefixes.TABLES)
          .forEach(
              (field, tables) ->
                  edits.add(
                      new HostEdit.AddFlowTable(
                          bridge.uuid(),
                          tables,
                          RowValues.of()
                              .with("prefixes", beside(field))
                              .with("external_ids", Map.of(HostConfiguration.MARK, field)))));
    }
    host.flowTables()
        .forEach(
            (uuid, row) -> {
              var field = row.map("external_ids").getOrDefault(HostConfiguration.MARK, "");
              // An empty column selects the default, which has all four addresses from 3.5 on.
              var wanted = needed ? beside(field) : Set.<String>of();
              if (Ipv6Prefixes.TABLES.containsKey(field) && !row.texts("prefixes").equals(wanted)) {
                edits.add(new HostEdit.SetFlowTable(uuid, RowValues.of().with("prefixes", wanted)));
              }
            });
    return edits;
  }

  private static Set<String> beside(String field) {
    return Sets.union(Set.of("nw_src", "nw_dst"), Set.of(field)).immutableCopy();
  }
}
