package io.heddle.ovsdb.host;

import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.host.Encryption;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import io.heddle.v1.EvpnRoute;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The tunnel port by which a host reaches the VTEPs of EVPN, while any is known. Flows set both
 * addresses, which also lets it exist beside a port for all hosts with the same UDP port.
 */
record VtepPort(int udpPort) implements MarkedPorts.Wanted {
  private static final String MARK_VALUE = "evpn";
  private static final String NAME = "heddle-evpn";
  private static final String TYPE = "vxlan";

  static boolean isNeeded(Snapshot snapshot) {
    return !snapshot.rows(EvpnRoute.class).isEmpty() && !Encryption.isRequired(snapshot);
  }

  /**
   * @param unsettled gets the reason if the port does not work
   */
  static List<HostEdit> edits(
      Row chassis, HostState host, Bridge bridge, Snapshot snapshot, List<String> unsettled) {
    var wanted = new VtepPort(EvpnHost.of(chassis.as(Chassis.class)).udpPort());
    return MarkedPorts.edits(
        MARK_VALUE,
        isNeeded(snapshot) ? Map.of(NAME, wanted) : Map.<String, VtepPort>of(),
        host,
        bridge,
        (port, row) -> {
          if (!row.ofport().equals(OptionalInt.of(EvpnHost.OFPORT))) {
            unsettled.add(port.unsettled(row));
          }
        });
  }

  @Override
  public boolean is(Interface row) {
    return row.type().equals(TYPE)
        && row.options().equals(options())
        && row.ofportRequest().equals(OptionalInt.of(EvpnHost.OFPORT));
  }

  @Override
  public RowValues columns() {
    return RowValues.of()
        .with("type", TYPE)
        .with("options", options())
        .with("ofport_request", (long) EvpnHost.OFPORT);
  }

  private Map<String, String> options() {
    return Map.of("remote_ip", "flow", "local_ip", "flow", "key", "flow", "dst_port", "" + udpPort);
  }

  private String unsettled(Interface row) {
    return "its port for EVPN does not come up"
        + (row.error().isEmpty() ? "" : ": Open vSwitch reports " + HostText.quote(row.error()))
        + "; check that no other VXLAN device has UDP port "
        + udpPort;
  }
}
