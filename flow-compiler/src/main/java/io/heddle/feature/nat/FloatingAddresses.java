package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.l3.RouterEntrance;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.NatKeys.Entrance;
import io.heddle.feature.nat.Nats.PlacesOf;
import io.heddle.feature.nat.Translations.Scope;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.DuplicateAddresses;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Connects VMs with floating addresses directly to the physical network, without a gateway. Each
 * floating address has its own MAC address, which only the chassis of the VM uses there. This
 * chassis sends no frames from the MAC address of the router's port, because the gateway uses that
 * one.
 */
final class FloatingAddresses {
  private static final int REQUEST = 1;
  private static final int SOLICITATION = 135;

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(NatKeys.MACS), FloatingAddresses::emitMac),
          Rule.forEach(Domain.keys(NatKeys.FLOATING), FloatingAddresses::emitChassis));

  private FloatingAddresses() {}

  /** The port and chassis where the VM's own chassis applies a row, and the MAC address there. */
  private record Own(At at, long mac) {}

  private static List<Own> own(UUID nat, Reads network) {
    return Nats.routers(nat, network).stream()
        .map(router -> network.ask(new PlacesOf(nat, router)))
        .filter(places -> places.scope() instanceof Scope.OfPort)
        .map(places -> new Own(places.all().get(0), ((Scope.OfPort) places.scope()).mac()))
        .toList();
  }

  /** Frames for the MAC address enter the router on the chassis of the VM. */
  private static void emitMac(Mac mac, Reads network, Emission.Sink out) {
    var nats =
        network.related(NatKeys.MACS, mac).stream()
            .flatMap(uuid -> network.row(Nat.class, uuid).stream())
            .sorted(Routing.FIRST)
            .toList();
    var first = own(nats.get(0).uuid(), network).get(0).at();
    for (var nat : nats) {
      if (own(nat.uuid(), network).stream().anyMatch(own -> !own.at().equals(first))) {
        var row = nat.as(Nat.class);
        out.problem(
            "Nat",
            row.getType() + " " + row.getExternalIp() + " " + row.getLogicalIp(),
            "external_mac "
                + DuplicateAddresses.macText(mac.address())
                + " belongs to a port on another chassis already; choose another address");
      }
    }
    Gate.of(first, network)
        .ifPresent(
            gate -> {
              emitFrames(gate, mac.address(), first, network, out);
              emitFrames(gate, SecondMac.of(mac.address()), first, network, out);
            });
  }

  private static void emitFrames(Gate gate, long mac, At at, Reads network, Emission.Sink out) {
    var in = gate.attached();
    var frames = Match.of(Field.DATAPATH, in.datapath()).and(Field.ETH_DST, mac);
    var toPort = load(Field.OUTPORT, in.key());
    var entering = RouterEntrance.by(gate.port(), network);
    if (Need.LEAVING.in(in.logicalSwitch(), network)) {
      out.flow(
          gate.layer(),
          Flow.of(
                  Table.SWITCH_IN_LOOKUP,
                  LookupBands.FLOATING_ADDRESSES.plus(1),
                  frames,
                  toPort,
                  clear(Flag.FROM_TUNNEL))
              .then(Stage.EGRESS));
      var back = clear(Flag.FROM_TUNNEL);
      out.flow(
          gate.layer(),
          Flow.of(
              Table.PORT_OUT,
              ExitBands.SPECIAL_FRAMES,
              frames.and(Field.OUTPORT, in.key()),
              entering.stream().filter(action -> !action.equals(back)).toList()));
    } else {
      out.flow(
          gate.layer(),
          Flow.of(
              Table.SWITCH_IN_LOOKUP, LookupBands.FLOATING_ADDRESSES.plus(1), frames, entering));
    }
    out.flow(
        gate.layer(),
        Flow.of(Table.TUNNEL_IN, TunnelInBands.FOR_GATEWAYS, frames.and(Field.OUTPORT, in.key()))
            .then(Stage.LOOKUP));
    var toHost =
        Flow.of(
                Table.SWITCH_IN_LOOKUP,
                LookupBands.FLOATING_ADDRESSES,
                frames.and(Flag.FROM_TUNNEL, false),
                toPort,
                load(Field.CHASSIS, network.ask(new ChassisKey(at.chassis()))))
            .then(Stage.TRANSMISSION);
    Presence.about(in, ConnectedDatapaths.layer(network, in), network)
        .forEach(layer -> out.flow(layer, toHost));
  }

  /**
   * The path of frames into the physical network, from the chassis of a VM with a floating address.
   *
   * @param output sends a frame there
   * @param silent whether the chassis drops frames from the MAC address of the router's port,
   *     because another gateway may be active
   */
  private record Exit(
      Gate gate, Uplinks.Uplink uplink, Action output, Table table, boolean silent) {
    static Optional<Exit> of(At at, Reads network) {
      return Gate.of(at, network)
          .flatMap(
              gate -> {
                var to = gate.attached().logicalSwitch();
                boolean filtered = Need.LEAVING.in(to, network);
                var gateways = network.ask(new PlaceOf(at.port())).chassis(network);
                return network
                    .first(Uplinks.UPLINKS, new Site(to, at.chassis()))
                    .map(
                        uplink ->
                            new Exit(
                                gate,
                                uplink,
                                Mirroring.output(uplink, network),
                                filtered ? Table.PORT_OUT : Table.PHYSICAL_OUT,
                                gateways.indexOf(at.chassis()) > 0));
              });
    }

    Match frames() {
      return gate.leaving().and(Field.OUTPORT, uplink.key());
    }

    void emit(Priority priority, Match match, List<Action> changes, Emission.Sink out) {
      var actions = new ArrayList<>(changes);
      actions.add(output);
      out.flow(gate.layer(), Flow.of(table, priority, match, actions));
    }

    /** Sends packets from the MAC address of a floating address. */
    void emitFrom(long mac, Match packets, Emission.Sink out) {
      emit(ExitBands.GROUPS_AND_FLOATING, packets, List.of(load(Field.ETH_SRC, mac)), out);
      if (silent) {
        out.flow(
            gate.layer(),
            Flow.of(Table.LOCATE, LocateBands.FLOATING_ADDRESSES, packets).then(Stage.EGRESS));
      }
    }
  }

  /**
   * Packets of a VM with a floating address leave with the MAC address of this address, even if a
   * row exempts them from translation.
   */
  static void emitSender(Entrance entrance, Reads network, Emission.Sink out) {
    var nat = Nats.first(network.related(NatKeys.ENTRANCES, entrance), network);
    var mac = mac(nat, entrance.at(), network);
    if (mac.isPresent()) {
      var rule = rule(nat, network);
      var source = Family.of(rule.external()).source();
      Exit.of(entrance.at(), network)
          .ifPresent(
              exit -> {
                Stream.of(rule.external(), rule.logical())
                    .distinct()
                    .forEach(ip -> exit.emitFrom(mac.get(), exit.frames().andIp(source, ip), out));
                // These errors have the external address before they leave (ErrorSources).
                if (rule.stateless() || source == Field.IPV6_SRC) {
                  emitErrors(exit.gate(), rule.external(), GatewayBands.ERRORS.top(), out);
                }
              });
    }
  }

  /** The MAC address that a row has on a chassis; empty if a gateway translates its packets. */
  private static Optional<Long> mac(UUID nat, At at, Reads network) {
    return own(nat, network).stream().filter(own -> own.at().equals(at)).map(Own::mac).findFirst();
  }

  private static Nats.Rule rule(UUID nat, Reads network) {
    return Nats.read(nat, network).rule().orElseThrow();
  }

  /** The oldest floating address of a chassis for an IP version. */
  private static Optional<UUID> oldest(At at, Family family, Reads network) {
    return network.related(NatKeys.FLOATING, at).stream()
        .filter(nat -> Family.of(rule(nat, network).external()) == family)
        .flatMap(nat -> network.row(Nat.class, nat).stream())
        .min(Routing.FIRST)
        .map(Row::uuid);
  }

  private static void emitChassis(At at, Reads network, Emission.Sink out) {
    for (var family : Family.values()) {
      oldest(at, family, network)
          .ifPresent(
              nat -> {
                long mac = mac(nat, at, network).orElseThrow();
                var ip = rule(nat, network).external();
                Exit.of(at, network)
                    .ifPresent(
                        exit -> {
                          emitQuestions(exit, ip, mac, out);
                          emitErrors(exit, family, mac, out);
                        });
              });
    }
  }

  private static Stream<Address> ips(Gate gate, Family family) {
    return gate.port().addresses().ips().stream()
        .filter(own -> Family.of(own) == family)
        .distinct();
  }

  /**
   * Changes the sender of the chassis' ARP requests and neighbour solicitations for next hops to a
   * floating address.
   */
  private static void emitQuestions(Exit exit, Address ip, long mac, Emission.Sink out) {
    boolean ipv4 = ip.isIpv4();
    var changes = new ArrayList<Action>(List.of(load(Field.ETH_SRC, mac)));
    changes.add(load(ipv4 ? Field.ARP_SHA : Field.ND_SLL, mac));
    changes.addAll(Action.loadWide(ipv4 ? Field.ARP_SPA : Field.IPV6_SRC, Bits.of(ip)));
    if (ipv4) {
      var request = exit.frames().and(Field.ETH_TYPE, 0x0806).and(Field.ARP_OP, REQUEST);
      ips(exit.gate(), Family.IPV4)
          .forEach(
              own -> {
                var asked = request.and(Field.ARP_SPA, Bits.of(own));
                exit.emit(ExitBands.SPECIAL_FRAMES, asked, changes, out);
                // The gateway announces its own address.
                exit.emit(
                    ExitBands.SPECIAL_FRAMES.top(),
                    asked.and(Field.ARP_TPA, Bits.of(own)),
                    List.of(),
                    out);
              });
    } else {
      var solicitation =
          QuotedPackets.icmp(Family.IPV6.of(exit.frames()), Family.IPV6, SOLICITATION);
      // A solicitation to one MAC address is the gateway's answer for an address of the router.
      var question = NeighbourReply.toAll(solicitation.and(Field.ICMPV6_CODE, 0));
      exit.emit(ExitBands.SPECIAL_FRAMES, question, changes, out);
    }
  }

  /**
   * Translates the source of ICMP errors that the router sends about packets to floating addresses.
   */
  private static void emitErrors(Exit exit, Family family, long mac, Emission.Sink out) {
    var gate = exit.gate();
    var source = family.source();
    for (var own : ips(gate, family).toList()) {
      emitErrors(gate, own, GatewayBands.ERRORS, out);
      IcmpErrors.among(exit.frames().andIp(source, own)).forEach(e -> exit.emitFrom(mac, e, out));
    }
  }

  /** Translates errors from an address on this chassis. */
  private static void emitErrors(Gate gate, Address from, Priority priority, Emission.Sink out) {
    for (var error : IcmpErrors.among(gate.leaving().andSource(from))) {
      out.flow(gate.layer(), Flow.of(Table.TO_GATEWAY, priority, error).proceed());
      out.flow(
          gate.layer(), Flow.of(Table.GATEWAY, priority, error, gate.ofError(Table.TRANSLATED)));
    }
  }
}
