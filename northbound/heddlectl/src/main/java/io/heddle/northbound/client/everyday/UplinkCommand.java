package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.resource.network.Uplinks;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.UplinkResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for provider networks. */
@Command(
    name = "uplink",
    description = {
      "Adds, lists and removes uplinks: provider networks that lead to the outside.",
      "\"heddlectl uplink COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {UplinkCommand.Add.class, UplinkCommand.Show.class, UplinkCommand.Remove.class})
public final class UplinkCommand {
  @Command(name = "add", description = "Adds an uplink with its gateway chassis.")
  static final class Add extends Change.Adding {

    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the uplink")
    private String name;

    @Parameters(
        index = "1..2",
        arity = "1",
        hideParamSyntax = true,
        paramLabel = "NEXTHOP [NEXTHOP]",
        description =
            "the external router with its prefix length, such as 198.51.100.254/24; one for each IP version")
    private List<String> nextHops;

    @Option(
        names = "--pool",
        required = true,
        split = ",",
        paramLabel = "FIRST-LAST",
        description = "unused addresses there, for routers, floating IPs and services")
    private List<String> pool;

    @Option(
        names = "--physical",
        paramLabel = "NETWORK",
        description = "its name in ovn-bridge-mappings of the hosts (default: NAME)")
    private Optional<String> physical;

    @Option(names = "--vlan", paramLabel = "TAG", description = "its VLAN (default: untagged)")
    private Optional<Integer> vlan;

    @Option(
        names = "--hosts",
        split = ",",
        paramLabel = "HOST",
        description =
            "the gateway chassis, the preferred one first (default: up to "
                + Uplinks.CHOSEN_HOSTS
                + " hosts that have the network)")
    private List<String> hosts = new ArrayList<>();

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      var uplink =
          change
              .addResourcesBuilder()
              .getUplinkBuilder()
              .setName(name)
              .addAllNextHops(nextHops)
              .addAllPool(pool)
              .setPhysical(given(physical))
              .addAllHosts(hosts);
      vlan.ifPresent(uplink::setVlan);
    }
  }

  @Command(name = "list", description = "Lists the uplinks.")
  static final class Show extends Listing {
    Show() {
      super("UPLINK", "NEXTHOPS", "POOL", "HOSTS", "ACTIVE");
    }

    @Override
    Resource.Builder selection() {
      return Resource.newBuilder().setUplink(UplinkResource.getDefaultInstance());
    }

    @Override
    List<String> cells(Resource resource) {
      var one = resource.getUplink();
      return List.of(
          one.getName(),
          words(one.getNextHopsList()),
          words(one.getPoolList()),
          words(one.getHostsList()),
          words(one.getActiveHostsList()));
    }
  }

  @Command(name = "remove", description = "Removes an uplink that no network uses.")
  static final class Remove extends Change.Removing {
    @Parameters(paramLabel = "NAME", description = "the name of the uplink")
    private String name;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change.addResourcesBuilder().getUplinkBuilder().setName(name);
    }
  }
}
