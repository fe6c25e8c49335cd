package io.heddle.northbound.resource;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortGroup;
import io.heddle.v1.PortResource;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The ports of VMs. */
final class Ports implements ResourceKind<PortResource> {
  /** Traces and ovn-nbctl know this as the second name of a port. */
  private static final String ALIAS = "neutron:port_name";

  @Override
  public Stream<PortResource> all(PortResource selection, Rows rows) {
    return Fields.given(selection.getNetwork())
        .map(name -> Network.read(rows, name).ports(rows))
        .orElseGet(() -> rows.all(LogicalSwitchPort.class))
        .stream()
        .filter(one -> one.row().containsExternalIds(Mark.PORT.key()))
        .map(Ports::describe);
  }

  @Override
  public Optional<PortResource> find(PortResource wanted, Rows rows) {
    return rows.marked(LogicalSwitchPort.class, Mark.PORT, wanted.getName()).stream()
        .findFirst()
        .map(Ports::describe);
  }

  @Override
  public CommandFailure absent(PortResource wanted, Rows rows) {
    return rows.absent(LogicalSwitchPort.class, Mark.PORT, wanted.getName());
  }

  private static PortResource describe(Stored<LogicalSwitchPort> stored) {
    var port = new Port(stored);
    return PortResource.newBuilder()
        .setName(port.name())
        .setNetwork(port.network())
        .addAllAddresses(Addresses.texts(port.addresses()))
        .setMac(port.mac().map(Address::toString).orElse(""))
        .setLibvirt(!port.ifaceId().equals(port.name()))
        .setPortSecurity(stored.row().getPortSecurityCount() > 0)
        .setIfaceId(port.ifaceId())
        .setUp(stored.row().getUp())
        .build();
  }

  @Override
  public void create(PortResource wanted, Rows rows, Draft draft) {
    var name = wanted.getName();
    var networkName = wanted.getNetwork();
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
        mac(wanted, network, others, rows)
            + " "
            + Addresses.text(ips(wanted.getAddressesList(), network, network.book(rows, others)));
    var port =
        LogicalSwitchPort.newBuilder()
            .setName(name)
            .setLogicalSwitch(network.uuid())
            .addAddresses(addresses)
            .addPortGroups(rows.part(PortGroup.class, Mark.NETWORK, networkName).uuid())
            .putExternalIds(Mark.PORT.key(), name)
            .putExternalIds(Mark.NETWORK.key(), networkName);
    if (!wanted.hasPortSecurity() || wanted.getPortSecurity()) {
      port.addPortSecurity(addresses);
    }
    if (wanted.getLibvirt()) {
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

  @Override
  public void update(PortResource wanted, PortResource present, Rows rows, Draft draft) {
    var name = wanted.getName();
    var port = Port.read(rows, name);
    boolean same =
        wanted.getAddressesList().stream()
            .map(Addresses::parse)
            .allMatch(port.addresses()::contains);
    Fields.keep(
        "port " + name,
        same ? wanted.toBuilder().clearAddresses().build() : wanted,
        present,
        "network",
        "addresses",
        "libvirt");
    var old = port.stored().row();
    var row = old.toBuilder();
    if (!wanted.getMac().isEmpty() && !AddressText.mac(wanted.getMac()).equals(port.mac())) {
      var network = Network.read(rows, port.network());
      var mac = mac(wanted, network, network.ports(rows), rows).toString();
      row.clearAddresses().clearPortSecurity();
      old.getAddressesList().forEach(text -> row.addAddresses(withMac(text, port, mac)));
      old.getPortSecurityList().forEach(text -> row.addPortSecurity(withMac(text, port, mac)));
    }
    if (wanted.hasPortSecurity() && wanted.getPortSecurity() != present.getPortSecurity()) {
      row.clearPortSecurity()
          .addAllPortSecurity(wanted.getPortSecurity() ? row.getAddressesList() : List.of());
    }
    draft.update(port.stored(), row);
  }

  /** Keeps the addresses that other clients have added. */
  private static String withMac(String text, Port port, String mac) {
    var first = text.split(" ", 2)[0];
    return port.mac().isPresent() && AddressText.mac(first).equals(port.mac())
        ? mac + text.substring(first.length())
        : text;
  }

  @Override
  public void delete(PortResource wanted, Rows rows, Draft draft) {
    var name = wanted.getName();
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

  private static Address mac(
      PortResource wanted, Network network, List<Stored<LogicalSwitchPort>> others, Rows rows) {
    var text =
        Fields.given(wanted.getMac())
            .orElseGet(() -> Addresses.mac(network.uuid() + wanted.getName()));
    var mac =
        AddressText.mac(text)
            .filter(own -> own.low() != 0 && (own.low() & PortAddresses.GROUP) == 0)
            .orElseThrow(
                () ->
                    CommandFailure.invalid(
                        "\"" + text + "\" is no unicast MAC address such as 52:54:00:12:34:56"));
    var users = others.stream().map(Port::new).filter(port -> port.mac().equals(Optional.of(mac)));
    Dependents.refuse(
        mac + " belongs to another port", users.map(Port::name), "give another --mac");
    rows.reserve(network.uuid(), mac);
    return mac;
  }

  private static List<Address> ips(List<String> wanted, Network network, AddressBook book) {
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
