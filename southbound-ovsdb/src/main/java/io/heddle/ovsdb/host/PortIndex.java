package io.heddle.ovsdb.host;

import io.heddle.model.host.ProviderPort;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.wire.TableChanges;
import io.vavr.collection.HashMap;
import io.vavr.collection.HashSet;
import io.vavr.collection.Map;
import io.vavr.collection.Set;
import java.util.LinkedHashSet;
import java.util.UUID;

/**
 * Finds ports and interfaces of a host without a walk over those of its VMs. Immutable.
 *
 * @param owners the port of each interface
 * @param infrastructure the ports that are not those of VMs, by the value of Heddle's mark; "" for
 *     ports without it
 */
record PortIndex(
    Map<String, UUID> portNames,
    Map<String, UUID> interfaceNames,
    Map<UUID, UUID> owners,
    Map<String, Set<UUID>> infrastructure) {
  static final PortIndex EMPTY =
      new PortIndex(HashMap.empty(), HashMap.empty(), HashMap.empty(), HashMap.empty());

  /** Whether the port only connects a VM or a container, so that nothing else depends on it. */
  static boolean isOfVm(Port port, Map<UUID, Interface> interfaces) {
    var marks = port.externalIds();
    return !marks.containsKey(HostConfiguration.MARK)
        && !marks.containsKey(TunnelMesh.CHASSIS_MARK)
        && ProviderPort.MARKS.stream().noneMatch(marks::containsKey)
        && port.interfaces().stream()
            .allMatch(uuid -> interfaces.get(uuid).exists(PortIndex::isOfVm));
  }

  private static boolean isOfVm(Interface row) {
    return !row.logicalPort().isEmpty()
        && !row.externalIds().containsKey(MirrorInterfaces.ID)
        && !row.type().equals("patch");
  }

  /** The ports that an update changes, and those whose interfaces it changes. */
  java.util.Set<UUID> changedPorts(TableChanges changes) {
    var ports = new LinkedHashSet<>(changes.table("Port").keySet());
    changes.table("Interface").keySet().forEach(uuid -> owners.get(uuid).forEach(ports::add));
    return ports;
  }

  /**
   * Returns the index after an update.
   *
   * @param before the state that this index belongs to
   */
  PortIndex after(
      TableChanges changes,
      HostState before,
      Map<UUID, Port> ports,
      Map<UUID, Interface> interfaces) {
    var names = interfaceNames;
    for (var uuid : changes.table("Interface").keySet()) {
      for (var old : before.interfaces().get(uuid)) {
        names = without(names, old.name(), uuid);
      }
      for (var row : interfaces.get(uuid)) {
        names = names.put(row.name(), uuid);
      }
    }
    var next = new PortIndex(portNames, names, owners, infrastructure);
    for (var uuid : changedPorts(changes)) {
      for (var old : before.ports().get(uuid)) {
        next = next.without(old);
      }
      for (var port : ports.get(uuid)) {
        next = next.with(port, isOfVm(port, interfaces));
      }
    }
    return next;
  }

  private PortIndex with(Port port, boolean ofVm) {
    var more = owners;
    for (var uuid : port.interfaces()) {
      more = more.put(uuid, port.uuid());
    }
    return new PortIndex(
        portNames.put(port.name(), port.uuid()),
        interfaceNames,
        more,
        ofVm ? infrastructure : infrastructure.put(mark(port), sameMark(port).add(port.uuid())));
  }

  private PortIndex without(Port port) {
    var fewer = owners;
    for (var uuid : port.interfaces()) {
      fewer = without(fewer, uuid, port.uuid());
    }
    var rest = sameMark(port).remove(port.uuid());
    return new PortIndex(
        without(portNames, port.name(), port.uuid()),
        interfaceNames,
        fewer,
        rest.isEmpty() ? infrastructure.remove(mark(port)) : infrastructure.put(mark(port), rest));
  }

  /** Another row of the same update may have taken the key already. */
  private static <K> Map<K, UUID> without(Map<K, UUID> map, K key, UUID row) {
    return map.get(key).contains(row) ? map.remove(key) : map;
  }

  private Set<UUID> sameMark(Port port) {
    return infrastructure.getOrElse(mark(port), HashSet.empty());
  }

  private static String mark(Port port) {
    return port.externalIds().getOrDefault(HostConfiguration.MARK, "");
  }
}
