package io.heddle.model.net;

import io.heddle.model.net.PortAddresses.Known;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.Optional;

/**
 * The further addresses of a VM's port, which it may share with other VMs, as with Neutron's
 * allowed address pairs. The port's own addresses are the MAC address and the first IP address of
 * each version in its main element.
 */
public final class AddressPairs {
  private AddressPairs() {}

  /** Whether an address in the port's addresses is a further one. */
  public static boolean isFurther(LogicalSwitchPort port, Address address) {
    return main(port).filter(main -> isFurther(port, main, address)).isPresent();
  }

  private static boolean isFurther(LogicalSwitchPort port, Known main, Address address) {
    if (address.isMac()) {
      return address.low() != main.mac();
    }
    var own = main.ips().stream().filter(ip -> ip.bits() == address.bits()).findFirst();
    return !main.ips().contains(address)
        || (!own.equals(Optional.of(address)) && isPermitted(port, address));
  }

  /**
   * OVSDB clients write the elements as a set, so their order decides last. Neutron's element for a
   * pair has no IP address.
   */
  private static Optional<Known> main(LogicalSwitchPort port) {
    return PortAddresses.known(port)
        .min(
            Comparator.comparing((Known one) -> PortSecurity.isVirtual(one.mac()))
                .thenComparing(one -> one.ips().isEmpty()));
  }

  private static boolean isPermitted(LogicalSwitchPort port, Address ip) {
    return port.getPortSecurityList().stream()
        .flatMap(text -> PortSecurity.words(text).stream())
        .flatMap(word -> Prefix.parse(word).stream())
        .anyMatch(prefix -> prefix.address().equals(ip));
  }
}
