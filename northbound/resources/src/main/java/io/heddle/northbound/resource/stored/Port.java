package io.heddle.northbound.resource.stored;

import io.heddle.model.net.Address;
import io.heddle.model.schema.SelectedRows;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The port of a VM. */
public record Port(Stored<LogicalSwitchPort> stored) {
  /** Keys of external_ids. */
  public static final String FURTHER = "heddle-further-addresses";

  public static final String VIRTUAL = "heddle-virtual-ips";
  public static final String EGRESS = "heddle-egress-kbps";
  public static final String INGRESS = "heddle-ingress-kbps";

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

  public List<Address> furtherAddresses() {
    return Addresses.in(stored.words(FURTHER));
  }

  public List<Address> virtualIps() {
    return Addresses.in(stored.words(VIRTUAL));
  }

  /** Its addresses without the further ones. */
  public List<Address> mainAddresses() {
    var further = furtherAddresses();
    return addresses().stream().filter(own -> !further.contains(own)).toList();
  }

  /** Whether it has a virtual IP or a rate limit, which need rows of their own. */
  public boolean impliesRows() {
    return Stream.of(VIRTUAL, EGRESS, INGRESS).anyMatch(key -> !stored.id(key).isEmpty());
  }
}
