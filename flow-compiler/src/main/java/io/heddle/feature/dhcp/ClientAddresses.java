package io.heddle.feature.dhcp;

import com.google.common.collect.Iterables;
import io.heddle.framework.flow.Bits;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Known;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;

/**
 * The addresses that the clients behind a port get by DHCP. Each MAC address in the port's row has
 * its own. Clients with other MAC addresses, such as VMs that run in the port's VM, get none.
 */
final class ClientAddresses {
  private ClientAddresses() {}

  /** The MAC addresses (48 bits) of the clients that are answered. */
  static List<Long> macs(LogicalSwitchPort port) {
    return PortAddresses.known(port).map(Known::mac).distinct().toList();
  }

  /** The first address of a client in a network. */
  static Optional<byte[]> of(LogicalSwitchPort port, byte[] mac, Prefix network) {
    long client = Bits.of(mac).low();
    return PortAddresses.known(port)
        .filter(known -> known.mac() == client)
        .flatMap(known -> known.ips().stream())
        .filter(ip -> network.contains(ip))
        .map(ip -> new Bits(ip.high(), ip.low()).bytes(ip.bits() / Byte.SIZE))
        .findFirst();
  }

  /** Whether any client has an address in a network. */
  static boolean in(Prefix network, LogicalSwitchPort port) {
    for (var element : PortAddresses.of(port)) {
      if (element instanceof Known known
          && Iterables.any(known.ips(), ip -> network.contains(ip))) {
        return true;
      }
    }
    return false;
  }
}
