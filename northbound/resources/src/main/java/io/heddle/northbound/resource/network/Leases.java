package io.heddle.northbound.resource.network;

import io.heddle.model.host.Mtu;
import io.heddle.model.net.Address;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.NetworkResource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What the VMs of a network learn by DHCP.
 *
 * @param servers the name servers
 */
record Leases(List<Address> servers, int mtu, Attachment attachment) {
  /** The key of the external_ids of a switch without DHCP. */
  static final String OFF = "heddle-no-dhcp";

  /**
   * The key on DHCP options whose name server is the router's address, at which Heddle answers for
   * its own names.
   */
  static final String OWN_SERVER = "heddle-own-dns";

  /** That of Geneve over IPv4 and Ethernet, until hosts report theirs. */
  private static final int USUAL_MTU = 1442;

  private static final Duration LEASE = Duration.ofDays(1);

  /**
   * @param any whether the network has DNS names
   */
  record Names(boolean any, String domain, String formerDomain) {}

  static Leases of(
      NetworkResource wanted,
      Network network,
      Stored<LogicalRouterPort> oldPort,
      List<Gateway> former,
      Attachment attachment,
      Draft draft) {
    var rows = draft.rows();
    var gateways = network.gateways();
    var kept =
        StoredNetworks.mtu(oldPort.row(), network.name(), rows)
            .filter(any -> !attachment.changesMedium());
    var mtu = wanted.hasMtu() ? Optional.of(wanted.getMtu()) : kept;
    boolean checked = mtu.isPresent() && mtu.equals(kept) && gateways.size() == former.size();
    var dns =
        wanted.getDnsCount() > 0 || draft.rights().exact()
            ? wanted.getDnsList()
            : StoredNetworks.dns(network.name(), rows);
    return new Leases(
        servers(dns, gateways),
        checked ? mtu.get() : size(mtu, rows, gateways, attachment.vlan() != 0),
        attachment);
  }

  /** Deletes the options of a network without DHCP. */
  static Optional<Leases> none(NetworkResource wanted, Draft draft) {
    if (wanted.hasMtu() || !Fields.nonEmpty("dns", wanted.getDnsList()).isEmpty()) {
      throw CommandFailure.invalid(
          "VMs learn dns and mtu by DHCP, which the network does not have");
    }
    draft.rows().marked(DhcpOptions.class, Mark.NETWORK, wanted.getName()).forEach(draft::delete);
    return Optional.empty();
  }

  void write(Network network, String mac, Names names, Draft draft) {
    var options = draft.rows().marked(DhcpOptions.class, Mark.NETWORK, network.name());
    for (boolean ipv6 : List.of(false, true)) {
      var own = options.stream().filter(one -> one.row().getCidr().contains(":") == ipv6).toList();
      var old = Stored.first(own, DhcpOptions.getDefaultInstance());
      Gateway.ofVersion(network.gateways(), ipv6)
          .ifPresentOrElse(
              gateway ->
                  draft.save(
                      old,
                      row(old.row(), gateway, mac, names)
                          .putExternalIds(Mark.NETWORK.key(), network.name())),
              () -> own.forEach(draft::delete));
    }
  }

  private static List<Address> servers(List<String> dns, List<Gateway> gateways) {
    var servers = dns.stream().filter(text -> !text.isEmpty()).map(Addresses::parse).toList();
    for (var server : servers) {
      if (gateways.stream().noneMatch(gateway -> gateway.isIpv6() == server.isIpv6())) {
        throw CommandFailure.invalid(
            "--dns " + server + " needs an " + Addresses.version(server.isIpv6()) + " subnet");
      }
    }
    return servers;
  }

  /**
   * @param physical whether frames take a VLAN instead of tunnels
   */
  private static int size(
      Optional<Integer> mtu, Rows rows, List<Gateway> gateways, boolean physical) {
    int carried =
        physical
            ? Mtu.LARGEST
            : rows.cached(Integer.class, "mtu", () -> Mtu.carried(rows.snapshot()).orElse(0));
    int size = mtu.orElse(carried == 0 ? USUAL_MTU : Math.min(carried, Mtu.USUAL_UNDERLAY));
    int least = gateways.stream().anyMatch(Gateway::isIpv6) ? Mtu.LEAST_IPV6 : Mtu.LEAST_IPV4;
    int most = carried == 0 ? Mtu.LARGEST : carried;
    if (size < least || size > most) {
      throw CommandFailure.refused(
          "the MTU %d does not fit: the network needs at least %d bytes, and %s carry at most %d"
              .formatted(size, least, physical ? "VLANs" : "tunnels", most));
    }
    return size;
  }

  /** Other options stay, and so does another lease time. */
  private DhcpOptions.Builder row(DhcpOptions old, Gateway gateway, String mac, Names names) {
    boolean ipv6 = gateway.isIpv6();
    var row = old.toBuilder().setCidr(gateway.subnet().toString());
    var address = gateway.address().toString();
    if (ipv6) {
      row.putOptions("server_id", mac);
    } else {
      row.putOptions("server_id", address)
          .putOptions("server_mac", mac)
          .putOptions("mtu", String.valueOf(mtu))
          .putOptions("lease_time", old.getOptionsOrDefault("lease_time", "" + LEASE.toSeconds()));
      if (attachment.hasGateway()) {
        row.putOptions("router", address);
      } else {
        row.removeOptions("router");
      }
    }
    var search = ipv6 ? "domain_search" : "domain_name";
    if (!names.domain.isEmpty()) {
      row.putOptions(search, '"' + names.domain + '"');
    } else if (!names.formerDomain.isEmpty()) {
      row.removeOptions(search);
    }
    var own = servers.stream().filter(server -> server.isIpv6() == ipv6).toList();
    if (servers.isEmpty() && names.any && attachment.hasRouter()) {
      own = List.of(gateway.address());
      row.putExternalIds(OWN_SERVER, "true");
    } else {
      row.removeExternalIds(OWN_SERVER);
    }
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
