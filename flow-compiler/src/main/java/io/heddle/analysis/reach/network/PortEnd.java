package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.security.SecuredPorts;
import io.heddle.framework.flow.Family;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Held;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A port at which connections begin and end.
 *
 * @param ips the addresses in its row
 * @param further the other addresses that it is given: by its port security, or by SLAAC
 * @param shared the addresses of virtual ports that it may have at times
 * @param permitted the addresses that it can use; none if it is disabled
 * @param broadcasts the broadcast addresses for which its port security accepts packets too
 * @param open whether it receives packets for addresses that no port has
 * @param silent whether it answers ARP requests itself, instead of the switch
 * @param contested whether another port of the switch has one of its addresses
 * @param doubt why it is not certain that the port sends and receives
 */
public record PortEnd(
    UUID uuid,
    String name,
    List<Held> held,
    List<Address> ips,
    List<Prefix> further,
    List<Address> shared,
    List<Prefix> permitted,
    List<Prefix> broadcasts,
    boolean open,
    boolean silent,
    boolean contested,
    int tag,
    Optional<String> doubt) {
  private static final long LINK_LOCAL = 0xfe80_0000_0000_0000L;

  /** The addresses of virtual ports, by the names of their parents. */
  static final Relation<String, Address> SHARED =
      new Relation<>(
          "SHARED_ADDRESSES",
          Domain.keys(PortClass.OF_TYPE),
          (type, network) ->
              network.related(PortClass.OF_TYPE, type).stream()
                  .filter(ports -> type == PortClass.Type.INDIRECT)
                  .flatMap(
                      ports -> network.get(LogicalSwitchPort.class, ports.port(network)).stream())
                  .flatMap(
                      row ->
                          VirtualPort.address(row).stream()
                              .flatMap(
                                  ip ->
                                      VirtualPort.parents(row).stream()
                                          .map(name -> new Pair<>(name, ip))))
                  .distinct()
                  .toList());

  /** The IPv6 link-local addresses that follow from its MAC addresses (RFC 4291 appendix A). */
  List<Address> linkLocals() {
    return fromMacs(LINK_LOCAL, held).toList();
  }

  private static Stream<Address> fromMacs(long prefix, List<Held> held) {
    return held.stream().map(own -> Address.eui64(prefix, Address.mac(own.mac())));
  }

  /** The addresses in its row, and the further ones. */
  public List<Prefix> addresses() {
    return Stream.concat(ips.stream().map(Prefix::host), further.stream()).toList();
  }

  /** Whether an address is known to be its own, at least at times. */
  public boolean has(Address ip) {
    return addresses().stream().anyMatch(own -> own.contains(ip))
        || linkLocals().contains(ip)
        || shared.contains(ip);
  }

  /** Whether one of {@link #addresses} is in a set that depends only on this field. */
  public boolean isAmong(PacketSet addresses, HeaderField field) {
    return ips.stream().anyMatch(ip -> addresses.has(field, ip))
        || further.stream()
            .anyMatch(
                own ->
                    own.equals(Prefix.host(own.address()))
                        ? addresses.has(field, own.address())
                        : addresses.overlaps(addresses.space().subnets(field, List.of(own))));
  }

  boolean permits(Address ip) {
    return permitted.stream().anyMatch(subnet -> subnet.contains(ip));
  }

  /** The MAC address that belongs to an IP address, or else the first one. */
  public Optional<Long> mac(Address ip) {
    return Stream.concat(held.stream().filter(own -> own.ips().contains(ip)), held.stream())
        .map(Held::mac)
        .findFirst();
  }

  public record Of(UUID uuid) implements Query<PortEnd> {
    @Override
    public PortEnd answer(Reads network) {
      var port = network.ask(new Topology.PortOf(uuid)).orElseThrow();
      var held = network.ask(new Addressing.AddressesOf(uuid)).held();
      var ips = held.stream().flatMap(own -> own.ips().stream()).distinct().toList();
      var security = SecuredPorts.rules(network, port);
      boolean uplink = port.behind() == Topology.Behind.NETWORK;
      var permitted =
          security.filter(rules -> !uplink).map(Of::permitted).orElse(Packets.EVERYTHING);
      boolean contested = hasRivals(port, held, network);
      return new PortEnd(
          uuid,
          port.name(),
          held,
          ips,
          port.behind() == Topology.Behind.VM
              ? further(port, held, ips, permitted, network)
              : List.of(),
          List.copyOf(network.related(SHARED, port.name())),
          port.enabled() ? permitted : List.of(),
          security.filter(any -> port.enabled()).stream()
              .flatMap(rules -> rules.stations().stream())
              .flatMap(station -> station.networks().stream())
              .flatMap(own -> own.broadcast().stream())
              .map(all -> Prefix.host(all.address()))
              .filter(all -> !ips.contains(all.address()))
              .toList(),
          uplink || port.unknown() || (ips.isEmpty() && !held.isEmpty()),
          port.silent(),
          contested,
          port.tag(),
          doubt(port, held, contested, security, network));
    }

    private static List<Prefix> further(
        Port port, List<Held> held, List<Address> ips, List<Prefix> permitted, Reads network) {
      var made =
          network.ask(new SwitchModel.Autonomous(port.logicalSwitch())).stream()
              .flatMap(prefix -> fromMacs(prefix.address().high(), held))
              .filter(ip -> permitted.stream().anyMatch(subnet -> subnet.contains(ip)))
              .map(Prefix::host);
      var listed =
          permitted.stream()
              .filter(subnet -> subnet.length() > 0 && !subnet.address().isIpv6LinkLocal());
      return Stream.concat(listed, made)
          .filter(
              subnet ->
                  !subnet.equals(Prefix.host(subnet.address())) || !ips.contains(subnet.address()))
          .distinct()
          .toList();
    }

    private static List<Prefix> permitted(SecuredPorts.Rules rules) {
      var all = new ArrayList<Prefix>();
      for (var station : rules.stations()) {
        if (station.free()) {
          return Packets.EVERYTHING;
        }
        var networks = new ArrayList<>(station.networks());
        if (station.uses(Family.IPV6)) {
          networks.add(station.macs().linkLocal());
        }
        for (var own : networks) {
          boolean whole = own.address().network(own.length()).equals(own.address());
          all.add(whole ? new Prefix(own.address(), own.length()) : Prefix.host(own.address()));
        }
      }
      return List.copyOf(all);
    }

    private Optional<String> doubt(
        Port port,
        List<Held> held,
        boolean contested,
        Optional<SecuredPorts.Rules> security,
        Reads network) {
      var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
      if (port.behind() == Topology.Behind.LOCAL) {
        return Optional.of("is reachable only on each host itself");
      } else if (port.vlans().isPresent() || (!row.getParentName().isEmpty() && port.tag() == 0)) {
        return Optional.of("depends on VLAN tags");
      } else if (!row.getParentName().isEmpty()
          && network.index(LogicalSwitchPort.class, "name", row.getParentName()).isEmpty()) {
        return Optional.of("is a container whose parent_name does not exist");
      } else if (port.ofFunction()) {
        return Optional.of("belongs to a network function");
      } else if (port.behind() == Topology.Behind.NETWORK && !port.unknown()) {
        return Optional.of("lacks the address unknown");
      } else if (!row.getOptionsOrDefault("qos_max_rate", "0").matches("[0-9]{1,10}")) {
        return Optional.of("has an invalid qos_max_rate");
      } else if (contested) {
        return Optional.of("shares an address with another port");
      }
      return security
          .filter(rules -> !rules.stations().isEmpty())
          .filter(
              rules ->
                  port.unknown()
                      || held.size() != 1
                      || rules.stations().size() != 1
                      || rules.stations().get(0).macs().address().low() != held.get(0).mac())
          .map(rules -> "has port security for other MAC addresses than one of its own");
    }
  }

  /** Whether another port or a router of the switch has one of these addresses. */
  static boolean hasRivals(Port port, List<Held> held, Reads network) {
    for (var own : held) {
      var mac = new Addressing.Mac(port.logicalSwitch(), own.mac());
      if (network.related(Addressing.PORTS_WITH_MAC, mac).size() > 1
          || ProviderAddresses.rival(port, own.mac(), network).isPresent()) {
        return true;
      }
      for (var ip : own.ips()) {
        var address = new Addressing.SwitchAddress(port.logicalSwitch(), ip);
        if (!ip.isIpv6LinkLocal()
            && (network.related(Addressing.PORTS_WITH_IP, address).size() > 1
                || ProviderAddresses.rival(port, ip, network).isPresent())) {
          return true;
        }
      }
    }
    return false;
  }
}
