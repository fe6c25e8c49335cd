package io.heddle.ovsdb.host;

import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Controller;
import io.heddle.ovsdb.host.HostRows.Datapath;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.host.HostRows.ManagerRow;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.host.HostRows.Queue;
import io.heddle.ovsdb.host.HostRows.Shaping;
import io.heddle.ovsdb.host.HostRows.Zone;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.ovsdb.wire.TableChanges;
import io.vavr.collection.HashMap;
import io.vavr.collection.HashSet;
import io.vavr.collection.Map;
import io.vavr.collection.Traversable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * A copy of a host's Open_vSwitch database. Immutable; the next copy shares all unchanged parts.
 */
public record HostState(
    Map<UUID, OpenVSwitch> roots,
    Map<UUID, Bridge> bridges,
    Map<UUID, Port> ports,
    Map<UUID, Interface> interfaces,
    Map<UUID, Controller> controllers,
    Map<UUID, ManagerRow> managers,
    Map<UUID, Datapath> datapaths,
    Map<UUID, Shaping> shapings,
    Map<UUID, Queue> queues,
    Map<UUID, Zone> zones,
    Map<UUID, RowValues> flowTables,
    SampleExport samples,
    PortIndex index) {
  public static HostState empty() {
    return new HostState(
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        HashMap.empty(),
        new SampleExport(HashMap.empty(), HashMap.empty()),
        PortIndex.EMPTY);
  }

  public HostState after(TableChanges changes) {
    var nextPorts = after(ports, changes, "Port", Port::of);
    var nextInterfaces = after(interfaces, changes, "Interface", Interface::of);
    return new HostState(
        after(roots, changes, "Open_vSwitch", OpenVSwitch::of),
        after(bridges, changes, "Bridge", Bridge::of),
        nextPorts,
        nextInterfaces,
        after(controllers, changes, "Controller", Controller::of),
        after(managers, changes, "Manager", ManagerRow::of),
        after(datapaths, changes, "Datapath", Datapath::of),
        after(shapings, changes, "QoS", Shaping::of),
        after(queues, changes, "Queue", Queue::of),
        after(zones, changes, "CT_Zone", Zone::of),
        after(flowTables, changes, PrefixTables.TABLE, (uuid, row) -> row),
        new SampleExport(
            after(samples.sets(), changes, SampleExport.SETS, (uuid, row) -> row),
            after(samples.exporters(), changes, SampleExport.EXPORTERS, (uuid, row) -> row)),
        index.after(changes, this, nextPorts, nextInterfaces));
  }

  private static <T> Map<UUID, T> after(
      Map<UUID, T> rows, TableChanges changes, String table, BiFunction<UUID, RowValues, T> read) {
    for (var change : changes.table(table).entrySet()) {
      var uuid = change.getKey();
      rows =
          change.getValue().isPresent()
              ? rows.put(uuid, read.apply(uuid, change.getValue().get()))
              : rows.remove(uuid);
    }
    return rows;
  }

  /** The only row of table Open_vSwitch. */
  public Optional<OpenVSwitch> root() {
    return roots.values().headOption().toJavaOptional();
  }

  public Optional<Bridge> bridge(String name) {
    return bridges.values().find(bridge -> bridge.name().equals(name)).toJavaOptional();
  }

  /** The row of a datapath type; empty if the database has none. */
  public Optional<Datapath> datapath(String type) {
    return root()
        .flatMap(OpenVSwitch::datapaths)
        .map(rows -> rows.get(type))
        .flatMap(uuid -> datapaths.get(UUID.fromString(uuid)).toJavaOptional());
  }

  /** The bridge's ports that are not those of VMs ({@link PortIndex#isOfVm}), ordered by name. */
  List<Port> infrastructureOf(Bridge bridge) {
    return portsOf(bridge, index.infrastructure().valuesIterator().flatMap(uuids -> uuids));
  }

  /** The bridge's ports on which Heddle's mark has this value, ordered by name. */
  List<Port> marked(Bridge bridge, String value) {
    return portsOf(bridge, index.infrastructure().getOrElse(value, HashSet.empty()));
  }

  private List<Port> portsOf(Bridge bridge, Traversable<UUID> candidates) {
    return candidates
        .toJavaStream()
        .filter(bridge.ports()::contains)
        .map(uuid -> ports.get(uuid).get())
        .sorted(Comparator.comparing(Port::name))
        .toList();
  }

  Optional<Interface> interfaceNamed(String name) {
    return index.interfaceNames().get(name).flatMap(interfaces::get).toJavaOptional();
  }

  /** The interface with this name, if it is in the bridge. */
  Optional<Interface> interfaceOf(Bridge bridge, String name) {
    return interfaceNamed(name)
        .filter(
            row -> portOf(row).filter(port -> bridge.ports().contains(port.uuid())).isPresent());
  }

  Optional<Port> portOf(Interface row) {
    return index.owners().get(row.uuid()).flatMap(ports::get).toJavaOptional();
  }

  /** Whether a port or an interface has the name. */
  boolean isTaken(String name) {
    return index.portNames().containsKey(name) || index.interfaceNames().containsKey(name);
  }

  /** The port's interfaces, ordered by name. Only a bond has more than one. */
  public List<Interface> interfacesOf(Port port) {
    return port.interfaces().stream()
        .flatMap(uuid -> interfaces.get(uuid).toJavaStream())
        .sorted(Comparator.comparing(Interface::name))
        .toList();
  }

  /** The database's managers, ordered by target. */
  public List<ManagerRow> managersOf(OpenVSwitch root) {
    return root.managers().stream()
        .flatMap(uuid -> managers.get(uuid).toJavaStream())
        .sorted(Comparator.comparing(ManagerRow::target).thenComparing(ManagerRow::uuid))
        .toList();
  }

  /** The bridge's controllers, ordered by target. */
  public List<Controller> controllersOf(Bridge bridge) {
    return bridge.controllers().stream()
        .flatMap(uuid -> controllers.get(uuid).toJavaStream())
        .sorted(Comparator.comparing(Controller::target).thenComparing(Controller::uuid))
        .toList();
  }
}
