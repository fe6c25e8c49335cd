package io.heddle.feature.gateway;

import com.google.common.collect.Lists;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The chassis on which packets pass a router's port that not all chassis have. They need the flows
 * of both sides of the port.
 */
public final class Passages {
  private Passages() {}

  /**
   * A router's port into a switch.
   *
   * @param inside the domain of the router
   * @param outside the domain of the switch
   */
  public record Passage(UUID routerPort, UUID logicalSwitch, Layer inside, Layer outside) {
    public static Passage of(UUID routerPort, UUID logicalSwitch, Reads network) {
      return new Passage(
          routerPort,
          logicalSwitch,
          domain(routerPort, network),
          network.ask(new DomainOf(logicalSwitch)));
    }
  }

  /**
   * A working port that not all chassis have.
   *
   * @param at the switch's port at the other end
   * @param ownsMac whether no older port of the switch has its MAC address
   * @param secondMac whether it has a {@link SecondMac}
   */
  record Exit(
      RouterPort port,
      Port at,
      GatewayList list,
      Passage passage,
      boolean ownsMac,
      boolean secondMac) {}

  record ExitOf(UUID routerPort) implements Query<Optional<Exit>> {
    @Override
    public Optional<Exit> answer(Reads network) {
      var list = network.ask(new PlaceOf(routerPort)).list();
      return list.logicalSwitch()
          .flatMap(to -> network.ask(new RouterPortOf(routerPort)))
          .map(port -> exit(port, list, network));
    }

    private Exit exit(RouterPort port, GatewayList list, Reads network) {
      var at = Routing.attached(port.name(), network).orElseThrow();
      return new Exit(
          port,
          at,
          list,
          Passage.of(routerPort, at.logicalSwitch(), network),
          Addressing.owns(at, port.mac(), network),
          network.ask(new SecondMac.Free(new Mac(at.logicalSwitch(), port.mac()))));
    }
  }

  private static final Facts<UUID, Optional<Exit>> FACTS =
      new Facts<>(Domain.rows(LogicalRouterPort.class), ExitOf::new);

  /** The working ports into switches that not all chassis have. */
  public static final Domain<UUID> PORTS =
      Domain.of(FACTS, found -> found.map(exit -> exit.port.uuid()));

  private static final Relation<GatewayList, Exit> EXITS =
      new Relation<>(
          "GATEWAY_PORTS",
          FACTS,
          (Optional<Exit> found) ->
              found.stream().map(exit -> new Pair<>(exit.list, exit)).toList());

  /** The lists of several gateways that ports have, each with its switch. */
  public static final Relation<GatewayList, UUID> CHOICES =
      ofChoices("GATEWAY_CHOICES", exit -> List.of(new Pair<>(exit.list, exit.at.logicalSwitch())));

  static final Relation<UUID, GatewayList> CHOICES_IN =
      Relation.derived("GATEWAY_CHOICES_IN", Derivation.inverse(CHOICES));

  static final Relation<Domain.Once, UUID> ANY_CHOICE =
      Relation.derived(
          "ANY_GATEWAY_CHOICE",
          Derivation.each(CHOICES, (list, to) -> List.of(new Pair<>(new Domain.Once(), to))));

  static final Relation<Long, String> LISTS_BY_HASH =
      new Relation<>(
          "GATEWAY_LISTS_BY_HASH",
          Domain.keys(CHOICES),
          (list, network) -> {
            var text = list.text(network);
            return List.of(new Pair<>(GatewayList.hash(text), text));
          });

  private static final Relation<Layer, Layer> CHOOSING =
      Presence.DOMAIN_LAYERS.part(
          ofChoices(
              "LAYERS_OF_CHOICES",
              exit ->
                  List.of(
                      new Pair<>(exit.passage.inside, exit.list.layer()),
                      new Pair<>(
                          exit.passage.inside,
                          new Layer.Choice(exit.at.logicalSwitch(), List.of())))));

  private static final Relation<GatewayList, UUID> MEMBERS =
      new Relation<>(
          "GATEWAYS_OF_LISTS",
          Domain.keys(EXITS),
          (list, network) ->
              Lists.transform(list.chassis(network), chassis -> new Pair<>(list, chassis)));

  /** The switches with ports on a designated chassis, each with the chassis of its group. */
  static final Relation<UUID, UUID> DESIGNATED =
      new Relation<>(
          "DESIGNATED_GROUPS",
          Domain.keys(EXITS),
          (list, network) ->
              list.logicalSwitch().filter(to -> list.designated()).stream()
                  .flatMap(
                      to ->
                          DesignatedGateways.group(to, network).stream()
                              .map(chassis -> new Pair<>(to, chassis)))
                  .toList());

  /** The chassis of these groups. They exchange heartbeats also if they share no domain. */
  static final Relation<UUID, UUID> IN_GROUPS =
      TunnelPeers.HUBS.part(
          Relation.derived(
              "CHASSIS_IN_DESIGNATED_GROUPS",
              Derivation.each(DESIGNATED, (to, chassis) -> List.of(new Pair<>(chassis, chassis)))));

  /** The gateways of the routers' ports in a switch. */
  public static final Relation<UUID, UUID> GATEWAYS_OF =
      Relation.derived(
          "GATEWAYS_OF",
          Derivation.each(
              MEMBERS,
              (list, chassis) -> List.of(new Pair<>(list.logicalSwitch().orElseThrow(), chassis))));

  /** Switches that a chassis is a gateway to, or from. */
  public static final Relation<UUID, UUID> SWITCHES_BY_GATEWAY =
      Presence.SWITCHES.part(
          Relation.derived("SWITCHES_BY_GATEWAY", Derivation.inverse(GATEWAYS_OF)));

  private static final Relation<UUID, Passage> ON_GATEWAYS =
      Relation.derived(
          "PASSAGES_OF_GATEWAYS",
          Derivation.join(MEMBERS, EXITS, (chassis, exit) -> new Pair<>(chassis, exit.passage)));

  /** The passages on each host of floating addresses. */
  public static final Relation<UUID, Passage> ON_HOSTS = Relation.union("PASSAGES_OF_HOSTS");

  private static final Relation<UUID, Layer> DOMAINS =
      new Relation<>(
          "DOMAINS_WITH_PORTS",
          Domain.keys(BoundPorts.CHASSIS_OF),
          (uuid, network) -> List.of(new Pair<>(uuid, network.ask(new DomainOf(uuid)))));

  /** The chassis that have ports of VMs or passages in a domain. */
  static final Relation<Layer, UUID> CHASSIS_IN =
      Relation.derived(
          "CHASSIS_IN_DOMAINS",
          Derivation.join(DOMAINS, BoundPorts.CHASSIS_OF, Pair::new),
          Derivation.each(ON_GATEWAYS, Passages::sides),
          Derivation.each(ON_HOSTS, Passages::sides));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          EXITS,
          CHOICES,
          CHOOSING,
          CHOICES_IN,
          ANY_CHOICE,
          LISTS_BY_HASH,
          MEMBERS,
          DESIGNATED,
          IN_GROUPS,
          GATEWAYS_OF,
          SWITCHES_BY_GATEWAY,
          ON_GATEWAYS,
          Presence.GATEWAYS.part(
              Relation.derived(
                  "SITES_OF_GATEWAYS",
                  Derivation.each(
                      GATEWAYS_OF,
                      (to, chassis) -> List.of(new Pair<>(new Site(to, chassis), chassis))))),
          Presence.GATEWAY_LAYERS.part(
              Relation.derived(
                  "LAYERS_BY_GATEWAY",
                  Derivation.each(
                      ON_GATEWAYS,
                      (chassis, at) ->
                          on(
                              chassis,
                              at.inside,
                              new Layer.GatewayPort(at.routerPort),
                              new Layer.Gateways(at.routerPort))))),
          ON_HOSTS,
          Presence.SWITCHES.part(
              Relation.derived(
                  "SWITCHES_BY_PASSAGE",
                  Derivation.each(
                      ON_HOSTS, (chassis, at) -> List.of(new Pair<>(chassis, at.logicalSwitch))))),
          Presence.LAYERS.part(
              Relation.derived(
                  "LAYERS_BY_PASSAGE",
                  Derivation.each(
                      ON_HOSTS,
                      (chassis, at) ->
                          on(chassis, at.inside, new Layer.GatewayPort(at.routerPort))))),
          DOMAINS,
          CHASSIS_IN);

  /** The layers that a chassis needs for a router's port, besides those of its switch. */
  public static List<Pair<UUID, Layer>> layers(UUID routerPort, UUID chassis, Reads network) {
    return on(chassis, domain(routerPort, network), new Layer.GatewayPort(routerPort));
  }

  private static List<Pair<UUID, Layer>> on(UUID chassis, Layer... layers) {
    return Stream.of(layers).map(layer -> new Pair<>(chassis, layer)).toList();
  }

  private static Layer domain(UUID routerPort, Reads network) {
    var row = network.get(LogicalRouterPort.class, routerPort).orElseThrow();
    return network.ask(new RouterDomain(UUID.fromString(row.getLogicalRouter())));
  }

  private static List<Pair<Layer, UUID>> sides(UUID chassis, Passage at) {
    return List.of(new Pair<>(at.inside, chassis), new Pair<>(at.outside, chassis));
  }

  /** Derives pairs from each port with several gateways. */
  static <K, V> Relation<K, V> ofChoices(String name, Function<Exit, List<Pair<K, V>>> pairs) {
    return new Relation<>(
        name,
        FACTS,
        (Optional<Exit> found) ->
            found.filter(exit -> exit.list.isChoice()).map(pairs).orElse(List.of()));
  }
}
