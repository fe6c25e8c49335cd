package io.heddle.ovsdb.host;

import io.heddle.model.relation.Operation;
import io.heddle.model.relation.Operation.Insert;
import io.heddle.ovsdb.wire.RowEdits;
import io.heddle.ovsdb.wire.RowValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One change to a host's configuration. */
public sealed interface HostEdit {
  /**
   * Returns the database operations of this edit.
   *
   * @param number distinguishes the new rows of several edits in one transaction
   */
  List<Operation> operations(int number);

  /** Whether the edit follows ports that come and go, so that a high rate is normal. */
  default boolean followsPorts() {
    return false;
  }

  /** Whether ovs-vswitchd must apply the edit. Others only inform programs on the host. */
  default boolean affectsSwitch() {
    return !(this instanceof MarkInterface || this instanceof SetKeys);
  }

  /** An edit that follows ports. */
  sealed interface OfPorts extends HostEdit {
    @Override
    default boolean followsPorts() {
      return true;
    }
  }

  /** Creates a bridge with its local port. */
  record CreateBridge(UUID root, String name, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      var bridge = RowEdits.newRow("bridge" + number);
      return List.of(
          interfaceRow(number, RowValues.of().with("name", name).with("type", "internal")),
          portRow(number, RowValues.of().with("name", name)),
          RowEdits.insert(
              "Bridge",
              bridge,
              columns.with("name", name).with("ports", Set.of(RowEdits.newRow("port" + number)))),
          RowEdits.include("Open_vSwitch", root, "bridges", Set.of(bridge)));
    }
  }

  /** Sets columns of a bridge. */
  record SetBridge(UUID bridge, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update("Bridge", bridge, columns));
    }
  }

  /** Gives some tables of a bridge one new row. */
  record AddFlowTable(UUID bridge, List<Integer> tables, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      var row = RowEdits.newRow("table" + number);
      var entries = tables.stream().collect(Collectors.toMap(Integer::longValue, table -> row));
      return List.of(
          RowEdits.insert(PrefixTables.TABLE, row, columns),
          RowEdits.put("Bridge", bridge, "flow_tables", entries));
    }
  }

  record SetFlowTable(UUID table, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update(PrefixTables.TABLE, table, columns));
    }
  }

  /** Makes Open vSwitch report the capabilities of datapaths of this type. */
  record AddDatapath(UUID root, String type) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      var datapath = RowEdits.newRow("datapath" + number);
      return List.of(
          RowEdits.insert("Datapath", datapath, RowValues.of()),
          RowEdits.put("Open_vSwitch", root, "datapaths", Map.of(type, datapath)));
    }
  }

  /** Sets one of Open vSwitch's own settings; the others stay. */
  record SetSetting(UUID root, String key, String value) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(
          RowEdits.exclude("Open_vSwitch", root, "other_config", Set.of(key)),
          RowEdits.put("Open_vSwitch", root, "other_config", Map.of(key, value)));
    }
  }

  record AddController(UUID bridge, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      var controller =
          RowEdits.insert("Controller", RowEdits.newRow("controller" + number), columns);
      return mentioned(controller, "Bridge", bridge, "controller");
    }
  }

  record SetController(UUID controller, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update("Controller", controller, columns));
    }
  }

  /** Removes a controller from a bridge. The database deletes a row without references. */
  record RemoveController(UUID bridge, UUID controller) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.exclude("Bridge", bridge, "controller", Set.of(controller)));
    }
  }

  /** Adds Heddle's set of IPFIX collectors, with these columns of its exporter. */
  record AddCollectors(UUID bridge, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return SampleExport.added(bridge, columns, number);
    }
  }

  record RemoveCollectors(UUID set) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.delete(SampleExport.SETS, set));
    }
  }

  /** Adds a manager that the host's database connects to. */
  record AddManagerRow(UUID root, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      var manager = RowEdits.insert("Manager", RowEdits.newRow("manager" + number), columns);
      return mentioned(manager, "Open_vSwitch", root, "manager_options");
    }
  }

  record SetManagerRow(UUID manager, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update("Manager", manager, columns));
    }
  }

  /** Removes a manager. The database deletes a row without references. */
  record RemoveManagerRow(UUID root, UUID manager) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.exclude("Open_vSwitch", root, "manager_options", Set.of(manager)));
    }
  }

  /**
   * Creates a port with one interface of the same name.
   *
   * @param port columns of the port
   * @param columns columns of the interface
   */
  record AddPort(UUID bridge, String name, RowValues port, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(
          interfaceRow(number, columns.with("name", name)),
          portRow(number, port.with("name", name)),
          RowEdits.include("Bridge", bridge, "ports", Set.of(RowEdits.newRow("port" + number))));
    }
  }

  /** Sets a tunnel port's external_ids. */
  record MarkPort(UUID port, Map<String, String> marks) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update("Port", port, RowValues.of().with("external_ids", marks)));
    }
  }

  /** Sets the VLAN of a port. */
  record TagPort(UUID port, OptionalInt tag, Optional<String> outerTag) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      var columns =
          RowValues.of()
              .with("tag", tag.isPresent() ? Set.of((long) tag.getAsInt()) : Set.of())
              .with("vlan_mode", outerTag.map(type -> Set.of("dot1q-tunnel")).orElse(Set.of()))
              .with(
                  "other_config",
                  outerTag.map(type -> Map.of("qinq-ethtype", type)).orElse(Map.of()));
      return List.of(RowEdits.update("Port", port, columns));
    }
  }

  /**
   * Replaces some keys in the external_ids of a row; the others stay.
   *
   * @param values for those of the keys that remain
   */
  record SetKeys(String table, UUID row, Set<String> keys, Map<String, String> values)
      implements HostEdit {
    /** The keys of a datapath are the limits of its ports. */
    @Override
    public boolean followsPorts() {
      return table.equals("Datapath");
    }

    @Override
    public List<Operation> operations(int number) {
      var exclude = RowEdits.exclude(table, row, "external_ids", keys);
      return values.isEmpty()
          ? List.of(exclude)
          : List.of(exclude, RowEdits.put(table, row, "external_ids", values));
    }
  }

  record SetInterface(UUID row, RowValues columns) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update("Interface", row, columns));
    }
  }

  /**
   * Replaces some keys of an interface's external_ids; the others stay.
   *
   * @param values for those of the keys that remain
   * @param after the revision whose flows the switch must have first; 0 for none
   */
  record MarkInterface(UUID row, Set<String> keys, Map<String, String> values, long after)
      implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      return new SetKeys("Interface", row, keys, values).operations(number);
    }
  }

  /** Removes a port from a bridge. The database deletes a port and interface without references. */
  record RemovePort(UUID bridge, UUID port) implements HostEdit {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.exclude("Bridge", bridge, "ports", Set.of(port)));
    }
  }

  /** Gives a port a row of table QoS without queues. */
  record AddShaping(UUID port, RowValues columns) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      var row = RowEdits.newRow("qos" + number);
      return List.of(
          RowEdits.insert("QoS", row, columns),
          RowEdits.update("Port", port, RowValues.of().with("qos", Set.of(row))));
    }
  }

  record SetShaping(UUID row, RowValues columns) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update("QoS", row, columns));
    }
  }

  /** Deletes a row of table QoS, which the given ports use. */
  record RemoveShaping(UUID row, List<UUID> ports) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      return Stream.concat(
              ports.stream()
                  .map(port -> RowEdits.update("Port", port, RowValues.of().with("qos", Set.of()))),
              Stream.of(RowEdits.delete("QoS", row)))
          .toList();
    }
  }

  /** Adds a queue to a row of table QoS, under an ID that is free. */
  record AddQueue(UUID shaping, long id, RowValues columns) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      var row = RowEdits.newRow("queue" + number);
      return List.of(
          RowEdits.insert("Queue", row, columns),
          RowEdits.put("QoS", shaping, "queues", Map.of(id, row)));
    }
  }

  record SetQueue(UUID row, RowValues columns) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update("Queue", row, columns));
    }
  }

  /**
   * Deletes a queue.
   *
   * @param uses its IDs by row of table QoS
   */
  record RemoveQueue(UUID row, Map<UUID, Set<Long>> uses) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      return Stream.concat(
              uses.entrySet().stream()
                  .map(use -> RowEdits.exclude("QoS", use.getKey(), "queues", use.getValue())),
              Stream.of(RowEdits.delete("Queue", row)))
          .toList();
    }
  }

  /** Adds the settings of a connection tracking zone to a datapath. */
  record AddZone(UUID datapath, long zone, RowValues columns) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      var row = RowEdits.newRow("zone" + number);
      return List.of(
          RowEdits.insert("CT_Zone", row, columns),
          RowEdits.put("Datapath", datapath, "ct_zones", Map.of(zone, row)));
    }
  }

  record SetZone(UUID row, RowValues columns) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.update("CT_Zone", row, columns));
    }
  }

  /** Removes the settings of a zone. The database deletes a row without references. */
  record RemoveZone(UUID datapath, long zone) implements OfPorts {
    @Override
    public List<Operation> operations(int number) {
      return List.of(RowEdits.exclude("Datapath", datapath, "ct_zones", Set.of(zone)));
    }
  }

  /**
   * Inserts a row together with a reference to it; without one the database would delete it at
   * once.
   */
  private static List<Operation> mentioned(Insert row, String table, UUID owner, String column) {
    return List.of(row, RowEdits.include(table, owner, column, Set.of(row.uuid())));
  }

  private static Insert interfaceRow(int number, RowValues columns) {
    return RowEdits.insert("Interface", RowEdits.newRow("interface" + number), columns);
  }

  private static Insert portRow(int number, RowValues columns) {
    return RowEdits.insert(
        "Port",
        RowEdits.newRow("port" + number),
        columns.with("interfaces", Set.of(RowEdits.newRow("interface" + number))));
  }
}
