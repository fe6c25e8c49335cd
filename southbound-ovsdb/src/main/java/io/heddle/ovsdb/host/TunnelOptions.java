package io.heddle.ovsdb.host;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.migration.Migrations;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** The options that all tunnel interfaces of a host have, and the kind of its ports. */
final class TunnelOptions {
  static final String REMOTE_IP = "remote_ip";
  static final String LOCAL_IP = "local_ip";

  private TunnelOptions() {}

  /**
   * The receivers decide about checksums, the sender about the type of service.
   *
   * <p>A receiver compares the source address with the sender's row. Packets must therefore have
   * that address, even if the sender's routes prefer another one.
   *
   * @param own the sender's row
   * @param remote the receiver's address, or "flow"
   * @param csum whether packets have checksums, "true" or "false"
   */
  static Map<String, String> of(
      Chassis chassis, JoinRequest request, Encap own, String remote, String csum) {
    var options = new HashMap<String, String>();
    options.put(REMOTE_IP, remote);
    if (request.localIp()) {
      options.put(LOCAL_IP, own.getIp());
    }
    options.put("key", "flow");
    options.put(JoinRequest.CSUM, csum);
    if (own.containsOptions(JoinRequest.TOS)) {
      options.put(JoinRequest.TOS, own.getOptionsOrThrow(JoinRequest.TOS));
    }
    if (!DatapathCapability.CHECK_PKT_LEN.of(chassis)) {
      // Without this capability no flow can detect oversized packets, so the underlay may fragment
      // them.
      options.put("df_default", "false");
    }
    return Map.copyOf(options);
  }

  /**
   * Returns the option of the host's Encap rows for its {@link TunnelPorts}. Without a setting, a
   * host keeps its choice, and a new host follows the others. So only new installations get shared
   * ports, and the choice is part of each backup.
   */
  static Map<String, String> ports(
      UUID chassis, JoinRequest request, HostState host, Snapshot snapshot) {
    var ports =
        request
            .tunnelPorts()
            .or(() -> TunnelMesh.encaps(snapshot, chassis).findFirst().map(TunnelPorts::of))
            .orElseGet(() -> ofNewHost(host, snapshot));
    return ports == TunnelPorts.SHARED ? Map.of(TunnelPorts.OPTION, ports.toString()) : Map.of();
  }

  private static TunnelPorts ofNewHost(HostState host, Snapshot snapshot) {
    if (Migrations.of(snapshot).isPresent() || hasOnlyPortsPerHost(host)) {
      return TunnelPorts.PER_HOST;
    }
    var ports = TunnelPorts.SHARED;
    for (var row : snapshot.rows(Encap.class).values()) {
      var encap = row.as(Encap.class);
      if (!RemoteChassis.is(UUID.fromString(encap.getChassis()), snapshot)) {
        ports = TunnelPorts.of(encap);
        if (ports == TunnelPorts.SHARED) {
          break;
        }
      }
    }
    return ports;
  }

  /** A host from OVN or from another cluster loses no packets if it keeps its tunnels. */
  private static boolean hasOnlyPortsPerHost(HostState host) {
    return host.bridges()
        .values()
        .exists(
            bridge ->
                host.marked(bridge, SharedPorts.MARK_VALUE).isEmpty()
                    && host.infrastructureOf(bridge).stream()
                        .anyMatch(port -> port.externalIds().containsKey(TunnelMesh.CHASSIS_MARK)));
  }
}
