package io.heddle.feature.virtual;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.DuplicateAddresses;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Finds out which of several VMs has the address that they share, such as two with keepalived. A VM
 * announces the address when it takes it over. The controller gets a copy of the announcement and
 * writes the VM that has the address to the port's row, for translations and rules that depend on
 * the chassis.
 *
 * <p>Frames to the address need none of this: other hosts learn its new MAC address from the
 * announcement itself, also while there is no controller.
 */
public final class VirtualAddresses implements Feature {
  /** Addresses that several VMs share. */
  private static final Domain<UUID> VIRTUAL_ENDS =
      Topology.ports(port -> port.behind() == Behind.VIRTUAL);

  private static final int REQUEST = 1;
  private static final int REPLY = 2;

  private static final int ICMPV6 = 58;
  private static final int SOLICITATION = 135;
  private static final int ADVERTISEMENT = 136;

  /** A lower hop limit means that the packet was routed (RFC 4861 section 7.1). */
  private static final int HOPS = 255;

  /** Virtual ports by their address, normally one. */
  private static final Relation<SwitchAddress, Claim> SHARED_ADDRESSES =
      Relation.inOrder(
          new Relation<SwitchAddress, Claim>(
              "SHARED_ADDRESSES",
              VIRTUAL_ENDS,
              (uuid, network) -> {
                var port = network.ask(new PortOf(uuid)).orElseThrow();
                return VirtualPort.address(network.get(LogicalSwitchPort.class, uuid).orElseThrow())
                    .map(ip -> new SwitchAddress(port.logicalSwitch(), ip))
                    .map(address -> new Pair<>(address, Claim.of(port)))
                    .stream()
                    .toList();
              }));

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(SHARED_ADDRESSES);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(SHARED_ADDRESSES), VirtualAddresses::emit),
        Rule.forEach(VIRTUAL_ENDS, VirtualAddresses::report));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.SHARED_ADDRESS), Takeovers::new));
  }

  private static void emit(SwitchAddress address, Reads network, Emission.Sink out) {
    var ip = address.ip();
    var port =
        DuplicateAddresses.owner(network, SHARED_ADDRESSES, address, ip::toString, out::problem);
    var row = network.get(LogicalSwitchPort.class, port.uuid()).orElseThrow();
    VirtualPort.parents(row).stream()
        .distinct()
        .flatMap(name -> VirtualPort.parent(row, name, network).stream())
        .flatMap(parent -> network.ask(new WhereaboutsOf(parent.uuid())).placed().stream())
        .forEach(vm -> emit(port, vm, ip, out));
  }

  private static void emit(Port port, Placed vm, Address ip, Emission.Sink out) {
    var layer = new Layer.Host(vm.binding().chassis());
    var limit = Meter.SHARED_ADDRESSES.limit(Meter.share(port.datapath(), port.key()));
    var copy = new Action.Punt(Punt.SHARED_ADDRESS, limit, port.key());
    var from = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, vm.port().key());
    for (var announcement : announcements(ip)) {
      out.flow(
          layer,
          Flow.of(
                  Table.SWITCH_IN_NEIGHBOURS,
                  ReplyBands.SHARED_ADDRESSES,
                  from.and(announcement),
                  copy)
              .proceed());
    }
  }

  /**
   * The messages by which a VM shows that it has an address. A solicitation for the address only
   * counts without a source: the VM is about to use the address (RFC 4862 section 5.4). From other
   * VMs it is a question.
   */
  private static List<Match> announcements(Address ip) {
    if (ip.isIpv4()) {
      var arp = Match.arp().and(Field.ARP_SPA, Bits.of(ip));
      return List.of(
          arp.and(Field.ARP_OP, REQUEST).and(Field.ARP_TPA, Bits.of(ip)),
          arp.and(Field.ARP_OP, REPLY));
    }
    var discovery =
        Family.IPV6
            .packets()
            .and(Field.IP_PROTO, ICMPV6)
            .and(Field.IP_TTL, HOPS)
            .and(Field.ICMPV6_CODE, 0)
            .and(Field.ND_TARGET, Bits.of(ip));
    return List.of(
        discovery.and(Field.ICMPV6_TYPE, ADVERTISEMENT),
        discovery.and(Field.ICMPV6_TYPE, SOLICITATION).and(Field.IPV6_SRC, Bits.ZERO));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    if (VirtualPort.address(row).isEmpty()) {
      report(row, VirtualPort.ADDRESS + " is not an IP address; set one", out);
    }
    var parents = VirtualPort.parents(row);
    if (parents.isEmpty()) {
      report(row, VirtualPort.PARENTS + " is missing; set the names of the VMs' ports", out);
    }
    parents.stream()
        .distinct()
        .filter(name -> VirtualPort.parent(row, name, network).isEmpty())
        .map(
            name ->
                VirtualPort.PARENTS
                    + ": the switch has no port "
                    + name
                    + " of a VM; create it or remove the name")
        .forEach(fault -> report(row, fault, out));
  }

  private static void report(LogicalSwitchPort row, String fault, Emission.Sink out) {
    out.problem("LogicalSwitchPort", row.getName(), "options:" + fault);
  }
}
