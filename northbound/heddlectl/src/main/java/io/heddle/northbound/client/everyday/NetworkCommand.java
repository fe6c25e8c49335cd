package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.value.IpVersion;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for networks. */
@Command(
    name = "network",
    description = {
      "Adds, lists and removes networks with a router, DHCP and a way out.",
      "\"heddlectl network COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      AddNetwork.class,
      NetworkCommand.Edit.class,
      NetworkCommand.Connect.class,
      NetworkCommand.Show.class,
      NetworkCommand.Remove.class
    })
public final class NetworkCommand {
  @Command(
      name = "set",
      description =
          "Changes the given settings of a network. A list replaces the former one, and \"\" empties it.")
  static final class Edit extends Change {
    @Parameters(paramLabel = "NAME", description = "the name of the network")
    private String name;

    @Mixin private NetworkOptions options = new NetworkOptions();

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      options.addTo(change.addResourcesBuilder().getNetworkBuilder().setName(name));
    }
  }

  @Command(
      name = "connect",
      description = "Gives a network, and all others of its router, a way out.")
  static final class Connect extends Change {
    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the network")
    private String name;

    @Parameters(index = "1", paramLabel = "UPLINK", description = "the name of the uplink")
    private String uplink;

    @Option(
        names = "--routed",
        split = ",",
        paramLabel = "VERSION",
        description = AddNetwork.ROUTED)
    private Set<IpVersion> routed = new HashSet<>();

    @Option(names = "--reachable", description = AddNetwork.REACHABLE)
    private boolean reachable;

    @Option(names = "--may-exist", description = "also succeed if it has this uplink")
    private boolean mayExist;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      var network =
          change
              .addResourcesBuilder()
              .getNetworkBuilder()
              .setName(name)
              .setUplink(given(Optional.of(uplink)));
      routed.forEach(version -> network.addRouted(version.name()));
      if (reachable) {
        network.setReachable(true);
      }
      var former = present.get(change.getResourcesBuilder(0)).getNetwork().getUplink();
      if (!mayExist && !former.isEmpty()) {
        throw CommandFailure.refused("network " + name + " has the uplink " + former + " already");
      }
    }
  }

  @Command(name = "list", description = "Lists the networks.")
  static final class Show extends Listing {
    Show() {
      super("NETWORK", "GATEWAYS", "ROUTER", "UPLINK", "OUTSIDE", "VLAN", "PEERS");
    }

    @Override
    Resource.Builder selection() {
      return Resource.newBuilder().setNetwork(NetworkResource.getDefaultInstance());
    }

    @Override
    List<String> cells(Resource resource) {
      var one = resource.getNetwork();
      return List.of(
          one.getName(),
          words(one.getSubnetsList()),
          one.getRouter(),
          one.getUplink(),
          words(one.getOutsideList()),
          one.hasVlan() ? "" + one.getVlan() : "",
          words(one.getPeersList()));
    }
  }

  @Command(
      name = "remove",
      description =
          "Removes a network without ports, its rules, and its router if that has no other network.")
  static final class Remove extends Change.Removing {
    @Parameters(paramLabel = "NAME", description = "the name of the network")
    private String name;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change.addResourcesBuilder().getNetworkBuilder().setName(name);
    }
  }
}
