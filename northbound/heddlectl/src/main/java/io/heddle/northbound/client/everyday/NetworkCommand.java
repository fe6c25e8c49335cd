package io.heddle.northbound.client.everyday;

import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortGroup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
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
      NetworkCommand.Connect.class,
      NetworkCommand.Show.class,
      NetworkCommand.Remove.class
    })
public final class NetworkCommand {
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

    @Override
    void draft(Rows rows, Draft draft) {
      var router = Router.read(rows, Network.read(rows, name).router());
      if (router.uplinkName().isPresent()) {
        throw CommandFailure.refused(
            "network " + name + " has the uplink " + router.uplinkName().get() + " already");
      }
      var outside = router.connect(rows, draft, Uplink.read(rows, uplink));
      router
          .networks()
          .forEach(
              (network, gateways) -> router.leadOut(draft, outside, network, gateways, routed));
    }
  }

  @Command(name = "list", description = "Lists the networks.")
  static final class Show extends Listing {
    Show() {
      super("NETWORK", "GATEWAYS", "ROUTER", "UPLINK", "OUTSIDE");
    }

    @Override
    Stream<List<String>> lines(Rows rows) {
      var ports = rows.all(LogicalRouterPort.class).stream().map(Stored::row).toList();
      var outside = new HashMap<String, LogicalRouterPort>();
      ports.stream()
          .filter(port -> port.containsExternalIds(Mark.UPLINK.key()))
          .forEach(port -> outside.put(port.getLogicalRouter(), port));
      return ports.stream()
          .filter(port -> port.containsExternalIds(Mark.NETWORK.key()))
          .map(
              port ->
                  line(
                      port,
                      outside.getOrDefault(
                          port.getLogicalRouter(), LogicalRouterPort.getDefaultInstance())));
    }

    private static List<String> line(LogicalRouterPort port, LogicalRouterPort outside) {
      return List.of(
          port.getExternalIdsOrThrow(Mark.NETWORK.key()),
          Addresses.text(port.getNetworksList()),
          port.getExternalIdsOrDefault(Mark.ROUTER.key(), ""),
          outside.getExternalIdsOrDefault(Mark.UPLINK.key(), ""),
          Addresses.text(Addresses.in(outside.getNetworksList())));
    }
  }

  @Command(
      name = "remove",
      description =
          "Removes a network without ports, its rules, and its router if that has no other network.")
  static final class Remove extends Change {
    @Parameters(paramLabel = "NAME", description = "the name of the network")
    private String name;

    @Override
    void draft(Rows rows, Draft draft) {
      // Other clients may have deleted some of the rows.
      var switches = rows.marked(LogicalSwitch.class, Mark.NETWORK, name);
      var gateways = rows.marked(LogicalRouterPort.class, Mark.NETWORK, name);
      if (!switches.isEmpty() || gateways.isEmpty()) {
        var own = rows.named(LogicalSwitch.class, Mark.NETWORK, name);
        var ports =
            rows.where(LogicalSwitchPort.class, "logical_switch", own.uuid()).stream()
                .map(port -> new Port(port).name())
                .filter(port -> !port.equals(name + "-router"));
        Dependents.refuse("network " + name + " still has ports", ports, "remove them first");
        draft.delete(own);
      }
      Dependents.refuseRules(rows, Mark.NETWORK, name);
      rows.marked(DhcpOptions.class, Mark.NETWORK, name).forEach(draft::delete);
      rows.marked(PortGroup.class, Mark.NETWORK, name).forEach(draft::delete);
      rows.marked(Nat.class, Mark.NETWORK, name).forEach(draft::delete);
      for (var gateway : gateways) {
        draft.delete(gateway);
        boolean last =
            rows
                .where(LogicalRouterPort.class, "logical_router", gateway.row().getLogicalRouter())
                .stream()
                .allMatch(
                    port ->
                        port.uuid().equals(gateway.uuid())
                            || port.row().containsExternalIds(Mark.UPLINK.key()));
        if (last) {
          removeRouter(rows, draft, gateway.row().getExternalIdsOrDefault(Mark.ROUTER.key(), ""));
        }
      }
    }

    private static void removeRouter(Rows rows, Draft draft, String router) {
      var services =
          rows.marked(LoadBalancer.class, Mark.ROUTER, router).stream()
              .map(service -> service.row().getName());
      Dependents.refuse("router " + router + " still has services", services, "remove them first");
      rows.marked(LogicalSwitchPort.class, Mark.ROUTER, router).forEach(draft::delete);
      rows.marked(LogicalRouter.class, Mark.ROUTER, router).forEach(draft::delete);
      rows.marked(LoadBalancerGroup.class, Mark.ROUTER, router).forEach(draft::delete);
    }
  }
}
