package io.heddle.northbound.resource.stored;

import io.heddle.model.net.Address;
import io.heddle.model.schema.SelectedRows;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;

/** The port of a VM. */
public record Port(Stored<LogicalSwitchPort> stored) {
  public static Port read(Rows rows, String name) {
    return new Port(rows.named(LogicalSwitchPort.class, Mark.PORT, name));
  }

  /** Returns the user's name, which differs from the row's for libvirt. */
  public String name() {
    return stored.row().getExternalIdsOrDefault(Mark.PORT.key(), ifaceId());
  }

  public String ifaceId() {
    return stored.row().getName();
  }

  public String network() {
    return stored.row().getExternalIdsOrDefault(Mark.NETWORK.key(), "");
  }

  public Optional<Address> mac() {
    return SelectedRows.addresses(stored.row())
        .filter(one -> !one.isIpv4() && !one.isIpv6())
        .findFirst();
  }

  public List<Address> addresses() {
    return SelectedRows.addresses(stored.row())
        .filter(one -> one.isIpv4() || one.isIpv6())
        .toList();
  }

  /** Returns an address that the caller needs. */
  public Address address(boolean ipv6) {
    return Addresses.ofVersion(addresses(), ipv6)
        .orElseThrow(
            () ->
                CommandFailure.refused(
                    "port " + name() + " has no " + Addresses.version(ipv6) + " address"));
  }

  public boolean lacksIpv4() {
    return Addresses.ofVersion(addresses(), false).isEmpty();
  }
}
