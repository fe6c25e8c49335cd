package io.heddle.kubernetes.vm;

import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.model.host.Mtu;
import io.heddle.model.net.Address;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Encap;
import io.heddle.v1.NbGlobal;
import java.util.List;

/** The DHCP options that guests get from the cluster, and not from their network. */
public final class GuestDhcp {
  /**
   * @param mtu that of the tunnels; 0 if it is unknown
   * @param ipv4 false if only DHCPv6 is served
   */
  public record Offer(List<Address> dnsServers, List<String> searchList, int mtu, boolean ipv4) {}

  private final ClusterSettings settings;
  private List<Address> dnsServers = List.of();
  private int mtu;
  private boolean outdatedMtu = true;

  public GuestDhcp(ClusterSettings settings) {
    this.settings = settings;
  }

  /** Notes a change of the store, which has the MTU of the tunnels. */
  public void changed(Change change) {
    outdatedMtu |= change.kind().type() == Encap.class || change.kind().type() == NbGlobal.class;
  }

  /** Returns whether the offers have changed. */
  public boolean update(List<Address> servers, Snapshot snapshot) {
    int carried = outdatedMtu ? Mtu.carried(snapshot).orElse(0) : mtu;
    boolean changed = carried != mtu || !servers.equals(dnsServers);
    mtu = carried;
    dnsServers = servers;
    outdatedMtu = false;
    return changed;
  }

  /**
   * @param first whether the interface has the default route. For the others, KubeVirt's binding
   *     "bridge" is the DHCP server of IPv4
   */
  public Offer offer(String namespace, boolean first) {
    var domain = settings.dnsDomain();
    return first
        ? new Offer(
            dnsServers, List.of(namespace + ".svc." + domain, "svc." + domain, domain), mtu, true)
        : new Offer(List.of(), List.of(), mtu, false);
  }
}
