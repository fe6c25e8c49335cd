package io.heddle.ovsdb.host;

import io.heddle.model.host.HostInterface;
import io.heddle.model.host.Mtu;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.wire.RowValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Computes the internal ports by which a host itself is connected to logical switches ({@link
 * HostInterface}). Open vSwitch can set neither their IP addresses nor their state, so the commands
 * for that are reported until the interface is up.
 */
record HostInterfaces(List<HostEdit> edits, List<String> unsettled, List<String> faults) {
  private static final String MARK_VALUE = "interface";
  private static final String TYPE = "internal";

  static HostInterfaces of(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    var result = new HostInterfaces(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    var missing = result.wanted(HostInterface.of(chassis, snapshot));
    var mtu = missing.isEmpty() ? OptionalInt.empty() : Mtu.carried(snapshot, chassis.uuid());
    for (var port : host.marked(bridge, MARK_VALUE)) {
      var rows = host.interfacesOf(port);
      var wanted = Optional.ofNullable(missing.remove(port.name())).filter(w -> rows.size() == 1);
      if (wanted.isPresent()) {
        result.keep(wanted.get(), rows.get(0), mtu, snapshot);
      } else {
        result.edits.add(new HostEdit.RemovePort(bridge.uuid(), port.uuid()));
      }
    }
    for (var wanted : missing.values()) {
      if (host.isTaken(wanted.name())) {
        result.faults.add(
            described(wanted)
                + " cannot be created: Open vSwitch already has a port of that name; remove it or"
                + " choose another name in options:interface");
      } else {
        result.edits.add(
            new HostEdit.AddPort(
                bridge.uuid(),
                wanted.name(),
                RowValues.of().with("external_ids", Map.of(HostConfiguration.MARK, MARK_VALUE)),
                columns(wanted, Map.of(), mtu)));
      }
    }
    return result;
  }

  /** Returns the valid interfaces by name. If two have the same name, the older port gets it. */
  private Map<String, HostInterface> wanted(List<HostInterface> all) {
    var wanted = new LinkedHashMap<String, HostInterface>();
    for (var one : all) {
      if (!one.isValid()) {
        faults.add(
            described(one)
                + " cannot be created: names have at most 15 letters, digits, \"_\", \".\" and"
                + " \"-\"; set options:interface");
      } else if (wanted.putIfAbsent(one.name(), one) != null) {
        faults.add(
            described(one)
                + " cannot be created: port "
                + HostText.quote(wanted.get(one.name()).port().getName())
                + " has an interface of that name; set options:interface");
      }
    }
    return wanted;
  }

  private static String described(HostInterface wanted) {
    return "interface "
        + HostText.quote(wanted.name())
        + " of port "
        + HostText.quote(wanted.port().getName());
  }

  private static RowValues columns(
      HostInterface wanted, Map<String, String> present, OptionalInt mtu) {
    var ids = new HashMap<>(present);
    ids.put("iface-id", wanted.port().getName());
    var columns = RowValues.of().with("type", TYPE).with("external_ids", ids);
    if (mtu.isPresent()) {
      columns = columns.with("mtu_request", (long) mtu.getAsInt());
    }
    return wanted.mac().isPresent() ? columns.with("mac", wanted.mac().get()) : columns;
  }

  private void keep(HostInterface wanted, Interface row, OptionalInt mtu, Snapshot snapshot) {
    boolean same =
        row.type().equals(TYPE)
            && wanted.port().getName().equals(row.externalIds().get("iface-id"))
            && (mtu.isEmpty() || row.mtuRequest().equals(mtu))
            && wanted.mac().filter(mac -> !mac.equalsIgnoreCase(row.mac())).isEmpty();
    if (!same) {
      edits.add(new HostEdit.SetInterface(row.uuid(), columns(wanted, row.externalIds(), mtu)));
    }
    if (!row.error().isEmpty()) {
      unsettled.add(
          described(wanted)
              + " does not come up: Open vSwitch reports "
              + HostText.quote(row.error())
              + "; see the log of ovs-vswitchd");
    } else if (row.isDown()) {
      faults.add(described(wanted) + " is down; run on the host: " + wanted.commands(snapshot));
    }
  }
}
