package io.heddle.northbound.resource.network;

import io.heddle.model.host.Mtu;
import io.heddle.model.net.Address;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.DhcpOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What the VMs of a network learn by DHCP.
 *
 * @param servers the name servers
 */
record Leases(List<Address> servers, int mtu) {
  /** That of Geneve over IPv4 and Ethernet, until hosts report theirs. */
  private static final int USUAL_MTU = 1442;

  private static final Duration LEASE = Duration.ofDays(1);

  static List<Address> servers(List<String> dns, List<Gateway> gateways) {
    var servers = dns.stream().filter(text -> !text.isEmpty()).map(Addresses::parse).toList();
    for (var server : servers) {
      if (gateways.stream().noneMatch(gateway -> gateway.isIpv6() == server.isIpv6())) {
        throw CommandFailure.invalid(
            "--dns " + server + " needs an " + Addresses.version(server.isIpv6()) + " subnet");
      }
    }
    return servers;
  }

  static int size(Optional<Integer> mtu, Rows rows, List<Gateway> gateways) {
    int carried = rows.cached(Integer.class, "mtu", () -> Mtu.carried(rows.snapshot()).orElse(0));
    int size = mtu.orElse(carried == 0 ? USUAL_MTU : Math.min(carried, Mtu.USUAL_UNDERLAY));
    int least = gateways.stream().anyMatch(Gateway::isIpv6) ? Mtu.LEAST_IPV6 : Mtu.LEAST_IPV4;
    int most = carried == 0 ? Mtu.LARGEST : carried;
    if (size < least || size > most) {
      throw CommandFailure.refused(
          "the MTU %d does not fit: the network needs at least %d bytes, and tunnels carry at most %d"
              .formatted(size, least, most));
    }
    return size;
  }

  /** Other options stay, and so does another lease time. */
  DhcpOptions.Builder row(DhcpOptions old, Gateway gateway, String mac) {
    boolean ipv6 = gateway.isIpv6();
    var row = old.toBuilder().setCidr(gateway.subnet().toString());
    var address = gateway.address().toString();
    if (ipv6) {
      row.putOptions("server_id", mac);
    } else {
      row.putOptions("server_id", address)
          .putOptions("server_mac", mac)
          .putOptions("router", address)
          .putOptions("mtu", String.valueOf(mtu))
          .putOptions("lease_time", old.getOptionsOrDefault("lease_time", "" + LEASE.toSeconds()));
    }
    var own = servers.stream().filter(server -> server.isIpv6() == ipv6).toList();
    if (own.isEmpty()) {
      return row.removeOptions("dns_server");
    }
    return own.equals(servers(old))
        ? row
        : row.putOptions("dns_server", "{" + String.join(",", Addresses.texts(own)) + "}");
  }

  static List<Address> servers(DhcpOptions row) {
    return Addresses.in(List.of(row.getOptionsOrDefault("dns_server", "").replaceAll("[{}]", "")));
  }
}
