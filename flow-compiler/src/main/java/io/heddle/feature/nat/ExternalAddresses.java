package io.heddle.feature.nat;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.HeldAddress.Reason;
import io.heddle.feature.nat.NatKeys.External;
import io.heddle.feature.nat.Nats.PlacesOf;
import io.heddle.feature.nat.Translations.Scope;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterPortBands;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.pipeline.RouterExit;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Makes external addresses reachable at gateway ports. */
final class ExternalAddresses {
  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(NatKeys.EXTERNALS), ExternalAddresses::emit),
          Rule.forEach(
              Domain.keys(NatKeys.OUTLYING),
              (to, network, out) ->
                  HeldAddress.emitRoute(
                      NatKeys.OUTLYING, to, RouteBands.OUTLYING_ADDRESSES, network, out)),
          Rule.forEach(
              Domain.keys(NatKeys.ROUTES),
              (to, network, out) ->
                  HeldAddress.emitRoute(NatKeys.ROUTES, to, Reason.TRANSLATION, network, out)));

  private ExternalAddresses() {}

  private static void emit(External external, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(external.port()));
    if (port.isEmpty() || network.ask(new Gate.ZoneOf(port.get().router())).isEmpty()) {
      return;
    }
    if (!HeldAddress.isGranted(external.port(), external.ip(), network)) {
      if (isOwn(external, port.get(), network)) {
        HeldAddress.refuse(external.port(), external.ip(), "external_ip", 1, network, out);
      }
      return;
    }
    Routing.attached(port.get().name(), network)
        .filter(at -> holds(external, port.get(), at, network, out))
        .ifPresent(at -> emit(external, port.get(), at, network, out));
  }

  private static void emit(
      External external, RouterPort port, Port at, Reads network, Emission.Sink out) {
    reportOwner(external.ip(), port, at, network, out);
    var nat = Nats.first(network.related(NatKeys.EXTERNALS, external), network);
    var places = network.ask(new PlacesOf(nat, port.router()));
    long mac = places.scope() instanceof Scope.OfPort own ? own.mac() : port.mac();
    var host =
        places.scope() instanceof Scope.OfPort own
            ? Optional.of(own.chassis())
            : Optional.<UUID>empty();
    var held = new HeldAddress(external.ip(), mac, port.router(), at, Reason.TRANSLATION);
    held.emit(host, network, out);
    if (!network.related(NatKeys.OUTLYING, new RouterAddress(port.router(), held.ip())).isEmpty()) {
      held.emitReturn(port, Family.of(held.ip()).destination(), network, out);
      out.flow(network.ask(new RouterDomain(port.router())), withoutNextHop(port, at, held.ip()));
      places.all().stream()
          .filter(
              place ->
                  place.port().equals(port.uuid())
                      && !network.related(NatKeys.GATEWAYS, place).isEmpty())
          .flatMap(place -> Gate.of(place, network).stream())
          .forEach(gate -> EarlyTranslations.emitOutlying(gate, held.ip(), out));
    } else if (DivertedHairpins.existIn(port.router(), network)) {
      held.emitReturn(port, Family.of(held.ip()).destination(), network, out);
    }
  }

  /** Makes the address the next hop of packets to which their route has given only the port. */
  private static Flow withoutNextHop(RouterPort port, Port at, Address external) {
    var family = Family.of(external);
    var leaving = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    var actions = new ArrayList<>(RouterExit.into(at, port));
    actions.add(Action.move(family.destination(), family.nexthop()));
    return Flow.of(
            Table.ROUTER_OUT,
            RouterPortBands.OUTLYING_ADDRESSES,
            MixedHops.withoutAny(leaving.andIp(family.destination(), external)),
            actions)
        .then(Stage.NEXT_HOP);
  }

  /** Reports a port of an overlay switch that has the address, too, so that both reply for it. */
  private static void reportOwner(
      Address external, RouterPort port, Port at, Reads network, Emission.Sink out) {
    Addressing.owner(
            network, Addressing.PORTS_WITH_IP, new SwitchAddress(at.logicalSwitch(), external))
        .filter(owner -> !owner.uuid().equals(at.uuid()) && owner.enabled())
        .filter(owner -> !ProviderAddresses.applies(at.logicalSwitch(), network))
        .ifPresent(
            owner ->
                out.problem(
                    "LogicalRouterPort",
                    port.name(),
                    "external_ip "
                        + external.toString()
                        + " is an address of port "
                        + owner.name()
                        + "; choose another address"));
  }

  /** Routers on one chassis may share an address, if it is theirs in different networks. */
  private static boolean isOwn(External external, RouterPort port, Reads network) {
    var nat = Nats.first(network.related(NatKeys.EXTERNALS, external), network);
    return network.ask(new PlacesOf(nat, port.router())).port().equals(Optional.of(port.uuid()));
  }

  /** Whether the port gets frames for the address: only one router of a switch does. */
  private static boolean holds(
      External external, RouterPort port, Port at, Reads network, Emission.Sink out) {
    var first =
        network
            .related(NatKeys.HOLDERS, new SwitchAddress(at.logicalSwitch(), external.ip()))
            .stream()
            .filter(uuid -> HeldAddress.isGranted(uuid, external.ip(), network))
            .flatMap(uuid -> network.row(LogicalRouterPort.class, uuid).stream())
            .min(Routing.FIRST)
            .orElseThrow();
    boolean holds = first.uuid().equals(port.uuid());
    if (!holds && isOwn(external, port, network)) {
      out.problem(
          "LogicalRouterPort",
          port.name(),
          "external_ip "
              + external.ip().toString()
              + " belongs to port "
              + first.name()
              + " already; choose another address");
    }
    return holds;
  }
}
