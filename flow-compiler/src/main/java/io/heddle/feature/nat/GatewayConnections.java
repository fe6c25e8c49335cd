package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.nat.Nats.Written;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.RouterInTables.RouterTranslatedBands;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiPredicate;

/**
 * Connections that a gateway translates to a VM with a floating address, because the VM is also the
 * back end of a service or the target of another row. Only the gateway can translate their replies
 * back, so the floating address must not apply to them:
 *
 * <ul>
 *   <li>If the chassis of the VM translates the address, it stores the connections that arrive from
 *       other chassis, and sends their replies to the gateway.
 *   <li>If the row is stateless, it tracks connections nevertheless.
 * </ul>
 */
public final class GatewayConnections {
  /** The rows of such floating addresses, with the routers that have the other translation. */
  static final Relation<UUID, UUID> ROWS = Relation.union("FLOATING_WITH_GATEWAY_CONNECTIONS");

  private static final Domain<UUID> CANDIDATES =
      Domain.rows(Nat.class, row -> row.hasExternalMac() || row.containsOptions("stateless"));

  /** Rows that translate the destinations of connections, by their logical address. */
  static final Relation<RouterAddress, UUID> TARGETS =
      Relation.toSubjects(
          "NAT_TARGETS",
          Domain.rows(Nat.class),
          (nat, network) ->
              network
                  .ask(new Written(nat))
                  .rule()
                  .filter(rule -> rule.ofDestinations() && !rule.stateless())
                  .stream()
                  .flatMap(
                      rule ->
                          Nats.routers(nat, network).stream()
                              .map(router -> new RouterAddress(router, rule.logical()))));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          TARGETS,
          ROWS.part(
              new Relation<>(
                  "FLOATING_WITH_OTHER_ROWS",
                  CANDIDATES,
                  (nat, network) ->
                      routers(nat, (target, reads) -> hasOther(target, nat, reads), network))));

  /** The address of such a VM in its switch, on its chassis. */
  record Receiver(Site site, Address ip) {}

  /** The zones that store its connections, one for each router. */
  static final Relation<Receiver, Gate.Zone> RECEIVERS =
      new Relation<>(
          "FLOATING_RECEIVERS", Domain.keys(NatKeys.RETURNING), GatewayConnections::receivers);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(RECEIVERS), GatewayConnections::emitRequests),
          Rule.forEach(Domain.keys(NatKeys.RETURNING), GatewayConnections::emitReplies));

  /** The bit in the mark of these connections. Services use the two below it. */
  private static final int MARK = 2;

  private GatewayConnections() {}

  /**
   * Creates the relation by which another topic names its own translations. Its feature must export
   * it.
   *
   * @param translated whether the router translates connections to the address
   */
  public static Relation<UUID, UUID> of(String name, BiPredicate<RouterAddress, Reads> translated) {
    return ROWS.part(
        new Relation<>(name, CANDIDATES, (nat, network) -> routers(nat, translated, network)));
  }

  private static List<Pair<UUID, UUID>> routers(
      UUID nat, BiPredicate<RouterAddress, Reads> translated, Reads network) {
    boolean distributed = network.get(Nat.class, nat).orElseThrow().hasExternalMac();
    var floating =
        network.ask(new Written(nat)).rule().filter(rule -> rule.stateless() || distributed);
    return floating.isEmpty()
        ? List.of()
        : floating.stream()
            .flatMap(
                rule ->
                    Nats.routers(nat, network).stream()
                        .filter(
                            router ->
                                translated.test(
                                    new RouterAddress(router, rule.logical()), network)))
            .map(router -> new Pair<>(nat, router))
            .toList();
  }

  private static boolean hasOther(RouterAddress target, UUID nat, Reads network) {
    return network.related(TARGETS, target).stream().anyMatch(other -> !other.equals(nat));
  }

  /** The gate on the chassis of the VM. */
  private static Optional<Gate> gate(RouterAddress vm, Reads network) {
    var nat = Nats.first(network.related(NatKeys.RETURNING, vm), network);
    return Gate.of(network.ask(new Nats.PlacesOf(nat, vm.router())).all().get(0), network);
  }

  private static List<Pair<Receiver, Gate.Zone>> receivers(RouterAddress vm, Reads network) {
    var nat = Nats.first(network.related(NatKeys.RETURNING, vm), network);
    var name = network.get(Nat.class, nat).orElseThrow().getLogicalPort();
    return network.index(LogicalSwitchPort.class, "name", name).stream()
        .flatMap(uuid -> network.ask(new PortOf(uuid)).stream())
        .flatMap(
            port ->
                gate(vm, network).stream()
                    .map(
                        gate ->
                            new Pair<>(
                                new Receiver(
                                    new Site(port.logicalSwitch(), gate.chassis()), vm.ip()),
                                gate.zone())))
        .toList();
  }

  private static void emitRequests(Receiver vm, Reads network, Emission.Sink out) {
    var mark = List.<Action>of(load(Field.CT_MARK, MARK, 1, 1));
    var store = new ArrayList<Action>();
    network.related(RECEIVERS, vm).stream()
        .sorted(Comparator.comparingInt(Gate.Zone::number))
        .forEach(
            zone -> {
              zone.owner().ifPresent(store::add);
              var number = new Action.Zone.Number(zone.number());
              store.add(new Action.Ct(number, true, Optional.empty(), Optional.empty(), mark));
            });
    store.add(ctClear());
    var layer = new Layer.Host(vm.site().chassis());
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(vm.site().logicalSwitch())));
    var requests = here.andDestination(vm.ip());
    out.flow(layer, Flow.of(Table.TUNNEL_REQUESTS, 100, requests, store).proceed());
    network
        .first(Uplinks.UPLINKS, vm.site())
        .map(uplink -> requests.and(Field.INPORT, uplink.key()))
        .map(
            match -> Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.FROM_GATEWAYS, match, store))
        .ifPresent(flow -> out.flow(layer, flow.proceed()));
  }

  private static void emitReplies(RouterAddress vm, Reads network, Emission.Sink out) {
    gate(vm, network).ifPresent(gate -> emitReplies(vm.ip(), gate, out));
  }

  private static void emitReplies(Address ip, Gate gate, Emission.Sink out) {
    var zone = new Action.Zone.Number(gate.zone().number());
    var sent = Match.of(Field.DATAPATH, gate.port().datapath()).andSource(ip);
    var next = Optional.of(Table.ROUTER_IN_TRANSLATED);
    var lookUp = new Action.Ct(zone, false, next, Optional.empty(), List.of());
    out.flow(gate.layer(), Flow.of(Table.ROUTER_IN_NAT, RouterNatBands.RETURNING, sent, lookUp));
    var bit = Bits.of(1 << MARK);
    out.flow(
        gate.layer(),
        Flow.of(
                Table.ROUTER_IN_TRANSLATED,
                RouterTranslatedBands.RETURNING,
                sent.and(Field.CT_MARK, bit, bit),
                set(Flag.KEEPS_SOURCE))
            .proceed());
  }
}
