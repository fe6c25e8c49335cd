package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.network.HostRoutes.Next;
import io.heddle.analysis.reach.network.SwitchModel.Link;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Reads;
import io.heddle.feature.dhcp.Dhcp;
import io.heddle.feature.ra.RouterAdvertisement;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routing tables of all VMs in a switch, as one table whose entries also match the source. */
final class HostTable {
  /** Above the priorities of all routes. */
  private static final int TOP = 2 * Family.IPV6.width() + 2;

  final List<Entry<Next>> entries = new ArrayList<>();
  final PacketSet leased;
  final List<PacketSet> leased6 = new ArrayList<>();

  private final HostRoutes.Of key;
  private final Reads network;
  private final PacketSpace space;
  private final SwitchModel model;
  private final Map<Link, RouterAdvertisement> advertised;
  private final List<PortClass> outside;

  /** The packets of the VMs that have DHCPv6, and so only the routes of advertisements. */
  private final List<PacketSet> solicited = new ArrayList<>();

  HostTable(HostRoutes.Of key, Reads network) {
    this.key = key;
    this.network = network;
    this.space = Packets.space(network);
    this.model = network.ask(new SwitchModel.Of(key.logicalSwitch()));
    this.advertised = network.ask(new SwitchModel.Advertised(key.logicalSwitch()));
    this.outside =
        new Party.Outside().parts(key.logicalSwitch(), network).stream().map(Part::of).toList();
    this.leased =
        space.union(
            network.ask(new HostRoutes.Leases(key.logicalSwitch())).stream()
                .map(this::addLease)
                .toList());
    addAdvertised();
    for (var family : Family.values()) {
      addStatic(space.of(family).minus(leased), family);
    }
  }

  /** Returns the packets of the VMs that get their routes from this lease. */
  private PacketSet addLease(HostRoutes.Lease lease) {
    var row = Cause.row(DhcpOptions.class, lease.row());
    var subnet = lease.subnet();
    var from =
        from(List.of(subnet))
            .minus(space.addresses(key.direction().source(), lease.others()))
            .minus(unlisted());
    if (subnet.address().isIpv6()
        && Dhcp.isStateful(network.get(DhcpOptions.class, lease.row()).orElseThrow())) {
      leased6.add(from);
    }
    if (lease.routes().isEmpty()) {
      // DHCPv6 names neither a subnet nor a gateway.
      if (subnet.address().isIpv4() || (advertised.isEmpty() && outside.isEmpty())) {
        entries.add(new Entry<>(TOP, Estimate.atMost(from), Next.UNKNOWN, row));
      } else if (!advertised.isEmpty()) {
        solicited.add(from);
      }
      return space.none();
    }
    int length = lease.routes().get().length();
    var link = new Prefix(subnet.address(), Math.min(length, subnet.length()));
    boolean alone = length == Family.IPV4.width();
    if (!alone) {
      add(from, link, length <= subnet.length(), Next.DIRECT, row);
    }
    for (var route : lease.routes().get().routes()) {
      // Some clients refuse a gateway that is not in their subnet.
      boolean certain = route.certain() && (alone || route.via().stream().allMatch(link::contains));
      var next = route.via().map(this::gateway).orElse(Next.DIRECT);
      boolean mistaken = next.equals(Next.OUTSIDE) && hasInnerRouter(route.via().orElseThrow());
      add(from, new Prefix(route.network(), route.length()), certain && !mistaken, next, row);
    }
    return from;
  }

  /** The packets of VMs whose rows have no address that DHCP could give them. */
  private PacketSet unlisted() {
    var listed = vms().collect(Collectors.partitioningBy(port -> !port.ips().isEmpty()));
    if (listed.get(false).isEmpty()) {
      return space.none();
    }
    return from(listed.get(false).stream().flatMap(port -> port.permitted().stream()).toList())
        .and(network.ask(new PartAddresses.Unowned(key.logicalSwitch(), key.direction().source())))
        .minus(from(listed.get(true).stream().flatMap(port -> port.further().stream()).toList()));
  }

  /** Where a router serves the VMs of a VLAN, another gateway in its subnet may not exist. */
  private boolean hasInnerRouter(Address gateway) {
    return model.links().stream()
        .filter(link -> link.networks().stream().anyMatch(own -> own.contains(gateway)))
        .anyMatch(link -> !leadsOut(link));
  }

  private Next gateway(Address ip) {
    var field = HeaderField.DESTINATION;
    var neighbours = network.ask(new Neighbours.Of(key.logicalSwitch(), field));
    for (var link : neighbours.byLink().entrySet()) {
      if (link.getValue().sure().has(field, ip)) {
        return Next.of(link.getKey());
      }
    }
    if (network
            .ask(new PhysicalSegment.TakenIn(key.logicalSwitch(), field))
            .possible()
            .has(field, ip)
        || neighbours.unclear().has(field, ip)
        || !model.patches().isEmpty()
        || outside.stream()
            .anyMatch(
                port ->
                    PhysicalSegment.taken(port, field, network)
                        .addresses()
                        .possible()
                        .has(field, ip))) {
      return Next.UNKNOWN;
    } else if (!outside.isEmpty()) {
      return Next.OUTSIDE;
    }
    return vms().anyMatch(port -> port.open() || port.has(ip))
        ? Next.UNKNOWN
        : new Next(
            Next.Type.GONE,
            Optional.empty(),
            "names " + ip.toString() + ", which no port has, as the gateway");
  }

  private void addAdvertised() {
    var all = space.of(Family.IPV6);
    advertised.forEach(
        (link, advertisement) -> {
          advertisement
              .prefixes()
              .forEach(prefix -> add(all, Packets.subnet(prefix), true, Next.DIRECT, row(link)));
          advertisement
              .routes()
              .forEach(
                  route ->
                      add(
                          all,
                          Packets.subnet(route.prefix()),
                          false,
                          Next.of(link.port()),
                          row(link)));
          if (advertisement.lifetime() > 0) {
            add(all, everything(Family.IPV6), true, Next.of(link.port()), row(link));
          }
        });
  }

  private void addStatic(PacketSet senders, Family family) {
    var all = everything(family);
    var itself = Cause.row(LogicalSwitch.class, key.logicalSwitch());
    var links =
        model.links().stream()
            .filter(link -> link.networks().stream().anyMatch(own -> all.contains(own.address())))
            .toList();
    var rest = senders;
    var inner = space.none();
    for (var link : links) {
      var from = senders.and(from(link.networks()));
      rest = rest.minus(from);
      link.networks()
          .forEach(own -> add(from.and(from(List.of(own))), own, true, Next.DIRECT, row(link)));
      // In a provider network, the ports of tenants' routers are not the gateways of VMs.
      boolean tenant = !outside.isEmpty() && leadsOut(link);
      if (!tenant || !key.strict()) {
        boolean withdrawn =
            family == Family.IPV6
                && advertised.containsKey(link)
                && advertised.get(link).lifetime() == 0;
        add(from, all, !withdrawn, Next.of(link.port()), row(link));
      }
      if (!tenant) {
        inner = inner.or(from);
      }
    }
    if (!outside.isEmpty()) {
      var unserved = senders.minus(inner);
      add(key.strict() ? unserved.minus(rest) : unserved, all, true, Next.OUTSIDE, itself);
      if (!key.strict()) {
        // Where a router serves the VMs of a VLAN, there may be no other gateway.
        add(inner, all, false, Next.OUTSIDE, itself);
      }
    }
    // No row names the subnet of the other VMs, so they may take any way.
    var others = rest.minus(space.union(solicited)).minus(addFixed(rest, all, links));
    add(others, all, true, Next.DIRECT, itself);
    links.forEach(link -> add(others, all, true, Next.of(link.port()), row(link)));
    if (!links.isEmpty()) {
      var alike =
          vms()
              .flatMap(port -> port.ips().stream())
              .filter(ip -> others.has(key.direction().source(), ip))
              .toList();
      if (!alike.isEmpty()) {
        var packets = others.and(space.addresses(key.direction().destination(), alike));
        entries.add(new Entry<>(TOP - 1, Estimate.exactly(packets), Next.DIRECT, itself));
      }
    }
  }

  /**
   * Pods with fixed addresses send all packets to the router of their node. Returns these packets.
   */
  private PacketSet addFixed(PacketSet senders, Prefix all, List<Link> links) {
    if (links.size() != 1) {
      return space.none();
    }
    var source = key.direction().source();
    var fixed =
        vms()
            .filter(port -> port.ips().stream().anyMatch(ip -> senders.has(source, ip)))
            .filter(
                port ->
                    network
                        .get(LogicalSwitchPort.class, port.uuid())
                        .orElseThrow()
                        .containsExternalIds(KubernetesMarks.FIXED))
            .flatMap(port -> port.ips().stream())
            .toList();
    var packets = senders.and(space.addresses(source, fixed));
    add(packets, all, true, Next.of(links.get(0).port()), row(links.get(0)));
    return packets;
  }

  private boolean leadsOut(Link link) {
    return network.ask(new RouterModel.IsOuter(link.router().uuid()));
  }

  /** Of equal prefixes, the VM's own subnet comes first. */
  private void add(PacketSet from, Prefix to, boolean certain, Next next, RowIdentity row) {
    var packets = from.and(space.subnets(key.direction().destination(), List.of(to)));
    int priority = 2 * to.length() + (to.length() > 0 && next.equals(Next.DIRECT) ? 1 : 0);
    if (!packets.isEmpty()) {
      entries.add(
          new Entry<>(
              priority, certain ? Estimate.exactly(packets) : Estimate.atMost(packets), next, row));
    }
  }

  private Stream<PortEnd> vms() {
    return new Party.InSwitch(key.logicalSwitch(), false)
        .parts(network).stream().flatMap(part -> part.ports(network).stream());
  }

  private PacketSet from(List<Prefix> subnets) {
    return space.subnets(key.direction().source(), subnets);
  }

  private static Prefix everything(Family family) {
    return new Prefix(family.address(Bits.ZERO), 0);
  }

  private static RowIdentity row(Link link) {
    return Cause.row(LogicalRouterPort.class, link.router().uuid());
  }
}
