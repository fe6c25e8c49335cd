package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.resource.rule.Rule;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.RuleResource;
import io.heddle.v1.api.SuggestRulesRequest;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for ACLs. */
@Command(
    name = "rule",
    description = {
      "Adds, lists, removes and suggests rules that allow or deny connections.",
      "\"heddlectl rule COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      RuleCommand.Add.class,
      RuleCommand.Show.class,
      RuleCommand.Remove.class,
      RuleCommand.Suggest.class
    })
public final class RuleCommand {
  static final String PROTOCOLS =
      "tcp, udp, sctp, icmp, gre, esp, ah, ospf, vrrp, ip/NUMBER, icmp4/TYPE, icmp6/TYPE or, by default, all";

  @Command(
      name = "add",
      description = {
        "Adds a rule for incoming connections or, with --to, for outgoing ones.",
        "The most specific rule decides, and replies pass. A target with an allow rule denies the rest of that direction."
      })
  static final class Add extends Change.Adding {

    @Parameters(
        index = "0",
        paramLabel = "TARGET",
        description = "a port, or a group or network for all its ports; commas separate several")
    private String target;

    @Parameters(
        index = "1",
        paramLabel = "VERDICT",
        description = "one of ${COMPLETION-CANDIDATES}")
    private Rule.Verdict verdict;

    @Parameters(
        index = "2",
        arity = "0..1",
        defaultValue = "all",
        paramLabel = "PROTOCOL",
        description = PROTOCOLS)
    private String protocol;

    @Parameters(
        index = "3",
        arity = "0..1",
        paramLabel = "NUMBERS",
        description = "destination ports, such as 80,443,8000-8099")
    private Optional<String> ports;

    @Option(
        names = "--from",
        paramLabel = "PEER",
        description =
            "connections from these addresses, subnets, ports, groups or networks (default: any)")
    private Optional<String> from;

    @Option(
        names = "--to",
        paramLabel = "PEER",
        description = "outgoing connections to such a peer, or to \"any\"")
    private Optional<String> to;

    @Option(
        names = "--name",
        paramLabel = "NAME",
        description = "the name of the rule (default: its words)")
    private Optional<String> wantedName;

    @Option(
        names = "--log",
        description = "write a line to the controller's log for each of its packets")
    private boolean log;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      var rule =
          change
              .addResourcesBuilder()
              .getRuleBuilder()
              .setName(given(wantedName))
              .setTarget(target)
              .setVerdict(verdict.name())
              .setProtocol(given(Optional.of(protocol)));
      if (log) {
        rule.setLog(true);
      }
      ports.ifPresent(rule::setPorts);
      from.ifPresent(rule::setFrom);
      to.ifPresent(rule::setTo);
    }
  }

  @Command(
      name = "list",
      description =
          "Lists the rules. \"port show\" has those of a port, in the order in which they decide.")
  static final class Show extends Listing {
    Show() {
      super("RULE", "TARGET", "VERDICT", "PROTOCOL", "PORTS", "FROM", "TO", "LOG");
    }

    @Override
    Resource.Builder selection() {
      return Resource.newBuilder().setRule(RuleResource.getDefaultInstance());
    }

    @Override
    List<String> cells(Resource resource) {
      var one = resource.getRule();
      return List.of(
          one.getName(),
          one.getTarget(),
          one.getVerdict(),
          one.getProtocol(),
          one.getPorts(),
          one.getFrom(),
          one.getTo(),
          one.getLog() ? "yes" : "");
    }
  }

  @Command(
      name = "suggest",
      description =
          "Prints a file for declare that allows the observed connections of a network, and denies all others.")
  static final class Suggest extends Subcommand {
    @Parameters(paramLabel = "NETWORK", description = "the network whose ports get the rules")
    private String network;

    @Option(
        names = "--owner",
        paramLabel = "NAME",
        description = "the file's owner (default: NETWORK-rules)")
    private Optional<String> owner;

    @Option(names = "--incoming-only", description = "leave outgoing connections open")
    private boolean incomingOnly;

    @Override
    public Integer call() {
      var request =
          SuggestRulesRequest.newBuilder()
              .setNetwork(network)
              .setOwner(Change.given(owner))
              .setIncomingOnly(incomingOnly);
      try (var client = connect()) {
        client
            .resources()
            .suggest(request.build())
            .getFile()
            .lines()
            .map(RowText::safe)
            .forEach(out()::println);
      }
      return 0;
    }
  }

  @Command(name = "remove", description = "Removes a rule.")
  static final class Remove extends Change.Removing {
    @Parameters(paramLabel = "NAME", description = "the name of the rule")
    private String name;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change.addResourcesBuilder().getRuleBuilder().setName(name);
    }
  }
}
