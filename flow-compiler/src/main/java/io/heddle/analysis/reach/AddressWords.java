package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Qualifies a change of access that concerns only some addresses of its ports. */
record AddressWords(Reads network) {
  /** The packets of each IP version that a set has. */
  List<PacketSet> versions(PacketSet set) {
    return Stream.of("0.0.0.0/0", "::/0")
        .map(Prefix::of)
        .map(any -> set.and(Packets.space(network).subnets(HeaderField.DESTINATION, List.of(any))))
        .filter(some -> !some.isEmpty())
        .toList();
  }

  /** Names the only IP version of some packets, if both ends also have the other one. */
  String version(Set<UUID> from, Set<UUID> to, PacketSet changed) {
    boolean ipv6 = changed.first().destination().isIpv6();
    Predicate<PortEnd> hasOther = port -> port.ips().stream().anyMatch(ip -> ip.isIpv6() != ipv6);
    Predicate<PortEnd> mayHaveOther = hasOther.or(port -> port.ips().isEmpty());
    boolean both =
        (ends(from).anyMatch(hasOther) && ends(to).anyMatch(mayHaveOther))
            || (ends(to).anyMatch(hasOther) && ends(from).anyMatch(mayHaveOther));
    return !both ? "" : ipv6 ? " over IPv6" : " over IPv4";
  }

  /** Names the source addresses, if they are only further addresses or virtual IPs. */
  String furtherSources(Set<UUID> from, PacketSet changed) {
    var sources = changed.only(HeaderField.SOURCE);
    if (ends(from)
        .anyMatch(
            port ->
                port.ips().isEmpty()
                    || port.ips().stream().anyMatch(ip -> sources.has(HeaderField.SOURCE, ip)))) {
      return "";
    }
    var further =
        ends(from)
            .flatMap(AddressWords::single)
            .filter(ip -> sources.has(HeaderField.SOURCE, ip))
            .map(Address::toString)
            .distinct()
            .sorted()
            .toList();
    return further.isEmpty() || further.size() > Sentences.ADDRESSES
        ? ""
        : " from " + String.join(", ", further);
  }

  /** The further addresses of a port that are no subnets. */
  static Stream<Address> single(PortEnd port) {
    return port.further().stream()
        .filter(one -> one.equals(Prefix.host(one.address())))
        .map(Prefix::address);
  }

  private Stream<PortEnd> ends(Set<UUID> ports) {
    return ports.stream().map(port -> network.ask(new PortEnd.Of(port)));
  }
}
