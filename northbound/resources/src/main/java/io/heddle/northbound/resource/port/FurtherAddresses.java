package io.heddle.northbound.resource.port;

import com.google.common.base.Splitter;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.Settings;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortResource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The further addresses and virtual IPs of a port. They follow its main addresses in the same
 * entries.
 */
record FurtherAddresses(List<Address> own, List<Address> virtual) {
  /** Returns the port as it would be without them. */
  static Port without(Port port) {
    var added =
        Set.copyOf(
            Addresses.texts(
                Stream.concat(port.furtherAddresses().stream(), port.virtualIps().stream())
                    .toList()));
    if (added.isEmpty()) {
      return port;
    }
    var row = port.stored().row();
    return new Port(
        new Stored<>(
            port.stored().uuid(),
            row.toBuilder()
                .clearAddresses()
                .addAllAddresses(without(row.getAddressesList(), added))
                .clearPortSecurity()
                .addAllPortSecurity(without(row.getPortSecurityList(), added))
                .build()));
  }

  /** An entry that loses all its IP addresses goes, because it would permit any. */
  private static List<String> without(List<String> entries, Set<String> added) {
    var remaining = new ArrayList<String>();
    for (var entry : entries) {
      var rest =
          Splitter.on(' ')
              .splitToStream(entry)
              .filter(word -> !added.contains(word))
              .collect(Collectors.joining(" "));
      if (rest.equals(entry) || !Addresses.in(List.of(rest)).isEmpty()) {
        remaining.add(rest);
      }
    }
    return remaining;
  }

  /**
   * @param lease the port's main addresses
   */
  static FurtherAddresses take(
      PortResource wanted,
      Port present,
      Network network,
      List<Address> lease,
      Settings settings,
      Draft draft) {
    var own =
        settings.list(
            Port.FURTHER, "further_addresses", wanted.getFurtherAddressesList(), Addresses::parse);
    var virtual =
        settings.list(Port.VIRTUAL, "virtual_ips", wanted.getVirtualIpsList(), Addresses::parse);
    var seen = new HashSet<>(lease);
    Stream.concat(own.stream(), virtual.stream())
        .filter(address -> !seen.add(address))
        .findFirst()
        .ifPresent(
            address -> {
              throw CommandFailure.invalid(address + " is among the port's addresses twice");
            });
    var book = network.book(draft.rows());
    boolean stays = present.network().equals(network.name());
    for (var address : own) {
      if (!stays || !present.addresses().contains(address) || !book.fits(address)) {
        book.take(address, book.fits(address) ? "port " + wanted.getName() : "", draft);
      }
    }
    for (var address : virtual) {
      if (!stays || !present.virtualIps().contains(address) || !book.fits(address)) {
        var row = PortRows.virtualName(network.name(), address);
        book.take(address, book.fits(address) ? "port " + row : "", draft);
        // Each port that shares the address can take the packets of the others.
        draft.later(
            Phase.NAMES, () -> Consent.checkPorts(PortRows.parents(row, draft.rows()), draft));
      }
    }
    return new FurtherAddresses(own, virtual);
  }

  /** Adds them to the entries with this MAC address. */
  void addTo(LogicalSwitchPort.Builder port, Address mac) {
    var addresses = added(port.getAddressesList(), mac, own);
    var security =
        added(
            port.getPortSecurityList(),
            mac,
            Stream.concat(own.stream(), virtual.stream()).toList());
    port.clearAddresses()
        .addAllAddresses(addresses)
        .clearPortSecurity()
        .addAllPortSecurity(security);
  }

  private static List<String> added(List<String> entries, Address mac, List<Address> addresses) {
    var all = new ArrayList<>(entries);
    var missing =
        addresses.stream().filter(address -> !Addresses.in(entries).contains(address)).toList();
    IntStream.range(0, all.size())
        .filter(
            i ->
                !missing.isEmpty()
                    && AddressText.mac(all.get(i).split(" ", 2)[0]).equals(Optional.of(mac)))
        .findFirst()
        .ifPresent(i -> all.set(i, all.get(i) + " " + Addresses.text(missing)));
    return all;
  }
}
