package io.heddle.framework.pipeline;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterPortBands;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.DuplicateAddresses;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressPairs;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a port from using an address that belongs to an older row in a provider network ({@link
 * ProviderAddresses}). Its frames would make the physical network send the owner's packets to the
 * wrong place. Two VMs that both have the address "unknown" settle this by themselves, as with
 * VRRP. So do two VMs that share one of their {@link AddressPairs}, and the VMs of a virtual port.
 */
public final class RefusedAddresses {
  private static final int ICMPV6 = 58;
  private static final int ADVERTISEMENT = 136;
  private static final int SOLICITATION = 135;

  private RefusedAddresses() {}

  /** Refuses the ports that have lost a MAC address, and returns whether the first one has it. */
  public static boolean emit(Port first, Mac mac, Reads network, Emission.Sink out) {
    for (var port : claimants(Addressing.PORTS_WITH_MAC, mac, first, network)) {
      var shared = Address.mac(mac.address());
      ProviderAddresses.rival(port, mac.address(), network)
          .filter(rival -> !isPair(port, rival, shared, network))
          .ifPresent(rival -> refuse(port, mac.address(), rival, network, out));
    }
    var rival = ProviderAddresses.rival(first, mac.address(), network);
    rival.ifPresent(
        older -> report(first, DuplicateAddresses.macText(mac.address()), older, network, out));
    return rival.isEmpty();
  }

  /** The same for an IP address. */
  public static boolean emit(Port first, SwitchAddress address, Reads network, Emission.Sink out) {
    var ip = address.ip();
    for (var port : claimants(Addressing.PORTS_WITH_IP, address, first, network)) {
      ProviderAddresses.rival(port, ip, network)
          .filter(rival -> !isPair(port, rival, ip, network))
          .ifPresent(rival -> refuse(port, ip, rival, network, out));
    }
    var rival = ProviderAddresses.rival(first, ip, network);
    rival.ifPresent(older -> report(first, ip.toString(), older, network, out));
    return rival.isEmpty();
  }

  private static <K> List<Port> claimants(
      Relation<K, Addressing.Claim> relation, K address, Port first, Reads network) {
    if (!ProviderAddresses.applies(first.logicalSwitch(), network)) {
      return List.of();
    }
    return network.related(relation, address).stream()
        .flatMap(claim -> network.ask(new Topology.PortOf(claim.port())).stream())
        .filter(port -> port.router() || port.behind() == Topology.Behind.VM)
        .toList();
  }

  private static boolean isPair(Port port, Port rival, Address shared, Reads network) {
    return Stream.of(port, rival)
        .allMatch(
            one ->
                one.behind() == Topology.Behind.VM
                    && AddressPairs.isFurther(
                        network.get(LogicalSwitchPort.class, one.uuid()).orElseThrow(), shared));
  }

  /** {@link DuplicateAddresses} reports the ports after the first. */
  private static void report(
      Port port, String address, Port rival, Reads network, Emission.Sink out) {
    out.problem(
        "LogicalSwitchPort",
        port.name(),
        "address %s already belongs to port %s; set another"
            .formatted(address, ProviderAddresses.name(rival, network)));
  }

  /**
   * Flows tell the routers of a switch apart by their MAC addresses, so such a port is unusable.
   */
  private static void refuse(Port port, long mac, Port rival, Reads network, Emission.Sink out) {
    if (!port.router()) {
      drop(port, rival, List.of(Match.of(Field.ETH_SRC, mac)), out);
      return;
    }
    network
        .ask(new Routing.RouterPortBehind(port.uuid()))
        .filter(behind -> behind.mac() == mac)
        .ifPresent(
            behind -> {
              var leaving = Match.of(Field.DATAPATH, behind.datapath());
              out.flow(
                  network.ask(new ConnectedDatapaths.RouterDomain(behind.router())),
                  Flow.of(
                      Table.ROUTER_OUT,
                      RouterPortBands.REFUSED,
                      leaving.and(Field.OUTPORT, behind.key())));
            });
  }

  private static void refuse(Port port, Address ip, Port rival, Reads network, Emission.Sink out) {
    if (port.router()) {
      network
          .ask(new Routing.RouterPortBehind(port.uuid()))
          .ifPresent(behind -> emitSources(behind, port, ip, 0, network, out));
    } else if (ip.isIpv4()) {
      drop(port, rival, List.of(Match.arp().and(Field.ARP_SPA, Bits.of(ip))), out);
    } else {
      var claims =
          List.of(
              discovery(ADVERTISEMENT).and(Field.ND_TARGET, Bits.of(ip)),
              discovery(SOLICITATION).and(Field.IPV6_SRC, Bits.of(ip)));
      drop(port, rival, claims, out);
    }
  }

  private static Match discovery(int type) {
    return Family.IPV6
        .packets()
        .and(Field.IP_PROTO, ICMPV6)
        .and(Field.ICMPV6_TYPE, type)
        .and(Field.ICMPV6_CODE, 0);
  }

  private static void drop(Port vm, Port rival, List<Match> frames, Emission.Sink out) {
    if ((vm.unknown() && rival.unknown()) || rival.behind() == Topology.Behind.VIRTUAL) {
      return;
    }
    var from = Match.of(Field.DATAPATH, vm.datapath()).and(Field.INPORT, vm.key());
    for (var some : frames) {
      out.flow(
          new Layer.Datapath(vm.logicalSwitch()),
          Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.REFUSED_ADDRESSES, from.and(some))
              .because(DropCause.SECURITY_OF_SENDER));
    }
  }

  /**
   * Drops a router's frames from an address of an older row: translated packets, and requests for
   * next hops, from which these would learn the address. Routers may share an address outside the
   * port's networks, because routes decide which of them gets its packets.
   *
   * @param at the switch's port that leads to the router
   * @param order differs between the kinds of rows by which a router claims an address
   */
  public static void emitSources(
      RouterPort port, Port at, Address ip, int order, Reads network, Emission.Sink out) {
    if (!ProviderAddresses.admits(port, at, network)) {
      // The port sends nothing, and these flows would match the frames of the MAC address' owner.
      return;
    }
    if (port.networks().stream().noneMatch(own -> own.contains(ip))) {
      return;
    }
    var from = Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, port.mac());
    var frames = new ArrayList<>(List.of(from.andSource(ip)));
    if (ip.isIpv4()) {
      frames.add(from.and(Match.arp()).and(Field.ARP_SPA, Bits.of(ip)));
    }
    for (var some : frames) {
      out.flow(
          new Layer.Datapath(at.logicalSwitch()),
          Flow.of(Table.SWITCH_IN_LOOKUP, LookupBands.REFUSED_SOURCES.plus(order), some)
              .because(DropCause.SECURITY_OF_SENDER));
    }
  }
}
