package io.heddle.northbound.client.everyday;

import io.heddle.model.host.Mtu;
import io.heddle.model.net.Address;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the rows of a network. */
@Command(
    name = "add",
    description = "Adds a network with a router, DHCP and, with --uplink, a way out.")
final class AddNetwork extends Change {
  static final String ROUTED =
      "ipv4, ipv6 or both: leave without NAT, for which the outside needs a route back";

  /** That of Geneve over IPv4 and Ethernet, until hosts report theirs. */
  private static final int USUAL_MTU = 1442;

  private static final Duration LEASE = Duration.ofDays(1);

  @Parameters(index = "0", paramLabel = "NAME", description = "the name of the network")
  private String name;

  @Parameters(
      index = "1..2",
      arity = "1..2",
      paramLabel = "SUBNET",
      description =
          "such as 10.0.1.0/24; one for each IP version. The router has the first address, or the one given")
  private List<String> subnets;

  @Option(
      names = "--uplink",
      paramLabel = "UPLINK",
      description = "reach the outside through this uplink")
  private Optional<String> uplink;

  @Option(
      names = "--router",
      paramLabel = "ROUTER",
      description =
          "share the router of other networks, and its uplink (default: a new router NAME)")
  private Optional<String> shared;

  @Option(names = "--routed", split = ",", paramLabel = "VERSION", description = ROUTED)
  private Set<IpVersion> routed = new HashSet<>();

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

  @Override
  void draft(Rows rows, Draft draft) {
    Mark.NETWORK.checkName(name);
    var gateways = Gateway.parse(subnets);
    rows.checkUnused(LogicalSwitch.class, name);
    if (!rows.marked(LogicalSwitchPort.class, Mark.PORT, name).isEmpty()) {
      throw CommandFailure.refused("a port is called " + name + "; choose another name");
    }
    var router =
        shared.map(other -> Router.read(rows, other)).orElseGet(() -> Router.create(draft, name));
    router.checkApart(gateways);
    var mark = Map.of(Mark.NETWORK.key(), name);
    var uuid =
        draft.create(
            LogicalSwitch.newBuilder()
                .setName(name)
                .addLoadBalancerGroup(router.services().uuid())
                .putAllExternalIds(mark));
    var port =
        LogicalRouterPort.newBuilder()
            .setName(name + "-gateway")
            .setLogicalRouter(router.uuid())
            .setMac(Addresses.mac(name + gateways))
            .putAllExternalIds(mark)
            .putExternalIds(Mark.ROUTER.key(), router.name());
    var servers = servers(gateways);
    var size = String.valueOf(size(rows, gateways));
    for (var gateway : gateways) {
      var own =
          servers.stream()
              .filter(server -> server.isIpv6() == gateway.isIpv6())
              .map(Address::toString)
              .collect(Collectors.joining(","));
      port.addNetworks(gateway.toString());
      draft.create(dhcp(gateway, port.getMac(), size, own).putAllExternalIds(mark));
      if (gateway.isIpv6()) {
        // With SLAAC, VMs would choose addresses that port security drops.
        port.putAllIpv6RaConfigs(
            Map.of("address_mode", "dhcpv6_stateful", "send_periodic", "true", "mtu", size));
      }
    }
    draft.create(port);
    draft.create(Router.link(name + "-router", uuid, port.getName()));
    draft.create(PortGroup.newBuilder().setName(Network.group(name)).putAllExternalIds(mark));
    draft.create(Rule.forDhcp(name, gateways).addSwitches(uuid));
    draft.note(
        "network %s has the router %s at %s"
            .formatted(name, router.name(), Addresses.text(gateways)));
    outside(rows, draft, router)
        .ifPresent(out -> router.leadOut(draft, out, name, gateways, routed));
  }

  private Optional<LogicalRouterPort> outside(Rows rows, Draft draft, Router router) {
    if (uplink.isEmpty() || uplink.equals(router.uplinkName())) {
      if (router.outside().isEmpty() && !routed.isEmpty()) {
        throw CommandFailure.invalid("--routed needs --uplink");
      }
      return router.outside();
    }
    if (shared.isPresent()) {
      throw CommandFailure.refused(
          "router "
              + router.name()
              + router
                  .uplinkName()
                  .map(other -> " has the uplink " + other + "; leave out --uplink or --router")
                  .orElse(
                      " has no uplink; heddlectl network connect adds one for all its networks"));
    }
    return Optional.of(router.connect(rows, draft, Uplink.read(rows, uplink.get())));
  }

  private List<Address> servers(List<Gateway> gateways) {
    var servers = dns.stream().map(Addresses::parse).toList();
    for (var server : servers) {
      if (gateways.stream().noneMatch(gateway -> gateway.isIpv6() == server.isIpv6())) {
        throw CommandFailure.invalid(
            "--dns " + server + " needs an " + Addresses.version(server.isIpv6()) + " subnet");
      }
    }
    return servers;
  }

  private int size(Rows rows, List<Gateway> gateways) {
    int carried = rows.client().status().getMtu();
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

  private static DhcpOptions.Builder dhcp(Gateway gateway, String mac, String mtu, String servers) {
    var row = DhcpOptions.newBuilder().setCidr(gateway.subnet().toString());
    if (!servers.isEmpty()) {
      row.putOptions("dns_server", "{" + servers + "}");
    }
    var address = gateway.address().toString();
    return gateway.isIpv6()
        ? row.putOptions("server_id", mac)
        : row.putOptions("server_id", address)
            .putOptions("server_mac", mac)
            .putOptions("router", address)
            .putOptions("lease_time", String.valueOf(LEASE.toSeconds()))
            .putOptions("mtu", mtu);
  }
}
