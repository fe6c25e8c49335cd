package io.heddle.kubernetes.cluster;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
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
    List<Prefix> subnets,
    List<Address> gateways,
    List<Prefix> routes,
    int mtu) {
  /** A fixed address has no neighbours but its gateway. */
  public Prefix neighbours(int index) {
    return subnets.get(index).contains(ips.get(index))
        ? subnets.get(index)
        : Prefix.host(ips.get(index));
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
      Notes.extendPod(port, "routes", routes.stream().map(Prefix::toString).toList());
    }
    if (mtu != 0) {
      Notes.extendPod(port, "mtu", mtu);
    }
  }
}
