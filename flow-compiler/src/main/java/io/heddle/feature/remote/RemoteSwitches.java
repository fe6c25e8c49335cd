package io.heddle.feature.remote;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.LocateNetworkBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.PortOf;
import java.util.List;
import java.util.UUID;

/**
 * Switches with ports on chassis that speak OVN's dialect. As in OVN, each chassis that routes into
 * such a switch has its flows, and finds the next hop and its port by itself.
 *
 * <p>Another zone has its own routers. It sends frames for the routers of this zone to one of the
 * hosts, where they enter the router.
 */
public final class RemoteSwitches implements Feature {
  private static final String NOWHERE =
      "is on no remote chassis; set options:requested-chassis to a chassis with"
          + " other_config:is-remote=true, or, with ovn-ic, give it a gateway in its own zone";

  /**
   * These switches and those that are linked with them, each with the switch that is the reason.
   */
  private static final Relation<UUID, UUID> SWITCHES =
      Relation.toSubjects(
          "SWITCHES_WITH_OVN_CHASSIS",
          Domain.keys(Remotes.OF_SWITCH),
          (uuid, network) -> network.ask(new Segments.Members(uuid)).stream());

  private static final Relation<Layer, UUID> BY_DOMAIN =
      Presence.DOMAIN_SWITCHES.part(
          new Relation<>(
              "DOMAINS_WITH_OVN_CHASSIS",
              Domain.keys(Remotes.OF_SWITCH),
              (uuid, network) -> List.of(new Pair<>(network.ask(new DomainOf(uuid)), uuid))));

  private static final Domain<UUID> REMOTE_PORTS =
      Topology.ports(port -> port.requested().remote());

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(BY_DOMAIN);
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(SWITCHES);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(SWITCHES), RemoteSwitches::emit),
        Rule.forEach(REMOTE_PORTS, RemoteSwitches::report));
  }

  private static void emit(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var layer = new Layer.Datapath(logicalSwitch);
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)));
    out.flow(
        layer,
        Flow.of(Table.LOCATE_NETWORK, LocateNetworkBands.OVN_DIALECT, here).then(Stage.CONTROL));
    for (var uuid : network.related(Nodes.ROUTER_PORTS_OF, logicalSwitch)) {
      var router = network.ask(new RouterPortBehind(uuid)).orElseThrow();
      // Gateways have such a flow already.
      if (network.ask(new PlaceOf(router.uuid())).everywhere()) {
        var frames = here.and(Field.OUTPORT, network.ask(new PortOf(uuid)).orElseThrow().key());
        out.flow(
            layer,
            Flow.of(
                    Table.TUNNEL_IN,
                    TunnelInBands.FOR_ROUTERS,
                    frames,
                    Action.clear(Flag.FROM_TUNNEL))
                .then(Stage.AFTER_LOOKUP));
      }
    }
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    if (port.enabled() && network.ask(new BoundPorts.WhereaboutsOf(uuid)).placed().isEmpty()) {
      out.problem("LogicalSwitchPort", port.name(), NOWHERE);
    }
  }
}
