package io.heddle.ovsdb;

import io.heddle.ovsdb.host.HostConfiguration.ControllerAddress;
import io.heddle.ovsdb.host.SampleExport;
import io.heddle.ovsdb.ipfix.Collector;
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
    return new ControllerAddress(settings.openFlowTls(), address(), settings.openFlowPort())
        .target();
  }

  /** Where the host sends its samples. */
  SampleExport.Wanted samples(Collector.Target collector) {
    var target = SocketAddresses.inBrackets(address()) + ":" + collector.port();
    return new SampleExport.Wanted(target, collector.token());
  }

  private String address() {
    return settings.openFlowAddress().orElseGet(() -> SocketAddresses.address(local));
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
