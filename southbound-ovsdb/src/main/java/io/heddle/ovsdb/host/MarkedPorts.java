package io.heddle.ovsdb.host;

import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.wire.RowValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Compares the ports of a bridge that have one mark with the ports that should have it. */
final class MarkedPorts {
  /** The only interface of a wanted port. */
  interface Wanted {
    /** Whether the row needs no change. */
    boolean is(Interface row);

    RowValues columns();
  }

  private MarkedPorts() {}

  /**
   * Returns the edits that remove, change and add ports.
   *
   * @param wanted by name; missing ports are added in the order of their names
   * @param unchanged takes each interface that needs no edit
   */
  static <T extends Wanted> List<HostEdit> edits(
      String mark,
      Map<String, T> wanted,
      HostState host,
      Bridge bridge,
      BiConsumer<T, Interface> unchanged) {
    var missing = new TreeMap<>(wanted);
    var edits = new ArrayList<HostEdit>();
    for (var port : host.marked(bridge, mark)) {
      var end = missing.remove(port.name());
      var rows = host.interfacesOf(port);
      if (end == null || rows.size() != 1) {
        edits.add(new HostEdit.RemovePort(bridge.uuid(), port.uuid()));
      } else if (end.is(rows.get(0))) {
        unchanged.accept(end, rows.get(0));
      } else {
        edits.add(new HostEdit.SetInterface(rows.get(0).uuid(), end.columns()));
      }
    }
    var marks = RowValues.of().with("external_ids", Map.of(HostConfiguration.MARK, mark));
    missing.forEach(
        (name, end) -> edits.add(new HostEdit.AddPort(bridge.uuid(), name, marks, end.columns())));
    return List.copyOf(edits);
  }
}
