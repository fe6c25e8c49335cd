package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import java.util.List;

/**
 * A UserDefinedNetwork or ClusterUserDefinedNetwork of ovn-kubernetes.
 *
 * @param message that of its condition {@link #CREATED}
 */
public record TenantNetwork(Spec spec, Selector namespaces, String message)
    implements ClusterObject {
  public static final String CREATED = "NetworkCreated";

  public enum Topology {
    LAYER2,
    LAYER3,
    LOCALNET
  }

  /**
   * @param length that of the subnet of one switch
   */
  public record Block(Cidr network, int length) {}

  /**
   * @param created its creationTimestamp
   * @param blocks none without IPAM
   * @param reserved addresses only for pods that ask for them
   * @param excluded addresses for no pod
   * @param mtu 0 for the node's
   * @param vlan 0 for none
   * @param faults the reasons why the network cannot exist
   */
  public record Spec(
      String uid,
      String created,
      Topology topology,
      boolean primary,
      List<Block> blocks,
      List<Cidr> reserved,
      List<Cidr> excluded,
      List<Address> gateways,
      boolean persistent,
      int mtu,
      String physicalNetwork,
      int vlan,
      List<String> faults) {
    public boolean hasRouter() {
      return primary || topology == Topology.LAYER3;
    }

    /** Returns a valid network with only these subnets. */
    public Spec with(List<Block> subnets) {
      return new Spec(
          uid,
          created,
          topology,
          primary,
          subnets,
          reserved,
          excluded,
          gateways,
          persistent,
          mtu,
          physicalNetwork,
          vlan,
          List.of());
    }

    public List<Cidr> networks() {
      return blocks.stream().map(Block::network).toList();
    }
  }
}
