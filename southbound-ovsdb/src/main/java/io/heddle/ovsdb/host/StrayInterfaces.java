package io.heddle.ovsdb.host;

import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds interfaces that name a logical port but cannot serve it: Open vSwitch failed to open them,
 * or they are in another bridge. Such a port stays down.
 */
final class StrayInterfaces {
  /** Maximum number of interfaces reported one by one; a last message has the number of others. */
  static final int REPORTED = 10;

  /** A message for each interface of the integration bridge that cannot be opened, by its name. */
  private final Map<String, String> broken = new TreeMap<>();

  /** The interfaces in other bridges, by name. */
  private final Map<String, Elsewhere> elsewhere = new TreeMap<>();

  private record Elsewhere(String logicalPort, String message) {}

  /** Examines an interface that has changed or is gone. */
  void update(String name, HostState host, Bridge integration) {
    broken.remove(name);
    elsewhere.remove(name);
    var found = host.interfaceNamed(name).filter(row -> !row.logicalPort().isEmpty());
    // Heddle reports faults of the ports that it creates itself elsewhere.
    var port =
        found
            .flatMap(host::portOf)
            .filter(p -> !p.externalIds().containsKey(HostConfiguration.MARK));
    if (port.isEmpty()) {
      return;
    }
    var row = found.get();
    if (!integration.ports().contains(port.get().uuid())) {
      for (var bridge : host.bridges().values().find(b -> b.ports().contains(port.get().uuid()))) {
        var message =
            "%s is in bridge %s; move it to %s"
                .formatted(
                    described(row),
                    HostText.quote(bridge.name()),
                    HostText.quote(integration.name()));
        elsewhere.put(name, new Elsewhere(row.logicalPort(), message));
      }
    } else if (row.ofport().isEmpty() && !row.error().isEmpty()) {
      broken.put(
          name,
          described(row)
              + " cannot be opened: Open vSwitch reports "
              + HostText.quote(row.error())
              + "; check on the host that it exists (ip link)");
    }
  }

  /** Returns a message for each interface, ordered by its name. */
  List<String> messages(Snapshot snapshot) {
    var found = new ArrayList<>(broken.values());
    // Other programs may use the same key in bridges of their own.
    elsewhere.values().stream()
        .filter(one -> isUnbound(one.logicalPort(), snapshot))
        .forEach(one -> found.add(one.message()));
    int more = found.size() - REPORTED;
    if (more > 0) {
      found.subList(REPORTED, found.size()).clear();
      found.add(
          more + " more interfaces cannot be opened or are in other bridges; correct them, too");
    }
    return List.copyOf(found);
  }

  /** Whether there is a logical port of that name which no interface serves. */
  private static boolean isUnbound(String port, Snapshot snapshot) {
    return !snapshot.index(LogicalSwitchPort.class, "name", port).isEmpty()
        && snapshot.index(PortBinding.class, "logical_port", port).isEmpty();
  }

  private static String described(Interface found) {
    return "interface "
        + HostText.quote(found.name())
        + " of port "
        + HostText.quote(found.logicalPort());
  }
}
