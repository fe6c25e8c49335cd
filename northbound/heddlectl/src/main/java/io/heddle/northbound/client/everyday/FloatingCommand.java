package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.model.net.AddressText;
import io.heddle.v1.FloatingResource;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for floating IPs. */
@Command(
    name = "floating",
    description = {
      "Adds, lists and removes floating IPs, at which the outside reaches ports.",
      "\"heddlectl floating COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      FloatingCommand.Add.class,
      FloatingCommand.Reserve.class,
      FloatingCommand.Show.class,
      FloatingCommand.Remove.class
    })
public final class FloatingCommand {
  @Command(name = "add", description = "Gives a port an address of its network's uplink.")
  static final class Add extends Change.Adding {
    @Parameters(
        index = "0",
        paramLabel = "PORT",
        description = "the name of the port, or a virtual IP as NETWORK/ADDRESS")
    private String name;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "ADDRESS",
        description =
            "an address of the uplink's pool (default: the one that has been free longest)")
    private Optional<String> wanted;

    @Option(names = "--ipv6", description = "without ADDRESS, take an IPv6 address")
    private boolean ipv6;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change
          .addResourcesBuilder()
          .getFloatingBuilder()
          .setPort(name)
          .setAddress(given(wanted))
          .setIpv6(ipv6);
    }
  }

  @Command(
      name = "reserve",
      description = "Keeps Heddle from choosing an address, also while no port has it.")
  static final class Reserve extends Change.Adding {
    @Parameters(paramLabel = "ADDRESS", description = "an address of an uplink's pool")
    private String address;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change.addResourcesBuilder().getFloatingBuilder().setAddress(address);
    }
  }

  @Command(name = "list", description = "Lists the floating IPs.")
  static final class Show extends Listing {
    Show() {
      super("PORT", "OUTSIDE", "INSIDE");
    }

    @Override
    Resource.Builder selection() {
      return Resource.newBuilder().setFloating(FloatingResource.getDefaultInstance());
    }

    @Override
    List<String> cells(Resource resource) {
      var one = resource.getFloating();
      return List.of(
          one.getPort().isEmpty() ? "(reserved)" : one.getPort(),
          one.getAddress(),
          one.getInside());
    }
  }

  @Command(name = "remove", description = "Removes floating IPs.")
  static final class Remove extends Change.Removing {
    @Parameters(
        paramLabel = "ADDRESS",
        description = "a floating IP with its reservation, or a port for all of its own")
    private String name;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      boolean address = AddressText.address(name).isPresent();
      change
          .addResourcesBuilder()
          .getFloatingBuilder()
          .setAddress(address ? name : "")
          .setPort(address ? "" : name);
    }
  }
}
