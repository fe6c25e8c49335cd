package io.heddle.ovsdb.host;

import io.heddle.model.TunnelPlan;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.v1.Chassis;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tunnels that ovs-monitor-ipsec encrypts (ovs-vswitchd.conf.db(5), "Tunnel Options: IPsec").
 * Heddle creates none, because it cannot tell whether that program runs, but it keeps those that
 * exist.
 */
final class Ipsec {
  /** Options that select a way to authenticate the other host; each turns encryption on. */
  private static final Set<String> KEYS = Set.of("remote_name", "remote_cert", "psk");

  private static final int NAMED = 3;

  private Ipsec() {}

  static boolean encrypts(Port port, HostState host) {
    return host.interfacesOf(port).stream().anyMatch(row -> encrypts(row.options()));
  }

  private static boolean encrypts(Map<String, String> options) {
    return KEYS.stream().anyMatch(key -> !options.getOrDefault(key, "").isEmpty());
  }

  /** Returns the wanted options of a tunnel, together with the present ones that IPsec needs. */
  static Map<String, String> kept(Map<String, String> wanted, Map<String, String> present) {
    var options = new HashMap<>(present);
    options
        .keySet()
        .removeIf(
            key ->
                !KEYS.contains(key)
                    && !key.startsWith("ipsec_")
                    && !key.equals(TunnelOptions.LOCAL_IP));
    options.putAll(wanted);
    return encrypts(present) ? options : wanted;
  }

  /** Reports the chassis to which a host has no tunnel because the network requires IPsec. */
  static Optional<String> fault(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    if (!TunnelPlan.of(snapshot).encrypted()) {
      return Optional.empty();
    }
    var reached =
        host.infrastructureOf(bridge).stream()
            .filter(port -> encrypts(port, host))
            .flatMap(port -> TunnelMesh.remote(host, port).stream())
            .collect(Collectors.toSet());
    List<String> others =
        snapshot.rows(Chassis.class).values().stream()
            .map(Row::name)
            .filter(name -> !name.equals(chassis.name()) && !reached.contains(name))
            .sorted()
            .toList();
    var names = others.stream().limit(NAMED).map(HostText::quote).collect(Collectors.joining(", "));
    return Optional.of(
            "it has no tunnel to "
                + names
                + (others.size() > NAMED ? " and " + (others.size() - NAMED) + " more" : "")
                + ": NB_Global.ipsec forbids clear text, and Heddle does not set up IPsec yet;"
                + " protect the network between the hosts by other means, then set ipsec=false")
        .filter(fault -> !others.isEmpty());
  }
}
