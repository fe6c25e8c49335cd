package io.heddle.northbound.client.everyday;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortGroup;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the ports of VMs. */
@Command(
    name = "port",
    description = {
      "Adds, lists and removes the ports of VMs.",
      "\"heddlectl port COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      PortCommand.Add.class,
      PortCommand.Show.class,
      PortCommand.Xml.class,
      PortCommand.Remove.class
    })
public final class PortCommand {
  @Command(name = "add", description = "Adds a port with addresses, DHCP and port security.")
  static final class Add extends Change {
    /** Traces and ovn-nbctl know this as the second name of a port. */
    private static final String ALIAS = "neutron:port_name";

    @Parameters(index = "0", paramLabel = "NETWORK", description = "the name of the network")
    private String networkName;

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "the name of the port, and the iface-id of its interface")
    private String name;

    @Parameters(
        index = "2..3",
        arity = "0..2",
        paramLabel = "ADDRESS",
        description = "one for each IP version (default: the lowest free ones)")
    private List<String> wanted = new ArrayList<>();

    @Option(
        names = "--mac",
        paramLabel = "MAC",
        description = "the VM's MAC address (default: a new one)")
    private Optional<String> wantedMac;

    @Option(names = "--libvirt", description = "make the iface-id a UUID, as libvirt demands")
    private boolean libvirt;

    @Option(names = "--no-port-security", description = "let the VM send from any address")
    private boolean open;

    @Override
    void draft(Rows rows, Draft draft) {
      Mark.PORT.checkName(name);
      var network = Network.read(rows, networkName);
      rows.checkUnused(LogicalSwitch.class, name);
      rows.checkUnused(LogicalSwitchPort.class, name);
      rows.checkUnused(LogicalRouterPort.class, name);
      if (!rows.marked(LogicalSwitchPort.class, Mark.PORT, name).isEmpty()) {
        throw CommandFailure.refused("the port " + name + " exists already; choose another name");
      }
      var others = network.ports(rows);
      var addresses =
          mac(network, others) + " " + Addresses.text(ips(network, network.book(rows, others)));
      var port =
          LogicalSwitchPort.newBuilder()
              .setName(name)
              .setLogicalSwitch(network.uuid())
              .addAddresses(addresses)
              .addPortGroups(rows.part(PortGroup.class, Mark.NETWORK, networkName).uuid())
              .putExternalIds(Mark.PORT.key(), name)
              .putExternalIds(Mark.NETWORK.key(), networkName);
      if (!open) {
        port.addPortSecurity(addresses);
      }
      if (libvirt) {
        var uuid = UUID.nameUUIDFromBytes((network.uuid() + name).getBytes(StandardCharsets.UTF_8));
        port.setName(uuid.toString()).putExternalIds(ALIAS, name);
      }
      for (var dhcp : rows.marked(DhcpOptions.class, Mark.NETWORK, networkName)) {
        if (dhcp.row().getCidr().contains(":")) {
          port.setDhcpv6Options(dhcp.uuid());
        } else {
          port.setDhcpv4Options(dhcp.uuid());
        }
      }
      draft.create(port);
      draft.note("port " + name + " has " + addresses);
    }

    private Address mac(Network network, List<Stored<LogicalSwitchPort>> others) {
      var text = wantedMac.orElseGet(() -> Addresses.mac(network.uuid() + name));
      var mac =
          AddressText.mac(text)
              .filter(own -> own.low() != 0 && (own.low() & PortAddresses.GROUP) == 0)
              .orElseThrow(
                  () ->
                      CommandFailure.invalid(
                          "\"" + text + "\" is no unicast MAC address such as 52:54:00:12:34:56"));
      var users =
          others.stream().map(Port::new).filter(port -> port.mac().equals(Optional.of(mac)));
      Dependents.refuse(
          mac + " belongs to another port", users.map(Port::name), "give another --mac");
      return mac;
    }

    private List<Address> ips(Network network, AddressBook book) {
      var given = wanted.stream().map(Addresses::parse).toList();
      if (given.stream().map(Address::bits).distinct().count() < given.size()) {
        throw CommandFailure.invalid("give one address of each IP version at most");
      }
      given.forEach(book::check);
      return network.gateways().stream()
          .map(Gateway::isIpv6)
          .map(ipv6 -> Addresses.ofVersion(given, ipv6).orElseGet(() -> book.free(ipv6)))
          .toList();
    }
  }

  @Command(name = "list", description = "Lists the ports.")
  static final class Show extends Listing {
    @Parameters(arity = "0..1", paramLabel = "NETWORK", description = "only those of this network")
    private Optional<String> network;

    Show() {
      super("PORT", "NETWORK", "MAC", "ADDRESSES", "STATE", "IFACE_ID");
    }

    @Override
    Stream<List<String>> lines(Rows rows) {
      var ports =
          network
              .map(name -> Network.read(rows, name).ports(rows))
              .orElseGet(() -> rows.all(LogicalSwitchPort.class));
      return ports.stream()
          .filter(port -> port.row().containsExternalIds(Mark.PORT.key()))
          .map(Port::new)
          .map(Show::line);
    }

    private static List<String> line(Port port) {
      return List.of(
          port.name(),
          port.network(),
          port.mac().map(Address::toString).orElse(""),
          Addresses.text(port.addresses()),
          port.stored().row().getUp() ? "up" : "down",
          port.ifaceId());
    }
  }

  @Command(
      name = "xml",
      description = "Prints the interface of a port for libvirt.",
      abbreviateSynopsis = true)
  static final class Xml extends Subcommand {
    private static final Pattern UUID_FORM =
        Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    @Parameters(paramLabel = "NAME", description = "a port that was added with --libvirt")
    private String name;

    @Override
    public Integer call() {
      try (var client = connect()) {
        var port = Port.read(new Rows(client), name);
        if (!UUID_FORM.matcher(port.ifaceId()).matches() || port.mac().isEmpty()) {
          throw CommandFailure.refused(
              "libvirt needs a UUID as iface-id, and a MAC address; remove port "
                  + name
                  + ", and add it with --libvirt");
        }
        out()
            .printf(
                """
                <interface type='bridge'>
                  <source bridge='br-int'/>
                  <virtualport type='openvswitch'>
                    <parameters interfaceid='%s'/>
                  </virtualport>
                  <mac address='%s'/>
                  <model type='virtio'/>
                </interface>
                """,
                port.ifaceId(), port.mac().get());
      }
      return 0;
    }
  }

  @Command(name = "remove", description = "Removes a port with its rules and floating IPs.")
  static final class Remove extends Change {
    @Parameters(paramLabel = "NAME", description = "the name of the port")
    private String name;

    @Override
    void draft(Rows rows, Draft draft) {
      var port = Port.read(rows, name);
      Dependents.refuseRules(rows, Mark.PORT, name);
      var services =
          rows.marked(LogicalRouterPort.class, Mark.NETWORK, port.network()).stream()
              .map(gateway -> gateway.row().getExternalIdsOrDefault(Mark.ROUTER.key(), ""))
              .flatMap(router -> rows.marked(LoadBalancer.class, Mark.ROUTER, router).stream())
              .map(Stored::row)
              .filter(
                  service ->
                      !Collections.disjoint(
                          Addresses.in(service.getVipsMap().values()), port.addresses()));
      Dependents.refuse(
          "port " + name + " is a back end of services",
          services.map(LoadBalancer::getName),
          "change them with heddlectl service set, or remove them");
      rows.marked(Acl.class, Mark.PORT, name).forEach(draft::delete);
      rows.marked(Nat.class, Mark.PORT, name).forEach(draft::delete);
      draft.delete(port.stored());
    }
  }
}
