package io.heddle.northbound.client.everyday;

import io.heddle.model.net.BridgeMappings;
import io.heddle.model.net.SimilarNames;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Chassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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
  static final class Add extends Change {
    /** Maximum number of gateway chassis without --hosts. All hosts watch each of them. */
    private static final int CHOSEN_HOSTS = 3;

    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the uplink")
    private String name;

    @Parameters(
        index = "1..2",
        arity = "1..2",
        paramLabel = "NEXTHOP",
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
                + CHOSEN_HOSTS
                + " hosts that have the network)")
    private List<String> hosts = new ArrayList<>();

    @Override
    void draft(Rows rows, Draft draft) {
      Mark.UPLINK.checkName(name);
      var gateways = Gateway.parse(nextHops);
      var network = physical.orElse(name);
      var mark = Map.of(Mark.UPLINK.key(), name);
      var uuid =
          draft.create(
              LogicalSwitch.newBuilder()
                  .setName(name)
                  .putAllExternalIds(mark)
                  .putExternalIds(Uplink.GATEWAYS, Addresses.text(gateways))
                  .putExternalIds(Uplink.POOL, Addresses.text(ranges(gateways))));
      var port =
          LogicalSwitchPort.newBuilder()
              .setName(name + "-localnet")
              .setLogicalSwitch(uuid)
              .setType("localnet")
              .addAddresses("unknown")
              .putOptions("network_name", network)
              .putAllExternalIds(mark);
      vlan.ifPresent(port::setTag);
      draft.create(port);
      var group = draft.create(HaChassisGroup.newBuilder().setName(name).putAllExternalIds(mark));
      var chosen = chassis(rows, draft, network);
      for (int i = 0; i < chosen.size(); i++) {
        draft.create(
            HaChassis.newBuilder()
                .addGroups(group)
                .setChassisName(chosen.get(i))
                .setPriority(10 * (chosen.size() - i)));
      }
      draft.note(
          "uplink %s leads to %s through %s"
              .formatted(name, Addresses.text(gateways), String.join(", ", chosen)));
    }

    private List<Range> ranges(List<Gateway> gateways) {
      var ranges = pool.stream().map(Range::parse).toList();
      var outside = new ArrayList<>(ranges);
      for (var gateway : gateways) {
        var usable = Range.hosts(gateway.subnet());
        if (!outside.removeIf(
            range -> usable.contains(range.first()) && usable.contains(range.last()))) {
          throw CommandFailure.invalid("--pool needs a range within " + usable);
        }
      }
      if (!outside.isEmpty()) {
        throw CommandFailure.invalid(
            "--pool " + outside.get(0) + " is outside the uplink's subnets");
      }
      return ranges;
    }

    private List<String> chassis(Rows rows, Draft draft, String network) {
      var setting = "external_ids:" + BridgeMappings.KEY + "=" + network + ":BRIDGE";
      var all = rows.all(Chassis.class).stream().map(Stored::row).toList();
      var connected =
          all.stream()
              .filter(
                  host ->
                      BridgeMappings.parse(host.getOtherConfigOrDefault(BridgeMappings.KEY, ""))
                          .bridge(network)
                          .isPresent())
              .map(Chassis::getName)
              .toList();
      if (hosts.isEmpty() && connected.isEmpty()) {
        throw CommandFailure.refused(
            "no host has the provider network %s; set %s on a host, or give --physical"
                .formatted(network, setting));
      }
      var names = all.stream().map(Chassis::getName).toList();
      for (var host : hosts) {
        if (!names.contains(host)) {
          throw CommandFailure.refused("there is no host " + host + SimilarNames.hint(host, names));
        }
        if (!connected.contains(host)) {
          draft.note(host + " still needs " + setting);
        }
      }
      return (hosts.isEmpty() ? connected.stream().limit(CHOSEN_HOSTS) : hosts.stream().distinct())
          .toList();
    }
  }

  @Command(name = "list", description = "Lists the uplinks.")
  static final class Show extends Listing {
    Show() {
      super("UPLINK", "NEXTHOPS", "POOL", "HOSTS");
    }

    @Override
    Stream<List<String>> lines(Rows rows) {
      return rows.all(LogicalSwitch.class).stream()
          .map(one -> one.row().getExternalIdsMap())
          .filter(ids -> ids.containsKey(Mark.UPLINK.key()))
          .map(ids -> line(rows, ids));
    }

    private static List<String> line(Rows rows, Map<String, String> ids) {
      var name = ids.get(Mark.UPLINK.key());
      var hosts =
          rows.where(HaChassis.class, "groups", name).stream()
              .map(Stored::row)
              .sorted(Comparator.comparingInt(HaChassis::getPriority).reversed())
              .map(HaChassis::getChassisName);
      return List.of(
          name,
          ids.getOrDefault(Uplink.GATEWAYS, ""),
          ids.getOrDefault(Uplink.POOL, ""),
          Addresses.text(hosts.toList()));
    }
  }

  @Command(name = "remove", description = "Removes an uplink that no network uses.")
  static final class Remove extends Change {
    @Parameters(paramLabel = "NAME", description = "the name of the uplink")
    private String name;

    @Override
    void draft(Rows rows, Draft draft) {
      var own = rows.named(LogicalSwitch.class, Mark.UPLINK, name);
      var users =
          rows.where(LogicalSwitchPort.class, "logical_switch", own.uuid()).stream()
              .map(Stored::row)
              .filter(port -> !port.containsExternalIds(Mark.UPLINK.key()))
              .map(port -> port.getExternalIdsOrDefault(Mark.ROUTER.key(), port.getName()));
      Dependents.refuse(
          "routers or ports use uplink " + name,
          users,
          "remove these ports and the routers' networks first");
      draft.delete(own);
      rows.marked(HaChassisGroup.class, Mark.UPLINK, name).forEach(draft::delete);
    }
  }
}
