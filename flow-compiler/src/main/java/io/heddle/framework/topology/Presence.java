package io.heddle.framework.topology;

import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.net.Address;
import io.heddle.runtime.Threshold;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The networks that each chassis takes part in, and so the layers of flows that it needs. A chassis
 * takes part in the switches of its ports. Topics add further reasons as parts of these unions.
 */
public final class Presence {
  /** Further switches whose flows a chassis needs. */
  public static final Relation<UUID, UUID> SWITCHES = Relation.union("NEEDED_SWITCHES");

  /** Further layers that each chassis with the flows of a switch needs. */
  public static final Relation<UUID, Layer> SWITCH_LAYERS = Relation.union("LAYERS_OF_SWITCHES");

  /** Further layers that a chassis needs. */
  public static final Relation<UUID, Layer> LAYERS = Relation.union("LAYERS_OF_CHASSIS");

  /** Each chassis in a domain also needs the flows of these switches. */
  public static final Relation<Layer, UUID> DOMAIN_SWITCHES = Relation.union("SWITCHES_OF_DOMAINS");

  /** Further layers that these chassis need. */
  public static final Relation<Layer, Layer> DOMAIN_LAYERS = Relation.union("LAYERS_OF_DOMAINS");

  /** The layers that a chassis needs as a gateway. */
  public static final Relation<UUID, Layer> GATEWAY_LAYERS = Relation.union("LAYERS_OF_GATEWAYS");

  /** The switches in which a chassis is a gateway, each with that chassis. */
  public static final Relation<Site, UUID> GATEWAYS = Relation.union("GATEWAYS_IN_SWITCHES");

  /**
   * Switches that treat a frame for a router in another way than one for the physical network, each
   * mapped to itself. Only rules can read this union.
   */
  public static final Relation<UUID, UUID> KNOWING_ROUTERS =
      Relation.union("SWITCHES_KNOWING_ROUTERS");

  /** The chassis that need each {@link Layer.Sets}. No relation can read this union. */
  public static final Relation<Layer, UUID> WITH_SETS = Relation.union("CHASSIS_WITH_SETS");

  /**
   * The routers of a provider network up to which all its hosts know their addresses. That saves an
   * ARP request for each router, and costs about 16 flows.
   */
  public static final int KNOWN_ROUTERS = 32;

  /** The chassis that take part in each switch. */
  private static final Relation<UUID, UUID> IN_SWITCH =
      Relation.derived(
          "CHASSIS_IN_SWITCHES",
          Derivation.inverse(BoundPorts.SWITCHES_OF),
          Derivation.inverse(Machines.SWITCHES_BY_MACHINE),
          Derivation.inverse(SWITCHES));

  private static final Relation<UUID, Layer> BY_SWITCH =
      Relation.ofSubjects(
          "LAYERS_BY_SWITCH",
          Domain.keys(IN_SWITCH),
          (uuid, network) -> layers(uuid, network).stream());

  /** The chassis that need each layer, apart from the needs of their domains. */
  private static final Relation<Layer, UUID> DIRECT =
      Relation.derived(
          "CHASSIS_IN_LAYERS",
          Derivation.join(BY_SWITCH, IN_SWITCH, Pair::new),
          Derivation.inverse(LAYERS),
          Derivation.inverse(GATEWAY_LAYERS));

  /** The hosts that translate or balance at a router's port for their own VMs. */
  private static final Relation<UUID, UUID> PASSING =
      Relation.derived(
          "HOSTS_AT_GATEWAY_PORTS",
          Derivation.each(
              LAYERS,
              (chassis, layer) ->
                  layer instanceof Layer.GatewayPort at
                      ? List.of(new Pair<>(at.routerPort(), chassis))
                      : List.of()));

  private static final Relation<Layer, Layer> BY_DOMAIN =
      Relation.ofSubjects(
          "LAYERS_BY_DOMAIN",
          Domain.keys(DOMAIN_SWITCHES),
          (domain, network) ->
              network.related(DOMAIN_SWITCHES, domain).stream()
                  .flatMap(
                      uuid ->
                          Stream.concat(layers(uuid, network).stream(), choices(uuid, network))));

  /** The layers of provider networks with more than {@link #KNOWN_ROUTERS}, with their parts. */
  private static final Relation<Layer, Layer.Routers> DIVIDED =
      new Relation<>(
          "DIVIDED_LAYERS",
          Domain.keys(Uplinks.NETWORK_PORTS),
          (uuid, network) ->
              network.related(Nodes.ROUTER_PORTS_OF, uuid).size()
                      <= Threshold.KNOWN_ROUTERS.of(KNOWN_ROUTERS)
                  ? List.of()
                  : Stream.of(new Layer.Datapath(uuid), network.ask(new DomainOf(uuid)))
                      .map(whole -> new Pair<>(whole, new Layer.Routers(whole, uuid)))
                      .toList());

  /** A chassis that has the layer which this part belongs to. */
  private record Holder(Layer.Routers part, UUID chassis) {}

  private static final Relation<Holder, UUID> HOLDERS =
      Relation.derived(
          "HOLDERS_OF_DIVIDED_LAYERS",
          Derivation.join(DIVIDED, DIRECT, (part, one) -> new Pair<>(new Holder(part, one), one)));

  /**
   * The hosts that find routers like other machines of the physical network. A port for unknown
   * addresses would get copies of the frames for them.
   */
  private static final Relation<Holder, UUID> ASKING =
      new Relation<>(
          "ASKING_FOR_ROUTERS",
          Domain.keys(HOLDERS),
          (holder, network) -> {
            var site = new Site(holder.part().logicalSwitch(), holder.chassis());
            return network.first(Uplinks.UPLINKS, site).isPresent()
                    && network.related(BoundPorts.UNKNOWN_PORTS_AT, site).isEmpty()
                    && network.related(GATEWAYS, site).isEmpty()
                ? List.of(new Pair<>(holder, holder.chassis()))
                : List.of();
          });

  private static final Relation<Layer, UUID> WITH_ROUTERS =
      new Relation<>(
          "CHASSIS_WITH_ROUTERS",
          Domain.keys(HOLDERS),
          (holder, network) ->
              network.related(ASKING, holder).isEmpty() && isNeeded(holder, network)
                  ? List.of(new Pair<>(holder.part(), holder.chassis()))
                  : List.of());

  /**
   * Whether a layer is divided, and frames for unknown addresses take the way of routers' frames.
   */
  private record IsDivided(Layer.Routers part) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var uuid = part.logicalSwitch();
      return network.related(DIVIDED, part.whole()).contains(part)
          && network.related(Uplinks.NETWORK_PORTS, uuid).stream()
              .allMatch(port -> network.ask(new PortOf(port)).orElseThrow().unknown())
          && network.ask(new Segments.Members(uuid)).size() == 1
          && network.related(DOMAIN_SWITCHES, network.ask(new DomainOf(uuid))).isEmpty()
          && network.related(KNOWING_ROUTERS, uuid).isEmpty()
          && !network.ask(new Remotes.Any())
          && !GlobalOptions.isTrue("always_tunnel", false, network);
    }
  }

  /**
   * The chassis that need each layer of a network. No query lists the layers of a chassis, because
   * a gateway has some for each tenant.
   */
  public static final Relation<Layer, UUID> CHASSIS =
      Relation.derived(
          "CHASSIS_WITH_LAYERS",
          Derivation.all(DIRECT),
          Derivation.all(WITH_ROUTERS),
          Derivation.join(BY_DOMAIN, DIRECT, Pair::new),
          Derivation.join(DOMAIN_LAYERS, DIRECT, Pair::new),
          Derivation.each(
              PortGroups.SETS_AT,
              (chassis, set) -> List.of(new Pair<>(new Layer.Groups(set), chassis))));

  /** The layers of VTEPs that each chassis needs. */
  public static final Relation<UUID, Layer.Vteps> VTEPS =
      Relation.derived(
          "VTEP_LAYERS",
          Derivation.each(
              CHASSIS,
              (layer, chassis) ->
                  layer instanceof Layer.Vteps vteps
                      ? List.of(new Pair<>(chassis, vteps))
                      : List.of()));

  /** The relations that are updated after the unions. */
  public static final List<Relation<?, ?>> RELATIONS =
      List.of(
          IN_SWITCH,
          BY_SWITCH,
          DIRECT,
          PASSING,
          BY_DOMAIN,
          DIVIDED,
          HOLDERS,
          ASKING,
          WITH_ROUTERS,
          CHASSIS,
          VTEPS);

  private Presence() {}

  /** The chassis that have a layer. */
  public static Stream<UUID> with(Layer layer, Reads network) {
    return network.related(CHASSIS, layer).stream().sorted();
  }

  /**
   * The layers for a flow about a port, in place of the given one. If gateways answer for the port
   * in a physical network with many routers, only its own hosts and those that cannot ask there
   * need the flow.
   */
  public static List<Layer> about(Port port, Layer whole, Reads network) {
    if (!port.router()) {
      return List.of(whole);
    }
    var part = new Layer.Routers(whole, port.logicalSwitch());
    return network.ask(new Nodes.AtGateway(port.uuid())) && network.ask(new IsDivided(part))
        ? aboutRouter(port.uuid(), part, network)
        : List.of(whole);
  }

  /** The layer for flows about the ports with gateways in a switch, in place of the given one. */
  public static Layer aboutRouters(UUID logicalSwitch, Layer whole, Reads network) {
    var part = new Layer.Routers(whole, logicalSwitch);
    return network.ask(new IsDivided(part)) ? part : whole;
  }

  private static List<Layer> aboutRouter(UUID port, Layer.Routers part, Reads network) {
    var behind = network.ask(new Routing.RouterPortBehind(port)).orElseThrow();
    var passing = network.related(PASSING, behind.uuid());
    if (passing.isEmpty()) {
      return List.of(part);
    }
    var asking =
        passing.stream()
            .filter(chassis -> !network.related(ASKING, new Holder(part, chassis)).isEmpty());
    return Stream.<Layer>concat(Stream.of(part), asking.sorted().map(Layer.Host::new)).toList();
  }

  /** The same for an IP address of the port. Gateways answer only for those of their routers. */
  public static List<Layer> about(Port port, Address ip, Layer whole, Reads network) {
    var layers = about(port, whole, network);
    return layers.get(0).equals(whole)
            || network
                .ask(new Routing.RouterPortBehind(port.uuid()))
                .orElseThrow()
                .addresses()
                .ips()
                .contains(new Address(ip.bits(), ip.high(), ip.low()))
        ? layers
        : List.of(whole);
  }

  private static Set<Layer> layers(UUID logicalSwitch, Reads network) {
    var layers = new HashSet<Layer>();
    for (var member : network.ask(new Segments.Members(logicalSwitch))) {
      layers.add(new Layer.Datapath(member));
      layers.addAll(network.related(SWITCH_LAYERS, member));
    }
    layers.add(network.ask(new DomainOf(logicalSwitch)));
    return layers;
  }

  private static Stream<Layer> choices(UUID logicalSwitch, Reads network) {
    return network.related(DOMAIN_LAYERS, network.ask(new DomainOf(logicalSwitch))).stream()
        .filter(Layer.Choice.class::isInstance);
  }

  /** The part of a switch's own layer replies to local ports, which a gateway may not have. */
  private static boolean isNeeded(Holder holder, Reads network) {
    var in = holder.part().logicalSwitch();
    return holder.part().whole() instanceof Layer.Domain
        || !network.related(BoundPorts.PORTS_AT, new Site(in, holder.chassis())).isEmpty()
        || !network.related(Topology.LOCAL_PORTS, in).isEmpty();
  }

  /** The layers for flows about the frames of a port. */
  public static List<Layer> ofFrames(Topology.Port port, Reads network) {
    return about(port, ConnectedDatapaths.ofFrames(port.logicalSwitch(), network), network);
  }
}
