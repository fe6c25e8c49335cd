package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.v1.GuardResource;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for guards. */
@Command(
    name = "guard",
    description = {
      "Adds, lists and removes guards, which refuse commits that would break them.",
      "\"heddlectl guard COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {GuardCommand.Add.class, GuardCommand.Show.class, GuardCommand.Remove.class})
public final class GuardCommand {
  @Command(name = "add", description = "Adds a guard, which must hold already.")
  static final class Add extends Change.Adding {
    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the guard")
    private String name;

    @Parameters(
        index = "1",
        paramLabel = "FROM",
        description = "the senders: a port, a group, a network, outside or any")
    private String from;

    @Parameters(
        index = "2",
        paramLabel = "RULE",
        description = "never-reaches, always-reaches or isolated")
    private String rule;

    @Parameters(index = "3", paramLabel = "TO", description = "the receivers, like FROM")
    private String to;

    @Parameters(
        index = "4",
        arity = "0..1",
        paramLabel = "PROTOCOL",
        description = RuleCommand.PROTOCOLS)
    private Optional<String> protocol;

    @Parameters(
        index = "5",
        arity = "0..1",
        paramLabel = "NUMBERS",
        description = "destination ports, such as 80,443,8000-8099")
    private Optional<String> ports;

    @Option(names = "--warn", description = "accept commits that break it, with a warning")
    private boolean warn;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      var guard =
          change
              .addResourcesBuilder()
              .getGuardBuilder()
              .setName(name)
              .setFrom(from)
              .setRule(rule)
              .setTo(to)
              .setProtocol(given(protocol))
              .setAction(warn ? "warn" : "");
      ports.ifPresent(guard::setPorts);
    }
  }

  @Command(name = "list", description = "Lists the guards. heddlectl verify checks them.")
  static final class Show extends Listing {
    Show() {
      super("GUARD", "FROM", "RULE", "TO", "PROTOCOL", "ACTION");
    }

    @Override
    Resource.Builder selection() {
      return Resource.newBuilder().setGuard(GuardResource.getDefaultInstance());
    }

    @Override
    List<String> cells(Resource resource) {
      var one = resource.getGuard();
      return List.of(
          one.getName(),
          one.getFrom(),
          one.getRule(),
          one.getTo(),
          (one.getProtocol() + " " + one.getPorts()).strip(),
          one.getAction());
    }
  }

  @Command(name = "remove", description = "Removes a guard.")
  static final class Remove extends Change.Removing {
    @Parameters(paramLabel = "NAME", description = "the name of the guard")
    private String name;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change.addResourcesBuilder().getGuardBuilder().setName(name);
    }
  }
}
