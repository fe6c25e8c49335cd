package io.heddle.feature.mirror;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.output;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.KeptPorts;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Binding;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.host.MirrorTunnel;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.TunnelType;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Mirror;
import io.heddle.v1.MirrorPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The places where copies go. An interface of the host takes them for the types "local", "gre" and
 * "erspan". For the type "lport", tunnels between hosts carry them with the mirror's own VNI, by
 * which the host of the port recognises them.
 */
final class Sinks {
  private static final int GRE = 47;

  /** Priorities of the ways to a port, in the same order as for frames of networks. */
  private static final int HERE = 120;

  private static final int PREFERRED = 119;
  private static final int BY_KEPT_PORT = 101;
  private static final int BY_GENEVE = 100;
  private static final int BY_VXLAN = 80;
  private static final int SPARE = 79;

  /** Above those of all rules. */
  private static final int OWN = 0xffff;

  /** The bit of VLAN_TCI that is set if there is a tag. */
  private static final int TAGGED = 0x1000;

  /** The host would look for a route of marked tunnel packets, and might have none. */
  private static final Action UNMARKED = load(Field.PACKET_MARK, 0);

  /** A copy may go back to where the packet came from. */
  private static final Action MAY_RETURN = Action.mayReturn();

  private static final String CLEAR_TEXT =
      "its copies would leave in clear text, which NB_Global.ipsec forbids; use the type lport or"
          + " local";

  private Sinks() {}

  /** The mirrors whose copies an interface takes, by its mirror-id. */
  static final Relation<String, UUID> USERS =
      new Relation<>(
          "USERS_OF_SINK",
          Mirror.class,
          (uuid, network) -> {
            var row = network.get(Mirror.class, uuid).orElseThrow();
            var id = row.getType().equals("local") ? row.getSink() : MirrorTunnel.name(row);
            return row.getType().equals("lport") ? List.of() : List.of(new Pair<>(id, uuid));
          });

  /** The mirrors with a tunnel to an address. */
  static final Relation<Address, UUID> TUNNELLED =
      new Relation<>(
          "TUNNELLED_MIRRORS",
          Mirror.class,
          (uuid, network) -> {
            var row = network.get(Mirror.class, uuid).orElseThrow();
            return MirrorTunnel.of(row).isEmpty()
                ? List.of()
                : List.of(new Pair<>(AddressText.address(row.getSink()).orElseThrow(), uuid));
          });

  /** The hosts of the ports that get copies, which may come from any network. */
  static final Relation<UUID, UUID> HOSTS =
      TunnelPeers.HUBS.part(
          Relation.toSubjects(
              "HOSTS_OF_SINKS",
              Domain.rows(Mirror.class, row -> row.getType().equals("lport")),
              (uuid, network) ->
                  placed(network.get(Mirror.class, uuid).orElseThrow().getSink(), network).stream()
                      .map(sink -> sink.binding().chassis())));

  /** Keeps the packets of GRE and ERSPAN tunnels to a sink from being copied themselves. */
  static void emitOwnPackets(Address sink, Reads network, Emission.Sink out) {
    var packets = Match.ALL.andDestination(sink).and(Field.IP_PROTO, GRE);
    out.flow(new Layer.Pipeline(), Flow.of(Table.MIRROR_FILTER, OWN, packets));
  }

  static void emitInterface(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(MirrorPort.class, uuid).orElseThrow();
    var layer = new Layer.Host(UUID.fromString(row.getChassis()));
    for (var mirror : network.related(USERS, row.getMirrorId())) {
      int key = network.ask(new Mirroring.UseOf(mirror)).key();
      out.flow(
          layer,
          Flow.of(
              Table.MIRROR_OUT,
              HERE,
              Match.of(Field.MIRROR, key),
              UNMARKED,
              output(row.getOfport())));
    }
  }

  /** Leads the copies to a logical port. */
  static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    var use = network.ask(new Mirroring.UseOf(uuid));
    var placed = use.sink().flatMap(name -> placed(name, network));
    if (placed.isEmpty()) {
      return;
    }
    var binding = placed.get().binding();
    var here = new Layer.Host(binding.chassis());
    var deliver = deliver(placed.get());
    var copies = Match.of(Field.MIRROR, use.key());
    out.flow(here, Flow.of(Table.MIRROR_OUT, HERE, copies, deliver));
    var arriving = Match.of(Field.DATAPATH, use.key());
    out.flow(
        here, Flow.of(Table.TUNNEL_IN, TunnelInBands.FUNCTIONS_AND_MIRRORS, arriving, deliver));
    emitTunnels(binding, use.key(), network, out);
  }

  /** Sends copies to the host of the sink by the same tunnels as frames of networks. */
  private static void emitTunnels(Binding to, int mirror, Reads network, Emission.Sink out) {
    for (var way : network.ask(new Underlay.OwnWaysTo(to.chassis()))) {
      out.flow(
          way.layer(),
          sent(
              way.type() == TunnelType.GENEVE ? BY_GENEVE : BY_VXLAN,
              mirror,
              way.type(),
              way.address().map(AddressActions::tunnelDestination).orElse(List.of()),
              way.ofport()));
    }
    network
        .ask(new KeptPorts(to.chassis()))
        .forEach(
            (host, port) ->
                out.flow(
                    new Layer.Host(host),
                    sent(BY_KEPT_PORT, mirror, TunnelType.GENEVE, List.of(), port)));
    var addresses = network.ask(new Underlay.Addresses(to.chassis()));
    var ways = network.ask(new Underlay.WaysTo(to.chassis()));
    for (int i = 0; i < ways.size() && !addresses.isEmpty(); i++) {
      var protocol = ways.get(i).protocol();
      out.flow(
          new Layer.Addressed(ways.get(i).layer(), Family.of(addresses.get(0))),
          sent(
              (ways.get(i).preferred() ? PREFERRED : SPARE) - i,
              mirror,
              protocol.type(),
              AddressActions.tunnelDestination(addresses.get(0)),
              protocol.ofport()));
    }
  }

  private static Flow sent(
      int priority, int mirror, TunnelType type, List<Action> destination, int ofport) {
    var actions = new ArrayList<Action>(List.of(load(Field.TUNNEL_ID, mirror)));
    if (type.carriesPorts()) {
      actions.add(load(Field.TUNNEL_PORTS, 0));
    }
    actions.addAll(destination);
    actions.addAll(List.of(UNMARKED, MAY_RETURN, output(ofport)));
    return Flow.of(Table.MIRROR_OUT, priority, Match.of(Field.MIRROR, mirror), actions);
  }

  private static List<Action> deliver(Placed sink) {
    int tag = sink.port().tag();
    var tagged =
        tag == 0
            ? Stream.<Action>of()
            : Stream.of(Action.Vlan.PUSH, load(Field.VLAN_TCI, TAGGED | tag));
    return Stream.concat(tagged, Stream.of(MAY_RETURN, output(sink.binding().ofport()))).toList();
  }

  private static Optional<Placed> placed(String name, Reads network) {
    return network.index(LogicalSwitchPort.class, "name", name).stream()
        .findFirst()
        .flatMap(port -> network.ask(new WhereaboutsOf(port)).placed());
  }

  static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(Mirror.class, uuid).orElseThrow();
    fault(uuid, row, network)
        .ifPresent(fault -> out.problem("Mirror", row.getName(), "not applied: " + fault));
  }

  private static Optional<String> fault(UUID uuid, Mirror row, Reads network) {
    return switch (row.getType()) {
      case "lport" -> portFault(row.getSink(), network);
      case "local" -> interfaceFault(uuid, row.getSink(), network);
      default ->
          GlobalOptions.requireIpsec(network) ? Optional.of(CLEAR_TEXT) : MirrorTunnel.fault(row);
    };
  }

  private static Optional<String> portFault(String name, Reads network) {
    if (placed(name, network).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        network
            .byName(LogicalSwitchPort.class, name)
            .map(port -> "sink: port " + name + " " + unbound(port))
            .orElse("sink: there is no port \"" + name + "\"; create it or set sink to another"));
  }

  private static String unbound(LogicalSwitchPort port) {
    if (!port.getType().isEmpty()) {
      return "has the type "
          + port.getType()
          + " and not the interface of a VM; choose another port";
    }
    return port.hasEnabled() && !port.getEnabled()
        ? "is disabled; enable it"
        : "is not bound: no host has an interface with this external_ids:iface-id; set it on the interface of its VM";
  }

  /** Names the hosts that lack the interface although a port with the mirror is there. */
  private static Optional<String> interfaceFault(UUID uuid, String id, Reads network) {
    var has =
        network
            .values(MirrorPort.class, "mirror_id", id)
            .map(port -> UUID.fromString(port.getChassis()))
            .collect(Collectors.toSet());
    var lacking = "interface with external_ids:mirror-id=" + id;
    if (has.isEmpty()) {
      return Optional.of(
          "sink: no host has an " + lacking + "; set it on an interface of each host");
    }
    var hosts =
        network.related(Mirroring.CHASSIS_OF_MIRROR, uuid).stream()
            .filter(chassis -> !has.contains(chassis))
            .map(chassis -> network.ask(new ChassisName(chassis)))
            .sorted()
            .toList();
    return hosts.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "sink: there is no "
                + lacking
                + " on "
                + String.join(", ", hosts)
                + "; set it on an interface there");
  }
}
