package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.SwitchServicesBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.v1.Chassis;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Balances the connections that VMs open to services of their switch. The chassis of the client
 * chooses a back end and translates the destination, in the connection tracking zone of the
 * client's port. Replies are translated back where they leave the switch by that port. So routers
 * and other switches see only the addresses of the client and the back end.
 *
 * <p>Access rules see the service's address before this stage, and the back end's after it.
 */
public final class SwitchServices implements Feature {
  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());
  private static final Bits NEW = bits(ConnectionState.TRACKED, ConnectionState.NEW);
  private static final Bits INVALID = bits(ConnectionState.TRACKED, ConnectionState.INVALID);
  private static final Bits RELATED = bits(ConnectionState.TRACKED, ConnectionState.RELATED);
  private static final Bits REPLY =
      bits(ConnectionState.TRACKED, ConnectionState.ESTABLISHED, ConnectionState.REPLY);

  /** The bit of a MAC address that group addresses have. */
  private static final Bits GROUP = Bits.of(0x0100_0000_0000L);

  private static Bits bits(ConnectionState... states) {
    return Bits.of(Set.of(states).stream().mapToInt(ConnectionState::bit).sum());
  }

  /** Matches packets that have all these states. */
  static Match in(ConnectionState... states) {
    return Match.ALL.and(Field.CT_STATE, bits(states), bits(states));
  }

  @Override
  public List<Relation<?, ?>> exports() {
    return Relation.all(
        ServiceScopes.RELATIONS,
        Services.RELATIONS,
        BalancingRouters.RELATIONS,
        LocalBackends.RELATIONS,
        SetServices.RELATIONS,
        ServiceNeeds.RELATIONS);
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return UnlistedHairpins.RELATIONS;
  }

  @Override
  public List<Relation<?, ?>> bills() {
    return ServiceScopes.BILLS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    var rules =
        List.<Rule<?>>of(
            Rule.fixed(SwitchServices::emit),
            Rule.forEach(Domain.keys(Services.SOURCES_IN), SwitchServices::emitSwitch),
            Rule.forEach(
                Domain.keys(Services.SIZES),
                (size, network, out) -> Choice.emit(size, Balancing.SWITCH, out)),
            Rule.forEach(Domain.keys(Services.OFFERS), Backends::emit),
            Rule.forEach(Domain.keys(Services.DATAGRAMS), LaterFragments::emit),
            Rule.forEach(Domain.rows(Chassis.class), DirectConnections::emitChassis),
            Rule.forEach(Domain.keys(Services.BACKENDS), DirectConnections::emit),
            Rule.forEach(Domain.keys(Services.OFFERS), Reports::emitRivals),
            BackendPorts.RULE,
            Rule.forEach(Hairpins.PORTS, Hairpins::emit),
            Rule.forEach(Domain.rows(LoadBalancer.class), Reports::emit),
            Rule.forEach(Domain.keys(ServiceScopes.SCOPES), Reports::emitScope));
    return Stream.of(rules, UnlistedHairpins.RULES, SetServices.RULES)
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.handled(
            Set.of(Punt.EMPTY_SERVICE), services -> new EmptyServices(services.store())));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    // Frames from routers, links and physical networks.
    var foreign = Match.ALL.and(Field.FLAGS, Bits.ZERO, Register.ZONE.bits());
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_SERVICES, SwitchServicesBands.WITHOUT_ZONE, foreign).proceed());

    var others = Match.of(Field.SERVICE, 0);
    out.flow(layer, Flow.of(Table.SWITCH_IN_SERVICE_TRACK, 100, others).proceed());
    DirectConnections.emit(layer, out);
    KnownRequests.emit(layer, out);
    for (var family : Family.values()) {
      var begins = family.packets().and(Field.CT_STATE, NEW, NEW);
      out.flow(
          layer, Flow.of(Table.SWITCH_IN_SERVICE_TRACK, 50, begins).then(Table.SWITCH_IN_CHOOSE));
      var going = Flow.of(Table.SWITCH_IN_SERVICE_TRACK, 40, family.packets(), existing());
      out.flow(layer, going);
      // ICMP errors of the client. They have no port, so no look-up finds their service.
      var error = family.packets().and(Field.CT_STATE, RELATED, RELATED);
      var translate = IcmpErrors.translate(Action.Zone.In.REGISTER, Table.SWITCH_IN_CHOOSE);
      out.flow(layer, Flow.of(Table.SWITCH_IN_SERVICE_TRACK, 120, error, translate));
      out.flow(
          layer,
          Flow.of(
              Table.SWITCH_IN_SERVICE_TRACK,
              121,
              error.and(others),
              Hairpins.keep(family),
              translate));

      var reply = family.packets().and(Field.CT_STATE, REPLY, REPLY);
      var back = new ArrayList<>(Hairpins.back());
      back.add(clear(Flag.PASSED));
      out.flow(
          layer, Flow.of(Table.SWITCH_IN_OWN_REPLY, 100, reply, back).then(Stage.AFTER_LOOKUP));
      out.flow(
          layer,
          Flow.of(
              Table.SWITCH_IN_OWN_REPLY,
              50,
              family.packets(),
              Hairpins.restore(family),
              ctClear(),
              existing()));
    }
    out.flow(layer, Flow.of(Table.SWITCH_IN_CHOOSE, 200, others).proceed());
    // Otherwise the client would get packets from an address that it did not connect to.
    var invalid = Match.ALL.and(Field.CT_STATE, INVALID, INVALID);
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_CHOOSE, 100, invalid),
        Decision.without("belongs to no connection with the service"));
  }

  /** Applies the translation of an existing connection. */
  private static Action existing() {
    return Transport.track(Table.SWITCH_IN_CHOOSE, true);
  }

  /**
   * Looks up whether a packet is for a service, in each source of the services in a switch or
   * router. The last one that has the service counts, which is the switch or router itself. If none
   * has it, services for all ports follow in reverse order, of which the first one counts.
   */
  static List<Action> lookUps(Set<Source> sources, Reads network) {
    var withoutPort =
        sources.stream()
            .filter(source -> !network.related(Services.WITHOUT_PORT, source).isEmpty())
            .map(source -> Service.withoutPort(network.ask(new Services.KeyOf(source))))
            .sorted();
    return searching(Stream.concat(withPort(sources, network), withoutPort));
  }

  private static Stream<Long> withPort(Set<Source> sources, Reads network) {
    return sources.stream()
        .map(source -> (long) network.ask(new Services.KeyOf(source)))
        .sorted(Comparator.reverseOrder());
  }

  private static List<Action> searching(Stream<Long> keys) {
    return keys.flatMap(
            key -> Stream.of(load(Field.SERVICE_SOURCE, key), resubmit(Stage.SERVICE_LOOKUP)))
        .toList();
  }

  private static void emitSwitch(UUID logicalSwitch, Reads network, Emission.Sink out) {
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    var here =
        Match.of(Field.DATAPATH, datapath)
            .and(Field.CT_STATE, TRACKED, TRACKED)
            .and(Field.ETH_DST, Bits.ZERO, GROUP);
    var sources = network.related(Services.SOURCES_IN, logicalSwitch);
    KnownRequests.emitSwitch(
        Match.of(Field.DATAPATH, datapath),
        inSwitch(sources, searching(withPort(sources, network)), network),
        new Layer.Datapath(logicalSwitch),
        out);
    BackendPorts.emitSwitch(logicalSwitch, network, out);
    var actions = inSwitch(sources, lookUps(sources, network), network);
    for (var family : Family.values()) {

      out.flow(
          new Layer.Datapath(logicalSwitch),
          Flow.of(Table.SWITCH_IN_SERVICES, SwitchServicesBands.SEARCH, family.of(here), actions)
              .then(Table.SWITCH_IN_SERVICE_TRACK));
    }
  }

  private static List<Action> inSwitch(Set<Source> sources, List<Action> lookUps, Reads network) {
    var actions =
        new ArrayList<>(List.of(load(Field.SERVICE, 0), Action.set(Flag.SWITCH_SEARCHES)));
    SetServices.lookUps(sources, network).forEach(actions::add);
    actions.addAll(lookUps);
    actions.add(clear(Flag.SWITCH_SEARCHES));
    return actions;
  }
}
