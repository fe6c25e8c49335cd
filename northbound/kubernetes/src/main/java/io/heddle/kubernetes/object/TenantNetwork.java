package io.heddle.kubernetes.object;

import com.google.gson.JsonParser;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A UserDefinedNetwork or ClusterUserDefinedNetwork of ovn-kubernetes.
 *
 * @param conditions the messages of its conditions, by type
 */
public record TenantNetwork(
    Spec spec, Selector namespaces, Map<String, String> conditions, Lifecycle lifecycle)
    implements ClusterObject {
  public static final String CREATED = "NetworkCreated";

  /**
   * @param deleted whether only finalizers keep the object
   * @param version its resourceVersion
   */
  public record Lifecycle(boolean deleted, List<String> finalizers, String version) {}

  public enum Topology {
    LAYER2,
    LAYER3,
    LOCALNET
  }

  /**
   * @param length that of the subnet of one switch
   */
  public record Block(Prefix network, int length) {}

  /**
   * @param created its creationTimestamp
   * @param blocks none without IPAM
   * @param reserved addresses only for pods that ask for them
   * @param excluded addresses for no pod
   * @param mtu 0 for the node's
   * @param vlan 0 for none
   * @param source the JSON from which {@link #parse} restores it
   * @param faults the reasons why the network cannot exist
   */
  public record Spec(
      String uid,
      String created,
      Topology topology,
      boolean primary,
      List<Block> blocks,
      List<Prefix> reserved,
      List<Prefix> excluded,
      List<Address> gateways,
      boolean persistent,
      int mtu,
      String physicalNetwork,
      int vlan,
      String source,
      List<String> faults) {
    public static Spec parse(String source) {
      return TenantNetworkReader.spec(source);
    }

    /** Returns a specification of the topology Layer3 with only its first subnets. */
    public Spec withSubnets(int count) {
      var json = JsonParser.parseString(source).getAsJsonObject();
      var all = json.getAsJsonObject("network").getAsJsonObject("layer3").getAsJsonArray("subnets");
      all.asList().subList(count, all.size()).clear();
      return parse(json.toString());
    }

    /** Whether the pods of a former specification work unchanged with this one. */
    public boolean keepsPodsOf(Spec former) {
      return topology == former.topology
          && primary == former.primary
          && Stream.of(false, true).allMatch(ipv6 -> keepsBlocksOf(former, ipv6))
          && excluded.equals(former.excluded)
          && gateways.equals(former.gateways)
          && mtu == former.mtu
          && physicalNetwork.equals(former.physicalNetwork)
          && vlan == former.vlan;
    }

    /** Further blocks may follow, but no further IP version. */
    private boolean keepsBlocksOf(Spec former, boolean ipv6) {
      var now = blocks.stream().filter(one -> one.network.isIpv6() == ipv6).toList();
      var old = former.blocks.stream().filter(one -> one.network.isIpv6() == ipv6).toList();
      return old.isEmpty() ? now.isEmpty() : Collections.indexOfSubList(now, old) == 0;
    }

    public boolean hasRouter() {
      return primary || topology == Topology.LAYER3;
    }

    public List<Prefix> networks() {
      return blocks.stream().map(Block::network).toList();
    }
  }
}
