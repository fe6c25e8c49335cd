package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.clear;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.balancer.LocalBackends.GatesOf;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.l3.RouterEntrance;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Hosts that balance connections at the gateway ports of a distributed router although they are no
 * gateways, because they have back ends ({@link LocalBackends}). Packets from the physical network
 * to such a service enter the router there, and the replies leave by the same host. All other
 * packets pass the gateway.
 */
final class LocalServices {

  private LocalServices() {}

  /** An address of services, at a gateway port on a host with a back end. */
  private record Entrance(At at, Address ip) {}

  /** What such a back end sends to clients. */
  private record Reply(At at, Endpoint from, int protocol) {}

  private static final Relation<Entrance, Offer> ENTRANCES =
      ofServices(
          "LOCAL_SERVICE_ENTRANCES",
          (at, offer, network) -> Stream.of(new Entrance(at, offer.frontend().endpoint().ip())));

  private static final Relation<Reply, Offer> REPLIES =
      ofServices("LOCAL_SERVICE_REPLIES", LocalServices::replies);

  private static Stream<Reply> replies(At at, Offer offer, Reads network) {
    var service = offer.frontend();
    return Backends.offering(offer, network).working().stream()
        .map(backend -> backend.of(service.endpoint()))
        .map(from -> new Reply(at, from, service.protocol()));
  }

  static final List<Relation<?, ?>> RELATIONS = List.of(ENTRANCES, REPLIES);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(ENTRANCES), LocalServices::emitEntrance),
          Rule.forEach(Domain.keys(REPLIES), LocalServices::emitReply));

  private interface Keys<K> {
    Stream<K> of(At at, Offer offer, Reads network);
  }

  private static <K> Relation<K, Offer> ofServices(String name, Keys<K> keys) {
    return Relation.toSubjects(
        name,
        Domain.keys(Services.OFFERS),
        (offer, network) ->
            gates(offer, network).flatMap(at -> keys.of(at, offer, network)).distinct());
  }

  /** The gateway ports at which the chassis of a service balances connections by itself. */
  private static Stream<At> gates(Offer offer, Reads network) {
    if (offer.chassis().isEmpty() || offer.source() instanceof Source.Own) {
      return Stream.empty();
    }
    var row = network.get(LoadBalancer.class, Backends.decider(offer, network)).orElseThrow();
    return LocalBackends.are(row)
        ? network.related(BalancingRouters.ROUTERS, offer.source()).stream()
            .flatMap(router -> network.ask(new GatesOf(router)).stream())
            .filter(at -> offer.chassis().get().equals(at.chassis()))
        : Stream.empty();
  }

  private static void emitEntrance(Entrance entrance, Reads network, Emission.Sink out) {
    Gate.of(entrance.at(), network)
        .filter(gate -> gate.inSwitch().isPresent())
        .ifPresent(
            gate -> {
              var ip = entrance.ip();
              var to = arriving(gate).andDestination(ip);
              var entering = RouterEntrance.by(gate.port(), network);
              out.flow(
                  gate.layer(),
                  filtered(gate, network)
                      ? Flow.of(
                              Table.LOCATE, LocateBands.LOCAL_SERVICES, to, clear(Flag.FROM_TUNNEL))
                          .then(Stage.EGRESS)
                      : Flow.of(Table.LOCATE, LocateBands.LOCAL_SERVICES, to, entering));
              var entered = gate.entered().andDestination(ip);
              out.flow(
                  gate.layer(),
                  Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.UNCLAIMED, entered));
            });
  }

  /** Frames in the switch for the router's port. */
  private static Match arriving(Gate gate) {
    return Match.of(Field.DATAPATH, gate.attached().datapath())
        .and(Field.OUTPORT, gate.attached().key());
  }

  private static boolean filtered(Gate gate, Reads network) {
    return Need.LEAVING.in(gate.attached().logicalSwitch(), network);
  }

  private static void emitReply(Reply reply, Reads network, Emission.Sink out) {
    Gate.of(reply.at(), network)
        .ifPresent(
            gate -> {
              var packets = Services.from(reply.from(), reply.protocol(), gate.leaving());
              out.flow(
                  gate.layer(),
                  Flow.of(Table.TO_GATEWAY, ToGatewayBands.LOCAL_SERVICES, packets).proceed());
            });
  }

  /**
   * Emits what the hosts of a router that are no gateways need of its gateway ports, besides the
   * services. Returns these ports.
   */
  static List<Gate> emitGates(UUID router, Reads network, Emission.Sink out) {
    var gates = new ArrayList<Gate>();
    for (var at : network.ask(new GatesOf(router))) {
      if (!LocalBackends.isGateway(at, network)) {
        Gate.of(at, network).ifPresent(gates::add);
      }
    }
    gates.forEach(gate -> emitGate(gate, network, out));
    return gates;
  }

  private static void emitGate(Gate gate, Reads network, Emission.Sink out) {
    if (filtered(gate, network)) {
      var entering =
          RouterEntrance.by(gate.port(), network).stream()
              .filter(action -> !action.equals(clear(Flag.FROM_TUNNEL)))
              .toList();
      out.flow(gate.layer(), Flow.of(Table.PORT_OUT, ExitBands.PORTS, arriving(gate), entering));
    }
    // The host's physical network reaches the services by the port's own addresses.
    var at = gate.attached();
    var reply = new NeighbourReply(at.datapath(), at.key(), gate.port().mac(), true);
    int uplink =
        network
            .first(Uplinks.UPLINKS, new Site(at.logicalSwitch(), gate.chassis()))
            .orElseThrow()
            .key();
    gate.port().addresses().ips().stream()
        .distinct()
        .forEach(ip -> out.flow(gate.layer(), reply.toNetwork(ip, uplink)));
  }
}
