package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.output;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.Watched;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.KeptPorts;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Underlay.Addresses;
import io.heddle.framework.topology.Underlay.Encapsulations;
import io.heddle.framework.topology.Underlay.OwnWaysTo;
import io.heddle.framework.topology.Underlay.Way;
import io.heddle.framework.topology.Underlay.WaysTo;
import io.heddle.model.net.TunnelType;
import io.heddle.model.net.WatchPort;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Flows by which hosts watch gateways. The packets of a BFD session (RFC 5880) come out of a patch
 * port and go to the gateway by the usual tunnel, and the gateway's flows return them. The session
 * receives its own packets, so it is up as long as the path works in both directions and the
 * gateway has its flows. Open vSwitch's own sessions between tunnel ports would also be up after a
 * restart that lost the flows.
 *
 * <p>As for the controller's probes of tunnels, the packets are in network 0.
 */
public final class Heartbeats implements Feature {
  /** Destination MACs of heartbeats and of returned ones: local addresses that no port has. */
  private static final long REQUEST = 0x0afe_0000_0003L;

  private static final long REPLY = 0x0afe_0000_0004L;

  /** Set in replies of a gateway that hosts must not use yet. */
  private static final int EARLY = 4;

  private static final TunnelType GENEVE = TunnelType.GENEVE;

  /** Priorities of tunnels to only one chassis, and of the first port that leads to all. */
  private static final int SEPARATE = 10;

  private static final int KEPT = 11;

  private static final int SHARED = 19;
  private static final int OUTPORT_BITS = 16;

  /** All hosts send heartbeats to all gateways. */
  private static final Relation<UUID, UUID> WATCHED =
      TunnelPeers.HUBS.part(
          new Relation<>(
              "WATCHED_GATEWAYS",
              Chassis.class,
              (uuid, network) ->
                  network.ask(new Watched(uuid)) ? List.of(new Pair<>(uuid, uuid)) : List.of()));

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(WATCHED);
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(Heartbeats::emitReturn),
        Rule.forEach(Domain.keys(Remotes.ALL), (once, network, out) -> TunnelSessions.emit(out)),
        Rule.forEach(Domain.rows(Chassis.class), Heartbeats::emit));
  }

  private static void emitReturn(Emission.Sink out) {
    var actions = new ArrayList<Action>();
    actions.add(load(Field.ETH_DST, REPLY));
    // This also clears the output port. A packet that came by VXLAN has none, and a return by
    // Geneve reads it.
    actions.addAll(ReplacedGateways.markSilence(Field.ETH_DST, EARLY));
    actions.add(Action.mayReturn());
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.TUNNEL_IN, TunnelInBands.FOR_CHASSIS, heartbeat(REQUEST), actions)
            .then(Stage.TUNNELS));
  }

  private static Match heartbeat(long to) {
    return Match.of(Field.DATAPATH, 0).and(Field.ETH_DST, to);
  }

  /** Heartbeats that the chassis with this key has returned. */
  static Match returned(int key) {
    return heartbeat(REPLY).and(Field.CHASSIS, key);
  }

  /** Heartbeats that this chassis has returned while hosts must not use it yet. */
  static Match returnedEarly(int key) {
    return heartbeat(REPLY | 1L << EARLY).and(Field.CHASSIS, key);
  }

  private static void emit(UUID chassis, Reads network, Emission.Sink out) {
    int key = network.ask(new ChassisKey(chassis));
    boolean gateway = network.ask(new Watched(chassis));
    if (gateway || isInGroup(chassis, network)) {
      emitSession(chassis, new Layer.Pipeline(), network, out);
    }
    if (gateway) {
      var layer = new Layer.Host(chassis);
      int port = WatchPort.packets(key);
      var ticks = Match.of(Field.IN_PORT, port);
      out.flow(layer, Flow.of(Table.PHYSICAL_IN, PhysicalInBands.TICKS, ticks, tick(key, port)));
      for (var witness : network.ask(new CutOffGateways.WitnessesOf(chassis))) {
        if (!isInGroup(witness, network)) {
          emitSession(witness, layer, network, out);
        }
      }
    }
    if (gateway && !network.ask(new Remotes.SpeaksOvn(chassis))) {
      emitOtherLink(chassis, key, network, out);
    }
  }

  private static boolean isInGroup(UUID chassis, Reads network) {
    return !network.related(Passages.IN_GROUPS, chassis).isEmpty();
  }

  /** The flows by which the hosts of a layer watch a chassis. */
  private static void emitSession(UUID chassis, Layer layer, Reads network, Emission.Sink out) {
    int key = network.ask(new ChassisKey(chassis));
    int port = WatchPort.packets(key);
    var sent = Match.of(Field.IN_PORT, port);
    boolean ovn = network.ask(new Remotes.SpeaksOvn(chassis));
    out.flow(layer, ovn ? answered(sent, chassis, network) : request(sent, key));
    if (network.ask(new Remotes.Any())) {
      out.flow(layer, TunnelSessions.tried(chassis, network));
    }
    out.flow(
        layer, Flow.of(Table.TUNNEL_IN, TunnelInBands.FOR_CHASSIS, returned(key), output(port)));
  }

  private static Flow request(Match sent, int key) {
    var actions = inNetworkZero(List.of(load(Field.CHASSIS, key), load(Field.ETH_DST, REQUEST)));
    return Flow.of(Table.PHYSICAL_IN, PhysicalInBands.INTERFACES, sent, actions)
        .then(Stage.TUNNELS);
  }

  /**
   * OVN returns no heartbeats, so this host does while the tunnel's own session is up. The patch's
   * session then stays up when the chassis changes its dialect.
   */
  private static Flow answered(Match sent, UUID chassis, Reads network) {
    var actions = inNetworkZero(List.of(load(Field.ETH_DST, REPLY), Action.mayReturn()));
    actions.addAll(TunnelSessions.first(List.of(chassis), network));
    return Flow.of(Table.PHYSICAL_IN, PhysicalInBands.INTERFACES, sent, actions)
        .then(Stage.TUNNEL_ARRIVAL);
  }

  private static List<Action> inNetworkZero(List<Action> more) {
    var actions =
        new ArrayList<>(
            List.of(
                Action.ctClear(),
                load(Field.DATAPATH, 0),
                load(Field.INPORT, 0),
                load(Field.OUTPORT, 0)));
    actions.addAll(more);
    return actions;
  }

  /** The gateway's own session serves as a clock for its announcements. */
  private static List<Action> tick(int key, int port) {
    return List.of(
        Action.mayReturn(),
        output(port),
        Action.ctClear(),
        load(Field.DATAPATH, 0),
        new Action.FirstLive(List.of(WatchPort.session(key)), Field.CHASSIS),
        resubmit(Stage.ANNOUNCEMENTS));
  }

  /** Sends frames for a physical network to another gateway. Only Geneve carries their port. */
  private static void emitOtherLink(UUID gateway, int key, Reads network, Emission.Sink out) {
    var ways = network.ask(new WaysTo(gateway)).stream().filter(Way::preferred).toList();
    for (int i = 0; i < ways.size(); i++) {
      var protocol = ways.get(i).protocol();
      if (protocol.type().carriesPorts()) {
        var address = network.ask(new Addresses(gateway)).get(0);
        var layer = new Layer.Addressed(ways.get(i).layer(), Family.of(address));
        var flow =
            toOtherLink(
                key, SHARED - i, AddressActions.tunnelDestination(address), protocol.ofport());
        out.flow(layer, flow);
      }
    }
    boolean replaced = ways.stream().anyMatch(way -> !way.protocol().type().carriesPorts());
    if (!replaced && network.ask(new Encapsulations(gateway)).contains(GENEVE.toString())) {
      for (var way : network.ask(new OwnWaysTo(gateway))) {
        if (way.type() == GENEVE) {
          var receiver = way.address().map(AddressActions::tunnelDestination).orElse(List.of());
          out.flow(way.layer(), toOtherLink(key, SEPARATE, receiver, way.ofport()));
        }
      }
      network
          .ask(new KeptPorts(gateway))
          .forEach(
              (host, port) ->
                  out.flow(new Layer.Host(host), toOtherLink(key, KEPT, List.of(), port)));
    }
  }

  private static Flow toOtherLink(int key, int priority, List<Action> receiver, int port) {
    var actions = new ArrayList<Action>();
    actions.add(move(Field.DATAPATH, Field.TUNNEL_ID));
    actions.add(load(Field.TUNNEL_PORTS, 0));
    actions.add(new Action.Move(Field.OUTPORT, 0, Field.TUNNEL_PORTS, 0, OUTPORT_BITS));
    actions.add(BorrowedUplinks.markOnlyCopy());
    actions.addAll(receiver);
    actions.add(output(port));
    var found = Action.FirstLive.found(Field.LINK, WatchPort.session(key));
    return Flow.of(Table.TO_OTHER_LINK, priority, found, actions);
  }
}
