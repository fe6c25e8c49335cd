package io.heddle.kubernetes.object;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.heddle.kubernetes.object.TenantNetwork.Block;
import io.heddle.kubernetes.object.TenantNetwork.Topology;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads a tenant network. An unknown field may be meant to restrict it, and so is a fault. */
final class TenantNetworkReader {
  /** joinSubnets has addresses for ovn-kubernetes' own routers, and needs no effect. */
  private static final Map<Topology, String> FIELDS =
      Map.of(
          Topology.LAYER2,
              "ipam joinSubnets reservedSubnets infrastructureSubnets defaultGatewayIPs",
          Topology.LAYER3, "joinSubnets",
          Topology.LOCALNET, "ipam physicalNetworkName excludeSubnets vlan");

  private static final int SUBNETS = 400;

  private final List<String> faults = new ArrayList<>();

  private TenantNetworkReader() {}

  static TenantNetwork read(Fields object, boolean ofCluster) {
    var reader = new TenantNetworkReader();
    var spec = object.at("spec");
    var metadata = object.at("metadata");
    var namespaces =
        ofCluster ? reader.namespaces(spec) : Selector.namespace(metadata.at("namespace").text());
    var network = ofCluster ? spec.at("network") : spec;
    return new TenantNetwork(
        reader.spec(metadata, network, ofCluster, source(metadata, network)),
        namespaces,
        object.at("status", "conditions").list().stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    one -> one.at("type").text(),
                    one -> one.at("message").text(),
                    (first, later) -> first)),
        new TenantNetwork.Lifecycle(
            metadata.at("deletionTimestamp").isPresent(),
            metadata.at("finalizers").texts(),
            metadata.at("resourceVersion").text()));
  }

  static TenantNetwork.Spec spec(String source) {
    var fields = Fields.parse(source);
    return new TenantNetworkReader().spec(fields, fields.at("network"), true, source);
  }

  private static String source(Fields metadata, Fields network) {
    return "{\"uid\":%s,\"creationTimestamp\":%s,\"network\":%s}"
        .formatted(
            metadata.at("uid").json(), metadata.at("creationTimestamp").json(), network.json());
  }

  private Selector namespaces(Fields spec) {
    only(spec, "namespaceSelector network");
    require(spec.at("namespaceSelector").isPresent(), "namespaceSelector is missing");
    return Selector.read(spec.at("namespaceSelector"), faults::add);
  }

  private TenantNetwork.Spec spec(
      Fields metadata, Fields network, boolean ofCluster, String source) {
    var name =
        word(
            network,
            "topology",
            ofCluster ? List.of("Layer2", "Layer3", "Localnet") : List.of("Layer2", "Layer3"));
    var topology = Topology.valueOf(name.toUpperCase(Locale.ROOT));
    var config = network.at(name.toLowerCase(Locale.ROOT));
    only(network, "topology transport " + name.toLowerCase(Locale.ROOT));
    only(config, "role mtu subnets " + FIELDS.get(topology));
    require(
        network.at("transport").text("Geneve").equals("Geneve"),
        "Heddle does not support the field \"transport\"; remove it");
    boolean physical = topology == Topology.LOCALNET;
    boolean primary =
        word(config, "role", physical ? List.of("Secondary") : List.of("Secondary", "Primary"))
            .equals("Primary");
    var blocks = blocks(config.at("subnets"), topology);
    require(
        !physical || config.at("physicalNetworkName").text().matches("[^,:]{1,253}"),
        "physicalNetworkName must name a network of ovn-bridge-mappings");
    int least = blocks.stream().anyMatch(block -> block.network().isIpv6()) ? 1280 : 576;
    return new TenantNetwork.Spec(
        metadata.at("uid").text(),
        metadata.at("creationTimestamp").text(),
        topology,
        primary,
        blocks,
        parts(config, "reservedSubnets", blocks),
        parts(config, physical ? "excludeSubnets" : "infrastructureSubnets", blocks),
        gateways(config.at("defaultGatewayIPs"), blocks),
        isPersistent(config.at("ipam"), blocks, primary),
        config.at("mtu").isPresent() ? number(config, "mtu", least, 65_535) : 0,
        config.at("physicalNetworkName").text(),
        config.at("vlan").isPresent() ? vlan(config.at("vlan")) : 0,
        source,
        faults.stream().distinct().toList());
  }

  private List<Block> blocks(Fields subnets, Topology topology) {
    var blocks = new ArrayList<Block>();
    require(subnets.list().size() <= SUBNETS, "there are more than " + SUBNETS + " subnets");
    for (var subnet : Iterables.limit(subnets.list(), SUBNETS)) {
      boolean divided = topology == Topology.LAYER3;
      only(subnet, "cidr hostSubnet");
      for (var network : network((divided ? subnet.at("cidr") : subnet).text()).stream().toList()) {
        int length =
            divided ? subnet.at("hostSubnet").number(network.isIpv6() ? 64 : 24) : network.length();
        require(length >= network.length(), "hostSubnet must be a part of " + network);
        require(
            length <= network.network().bits() - 2,
            "a subnet of " + network + " has no room for pods");
        require(
            blocks.stream().noneMatch(one -> one.network().overlaps(network)),
            network + " overlaps another subnet");
        require(
            divided || blocks.stream().noneMatch(one -> one.network().isIpv6() == network.isIpv6()),
            "subnets may have one network of each IP version");
        blocks.add(new Block(network, length));
      }
    }
    return List.copyOf(blocks);
  }

  private boolean isPersistent(Fields ipam, List<Block> blocks, boolean primary) {
    only(ipam, "mode lifecycle");
    boolean enabled =
        !ipam.at("mode").isPresent()
            || word(ipam, "mode", List.of("Enabled", "Disabled")).equals("Enabled");
    require(enabled != blocks.isEmpty(), "set either subnets, or ipam.mode Disabled");
    require(enabled || !primary, "a primary network needs ipam.mode Enabled");
    return ipam.at("lifecycle").isPresent()
        && !word(ipam, "lifecycle", List.of("Persistent")).isEmpty();
  }

  private List<Prefix> parts(Fields config, String field, List<Block> blocks) {
    var parts = config.at(field).texts().stream().flatMap(text -> network(text).stream()).toList();
    require(
        config.at(field).isPresent() != config.at(field).list().isEmpty()
            && parts.size() <= SUBNETS
            && parts.stream().allMatch(part -> isIn(part.network(), blocks)),
        field + " must list 1 to " + SUBNETS + " parts of the subnets");
    return parts;
  }

  private List<Address> gateways(Fields list, List<Block> blocks) {
    var gateways = Cidrs.addresses(list.texts());
    require(
        list.isPresent() != gateways.isEmpty()
            && gateways.stream()
                    .filter(ip -> isIn(ip, blocks))
                    .map(Address::bits)
                    .distinct()
                    .count()
                == list.list().size(),
        "defaultGatewayIPs must list one address of each subnet");
    return gateways;
  }

  private int vlan(Fields vlan) {
    only(vlan, "mode access");
    only(vlan.at("access"), "id");
    require(vlan.at("mode").text("Access").equalsIgnoreCase("Access"), "vlan.mode must be Access");
    return number(vlan.at("access"), "id", 1, 4094);
  }

  private static boolean isIn(Address ip, List<Block> blocks) {
    return blocks.stream().anyMatch(block -> block.network().contains(ip));
  }

  private Optional<Prefix> network(String text) {
    var network = Cidrs.parse(text).filter(one -> AddressRange.of(one).isUnicast());
    require(network.isPresent(), Quoted.of(text) + " is no network of unicast addresses");
    return network;
  }

  private int number(Fields parent, String field, int least, int most) {
    int number = parent.at(field).number(0);
    require(
        least <= number && number <= most,
        "%s must be from %d to %d".formatted(field, least, most));
    return number;
  }

  private String word(Fields parent, String field, List<String> words) {
    var word = words.stream().filter(parent.at(field).text()::equalsIgnoreCase).findFirst();
    require(word.isPresent(), field + " must be " + String.join(" or ", words));
    return word.orElse(words.get(0));
  }

  private void only(Fields parent, String fields) {
    var known = Splitter.on(' ').splitToList(fields);
    for (var field : new TreeSet<>(parent.map().keySet())) {
      require(
          known.contains(field),
          "Heddle does not support the field " + Quoted.of(field) + "; remove it");
    }
  }

  private void require(boolean condition, String fault) {
    if (!condition) {
      faults.add(fault);
    }
  }
}
