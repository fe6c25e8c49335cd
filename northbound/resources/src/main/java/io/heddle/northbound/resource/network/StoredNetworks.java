package io.heddle.northbound.resource.network;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.heddle.model.net.Address;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.IpVersion;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.NetworkResourceOrBuilder;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads networks back from their rows. */
final class StoredNetworks {
  private StoredNetworks() {}

  /** Networks that create a router come before those that share it. */
  static Stream<NetworkResource> all(Rows rows) {
    var routed =
        rows.withKey(LogicalRouterPort.class, Mark.NETWORK.key()).stream()
            .map(one -> describe(one, rows));
    var others =
        rows.withKey(LogicalSwitch.class, Network.NO_ROUTER).stream()
            .map(one -> withoutRouter(one, rows));
    return Stream.concat(routed, others)
        .sorted(Comparator.comparing(one -> !one.getRouter().equals(one.getName())));
  }

  static Optional<NetworkResource> find(String name, Rows rows) {
    var own = rows.first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, name);
    return own.id(Network.NO_ROUTER).isEmpty()
        ? rows.marked(LogicalRouterPort.class, Mark.NETWORK, name).stream()
            .findFirst()
            .map(one -> describe(one, rows))
        : Optional.of(withoutRouter(own, rows));
  }

  private static NetworkResource withoutRouter(Stored<LogicalSwitch> own, Rows rows) {
    var name = own.id(Mark.NETWORK);
    var network =
        NetworkResource.newBuilder()
            .setName(name)
            .addAllSubnets(own.words(Network.SUBNETS))
            .setWithRouter(false)
            .addAllDns(dns(name, rows));
    mtu(LogicalRouterPort.getDefaultInstance(), name, rows).ifPresent(network::setMtu);
    if (own.number(Attachment.VLAN) != 0) {
      network.setVlan(own.number(Attachment.VLAN)).setUplink(own.id(Attachment.UPLINK));
    }
    addSettings(own, network, rows);
    return network.build();
  }

  private static void addSettings(
      Stored<LogicalSwitch> own, NetworkResource.Builder network, Rows rows) {
    network
        .addAllSharedWith(Consent.sharedWith(own.row()))
        .addAllPool(own.words(Network.POOL))
        .addAllPeers(own.words(Network.PEERS))
        .addAllRoutes(Routes.read(network.getName(), rows))
        .putAllRecords(DnsNames.records(network.getName(), rows));
    Fields.given(own.id(DnsNames.DOMAIN)).ifPresent(network::setDomain);
    if (!own.id(Leases.OFF).isEmpty()) {
      network.setDhcp(false);
    }
  }

  private static NetworkResource describe(Stored<LogicalRouterPort> stored, Rows rows) {
    var port = stored.row();
    var name = port.getExternalIdsOrThrow(Mark.NETWORK.key());
    var network =
        NetworkResource.newBuilder()
            .setName(name)
            .addAllSubnets(port.getNetworksList())
            .setRouter(port.getExternalIdsOrDefault(Mark.ROUTER.key(), ""));
    network.setCreateRouter(!Network.router(rows, network.getRouter()).equals(network.getRouter()));
    mtu(port, name, rows).ifPresent(network::setMtu);
    network.addAllDns(dns(name, rows));
    var out =
        rows.cached(
            LogicalRouterPort.class,
            port.getLogicalRouter(),
            () ->
                Router.outside(
                        rows.where(
                            LogicalRouterPort.class, "logical_router", port.getLogicalRouter()))
                    .row());
    network
        .setUplink(out.getExternalIdsOrDefault(Mark.UPLINK.key(), ""))
        .addAllOutside(Addresses.texts(Addresses.in(out.getNetworksList())));
    var own = rows.first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, name);
    addSettings(own, network, rows);
    if (Boolean.parseBoolean(own.id(UplinkBarrier.REACHABLE))) {
      network.setReachable(true);
    }
    if (own.row().containsExternalIds(Snat.ROUTED) && !network.getUplink().isEmpty()) {
      return network
          .addAllRouted(Splitter.on(' ').omitEmptyStrings().split(own.id(Snat.ROUTED)))
          .build();
    }
    var translated =
        rows.unrecorded().marked(Nat.class, Mark.NETWORK, name).stream()
            .map(Stored::row)
            .filter(nat -> nat.getType().equals("snat"))
            .map(Nat::getLogicalIp)
            .toList();
    Sets.difference(leaving(network), versions(translated))
        .forEach(version -> network.addRouted(version.name().toLowerCase(Locale.ROOT)));
    return network.build();
  }

  /** The IP versions that have a way out. */
  private static Set<IpVersion> leaving(NetworkResourceOrBuilder network) {
    return Sets.intersection(
        versions(network.getSubnetsList()), versions(network.getOutsideList()));
  }

  private static Set<IpVersion> versions(List<String> addresses) {
    return addresses.stream()
        .map(text -> text.contains(":") ? IpVersion.IPV6 : IpVersion.IPV4)
        .collect(Sets.toImmutableEnumSet());
  }

  static Optional<Integer> mtu(LogicalRouterPort port, String name, Rows rows) {
    var mtu = port.getIpv6RaConfigsOrDefault("mtu", "");
    for (var dhcp : rows.marked(DhcpOptions.class, Mark.NETWORK, name)) {
      mtu = dhcp.row().getOptionsOrDefault("mtu", mtu);
    }
    return Optional.ofNullable(Ints.tryParse(mtu));
  }

  static List<String> dns(String name, Rows rows) {
    return Addresses.texts(
        rows.marked(DhcpOptions.class, Mark.NETWORK, name).stream()
            .filter(dhcp -> dhcp.id(Leases.OWN_SERVER).isEmpty())
            .flatMap(dhcp -> Leases.servers(dhcp.row()).stream())
            .sorted(Comparator.comparing(Address::isIpv6))
            .toList());
  }
}
