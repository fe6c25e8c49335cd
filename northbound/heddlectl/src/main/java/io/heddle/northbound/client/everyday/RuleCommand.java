package io.heddle.northbound.client.everyday;

import io.heddle.model.net.Subnet;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for ACLs. */
@Command(
    name = "rule",
    description = {
      "Adds, lists and removes rules that allow or deny connections.",
      "\"heddlectl rule COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {RuleCommand.Add.class, RuleCommand.Show.class, RuleCommand.Remove.class})
public final class RuleCommand {
  @Command(
      name = "add",
      description = {
        "Adds a rule for incoming connections or, with --to, for outgoing ones.",
        "The most specific rule decides. Replies, and connections without a rule, pass."
      })
  static final class Add extends Change {
    private static final String ANY = "any";
    private static final int NAME_LENGTH = 63;

    @Parameters(
        index = "0",
        paramLabel = "TARGET",
        description = "a port, or a network for all its ports")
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
        description = "one of ${COMPLETION-CANDIDATES} (default: all)")
    private Rule.Protocol protocol;

    @Parameters(
        index = "3",
        arity = "0..1",
        paramLabel = "NUMBERS",
        description = "destination ports, such as 80,443,8000-8099")
    private Optional<String> ports;

    @Option(
        names = "--from",
        paramLabel = "PEER",
        description = "connections from this address, subnet, port or network (default: any)")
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

    @Override
    void draft(Rows rows, Draft draft) {
      if (from.isPresent() && to.isPresent()) {
        throw CommandFailure.invalid(
            "give --from or --to, because " + target + " is the other end");
      }
      var port = port(rows, target);
      var network = Network.read(rows, port.map(Port::network).orElse(target));
      var peer = to.or(() -> from).orElse(ANY);
      var name = wantedName.orElseGet(this::defaultName);
      Mark.RULE.checkName(name);
      if (!rows.marked(Acl.class, Mark.RULE, name).isEmpty()) {
        throw CommandFailure.refused(
            "the rule " + name + " exists already; give a different rule another --name");
      }
      var ids =
          new TreeMap<>(
              Map.of(Mark.RULE.key(), name, Mark.NETWORK.key(), network.name(), Rule.PEER, peer));
      port.ifPresent(own -> ids.put(Mark.PORT.key(), own.name()));
      var selector = port.map(own -> '"' + own.ifaceId() + '"').orElse("@" + Network.group(target));
      var rule = new Rule(verdict, protocol, ports, to.isPresent());
      var acls =
          peer.equals(ANY)
              ? List.of(rule.acl(selector, Optional.empty()))
              : subnets(rows, network, peer).stream()
                  .map(subnet -> rule.acl(selector, Optional.of(subnet)))
                  .toList();
      acls.forEach(
          acl ->
              draft.create(acl.setName(name).addSwitches(network.uuid()).putAllExternalIds(ids)));
      draft.note("the rule is called " + name);
      if (verdict == Rule.Verdict.ALLOW
          && !isRestricted(rows, network, acls.get(0).getDirection())) {
        draft.note(
            "other connections pass too, until you run: heddlectl rule add "
                + target
                + " deny"
                + (to.isPresent() ? " --to any" : ""));
      }
    }

    private boolean isRestricted(Rows rows, Network network, String direction) {
      return rows.where(Acl.class, "switches", network.uuid()).stream()
          .map(Stored::row)
          .filter(acl -> acl.getExternalIdsOrDefault(Mark.PORT.key(), target).equals(target))
          .anyMatch(
              acl -> acl.getDirection().equals(direction) && !acl.getAction().startsWith("allow"));
    }

    private String defaultName() {
      var words = new ArrayList<>(List.of(target, verdict.toString(), protocol.toString()));
      ports.ifPresent(words::add);
      from.ifPresent(peer -> words.add("from-" + peer));
      to.ifPresent(peer -> words.add("to-" + peer));
      var name = String.join("-", words).replaceAll("[^\\w.-]", "_");
      var hash = "-%08x".formatted(name.hashCode());
      return name.length() <= NAME_LENGTH
          ? name
          : name.substring(0, NAME_LENGTH - hash.length()) + hash;
    }

    /** Returns the port with this name, or nothing if a network has it. */
    private static Optional<Port> port(Rows rows, String name) {
      if (!rows.where(LogicalSwitch.class, "name", name).isEmpty()) {
        return Optional.empty();
      }
      if (rows.marked(LogicalSwitchPort.class, Mark.PORT, name).isEmpty()) {
        throw CommandFailure.refused(
            "there is no network or port "
                + name
                + "; heddlectl network list and port list show their names");
      }
      return Optional.of(Port.read(rows, name));
    }

    private static List<Subnet> subnets(Rows rows, Network own, String peer) {
      var subnets =
          Subnet.parse(peer).map(List::of).orElseGet(() -> named(rows, own, peer)).stream()
              .filter(
                  subnet ->
                      own.gateways().stream()
                          .anyMatch(gateway -> gateway.isIpv6() == subnet.network().isIpv6()))
              .toList();
      if (subnets.isEmpty()) {
        throw CommandFailure.refused(
            peer + " and network " + own.name() + " have no IP version in common");
      }
      return subnets;
    }

    private static List<Subnet> named(Rows rows, Network own, String peer) {
      if (peer.matches(".*[:/].*")) {
        throw CommandFailure.invalid("\"" + peer + "\" is no address or subnet");
      }
      var port = port(rows, peer);
      var network = Network.read(rows, port.map(Port::network).orElse(peer));
      if (!network.router().equals(own.router())) {
        throw CommandFailure.refused(
            peer + " is behind another router; give the address that it has outside");
      }
      return port.map(one -> one.addresses().stream().map(Subnet::of))
          .orElseGet(() -> network.gateways().stream().map(Gateway::subnet))
          .toList();
    }
  }

  @Command(
      name = "list",
      description = "Lists the ACLs of each network's rules, in the order in which they decide.")
  static final class Show extends Listing {
    Show() {
      super("NETWORK", "RULE", "PRIORITY", "ACTION", "MATCH");
    }

    @Override
    Stream<List<String>> lines(Rows rows) {
      return rows.all(Acl.class).stream()
          .map(Stored::row)
          .filter(acl -> acl.containsExternalIds(Mark.RULE.key()))
          .sorted(
              Comparator.comparing(Acl::getDirection)
                  .thenComparing(Acl::getPriority)
                  .reversed()
                  .thenComparing(Acl::getName))
          .map(
              acl ->
                  List.of(
                      acl.getExternalIdsOrDefault(Mark.NETWORK.key(), ""),
                      acl.getExternalIdsOrThrow(Mark.RULE.key()),
                      String.valueOf(acl.getPriority()),
                      acl.getAction(),
                      acl.getMatch()));
    }
  }

  @Command(name = "remove", description = "Removes a rule.")
  static final class Remove extends Change {
    @Parameters(paramLabel = "NAME", description = "the name of the rule")
    private String name;

    @Override
    void draft(Rows rows, Draft draft) {
      var acls = rows.marked(Acl.class, Mark.RULE, name);
      if (acls.isEmpty()) {
        throw rows.absent(Acl.class, Mark.RULE, name);
      }
      acls.forEach(draft::delete);
    }
  }
}
