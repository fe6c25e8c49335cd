package io.heddle.northbound.client.everyday;

import io.heddle.v1.NetworkResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that "network add" and "network set" have in common. */
final class NetworkOptions {
  @Option(
      names = "--dns",
      split = ",",
      paramLabel = "ADDRESS",
      description = "the name servers of VMs (default: none)")
  private List<String> dns = new ArrayList<>();

  @Option(
      names = "--mtu",
      paramLabel = "BYTES",
      description = "the MTU of VMs (default: what the tunnels carry, up to 1500)")
  private Optional<Integer> mtu;

  @Option(
      names = "--dhcp",
      negatable = true,
      description = "whether VMs get DHCP and router advertisements (default: yes)")
  private Optional<Boolean> dhcp;

  @Option(
      names = "--pool",
      split = ",",
      paramLabel = "FIRST-LAST",
      description = "the addresses that Heddle chooses from for ports (default: all)")
  private List<String> pool = new ArrayList<>();

  @Option(
      names = "--routes",
      split = ",",
      paramLabel = "SUBNET=NEXTHOP",
      description = "routes of its router; a next hop is a port or an address of the network")
  private List<String> routes = new ArrayList<>();

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NETWORK",
      description = "networks behind other routers that it reaches, and that reach it")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--domain",
      paramLabel = "DOMAIN",
      description = "give each port the DNS name PORT.DOMAIN, such as vm1.shop.internal")
  private Optional<String> domain;

  @Option(
      names = "--records",
      split = ",",
      paramLabel = "NAME=ADDRESS",
      description = "further DNS names; repeat a name for several addresses")
  private List<String> records = new ArrayList<>();

  void addTo(NetworkResource.Builder network) {
    network.addAllDns(dns).addAllPool(pool).addAllPeers(peers);
    mtu.ifPresent(network::setMtu);
    dhcp.ifPresent(network::setDhcp);
    domain.ifPresent(network::setDomain);
    routes.forEach(text -> network.addRoutesBuilder().setTo(side(text, 0)).setVia(side(text, 1)));
    network.putAllRecords(
        records.stream()
            .collect(
                Collectors.toMap(
                    text -> side(text, 0),
                    text -> side(text, 1),
                    (one, other) -> one + "," + other)));
  }

  private static String side(String pair, int index) {
    var sides = pair.split("=", 2);
    return index < sides.length ? sides[index] : "";
  }
}
