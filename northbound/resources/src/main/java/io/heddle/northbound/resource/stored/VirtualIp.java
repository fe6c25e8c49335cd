package io.heddle.northbound.resource.stored;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An address that ports of a network share. A floating IP names it as "NETWORK/ADDRESS". */
public record VirtualIp(String network, Address address) {
  /** Empty for the name of a port, which has no slash. */
  public static Optional<VirtualIp> parse(String name) {
    var parts = name.split("/", 2);
    return parts.length == 1
        ? Optional.empty()
        : Optional.of(
            new VirtualIp(
                parts[0],
                AddressText.address(parts[1])
                    .orElseThrow(
                        () ->
                            CommandFailure.invalid(
                                name + " is no port, and no virtual IP such as web/10.0.1.99"))));
  }

  public static Stream<VirtualIp> of(Port port) {
    return port.virtualIps().stream().map(address -> new VirtualIp(port.network(), address));
  }

  /** The port with this name, or the ports that share this virtual IP. */
  public static List<Port> ports(String name, Rows rows) {
    return parse(name)
        .map(shared -> shared.ports(rows))
        .orElseGet(
            () ->
                rows.marked(LogicalSwitchPort.class, Mark.PORT, name).stream()
                    .map(Port::new)
                    .toList());
  }

  public List<Port> ports(Rows rows) {
    return rows.marked(LogicalSwitchPort.class, Mark.NETWORK, network).stream()
        .map(Port::new)
        .filter(port -> port.virtualIps().contains(address))
        .toList();
  }

  /** The rows of its floating IP. */
  public List<Stored<Nat>> translations(Rows rows) {
    return rows.marked(Nat.class, Mark.PORT, toString());
  }

  @Override
  public String toString() {
    return network + "/" + address;
  }
}
