package io.heddle.northbound.resource.port;

import com.google.common.collect.LinkedHashMultimap;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.network.DnsNames;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Qos;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rows that follow from the ports of a network: virtual ports, rate limits and DNS names. */
public final class PortRows {
  private static final String VIRTUAL = "virtual-ip";
  private static final String RATE = "rate-limit";
  private static final int RATE_PRIORITY = 100;

  private PortRows() {}

  /** Whether a change of this port can change these rows. */
  public static boolean dependOn(Port port, Rows rows) {
    return port.impliesRows()
        || !rows.unrecorded()
            .first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, port.network())
            .id(DnsNames.DOMAIN)
            .isEmpty();
  }

  public static void write(String name, Draft draft) {
    var rows = draft.rows();
    for (var network : rows.marked(LogicalSwitch.class, Mark.NETWORK, name)) {
      var ports =
          rows
              .unrecorded()
              .where(LogicalSwitchPort.class, "logical_switch", network.uuid())
              .stream()
              .filter(port -> !port.id(Mark.PORT).isEmpty())
              .map(Port::new)
              .toList();
      writeVirtualPorts(network, ports, draft);
      var limits =
          ports.stream()
              .flatMap(
                  port -> Stream.concat(limit(port, true).stream(), limit(port, false).stream()))
              .toList();
      draft.replaceShared(
          Implied.among(rows.unrecorded().where(Qos.class, "switches", network.uuid()), RATE),
          limits,
          Qos::getMatch);
      DnsNames.writePorts(network, ports, draft);
    }
  }

  /** No name of a resource has a colon. */
  static String virtualName(String network, Address address) {
    return "vip:" + network + ":" + address;
  }

  /** The names of the ports that share a virtual IP. */
  static List<String> parents(String virtualName, Rows rows) {
    return rows.where(LogicalSwitchPort.class, "name", virtualName).stream()
        .flatMap(port -> VirtualPort.parents(port.row()).stream())
        .flatMap(parent -> rows.where(LogicalSwitchPort.class, "name", parent).stream())
        .map(parent -> new Port(parent).name())
        .toList();
  }

  private static void writeVirtualPorts(
      Stored<LogicalSwitch> network, List<Port> ports, Draft draft) {
    var parents = LinkedHashMultimap.<Address, String>create();
    ports.forEach(
        port -> port.virtualIps().forEach(address -> parents.put(address, port.ifaceId())));
    var wanted =
        parents.keySet().stream()
            .map(
                address ->
                    LogicalSwitchPort.newBuilder()
                        .setName(virtualName(network.id(Mark.NETWORK), address))
                        .setLogicalSwitch(network.uuid())
                        .setType(VirtualPort.TYPE)
                        .putOptions(VirtualPort.ADDRESS, address.toString())
                        .putOptions(VirtualPort.PARENTS, String.join(",", parents.get(address)))
                        .putExternalIds(Implied.KEY, VIRTUAL)
                        .build())
            .toList();
    draft.replaceShared(
        Implied.among(draft.rows().portsOfType(network.uuid(), VirtualPort.TYPE), VIRTUAL),
        wanted,
        LogicalSwitchPort::getName);
  }

  private static Optional<Qos> limit(Port port, boolean egress) {
    return Optional.of(port.stored().number(egress ? Port.EGRESS : Port.INGRESS))
        .filter(rate -> rate != 0)
        .map(
            rate ->
                Qos.newBuilder()
                    .addSwitches(port.stored().row().getLogicalSwitch())
                    .setPriority(RATE_PRIORITY)
                    .setDirection(egress ? "from-lport" : "to-lport")
                    .setMatch((egress ? "inport" : "outport") + " == \"" + port.ifaceId() + '"')
                    .putBandwidth("rate", rate)
                    .putExternalIds(Implied.KEY, RATE)
                    .build());
  }
}
