package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.model.net.AddressText;
import io.heddle.v1.GroupResource;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands for groups of ports. */
@Command(
    name = "group",
    description = {
      "Adds, lists and removes groups of ports or addresses, which rules can name.",
      "\"heddlectl group COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      GroupCommand.Add.class,
      GroupCommand.Replace.class,
      GroupCommand.Show.class,
      GroupCommand.Remove.class
    })
public final class GroupCommand {
  private static final String NAME = "the name of the group";
  private static final String PORT = "ports behind one router, or else addresses and subnets";

  private static void add(ResourceChange.Builder change, String name, List<String> ports) {
    var group = change.addResourcesBuilder().getGroupBuilder().setName(name);
    for (var member : ports) {
      // No name is an address, or has a colon or a slash.
      if (member.matches(".*[:/].*") || AddressText.address(member).isPresent()) {
        group.addAddresses(member);
      } else {
        group.addPorts(Change.given(Optional.of(member)));
      }
    }
  }

  @Command(name = "add", description = "Adds a group.")
  static final class Add extends Change.Adding {
    @Parameters(index = "0", paramLabel = "NAME", description = NAME)
    private String name;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "MEMBER", description = PORT)
    private List<String> ports;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      add(change, name, ports);
    }
  }

  @Command(name = "set", description = "Replaces the members of a group.")
  static final class Replace extends Change {
    @Parameters(index = "0", paramLabel = "NAME", description = NAME)
    private String name;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "MEMBER", description = PORT)
    private List<String> ports;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      add(change, name, ports);
    }
  }

  @Command(name = "list", description = "Lists the groups.")
  static final class Show extends Listing {
    Show() {
      super("GROUP", "PORTS", "ADDRESSES");
    }

    @Override
    Resource.Builder selection() {
      return Resource.newBuilder().setGroup(GroupResource.getDefaultInstance());
    }

    @Override
    List<String> cells(Resource resource) {
      var one = resource.getGroup();
      return List.of(one.getName(), words(one.getPortsList()), words(one.getAddressesList()));
    }
  }

  @Command(name = "remove", description = "Removes a group, and the rules with it as their target.")
  static final class Remove extends Change.Removing {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      add(change, name, List.of());
    }
  }
}
