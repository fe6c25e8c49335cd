package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.resource.value.IpVersion;
import io.heddle.v1.ResourceChange;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a network. */
@Command(
    name = "add",
    description = "Adds a network with a router, DHCP and, with --uplink, a way out.")
final class AddNetwork extends Change.Adding {
  static final String ROUTED =
      "ipv4, ipv6 or both: leave without NAT, for which the outside needs a route back";

  static final String REACHABLE =
      "let machines in the uplink route to its subnets, although these leave with SNAT";

  @Parameters(index = "0", paramLabel = "NAME", description = "the name of the network")
  private String name;

  @Parameters(
      index = "1..2",
      arity = "1",
      hideParamSyntax = true,
      paramLabel = "SUBNET [SUBNET]",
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

  @Option(names = "--reachable", negatable = true, description = REACHABLE)
  private Optional<Boolean> reachable;

  @Option(
      names = "--vlan",
      paramLabel = "TAG",
      description =
          "put the VMs directly into this VLAN of the uplink; SUBNET has the address of the physical router")
  private Optional<Integer> vlan;

  @Option(names = "--no-router", description = "let its VMs reach only each other")
  private boolean isolated;

  @Mixin private NetworkOptions options = new NetworkOptions();

  @Override
  void describe(ResourceChange.Builder change, ResourceClient present) {
    var network =
        change
            .addResourcesBuilder()
            .getNetworkBuilder()
            .setName(name)
            .addAllSubnets(subnets)
            .setUplink(given(uplink))
            .setRouter(given(shared));
    options.addTo(network);
    vlan.ifPresent(network::setVlan);
    if (isolated) {
      network.setWithRouter(false);
    }
    reachable.ifPresent(network::setReachable);
    routed.forEach(version -> network.addRouted(version.name()));
  }
}
