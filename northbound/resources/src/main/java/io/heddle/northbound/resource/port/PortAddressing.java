package io.heddle.northbound.resource.port;

import com.google.common.base.Splitter;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.SelectedRows;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the MAC and IP addresses of a port.
 *
 * @param present may not exist yet
 * @param recorded the addresses that were written last
 */
record PortAddressing(String name, Port present, Network network, String recorded, Draft draft) {
  /** Returns the MAC address, and then one address for each subnet. */
  List<Address> choose(PortResource wanted) {
    var chosen = new ArrayList<Address>(List.of(mac(wanted.getMac())));
    var given = wanted.getAddressesList().stream().map(Addresses::parse).toList();
    if (given.stream().map(Address::bits).distinct().count() < given.size()) {
      throw CommandFailure.invalid("give one address of each IP version at most");
    }
    var book = network.book(draft.rows());
    var known = known().filter(one -> !moved() && !one.isMac()).toList();
    var held = moved() ? List.<Address>of() : present.addresses();
    for (boolean ipv6 : List.of(false, true)) {
      var own = known.stream().filter(one -> one.isIpv6() == ipv6).toList();
      var address =
          Addresses.ofVersion(given, ipv6).or(() -> own.stream().filter(book::fits).findFirst());
      boolean needed = Gateway.ofVersion(network.gateways(), ipv6).isPresent();
      if (!own.isEmpty()
          && address.filter(own::contains).isEmpty()
          && (needed || own.stream().anyMatch(this::wasInNetwork))) {
        draft.keep("port " + name, "addresses", own, address);
      }
      if (address.isPresent()) {
        if (!held.contains(address.get()) || !book.fits(address.get())) {
          book.take(address.get(), book.fits(address.get()) ? "port " + name : "", draft);
        }
        chosen.add(address.get());
      } else if (needed && (!own.isEmpty() || !leftToOwner())) {
        chosen.add(book.free(ipv6, draft));
      }
    }
    return chosen;
  }

  /** The port of another owner gets an address of a new subnet only from that owner. */
  private boolean leftToOwner() {
    var rights = draft.rights();
    return rights.follows()
        && !rights.former().isEmpty()
        && !rights
            .former()
            .equals(draft.rows().named(LogicalSwitch.class, Mark.NETWORK, network.name()).owner());
  }

  private boolean moved() {
    return !present.network().equals(network.name());
  }

  /** The addresses that the port has or had. Pruning undoes the edits of other clients. */
  private Stream<Address> known() {
    var row = present.stored().row();
    var last =
        SelectedRows.addresses(LogicalSwitchPort.newBuilder().addAddresses(recorded).build());
    return draft.rights().exact()
        ? Stream.concat(last, SelectedRows.addresses(row)).distinct()
        : Stream.concat(SelectedRows.addresses(row), last).distinct();
  }

  private boolean wasInNetwork(Address address) {
    return Network.gateways(draft.base(), present.network()).stream()
        .anyMatch(own -> own.subnet().contains(address));
  }

  private Address mac(String asked) {
    var text =
        Fields.given(asked)
            .or(() -> known().filter(Address::isMac).findFirst().map(Address::toString))
            .orElseGet(() -> Addresses.mac(network.uuid() + name));
    var mac =
        AddressText.mac(text)
            .filter(own -> own.low() != 0 && (own.low() & PortAddresses.GROUP) == 0)
            .orElseThrow(
                () ->
                    CommandFailure.invalid(
                        "\"" + text + "\" is no unicast MAC address such as 52:54:00:12:34:56"));
    if (moved() || !present.mac().equals(Optional.of(mac))) {
      draft.rows().reserve(network.uuid(), mac);
      refuseUsers(mac, port -> !draft.whole().writes("port " + port));
      draft.later(Phase.CHECKS, () -> refuseUsers(mac, port -> true));
    }
    return mac;
  }

  private void refuseUsers(Address mac, Predicate<String> counts) {
    var users =
        draft.rows().ports(network.uuid(), mac).map(Port::name).filter(port -> !port.equals(name));
    Dependents.refuse(
        Reason.EXISTS,
        mac + " belongs to another port",
        users.filter(counts),
        "give the port another MAC address");
  }

  /**
   * Returns the entries for addresses or port_security. Addresses that other clients have added
   * stay, unless the change prunes or replaces an IP address.
   */
  List<String> entries(List<String> old, List<Address> chosen) {
    var own = Addresses.text(chosen);
    var ips = chosen.subList(1, chosen.size());
    if (draft.rights().exact() || old.isEmpty() || moved() || replacesAddress(ips)) {
      return List.of(own);
    }
    var mac = chosen.get(0);
    var entries = new ArrayList<String>();
    var missing = new ArrayList<>(ips);
    missing.removeAll(Addresses.in(old));
    boolean found = false;
    for (var text : old) {
      var first = text.split(" ", 2)[0];
      var written = AddressText.mac(first);
      if (written.isPresent() && (written.equals(present.mac()) || written.get().equals(mac))) {
        var added = found || missing.isEmpty() ? "" : " " + Addresses.text(missing);
        entries.add(
            (written.get().equals(mac) ? first : mac) + text.substring(first.length()) + added);
        found = true;
      } else {
        entries.add(text);
      }
    }
    if (!found) {
      entries.add(0, own);
    }
    return List.copyOf(entries);
  }

  /**
   * The entries of port_security for the addresses of virtual ports that this one is a parent of.
   */
  Stream<String> forVirtualIps() {
    return present.stored().row().getPortSecurityList().stream()
        .filter(entry -> draft.rights().exact())
        .filter(
            entry -> {
              var ips = Addresses.in(List.of(entry));
              return !ips.isEmpty() && ips.stream().allMatch(this::isVirtualIp);
            });
  }

  private boolean isVirtualIp(Address address) {
    return draft
        .rows()
        .ports(network.uuid(), address)
        .map(port -> port.stored().row())
        .filter(port -> port.getType().equals("virtual") && !Implied.has(port))
        .flatMap(
            port ->
                Splitter.on(',')
                    .trimResults()
                    .splitToStream(port.getOptionsOrDefault("virtual-parents", "")))
        .anyMatch(present.ifaceId()::equals);
  }

  private boolean replacesAddress(List<Address> ips) {
    var held = present.addresses();
    return Stream.of(false, true)
        .flatMap(ipv6 -> Addresses.ofVersion(held, ipv6).stream())
        .anyMatch(
            old ->
                Addresses.ofVersion(ips, old.isIpv6())
                    .map(own -> !held.contains(own))
                    .orElseGet(() -> wasInNetwork(old)));
  }
}
