package io.heddle.feature.health;

import io.heddle.feature.health.HealthChecks.Check;
import io.heddle.feature.health.HealthChecks.Target;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The health checks of single ports. They affect no traffic: clients read the status in their rows.
 *
 * @param checks one for each port of the row, in the row's order
 */
public record PortChecks(List<Check> checks, List<String> faults) {
  public PortChecks {
    checks = List.copyOf(checks);
    faults = List.copyOf(faults);
  }

  /** Reads a {@link LogicalSwitchPortHealthCheck} row. */
  public static PortChecks of(UUID healthCheck, RowSource rows) {
    var row =
        rows.row(LogicalSwitchPortHealthCheck.class, healthCheck)
            .orElseThrow()
            .as(LogicalSwitchPortHealthCheck.class);
    var faults = new ArrayList<String>();
    var timing = CheckTiming.of(row.getOptionsMap(), "", faults);
    var address = address("address", row.getAddress(), faults);
    var source = address("src_ip", row.getSrcIp(), faults);
    boolean icmp = row.getProtocol().equals("icmp");
    if (!icmp && row.getPort() == 0) {
      faults.add("has no effect: " + row.getProtocol() + " needs a port; set port");
    } else if (address.isPresent() && source.isPresent()) {
      if (Family.of(address.get()) == Family.of(source.get())) {
        var backend = new Endpoint(address.get(), icmp ? 0 : row.getPort());
        return new PortChecks(checks(row, backend, source.get(), timing, rows, faults), faults);
      }
      faults.add(
          "has no effect: address and src_ip differ in their IP version; use the same in both");
    }
    return new PortChecks(List.of(), faults);
  }

  private static Optional<Address> address(String column, String text, List<String> faults) {
    var ip = Endpoint.address(text);
    if (ip.isEmpty()) {
      faults.add("has no effect: " + column + " \"" + text + "\" is not an IP address; set one");
    }
    return ip;
  }

  private static List<Check> checks(
      LogicalSwitchPortHealthCheck row,
      Endpoint backend,
      Address source,
      CheckTiming timing,
      RowSource rows,
      List<String> faults) {
    var checks = new ArrayList<Check>();
    for (var reference : row.getPortsList()) {
      var port =
          rows.row(LogicalSwitchPort.class, UUID.fromString(reference))
              .orElseThrow()
              .as(LogicalSwitchPort.class);
      if (has(port, backend.ip())) {
        var target = new Target(port.getName(), backend, row.getProtocol());
        checks.add(new Check(target, source, timing));
      } else {
        faults.add(
            "has no effect: port %s does not have the address %s; set an address of the port"
                .formatted(port.getName(), backend.ip().toString()));
      }
    }
    return checks;
  }

  private static boolean has(LogicalSwitchPort port, Address ip) {
    return PortAddresses.known(port)
        .flatMap(known -> known.ips().stream())
        .anyMatch(own -> own.toString().equals(ip.toString()));
  }
}
