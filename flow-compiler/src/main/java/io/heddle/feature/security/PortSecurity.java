package io.heddle.feature.security;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.security.SecuredPorts.Announcement;
import io.heddle.feature.security.SecuredPorts.Network;
import io.heddle.feature.security.SecuredPorts.Station;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.DropSamples;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.ExternalIds;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Restricts VMs to the addresses in the port_security of their ports, as OVN does. A VM sends from
 * these MAC and IP addresses only, and its ARP and neighbour discovery messages are about them. It
 * may also request an address by DHCP, check by neighbour discovery that its IPv6 addresses are
 * unique, and join multicast groups. It receives packets for its own addresses and for groups.
 *
 * <p>What is permitted for all ports takes one flow for all of them. So a port with one MAC, one
 * IPv4 and one IPv6 address needs about twenty flows, on its own chassis.
 */
public final class PortSecurity implements Feature {
  private static final int ARP = 0x0806;
  private static final int UDP = 17;
  private static final int ICMPV6 = 58;
  private static final int DHCP_CLIENT = 68;
  private static final int DHCP_SERVER = 67;
  private static final int ROUTER_ADVERTISEMENT = 134;
  private static final int SOLICITATION = 135;
  private static final int ADVERTISEMENT = 136;

  /** Reports of multicast listeners (RFC 2710, RFC 3810). */
  private static final List<Integer> LISTENERS = List.of(131, 143);

  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  /** Groups on one link: ff02::/16. */
  private static final Bits LINK_GROUPS = Bits.of(0xff02).shiftLeft(112);

  private static final Bits IPV6_GROUPS = Bits.of(0xff).shiftLeft(120);
  private static final Bits IPV4_GROUPS = Bits.of(0xe000_0000L);
  private static final long BROADCAST = 0xffff_ffffL;

  /** The link-layer address in messages that have none. */
  private static final long NO_MAC = 0;

  /** Priority of flows that drop packets of or for other addresses. */
  private static final int OTHERS = 10;

  /** Priority of flows for IP packets to groups. */
  private static final int GROUPS = 40;

  /** Priority of flows that drop packets of an IP version that the VM may not use. */
  private static final int UNUSED = 50;

  /** Priority of flows for packets of or for the VM's own addresses. */
  private static final int OWN = 100;

  /** Priority of flows that are the same for all ports. */
  private static final int FIRST = 200;

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(SecuredPorts.SECURED_IN);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(PortSecurity::emitShared),
        Rule.forEach(Topology.ports(Topology.Port::secured), PortSecurity::emit));
  }

  private static Match icmp6(Match packets, int type) {
    return Family.IPV6.of(packets).and(Field.IP_PROTO, ICMPV6).and(Field.ICMPV6_TYPE, type);
  }

  /** Valid messages of neighbour discovery have the code 0 (RFC 4861 section 7.1). */
  private static Match discovery(Match packets, int type) {
    return icmp6(packets, type).and(Field.ICMPV6_CODE, 0);
  }

  private static List<Match> announcements() {
    return List.of(Match.arp(), icmp6(Match.ALL, SOLICITATION), icmp6(Match.ALL, ADVERTISEMENT));
  }

  /** Samples the frames that the shared flows would drop. */
  private static void addSampled(Match sent, DropSamples drops, Set<Flow> flows) {
    if (drops.collectors() == 0) {
      return;
    }
    for (var table : List.of(Table.PORT_SECURITY, Table.PORT_SECURITY_IP)) {
      flows.add(Flow.of(table, 1, sent, drops.in(table)));
    }
    var table = Table.PORT_SECURITY_ND;
    announcements()
        .forEach(
            message -> flows.add(Flow.of(table, OTHERS + 1, sent.and(message), drops.in(table))));
  }

  private static void emitShared(Emission.Sink out) {
    var flows = new ArrayList<Flow>();
    flows.add(Flow.of(Table.PORT_SECURITY, 0, Match.ALL));
    flows.add(Flow.of(Table.PORT_SECURITY, FIRST, Match.arp()).then(Table.PORT_SECURITY_ND));

    flows.add(Flow.of(Table.PORT_SECURITY_IP, 0, Match.ALL));
    var dhcp =
        Family.IPV4
            .packets()
            .and(Field.IPV4_SRC, 0)
            .and(Field.IPV4_DST, BROADCAST)
            .and(Field.IP_PROTO, UDP)
            .and(Field.UDP_SRC, DHCP_CLIENT)
            .and(Field.UDP_DST, DHCP_SERVER);
    flows.add(Flow.of(Table.PORT_SECURITY_IP, FIRST, dhcp).then(Stage.SWITCH_ADMISSION));
    var unspecified =
        Match.ALL
            .and(Field.IPV6_SRC, 0)
            .and(Field.IPV6_DST, LINK_GROUPS, Bits.ones(16).shiftLeft(112));
    for (int type : LISTENERS) {
      var report = icmp6(unspecified, type);
      flows.add(Flow.of(Table.PORT_SECURITY_IP, FIRST, report).then(Stage.SWITCH_ADMISSION));
    }
    var duplicates = icmp6(unspecified, SOLICITATION);
    flows.add(Flow.of(Table.PORT_SECURITY_IP, FIRST, duplicates).then(Table.PORT_SECURITY_ND));

    var solicitation = discovery(Match.ALL, SOLICITATION);
    flows.add(
        Flow.of(Table.PORT_SECURITY_ND, OWN, solicitation.and(Field.ND_SLL, NO_MAC)).proceed());
    for (var message : announcements()) {
      flows.add(Flow.of(Table.PORT_SECURITY_ND, OTHERS, message));
    }

    var toGroup = Match.ALL.and(Field.ETH_DST, GROUP, GROUP);
    flows.add(Flow.of(Table.SWITCH_OUT_SECURITY, FIRST, toGroup).proceed());
    var ipv4 = Family.IPV4.packets();
    var ipv6 = Family.IPV6.packets();
    for (var groups :
        List.of(
            ipv4.and(Field.IPV4_DST, BROADCAST),
            ipv4.and(Field.IPV4_DST, IPV4_GROUPS, Bits.of(0xf000_0000L)),
            ipv6.and(Field.IPV6_DST, IPV6_GROUPS, IPV6_GROUPS))) {
      flows.add(Flow.of(Table.SWITCH_OUT_SECURITY, GROUPS, groups).proceed());
    }
    flows.forEach(flow -> out.flow(new Layer.Pipeline(), flow));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed();
    if (placed.isEmpty() && SecuredPorts.isUsual(uuid, network)) {
      return;
    }
    var rules = SecuredPorts.rulesOf(uuid, network);
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    if (!rules.faults().isEmpty()) {
      var message = "port_security: " + String.join("; ", rules.faults());
      var effect =
          rules.stations().isEmpty()
              ? "; no element is valid, so the port drops all frames of its VM"
              : "; the port drops the frames that no other element permits";
      out.problem(
          "LogicalSwitchPort",
          port.name(),
          message + effect + "; write elements as MAC address and IP addresses");
    }
    if (placed.isEmpty() || !rules.enforced()) {
      return;
    }
    // Several elements may permit the same.
    var flows = new LinkedHashSet<Flow>();
    var here = Match.of(Field.DATAPATH, port.datapath());
    var sent = here.and(Field.INPORT, port.key());
    rules.stations().forEach(station -> addSent(station, sent, flows));
    rules.announcements().forEach(announcement -> addAnnounced(announcement, sent, flows));
    var drops = DropSamples.of(port.datapath(), network);
    addSampled(sent, drops, flows);
    if (rules.stations().stream().anyMatch(station -> station.uses(Family.IPV6))
        && dropsRouterAdvertisements(network.get(LogicalSwitchPort.class, uuid).orElseThrow())) {
      var table = Table.PORT_SECURITY_ND;
      flows.add(Flow.of(table, OWN, icmp6(sent, ROUTER_ADVERTISEMENT), drops.in(table)));
    }
    addReceived(rules.stations(), here.and(Field.OUTPORT, port.key()), drops, flows);
    placed.get().hosts().forEach(layer -> flows.forEach(flow -> out.flow(layer, flow)));
  }

  /** No ACL can stop them. The ports of OVN's clients keep OVN's behaviour. */
  private static boolean dropsRouterAdvertisements(LogicalSwitchPort port) {
    var option = port.getOptionsOrDefault("drop_router_advertisements", "");
    return option.equalsIgnoreCase("true")
        || (!option.equalsIgnoreCase("false")
            && (port.containsExternalIds(ExternalIds.PORT)
                || port.containsExternalIds(KubernetesMarks.OWNER)));
  }

  private static void addSent(Station station, Match sent, Set<Flow> flows) {
    var from = station.macs().in(Field.ETH_SRC, sent);
    if (station.free()) {
      flows.add(Flow.of(Table.PORT_SECURITY, OWN + 1, from).then(Table.PORT_SECURITY_ND));
      return;
    }
    flows.add(Flow.of(Table.PORT_SECURITY, OWN, used(station, from)).then(Table.PORT_SECURITY_IP));
    for (var network : reachable(station)) {
      var packets = network.in(network.family().source(), network.family().of(from));
      var flow = Flow.of(Table.PORT_SECURITY_IP, OWN, packets);
      flows.add(
          network.family() == Family.IPV4
              ? flow.then(Stage.SWITCH_ADMISSION)
              : flow.then(Table.PORT_SECURITY_ND));
    }
  }

  /** Frames of the protocols that a VM may use. */
  private static Match used(Station station, Match from) {
    boolean ipv4 = station.uses(Family.IPV4);
    if (ipv4 && station.uses(Family.IPV6)) {
      return from;
    }
    return (ipv4 ? Family.IPV4 : Family.IPV6).of(from);
  }

  /** The networks of a VM, and its link-local address if it uses IPv6. */
  private static List<Network> reachable(Station station) {
    var networks = new ArrayList<>(station.networks());
    if (station.uses(Family.IPV6)) {
      networks.add(station.macs().linkLocal());
    }
    return networks;
  }

  private static void addAnnounced(Announcement announcement, Match sent, Set<Flow> flows) {
    var messages = announcement.messages();
    var from = messages.source().in(Field.ETH_SRC, sent);
    var accepted = new ArrayList<Match>();
    if (messages.family() == Family.IPV4) {
      var arp = messages.macs().in(Field.ARP_SHA, from.and(Field.ETH_TYPE, ARP));
      accepted.addAll(about(announcement.networks(), Field.ARP_SPA, arp));
    } else {
      accepted.add(messages.macs().in(Field.ND_SLL, discovery(from, SOLICITATION)));
      var targets = new ArrayList<>(announcement.networks());
      if (!targets.isEmpty()) {
        targets.add(messages.source().linkLocal());
      }
      var advertisement = discovery(from, ADVERTISEMENT);
      for (var some : about(targets, Field.ND_TARGET, advertisement)) {
        accepted.add(some.and(Field.ND_TLL, NO_MAC));
        accepted.add(messages.macs().in(Field.ND_TLL, some));
      }
    }
    accepted.forEach(some -> flows.add(Flow.of(Table.PORT_SECURITY_ND, OWN, some).proceed()));
  }

  /** Restricts messages to those about some networks, or not at all if there are none. */
  private static List<Match> about(List<Network> networks, Field field, Match messages) {
    return networks.isEmpty()
        ? List.of(messages)
        : networks.stream().map(network -> network.in(field, messages)).toList();
  }

  /** Accepts packets by their IP addresses; Ports accepts frames by their MAC addresses. */
  private static void addReceived(
      List<Station> stations, Match received, DropSamples drops, Set<Flow> flows) {
    if (stations.stream().allMatch(Station::free)) {
      return;
    }
    for (var station : stations) {
      var to = station.macs().in(Field.ETH_DST, received);
      if (station.free()) {
        flows.add(Flow.of(Table.SWITCH_OUT_SECURITY, OWN, to).proceed());
        continue;
      }
      for (var network : reachable(station)) {
        var packets = network.family().of(to);
        var field = network.family().destination();
        flows.add(Flow.of(Table.SWITCH_OUT_SECURITY, OWN, network.in(field, packets)).proceed());
        network
            .broadcast()
            .map(all -> Flow.of(Table.SWITCH_OUT_SECURITY, OWN, all.in(field, packets)).proceed())
            .ifPresent(flows::add);
      }
    }
    for (var family : Family.values()) {
      boolean used = stations.stream().anyMatch(station -> station.uses(family));
      var rest = family.of(received);
      flows.add(
          Flow.of(
              Table.SWITCH_OUT_SECURITY,
              used ? OTHERS : UNUSED,
              rest,
              drops.in(Table.SWITCH_OUT_SECURITY)));
    }
  }
}
