package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.SwitchModel.Link;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.neighbour.ArpProxy;
import io.heddle.feature.neighbour.NeighbourMacs;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.Topology;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.v1.ForwardingGroup;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.StaticMacBinding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The addresses in a switch for which routers send packets to other routers.
 *
 * @param byLink the packets with an address that each link gets
 * @param routers those of all links
 * @param unclear those with an address that any port may get: of MAC bindings, forwarding groups
 *     and virtual ports
 */
public record Neighbours(Map<PortClass, Estimate> byLink, Estimate routers, PacketSet unclear) {
  /**
   * @param field the one that has the address
   */
  public record Of(UUID logicalSwitch, HeaderField field) implements Query<Neighbours> {
    @Override
    public Neighbours answer(Reads network) {
      var space = Packets.space(network);
      var model = network.ask(new SwitchModel.Of(logicalSwitch));
      var unclear = space.addresses(field, unclear(model, network));
      var claimed = new LinkedHashMap<PortClass, PacketSet>();
      var sure = new HashMap<PortClass, PacketSet>();
      for (var link : model.links()) {
        var held = network.ask(new HeldBy(link, field));
        var learned = space.addresses(field, Learned.at(link, network));
        claimed.put(link.port(), held.possible().or(learned));
        sure.put(link.port(), held.sure());
      }
      var contested = new FirstMatch<>(claimed, unclear).ambiguous();
      var byLink = new LinkedHashMap<PortClass, Estimate>();
      claimed.forEach(
          (link, packets) ->
              byLink.put(link, new Estimate(sure.get(link).minus(contested), packets.or(unclear))));
      return new Neighbours(byLink, Estimate.union(List.copyOf(byLink.values()), space), unclear);
    }

    private List<Address> unclear(SwitchModel model, Reads network) {
      var ips = new ArrayList<>(network.ask(new Learned.AtVms(logicalSwitch)));
      Consumer<String> add =
          text -> Prefix.parse(text).ifPresent(prefix -> ips.add(Packets.subnet(prefix).address()));
      for (var uuid : network.index(ForwardingGroup.class, "switches", logicalSwitch.toString())) {
        add.accept(network.get(ForwardingGroup.class, uuid).orElseThrow().getVip());
      }
      for (var link : model.links()) {
        for (var row :
            network.values(StaticMacBinding.class, "logical_port", link.router().name()).toList()) {
          var mac = new Mac(logicalSwitch, PortAddresses.macBits(row.getMac()));
          boolean held = network.ask(new HeldByAny(logicalSwitch, row.getIp()));
          if (held || !network.related(Addressing.PORTS_WITH_MAC, mac).isEmpty()) {
            add.accept(row.getIp());
          }
        }
      }
      for (var ports : network.related(PortClass.SPECIAL, logicalSwitch)) {
        if (ports.type() == PortClass.Type.INDIRECT) {
          network
              .get(LogicalSwitchPort.class, ports.port(network))
              .flatMap(VirtualPort::address)
              .ifPresent(ip -> ips.add(ip));
        }
      }
      return ips;
    }
  }

  /** Whether a router in the switch has an address, which a static binding may lead elsewhere. */
  private record HeldByAny(UUID logicalSwitch, String ip) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var address = Packets.subnet(Prefix.of(ip)).address();
      return network.ask(new SwitchModel.Of(logicalSwitch)).links().stream()
          .anyMatch(
              link ->
                  network
                      .ask(new HeldBy(link, HeaderField.DESTINATION))
                      .sure()
                      .has(HeaderField.DESTINATION, address));
    }
  }

  private record HeldBy(Link link, HeaderField field) implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      var space = Packets.space(network);
      var in = link.port().logicalSwitch();
      var uuid = link.port().port(network);
      var own =
          network.ask(new Addressing.AddressesOf(uuid)).held().stream()
              .flatMap(held -> held.ips().stream())
              .toList();
      var router = network.ask(new RouterAddresses.Of(link.router().router()));
      var sure = new ArrayList<>(link.router().addresses().ips().stream().toList());
      sure.addAll(
          router.held(
              one ->
                  one.at().equals(Optional.of(link.router().uuid()))
                      && network
                          .related(Addressing.PORTS_WITH_IP, new SwitchAddress(in, one.ip()))
                          .isEmpty()));
      var possible =
          space.addresses(field, own).or(space.addresses(field, router.held(any -> true)));
      var proxied = space.subnets(field, link.proxied(network));
      if (!proxied.isEmpty()) {
        possible = possible.or(proxied.and(network.ask(new PartAddresses.Unowned(in, field))));
      }
      // With another port's MAC address, it may get that port's packets too.
      return new Estimate(
          link.clear() ? space.addresses(field, sure) : space.none(),
          link.clear() ? possible : space.all());
    }
  }

  /**
   * The packets for addresses to which the routers of a switch get routes from their neighbours.
   */
  record Routed(UUID logicalSwitch, HeaderField field) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var links = network.ask(new SwitchModel.Of(logicalSwitch)).links();
      var ips =
          links.stream()
              .filter(any -> links.size() > 1)
              .flatMap(
                  link ->
                      network
                          .ask(new RouterAddresses.Of(link.router().router()))
                          .held(RouterAddresses.Held::routed)
                          .stream())
              .toList();
      return Packets.space(network).addresses(field, ips);
    }
  }

  /**
   * Turns a condition on the address of the next hop into one on packets.
   *
   * @param via empty if the packets' destination is their next hop
   */
  static Estimate ofHop(Estimate addresses, HeaderField field, Optional<Address> via) {
    var space = addresses.sure().space();
    return via.map(
            ip ->
                new Estimate(
                    addresses.sure().has(field, ip) ? space.all() : space.none(),
                    addresses.possible().has(field, ip) ? space.all() : space.none()))
        .orElse(addresses);
  }

  /** The packets whose replies a router certainly sends to the port that they came from. */
  static PacketSet returning(PortClass port, Optional<Address> via, Reads network) {
    var space = Packets.space(network);
    var field = Direction.REPLY.destination();
    if (port.type() == PortClass.Type.VM) {
      // A host route may name the VM itself as the next hop.
      return via.map(ip -> space.address(field, ip)).orElse(space.all());
    }
    var neighbours = network.ask(new Of(port.logicalSwitch(), field));
    if (port.type() == PortClass.Type.LINK) {
      return ofHop(neighbours.byLink().get(port), field, via).sure();
    }
    var unowned =
        Estimate.exactly(network.ask(new PartAddresses.Unowned(port.logicalSwitch(), field)));
    return ofHop(unowned.minus(neighbours.routers()), field, via).sure();
  }

  /**
   * The addresses that routers have learned at the MAC address of a port. Any machine in a switch
   * can announce these, so they may lead packets to a port that never answers for them.
   */
  static final class Learned {
    /** By the MAC address, whose {@link SecondMac} counts as the same. */
    private static final Relation<Mac, Address> BY_MAC =
        new Relation<>(
            "LEARNED_BY_MAC",
            MacBinding.class,
            (uuid, network) ->
                of(uuid, network).stream()
                    .map(
                        hop ->
                            new Pair<>(key(hop.at().logicalSwitch(), hop.at().address()), hop.ip()))
                    .toList());

    private static final Relation<UUID, Hop> AT_VMS =
        new Relation<>(
            "LEARNED_AT_VMS",
            MacBinding.class,
            (uuid, network) ->
                of(uuid, network).stream()
                    .filter(hop -> !vms(hop.at(), network).isEmpty())
                    .map(hop -> new Pair<>(hop.at().logicalSwitch(), hop))
                    .toList());

    static final List<Relation<?, ?>> RELATIONS = List.of(BY_MAC, AT_VMS);

    private record Hop(Mac at, Address ip) {}

    private Learned() {}

    /** Empty for the address of a VM, which routers find without bindings. */
    private static List<Hop> of(UUID binding, Reads network) {
      var row = network.get(MacBinding.class, binding).orElseThrow();
      long mac = PortAddresses.macBits(row.getMac());
      return NeighbourMacs.addressIn(Neighbour.of(row.getLogicalPort(), row.getIp()), network)
          .filter(address -> !isOfVm(address, network))
          .map(address -> new Hop(new Mac(address.logicalSwitch(), mac), address.ip()))
          .stream()
          .toList();
    }

    private static boolean isOfVm(SwitchAddress address, Reads network) {
      return Addressing.owner(network, Addressing.PORTS_WITH_IP, address)
          .filter(port -> port.behind() == Topology.Behind.VM)
          .isPresent();
    }

    private static List<UUID> vms(Mac mac, Reads network) {
      return network.related(Addressing.PORTS_WITH_MAC, mac).stream()
          .map(Addressing.Claim::port)
          .filter(
              port ->
                  network.ask(new Topology.PortOf(port)).orElseThrow().behind()
                      == Topology.Behind.VM)
          .toList();
    }

    private static Mac key(UUID logicalSwitch, long mac) {
      return new Mac(logicalSwitch, Math.min(mac, SecondMac.of(mac)));
    }

    /** The addresses whose packets enter a router, by any of its MAC addresses in a switch. */
    static List<Address> at(Link link, Reads network) {
      var port = link.port().port(network);
      var macs = new ArrayList<>(List.of(link.router().mac()));
      network.ask(new Addressing.AddressesOf(port)).held().forEach(held -> macs.add(held.mac()));
      for (var nat : network.ask(new NatRewrites.RulesOf(link.router().router()))) {
        if (nat.distributed()) {
          macs.add(PortAddresses.macBits(nat.row().getExternalMac()));
        }
      }
      ArpProxy.ownMac(port, network).ifPresent(macs::add);
      return macs.stream()
          .flatMap(mac -> network.related(BY_MAC, key(link.port().logicalSwitch(), mac)).stream())
          .toList();
    }

    /** The addresses that lead to a VM whose port security keeps it from answering for them. */
    record AtVms(UUID logicalSwitch) implements Query<Set<Address>> {
      @Override
      public Set<Address> answer(Reads network) {
        return network.related(AT_VMS, logicalSwitch).stream()
            .filter(
                hop ->
                    vms(hop.at(), network).stream()
                        .anyMatch(vm -> !network.ask(new PortEnd.Of(vm)).permits(hop.ip())))
            .map(Hop::ip)
            .collect(Collectors.toUnmodifiableSet());
      }
    }
  }
}
