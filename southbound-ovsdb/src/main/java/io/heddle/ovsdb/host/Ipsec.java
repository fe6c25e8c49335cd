package io.heddle.ovsdb.host;

import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.v1.NbGlobal;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options by which ovs-monitor-ipsec encrypts tunnels (ovs-vswitchd.conf.db(5), "Tunnel
 * Options: IPsec"), as tunnel_add in OVN's controller/encaps.c writes them. While the network does
 * not require IPsec, options that an operator has set stay.
 *
 * @param traversal options that put ESP into UDP
 */
record Ipsec(boolean required, Map<String, String> traversal) {
  /** Options that select a way to authenticate the other host; each turns encryption on. */
  private static final Set<String> KEYS = Set.of("remote_name", "remote_cert", "psk");

  /** Key in the external_ids of a port whose encryption Heddle has asked for, and so may end. */
  private static final String MARK = "heddle-ipsec";

  static Ipsec of(Snapshot snapshot) {
    var global = snapshot.values(NbGlobal.class).findFirst().orElse(NbGlobal.getDefaultInstance());
    return new Ipsec(global.getIpsec(), traversal(global));
  }

  static Map<String, String> traversal(NbGlobal global) {
    return Stream.of("ipsec_encapsulation", "ipsec_forceencaps")
        .filter(option -> global.getOptionsOrDefault(option, "").equalsIgnoreCase("true"))
        .collect(Collectors.toMap(option -> option, option -> "yes"));
  }

  /** Whether the host has the settings without which ovs-monitor-ipsec ignores its tunnels. */
  static boolean hasCertificate(OpenVSwitch root) {
    return Stream.of("certificate", "private_key", "ca_cert")
        .noneMatch(key -> root.otherConfig().getOrDefault(key, "").isEmpty());
  }

  static boolean encrypts(Port port, HostState host) {
    return host.interfacesOf(port).stream().anyMatch(row -> encrypts(row.options()));
  }

  private static boolean encrypts(Map<String, String> options) {
    return KEYS.stream().anyMatch(key -> !options.getOrDefault(key, "").isEmpty());
  }

  /** Returns the options of a new tunnel to the chassis with this name. */
  Map<String, String> options(Map<String, String> plain, String remote) {
    if (!required) {
      return plain;
    }
    var options = new HashMap<>(plain);
    options.put("remote_name", remote);
    options.putAll(traversal);
    return options;
  }

  /** The same for a tunnel that exists. */
  Map<String, String> options(Map<String, String> plain, String remote, Port port, Interface row) {
    if (required || port.externalIds().containsKey(MARK) || !encrypts(row.options())) {
      return options(plain, remote);
    }
    var options = new HashMap<>(row.options());
    options
        .keySet()
        .removeIf(
            key ->
                !KEYS.contains(key)
                    && !key.startsWith("ipsec_")
                    && !key.equals(TunnelOptions.LOCAL_IP));
    options.putAll(plain);
    return options;
  }

  /** Updates the external_ids of a tunnel port. */
  void mark(Map<String, String> marks) {
    if (required) {
      marks.put(MARK, "true");
    } else {
      marks.remove(MARK);
    }
  }
}
