package io.heddle.ovsdb;

import io.heddle.ovsdb.host.HostConfiguration.ControllerAddress;
import io.heddle.ovsdb.wire.SocketAddresses;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The address at which a host's bridge reaches this member.
 *
 * @param local this member's address on the host's OVSDB connection
 */
record ControllerTarget(OvsdbSettings settings, InetSocketAddress local) {
  String text() {
    var address = settings.openFlowAddress().orElseGet(() -> SocketAddresses.address(local));
    return new ControllerAddress(settings.openFlowTls(), address, settings.openFlowPort()).target();
  }

  /** Why the bridge cannot use the address, worded for operators. */
  List<String> faults() {
    return settings.openFlowAddress().isEmpty() && local.getAddress().isLinkLocalAddress()
        ? List.of(
            "it connects to Heddle at the link-local address "
                + SocketAddresses.text(local)
                + ", which its bridge cannot use; set openflow.advertised.address")
        : List.of();
  }
}
