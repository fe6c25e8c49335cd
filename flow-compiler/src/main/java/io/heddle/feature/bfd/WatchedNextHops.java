package io.heddle.feature.bfd;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.l3.PolicyLabel;
import io.heddle.feature.l3.Routes;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.RouterInTables.RouterOwnBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.ConnectedDatapaths.EntryLayer;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortNamed;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Bfd;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Sends the BFD packets (RFC 5880) of next hops that a router port watches to the controller, which
 * keeps the sessions. Only the next hop's own packets are accepted, and only if no router has
 * forwarded them (RFC 5881 section 5). As in OVN, a port with a session drops all other BFD packets
 * without an error.
 */
public final class WatchedNextHops implements Feature {
  private static final int UDP = 17;
  private static final int CONTROL = 3784;
  private static final int NEIGHBOURS_TTL = 255;

  /** The addresses of the ports that have a session, used or not, with these ports. */
  private static final Relation<RouterAddress, UUID> LISTENING =
      new Relation<>("BFD_ADDRESSES", Bfd.class, WatchedNextHops::addresses);

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(Monitoring.SESSIONS, LISTENING);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Monitoring.SESSIONS), WatchedNextHops::emit),
        Rule.forEach(Domain.keys(LISTENING), WatchedNextHops::emitSilence),
        Rule.forEach(Domain.rows(Bfd.class), WatchedNextHops::report));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.BFD), NextHopWatch::new));
  }

  private static void emit(Neighbour neighbour, Reads network, Emission.Sink out) {
    network
        .ask(new RouterPortNamed(neighbour.routerPort()))
        .flatMap(uuid -> network.ask(new RouterPortOf(uuid)))
        .ifPresent(port -> emit(port, neighbour, network, out));
  }

  private static void emit(RouterPort port, Neighbour neighbour, Reads network, Emission.Sink out) {
    var layer = network.ask(new EntryLayer(port.uuid()));
    var family = Family.of(neighbour.ip());
    var said =
        Match.of(Field.DATAPATH, port.datapath())
            .and(Field.INPORT, port.key())
            .andIp(family.source(), neighbour.ip())
            .and(Field.IP_PROTO, UDP)
            .and(Field.UDP_DST, CONTROL);
    var share = Meter.share(port.datapath(), port.key());
    out.flow(
        layer,
        Flow.of(
            Table.ROUTER_IN_OWN,
            RouterOwnBands.ANSWERED,
            said.and(Field.IP_TTL, NEIGHBOURS_TTL),
            new ProtocolLimit(port.router(), Protocol.BFD).punt(Punt.BFD, share, network)));
    out.flow(layer, Flow.of(Table.ROUTER_IN_OWN, RouterOwnBands.DISTANT_BFD, said));
  }

  private static List<Pair<RouterAddress, UUID>> addresses(UUID session, Reads network) {
    return network
        .ask(new RouterPortNamed(network.get(Bfd.class, session).orElseThrow().getLogicalPort()))
        .flatMap(uuid -> network.ask(new RouterPortOf(uuid)))
        .stream()
        .flatMap(
            port ->
                port.addresses().ips().stream()
                    .map(ip -> new Pair<>(new RouterAddress(port.router(), ip), port.uuid())))
        .toList();
  }

  private static void emitSilence(RouterAddress own, Reads network, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, network.ask(new Routing.RouterOf(own.router())).datapath());
    var packets =
        here.andDestination(own.ip()).and(Field.IP_PROTO, UDP).and(Field.UDP_DST, CONTROL);
    out.flow(
        network.ask(new RouterDomain(own.router())),
        Flow.of(Table.ROUTER_IN_OWN, RouterOwnBands.UNKNOWN_BFD, packets));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var session = network.get(Bfd.class, uuid).orElseThrow();
    var name = session.getLogicalPort() + " to " + session.getDstIp();
    BfdTiming.of(
        session, (field, why) -> out.problem(Impact.DEGRADED, "Bfd", name, field + " " + why));
    fault(session, network).ifPresent(why -> out.problem("Bfd", name, why));
    for (var route : network.index(StaticRoute.class, "bfd", uuid.toString())) {
      reportRoute(route, session, network, out);
    }
    for (var policy : network.index(LogicalRouterPolicy.class, "bfd_sessions", uuid.toString())) {
      reportPolicy(policy, session, network, out);
    }
  }

  private static Optional<String> fault(Bfd session, Reads network) {
    var name = session.getLogicalPort();
    var port =
        network.ask(new RouterPortNamed(name)).flatMap(uuid -> network.ask(new RouterPortOf(uuid)));
    if (port.isEmpty()) {
      return Optional.of("there is no working router port " + name + "; create or enable it");
    }
    if (!port.get().peer().isEmpty() || network.ask(new Attachment(name)).isEmpty()) {
      return Optional.of(
          "router port "
              + name
              + " is not connected to a switch, so BFD cannot reach the next hop; connect it");
    }
    var peer = Neighbour.of(name, session.getDstIp()).ip();
    if (network.ask(new Routing.OwnAddress(port.get().router(), peer))) {
      return Optional.of(
          session.getDstIp() + " is the router's own address; set dst_ip to the next hop");
    }
    boolean v4 = peer.isIpv4();
    return v4 && port.get().networks().stream().noneMatch(n -> n.address().isIpv4())
        ? Optional.of("router port " + name + " has no IPv4 address for BFD to send from; add one")
        : Optional.empty();
  }

  private static void reportRoute(UUID uuid, Bfd session, Reads network, Emission.Sink out) {
    if (!Monitoring.depends(network.get(StaticRoute.class, uuid).orElseThrow(), session)) {
      out.problem(
          Impact.DEGRADED,
          "StaticRoute",
          Routes.label(uuid, network),
          "its BFD session monitors "
              + session.getDstIp()
              + ", which is not its next hop; set the same address in both");
    }
  }

  private static void reportPolicy(UUID uuid, Bfd session, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
    if (!Monitoring.depends(row, session)) {
      out.problem(
          Impact.DEGRADED,
          "LogicalRouterPolicy",
          PolicyLabel.of(uuid, network),
          "its BFD session monitors "
              + session.getDstIp()
              + ", which is none of its next hops; add it to nexthops or remove the session");
    }
  }
}
