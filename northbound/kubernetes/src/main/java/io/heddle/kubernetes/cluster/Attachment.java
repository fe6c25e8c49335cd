package io.heddle.kubernetes.cluster;

import io.heddle.kubernetes.object.Cidr;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The addresses of one interface of a pod.
 *
 * @param subnets one for each address. A fixed address is outside it
 * @param gateways at most one in each subnet
 * @param routes the networks behind the gateways; none for all
 * @param mtu 0 for the node's
 */
public record Attachment(
    String mac,
    List<Address> ips,
    List<Cidr> subnets,
    List<Address> gateways,
    List<Cidr> routes,
    int mtu) {
  /** A fixed address has no neighbours but its gateway. */
  public Cidr neighbours(int index) {
    return subnets.get(index).contains(ips.get(index))
        ? subnets.get(index)
        : Cidr.of(ips.get(index));
  }

  /** Returns each address as "IP/LENGTH". */
  public List<String> addresses() {
    return IntStream.range(0, ips.size())
        .mapToObj(i -> ips.get(i) + "/" + neighbours(i).length())
        .toList();
  }

  /** Sets the addresses of a port, its port security and its note. */
  public void configure(LogicalSwitchPort.Builder port) {
    var text = Names.addresses(mac, ips);
    port.addAddresses(text).addPortSecurity(text);
    Notes.putPod(port, mac, addresses(), gateways);
    if (!routes.isEmpty()) {
      Notes.extendPod(port, "routes", routes.stream().map(Cidr::toString).toList());
    }
    if (mtu != 0) {
      Notes.extendPod(port, "mtu", mtu);
    }
  }
}
