package io.heddle.ovsdb.host;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.NbGlobal;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The BFD sessions on tunnels by which gateways and other hosts watch each other if one of the two
 * speaks OVN's dialect. They have the settings that ovn-controller gives them.
 */
final class TunnelSessions {
  /** The destination of BFD packets that Open vSwitch sends (ovs-vswitchd.conf.db(5)). */
  private static final String BFD_MAC = "00:23:20:00:00:01";

  /** The settings of a session by the options of {@link NbGlobal}. */
  private static final Map<String, String> TIMERS =
      Map.of(
          "bfd-min-rx", "min_rx",
          "bfd-decay-min-rx", "decay_min_rx",
          "bfd-min-tx", "min_tx",
          "bfd-mult", "mult");

  private TunnelSessions() {}

  /** Returns the column {@code bfd} of the Geneve tunnel between two chassis. */
  static Map<String, String> between(Chassis one, Chassis other, Snapshot snapshot) {
    boolean needed =
        (RemoteChassis.speaksOvn(one) || RemoteChassis.speaksOvn(other))
            && (WatchedHosts.isGateway(one.getName(), snapshot)
                || WatchedHosts.isGateway(other.getName(), snapshot));
    if (!needed) {
      return Map.of();
    }
    // The session must take neither the BFD packets of VMs nor the heartbeats of GatewayWatch.
    var settings =
        new HashMap<>(
            Map.of("enable", "true", "check_tnl_key", "true", "bfd_remote_dst_mac", BFD_MAC));
    snapshot.rows(NbGlobal.class).values().stream()
        .findFirst()
        .ifPresent(row -> settings.putAll(timers(row.as(NbGlobal.class))));
    return Map.copyOf(settings);
  }

  /** Returns the settings that the network's options give to all sessions. */
  static Map<String, String> timers(NbGlobal global) {
    return TIMERS.keySet().stream()
        .filter(global::containsOptions)
        .collect(Collectors.toMap(TIMERS::get, global::getOptionsOrThrow));
  }
}
