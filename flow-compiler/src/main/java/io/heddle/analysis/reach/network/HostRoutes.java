package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.dhcp.Dhcp;
import io.heddle.feature.dhcp.OfferedRoutes;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Addressing;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the VMs of a switch send packets, by the subnets and gateways that DHCP and router
 * advertisements give them. Without these, a VM has the subnet of the router port that contains its
 * address, and that port as its gateway.
 *
 * @param ways the packets that each next hop gets
 * @param leased the packets of VMs that use DHCP for IPv4
 * @param leased6 the packets of VMs that get their IPv6 address by DHCP
 */
public record HostRoutes(
    Map<Next, Estimate> ways,
    List<Entry<Next>> entries,
    PacketSet leased,
    PacketSet leased6,
    Direction direction) {
  /** A next hop. */
  record Next(Type type, Optional<PortClass> link, String words) {
    static final Next DIRECT =
        new Next(Type.DIRECT, Optional.empty(), "puts both ends into one subnet");
    static final Next OUTSIDE =
        new Next(Type.OUTSIDE, Optional.empty(), "gives the VM a gateway outside");
    static final Next UNKNOWN =
        new Next(
            Type.UNKNOWN, Optional.empty(), "gives the VM no gateway that is known to be a router");

    enum Type {
      DIRECT,
      LINK,
      OUTSIDE,
      UNKNOWN,
      GONE
    }

    static Next of(PortClass link) {
      return new Next(Type.LINK, Optional.of(link), "gives the VM its gateway");
    }
  }

  /**
   * The VMs that get the same from DHCP.
   *
   * @param others the addresses in the subnet whose ports do not
   * @param routes empty if the row gives none: it is not valid, for IPv6, or for another subnet
   */
  record Lease(UUID row, Prefix subnet, Optional<OfferedRoutes> routes, Set<Address> others) {}

  /** Only exceptions are listed, so that a new port seldom changes the answer. */
  record Leases(UUID logicalSwitch) implements Query<List<Lease>> {
    @Override
    public List<Lease> answer(Reads network) {
      var all = new ArrayList<Address>();
      var byRow = new TreeMap<String, List<List<Address>>>();
      for (var ports : network.related(PortClass.ENDS, logicalSwitch)) {
        for (var uuid : network.related(PortClass.PORTS, ports)) {
          var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
          for (var held : network.ask(new Addressing.AddressesOf(uuid)).held()) {
            all.addAll(held.ips());
            Stream.of(row.getDhcpv4Options(), row.getDhcpv6Options())
                .filter(options -> !options.isEmpty())
                .forEach(
                    options ->
                        byRow.computeIfAbsent(options, none -> new ArrayList<>()).add(held.ips()));
          }
        }
      }
      var leases = new LinkedHashMap<List<Object>, Lease>();
      byRow.forEach(
          (uuid, clients) -> {
            var row = network.require(DhcpOptions.class, uuid);
            var subnet = Packets.subnet(Prefix.of(row.getCidr()));
            var routes =
                subnet.address().isIpv4() ? OfferedRoutes.of(row) : Optional.<OfferedRoutes>empty();
            var lease =
                leases.computeIfAbsent(
                    List.of(subnet, routes),
                    none ->
                        new Lease(
                            UUID.fromString(uuid),
                            subnet,
                            routes,
                            all.stream()
                                .filter(subnet::contains)
                                .collect(Collectors.toCollection(HashSet::new))));
            for (var ips : clients) {
              ips.forEach(lease.others()::remove);
              if (routes.isPresent() && ips.stream().noneMatch(subnet::contains)) {
                // The client gets no answer.
                ips.stream()
                    .filter(ip -> ip.isIpv4())
                    .forEach(
                        ip ->
                            leases.put(
                                List.of(ip),
                                new Lease(
                                    UUID.fromString(uuid),
                                    Prefix.host(ip),
                                    Optional.empty(),
                                    Set.of())));
              }
            }
          });
      return List.copyOf(leases.values());
    }
  }

  /**
   * @param strict whether a next hop is certain only if the VM has no other choice
   */
  public record Of(UUID logicalSwitch, Direction direction, boolean strict)
      implements Query<HostRoutes> {
    @Override
    public HostRoutes answer(Reads network) {
      var space = Packets.space(network);
      var table = new HostTable(this, network);
      var match = FirstMatch.of(table.entries, space);
      var ambiguous = match.ambiguous();
      var ways = new LinkedHashMap<Next, Estimate>();
      match
          .may()
          .forEach(
              (next, packets) -> {
                var given =
                    space.union(
                        table.entries.stream()
                            .filter(entry -> entry.outcome().equals(next))
                            .map(entry -> entry.frames().sure())
                            .toList());
                ways.put(
                    next,
                    new Estimate(strict ? packets.minus(ambiguous) : packets.and(given), packets));
              });
      return new HostRoutes(
          ways, table.entries, table.leased, space.union(table.leased6), direction);
    }
  }

  /** Whether a VM of a switch has an address for which no row gives it routes. */
  public record Guessed(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var leased = network.ask(new Of(logicalSwitch, Direction.REQUEST, true)).leased();
      boolean advertised = !network.ask(new SwitchModel.Advertised(logicalSwitch)).isEmpty();
      return new Party.WithoutLocal(new Party.InSwitch(logicalSwitch, false))
          .parts(network).stream()
              .flatMap(part -> part.ports(network).stream())
              .flatMap(port -> port.ips().stream())
              .anyMatch(ip -> ip.isIpv6() ? !advertised : !leased.has(HeaderField.SOURCE, ip));
    }
  }

  Estimate to(Next next) {
    return ways.getOrDefault(next, Estimate.exactly(leased.space().none()));
  }

  /** The packets that any router gets as a gateway, except one. */
  Estimate toRouters(Optional<PortClass> except) {
    return Estimate.union(
        ways.entrySet().stream()
            .filter(way -> way.getKey().link().isPresent() && !way.getKey().link().equals(except))
            .map(Map.Entry::getValue)
            .toList(),
        leased.space());
  }

  /** The packets whose next hop is no router, but may pass them on. */
  PacketSet elsewhere() {
    return to(Next.OUTSIDE).possible().or(to(Next.UNKNOWN).possible());
  }

  /** Names the row that gives a VM its route, for packets that must take certain ones. */
  Condition condition(Estimate passing, UUID logicalSwitch, Reads network) {
    return new Condition(
        passing,
        packet -> {
          var role = Cause.role(passing, packet, Role.CARRIES);
          var deciding = FirstMatch.deciding(entries, packet);
          var about = direction == Direction.REPLY ? " for the reply" : "";
          if (deciding.isEmpty()) {
            return Cause.of(
                role,
                Cause.row(LogicalSwitch.class, logicalSwitch),
                "gives the VM no gateway" + about,
                network);
          }
          var entry =
              deciding.stream()
                  .filter(one -> one.outcome().equals(Next.UNKNOWN))
                  .findFirst()
                  .orElse(deciding.get(0));
          boolean choice =
              !entry.outcome().equals(Next.UNKNOWN)
                  && deciding.stream().map(Entry::outcome).distinct().count() > 1;
          var words =
              choice
                  ? "gives the VM one of several ways"
                  : role == Role.DOUBTS && entry.outcome().link().isPresent()
                      ? "gives the VM another gateway"
                      : entry.outcome().words();
          return Cause.of(role, entry.row(), words + about, network);
        });
  }

  /** The first messages of DHCP clients. */
  private record Requests(Family family) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var packets = Packets.of(network);
      var space = packets.space;
      var udp = packets.protocols(Packets.UDP).and(space.toGroups());
      return family == Family.IPV4
          ? udp.and(packets.from(68, 68))
              .and(packets.to(67, 67))
              .and(space.address(HeaderField.SOURCE, Address.ip(new byte[4])))
              .and(space.address(HeaderField.DESTINATION, Address.ip(new byte[] {-1, -1, -1, -1})))
          : udp.and(packets.from(546, 546))
              .and(packets.to(547, 547))
              .and(space.subnets(HeaderField.SOURCE, List.of(Packets.LINK_LOCAL)))
              .and(space.address(HeaderField.DESTINATION, Dhcp.SERVERS));
    }
  }

  /** A VM whose DHCP requests are dropped may have no address. */
  List<Condition> served(PortClass port, Reads network) {
    var space = leased.space();
    var unserved = space.none();
    for (var family : Family.values()) {
      var clients = family == Family.IPV4 ? leased : leased6;
      if (!clients.isEmpty()) {
        var requests = network.ask(new Requests(family));
        var rules = new Crossing(port.logicalSwitch(), network).rules(port, Direction.REQUEST);
        unserved = requests.overlaps(rules.possible()) ? unserved : unserved.or(clients);
      }
    }
    if (unserved.isEmpty()) {
      return List.of();
    }
    var row = Cause.row(LogicalSwitch.class, port.logicalSwitch());
    return List.of(
        Condition.of(
            Estimate.exactly(space.all()).doubting(unserved),
            row,
            "",
            "has ACLs that drop the VM's DHCP requests",
            network));
  }
}
