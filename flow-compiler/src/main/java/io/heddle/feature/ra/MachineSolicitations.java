package io.heddle.feature.ra;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.QuestionBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.framework.topology.Uplinks.Uplink;
import java.util.List;
import java.util.UUID;

/**
 * Sends router solicitations of machines in physical networks to the controller. All connected
 * chassis see them, but only the gateway of a router's port advertises it, because the port's MAC
 * address must not appear at several places of the network.
 */
public final class MachineSolicitations implements Feature {

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(AdvertisementQueries.ADVERTISERS_IN), MachineSolicitations::emit));
  }

  private static void emit(UUID logicalSwitch, Reads network, Emission.Sink out) {
    network.related(AdvertisementQueries.ADVERTISERS_IN, logicalSwitch).stream()
        .flatMap(port -> network.ask(new RouterPortBehind(port)).stream())
        .flatMap(port -> network.ask(new PlaceOf(port.uuid())).chassis(network).stream())
        .distinct()
        .sorted()
        .forEach(
            gateway ->
                network
                    .first(Uplinks.UPLINKS, new Site(logicalSwitch, gateway))
                    .ifPresent(uplink -> emit(logicalSwitch, gateway, uplink, network, out)));
  }

  private static void emit(
      UUID logicalSwitch, UUID gateway, Uplink uplink, Reads network, Emission.Sink out) {
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    var from = Match.of(Field.DATAPATH, datapath).and(Field.INPORT, uplink.key());
    var limit =
        RouterAdvertisements.limit(logicalSwitch, network)
            .limit(network)
            .orElseGet(() -> Meter.ROUTER_SOLICITATIONS.limit(Meter.share(datapath, uplink.key())));
    var toController =
        new Action.Punt(Punt.ROUTER_SOLICITATION, limit, network.ask(new ChassisKey(gateway)));
    out.flow(
        new Layer.Host(gateway),
        Flow.of(
                Table.SWITCH_IN_QUESTIONS,
                QuestionBands.ROUTER_SOLICITATIONS,
                from.and(RouterAdvertisements.SOLICITATIONS),
                toController)
            .proceed());
  }

  /** A VM's own chassis answers it, although its solicitations also reach the physical network. */
  static void emitException(Port vm, Reads network, Emission.Sink out) {
    for (var uuid : network.related(Uplinks.NETWORK_PORTS, vm.logicalSwitch())) {
      int uplink = network.ask(new PortOf(uuid)).orElseThrow().key();
      var from =
          RouterAdvertisements.SOLICITATIONS
              .and(Field.DATAPATH, vm.datapath())
              .and(Field.INPORT, uplink);
      Addressing.macs(vm, network)
          .map(
              mac ->
                  Flow.of(
                      Table.SWITCH_IN_QUESTIONS,
                      QuestionBands.ROUTER_SOLICITATIONS.top(),
                      from.and(Field.ETH_SRC, mac)))
          .forEach(flow -> out.flow(new Layer.Datapath(vm.logicalSwitch()), flow.proceed()));
    }
  }
}
