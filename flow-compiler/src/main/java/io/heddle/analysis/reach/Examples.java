package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.NatRewrites;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Passage;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.analysis.reach.network.SwitchModel;
import io.heddle.analysis.reach.sets.Header;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.v1.ExamplePacket;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Chooses single packets, and writes them for {@code heddlectl trace}. */
final class Examples {
  /** Locally administered addresses, for machines outside. */
  private static final long SENDER = 0x0200_0000_0001L;

  private static final long RECEIVER = 0x0200_0000_0002L;

  private static final int CLIENT_PORT = 50_000;
  private static final int SSH = 22;

  private Examples() {}

  /** The packet of a set that people would try first. */
  static Header choose(PacketSet set, Reads network) {
    var packets = Packets.of(network);
    var space = packets.space;
    var chosen =
        set.minus(space.toGroups())
            .preferring(packets.ordinary)
            .preferring(space.of(Family.IPV4))
            .preferring(space.subnets(HeaderField.DESTINATION, List.of(Packets.LINK_LOCAL)).not())
            .preferring(space.subnets(HeaderField.SOURCE, List.of(Packets.LINK_LOCAL)).not())
            .preferring(packets.conversations)
            .preferring(packets.protocols(Packets.TCP))
            .preferring(packets.to(SSH, SSH))
            .preferring(packets.from(CLIENT_PORT, CLIENT_PORT))
            .preferring(documentation(HeaderField.DESTINATION, 9, space))
            .preferring(hosts(HeaderField.DESTINATION, space));
    var destination = chosen.first().destination();
    return chosen
        .and(space.address(HeaderField.DESTINATION, destination))
        .preferring(space.address(HeaderField.SOURCE, destination).not())
        .preferring(documentation(HeaderField.SOURCE, 7, space))
        .preferring(hosts(HeaderField.SOURCE, space))
        .first();
  }

  /** Addresses that end in 7. The lowest address of a network would not be that of a host. */
  private static PacketSet hosts(HeaderField field, PacketSpace space) {
    var seven = List.of(new PacketSpace.Masked(Bits.of(7), Bits.ones(Byte.SIZE)));
    return space.union(
        Stream.of(Family.values())
            .map(family -> space.of(family).and(space.anyOf(field, family.width(), seven)))
            .toList());
  }

  /** An address for documentation in each IP version (RFC 5737, RFC 3849). */
  private static PacketSet documentation(HeaderField field, int host, PacketSpace space) {
    return space.subnets(
        field,
        Stream.of("203.0.113." + host, "2001:db8:ffff::" + host)
            .map(Prefix::of)
            .map(Packets::subnet)
            .toList());
  }

  /**
   * @param passage the explanation of the packet, which shows the MAC address that it needs
   */
  static ExamplePacket of(UUID sender, Header packet, Passage passage, Reads network) {
    var port = network.ask(new PortEnd.Of(sender));
    var receiver = receiver(passage, network);
    boolean ipv4 = packet.source().isIpv4();
    var text =
        "eth %s > %s %s%s %s > %s %s"
            .formatted(
                Address.mac(port.mac(packet.source()).orElse(SENDER)),
                Address.mac(nextHop(sender, packet.destination(), passage, network)),
                port.tag() == 0 ? "" : "vlan " + port.tag() + " ",
                ipv4 ? "ip" : "ip6",
                packet.source().toString(),
                packet.destination().toString(),
                transport(packet));
    return ExamplePacket.newBuilder()
        .setPort(port.name())
        .setPacket(text)
        .setReceiver(receiver.map(PortEnd::name).orElse(""))
        .build();
  }

  static Optional<PortEnd> receiver(Passage passage, Reads network) {
    return passage
        .last(Role.RECEIVES)
        .map(cause -> network.ask(new PortEnd.Of(cause.row().uuid())));
  }

  private static long nextHop(UUID sender, Address destination, Passage passage, Reads network) {
    var from = PortClass.of(sender, network);
    var address = new Addressing.SwitchAddress(from.logicalSwitch(), destination);
    return passage
        .first(Role.ENTERS)
        .map(
            link ->
                floating(destination, passage, network)
                    .filter(mac -> from.type().isOutside())
                    .orElseGet(
                        () -> network.ask(new RouterPortOf(link.row().uuid())).orElseThrow().mac()))
        .or(() -> receiver(passage, network).map(port -> port.mac(destination).orElse(RECEIVER)))
        .or(
            () ->
                Addressing.owner(network, Addressing.PORTS_WITH_IP, address)
                    .map(port -> Addressing.mac(network, port, destination)))
        .or(
            () ->
                SwitchModel.of(from, network).links().stream()
                    .map(link -> link.router().mac())
                    .findFirst())
        .orElse(RECEIVER);
  }

  /** The MAC address of a floating IP that the host of its VM translates. */
  private static Optional<Long> floating(Address destination, Passage passage, Reads network) {
    var router =
        network
            .ask(new RouterPortOf(passage.first(Role.ENTERS).orElseThrow().row().uuid()))
            .orElseThrow()
            .router();
    return network.ask(new NatRewrites.RulesOf(router)).stream()
        .filter(nat -> nat.distributed() && nat.rule().external().equals(destination))
        .filter(
            nat ->
                passage.trail().stream().anyMatch(cause -> cause.row().uuid().equals(nat.uuid())))
        .map(nat -> PortAddresses.macBits(nat.row().getExternalMac()))
        .findFirst();
  }

  private static String transport(Header packet) {
    return ServiceText.name(packet.protocol())
        .map(
            name ->
                "%s %d > %d"
                    .formatted(
                        name.toLowerCase(Locale.ROOT),
                        packet.sourcePort(),
                        packet.destinationPort()))
        .orElseGet(
            () -> {
              if (ServiceText.isPing(packet)) {
                return "icmp echo id 1";
              }
              return ServiceText.isIcmp(packet)
                  ? "icmp type %d code %d".formatted(packet.destinationPort(), packet.sourcePort())
                  : "proto " + packet.protocol();
            });
  }
}
