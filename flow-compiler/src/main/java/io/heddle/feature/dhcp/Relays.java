package io.heddle.feature.dhcp;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RouterInTables.RouterOwnBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths.Home;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.v1.DhcpRelay;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;

/**
 * Forwards the DHCP questions of a switch to a server that a router reaches, and the answers to the
 * clients. Ports with DHCP options of their own need no server.
 */
public final class Relays implements Feature {
  private static final int UDP = 17;
  private static final int SERVER_PORT = 67;

  /** The destination of answers on their way to a chassis with the switch. */
  private static final long ANSWER = 0x0afe_0000_0005L;

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            Domain.rows(LogicalSwitch.class, row -> row.containsOtherConfig(Relay.OPTION)),
            Relays::emit),
        Rule.forEach(Domain.rows(DhcpRelay.class), Relays::report));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitch.class, uuid).orElseThrow();

    var relay = Relay.of(row, network);
    if (relay.isEmpty()) {
      var name = row.getName().isEmpty() ? uuid.toString() : row.getName();
      out.problem(
          "LogicalSwitch",
          name,
          "other_config:dhcp_relay_port has no effect; " + Relay.lack(row, network));
      return;
    }
    var limit = new ProtocolLimit(relay.get().router(), Protocol.DHCPV4_RELAY);
    emitAnswers(uuid, relay.get(), limit, network, out);
    for (var chassis : network.related(BoundPorts.CHASSIS_OF, uuid)) {
      for (var port : network.related(BoundPorts.PORTS_AT, new Site(uuid, chassis))) {
        if (!network.get(LogicalSwitchPort.class, port).orElseThrow().hasDhcpv4Options()) {
          var client = Dhcp.client(port, chassis, network);
          client.emit(client.broadcast(), limit, network, out);
        }
      }
    }
  }

  /**
   * The controller gets the answers on a chassis that has the switch, because others do not know
   * the clients.
   */
  private static void emitAnswers(
      UUID logicalSwitch, Relay relay, ProtocolLimit limit, Reads network, Emission.Sink out) {
    int share = Meter.share(relay.switchKey(), relay.attachment());
    var answers =
        Match.of(Field.DATAPATH, relay.routerKey())
            .and(Field.IPV4_SRC, Bits.of(relay.server()))
            .and(Field.IPV4_DST, Bits.of(relay.address()))
            .and(Field.IP_PROTO, UDP)
            .and(Field.UDP_DST, SERVER_PORT);
    var arrived = Family.IPV4.of(answers);
    var from = load(Field.INPORT, relay.attachment());
    var to = load(Field.OUTPORT, 0);
    var punt = limit.punt(Punt.DHCP, share, network);
    var enter = load(Field.DATAPATH, relay.switchKey());
    var here = new Layer.Datapath(logicalSwitch);
    out.flow(
        here,
        Flow.of(
            Table.ROUTER_IN_OWN,
            RouterOwnBands.DHCP_RELAY.plus(1),
            arrived,
            ctClear(),
            enter,
            from,
            to,
            punt));
    var home = network.ask(new Home(logicalSwitch));
    if (home.isPresent()) {
      var chassis = load(Field.CHASSIS, network.ask(new ChassisKey(home.get())));
      var answer = load(Field.ETH_DST, ANSWER);
      out.flow(
          network.ask(new RouterDomain(relay.router())),
          Flow.of(
                  Table.ROUTER_IN_OWN,
                  RouterOwnBands.DHCP_RELAY,
                  arrived,
                  ctClear(),
                  enter,
                  from,
                  to,
                  answer,
                  chassis)
              .then(Stage.TRANSMISSION));
      var sent = Match.of(Field.DATAPATH, relay.switchKey()).and(Field.ETH_DST, ANSWER);
      // Frames to a port with this MAC address have its key, or none yet after VXLAN.
      var byGeneve = sent.and(Field.OUTPORT, 0).and(Flag.LOOK_UP_AGAIN, false);
      for (var match : List.of(byGeneve, sent.and(Field.OUTPORT, ReservedPorts.NEXTHOP))) {
        out.flow(
            here, Flow.of(Table.TUNNEL_IN, TunnelInBands.NAMED_NEXT_HOPS, match, from, to, punt));
      }
    }
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(DhcpRelay.class, uuid).orElseThrow();
    if (Relay.server(row).isEmpty()) {
      out.problem(
          "DhcpRelay",
          row.getName().isEmpty() ? uuid.toString() : row.getName(),
          "servers \"" + row.getServers() + "\" is no IPv4 address; set one");
    }
  }
}
