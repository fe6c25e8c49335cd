package io.heddle.feature.nat;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.l3.RouterPorts;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.Nats.Places;
import io.heddle.feature.nat.Nats.PlacesOf;
import io.heddle.feature.nat.Nats.Rule;
import io.heddle.feature.nat.Translations.Scope;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.OwnAddress;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Keys for which address translation emits flows. Several rows can have the same key, for instance
 * if they select the same packets.
 */
public final class NatKeys {
  /** The functions of all relations below, which one query applies to a row. */
  private static final List<Pairs<?, ?>> KINDS = new ArrayList<>();

  private static final Facts<UUID, Map<Pairs<?, ?>, List<?>>> FACTS =
      new Facts<>(Domain.rows(Nat.class), KeysOf::new);

  private NatKeys() {}

  /**
   * Packets at a gateway port. If several rows select them, only one row applies.
   *
   * @param leaving whether they leave the router; otherwise they enter
   */
  public record Case(At at, boolean leaving, Selection packets) {}

  static final Relation<Case, UUID> CASES =
      ofPlaces(
          "NAT_CASES",
          (uuid, places, rule, network) -> {
            var cases = new ArrayList<Case>();
            addCases(uuid, places.leaving(), true, network, cases);
            addCases(uuid, places.entering(), false, network, cases);
            return cases;
          });

  private static void addCases(
      UUID nat, List<At> all, boolean leaving, Reads network, List<Case> cases) {
    for (var at : all) {
      for (var packets : Selection.at(at, nat, leaving, network).selections()) {
        cases.add(new Case(at, leaving, packets));
      }
    }
  }

  /** An external address, for packets that enter by a gateway port. */
  public record Entrance(At at, Address external) {}

  static final Relation<Entrance, UUID> ENTRANCES =
      ofPlaces(
          "NAT_ENTRANCES",
          (uuid, places, rule, network) ->
              Lists.transform(places.entering(), at -> new Entrance(at, rule.external())));

  /** An external address that neighbours reach at a gateway port. */
  public record External(UUID port, Address ip) {}

  public static final Relation<External, UUID> EXTERNALS =
      ofPlaces(
          "NAT_EXTERNALS",
          (uuid, places, rule, network) ->
              Lists.transform(
                  holders(uuid, places, rule, network),
                  at -> new External(at.port(), rule.external())));

  /**
   * A router on one chassis translates destinations at all its ports. So all of them have an
   * address that belongs to none of its networks, or to which its neighbours have a route.
   */
  private static List<At> holders(UUID nat, Places places, Rule rule, Reads network) {
    if (places.ofRouter().isEmpty() || places.named() || rule.keepsAddress()) {
      return places.all();
    }
    var port = network.ask(new RouterPortOf(places.ofRouter().get(0).port())).orElseThrow();
    boolean outlying = network.ask(new PortTowards(port.router(), rule.external())).isEmpty();
    return outlying || addsRoute(nat, network) ? places.ofRouter() : places.all();
  }

  /** External addresses of distributed routers that are in none of their networks. */
  static final Relation<RouterAddress, UUID> OUTLYING =
      ofExternals(
          "NAT_OUTLYING",
          (port, ip, network) ->
              Optional.of(new RouterAddress(port.router(), ip))
                  .filter(to -> network.ask(new Gate.OnOneChassis(port.router())).isEmpty())
                  .filter(to -> network.ask(new PortTowards(port.router(), ip)).isEmpty()));

  /** The router ports that have an external address in a switch, normally one. */
  static final Relation<SwitchAddress, UUID> HOLDERS =
      ofExternals(
          "NAT_HOLDERS",
          (port, ip, network) ->
              Routing.attached(port.name(), network)
                  .map(to -> new SwitchAddress(to.logicalSwitch(), ip)));

  /** Own addresses of routers that are external addresses as well. */
  static final Relation<RouterAddress, UUID> SHARED =
      RouterPorts.SHARED.part(
          ofExternals(
              "NAT_SHARED",
              (port, ip, network) ->
                  Optional.of(new RouterAddress(port.router(), ip))
                      .filter(own -> network.ask(new OwnAddress(port.router(), ip)))));

  /**
   * Ports by which other routers in the same switch reach an external address, because a row adds a
   * route to it ({@code add_route}).
   */
  static final Relation<RouterAddress, UUID> ROUTES =
      ofPairs(
          "NAT_ROUTES",
          (uuid, places, rule, network) ->
              addsRoute(uuid, network)
                  ? holders(uuid, places, rule, network).stream()
                      .flatMap(at -> routes(at.port(), rule.external(), network).stream())
                      .toList()
                  : List.of());

  public static List<Pair<RouterAddress, UUID>> routes(UUID routerPort, Address ip, Reads network) {
    var port = network.ask(new RouterPortOf(routerPort));
    var attached = port.flatMap(p -> Routing.attached(p.name(), network));
    if (attached.isEmpty()) {
      return List.of();
    }
    return Nodes.routerPorts(attached.get().logicalSwitch(), network)
        .filter(other -> !other.router().equals(port.get().router()))
        .map(other -> new Pair<>(new RouterAddress(other.router(), ip), other.uuid()))
        .toList();
  }

  private static boolean addsRoute(UUID nat, Reads network) {
    var options = network.get(Nat.class, nat).orElseThrow();
    return options.getOptionsOrDefault("add_route", "").equalsIgnoreCase("true")
        && Nats.read(nat, network).rule().filter(Rule::ofDestinations).isPresent();
  }

  /** Logical addresses that hosts outside may also reach untranslated. */
  public record Inside(At at, Address logical, int length) {}

  static final Relation<Inside, UUID> INSIDES =
      ofPlaces(
          "NAT_INSIDES",
          (uuid, places, rule, network) ->
              places.ofRouter().isEmpty() && rule.ofSources() && !rule.stateless()
                  ? insides(places.all(), rule)
                  : List.of());

  /** The prefix lengths among them. */
  static final Relation<At, Integer> LENGTHS =
      Relation.derived(
          "NAT_LENGTHS",
          Derivation.each(
              INSIDES, (inside, nat) -> List.of(new Pair<>(inside.at(), inside.length()))));

  /** Logical addresses for which the router's ICMP errors may need another source. */
  static final Relation<Inside, UUID> ANSWERED =
      ofPlaces(
          "NAT_ANSWERED",
          (uuid, places, rule, network) ->
              !places.entering().isEmpty()
                      && (rule.stateless()
                          ? QuotedPackets.translatesErrors(uuid, network)
                          : rule.logical().isIpv6())
                  ? insides(places.entering(), rule)
                  : List.of());

  private static List<Inside> insides(List<At> all, Rule rule) {
    return Lists.transform(all, at -> new Inside(at, rule.logical(), rule.length()));
  }

  /** All ports of routers that are on one chassis and translate sources. */
  static final Relation<At, UUID> STORING =
      ofPlaces(
          "NAT_STORING",
          (uuid, places, rule, network) ->
              rule.ofSources() && !rule.stateless() ? places.ofRouter() : List.of());

  /**
   * An address of a router itself or the external address of a row, if a gateway would translate it
   * as a source.
   */
  public record Own(At at, Address ip) {}

  static final Relation<Own, UUID> OWN =
      ofPlaces(
          "NAT_OWN",
          (uuid, places, rule, network) ->
              rule.ofSources() ? own(central(places, places.leaving()), rule, network) : List.of());

  private static List<Own> own(List<At> all, Rule rule, Reads network) {
    var own = new ArrayList<Own>();
    for (var at : all) {
      for (var ip : network.ask(new OwnAddresses(at.port()))) {
        if (rule.translates(ip)) {
          own.add(new Own(at, ip));
        }
      }
      if (!rule.external().equals(rule.logical()) && rule.translates(rule.external())) {
        own.add(new Own(at, rule.external()));
      }
    }
    return own;
  }

  /** All addresses of the router that a port belongs to. */
  private record OwnAddresses(UUID port) implements Query<List<Address>> {
    @Override
    public List<Address> answer(Reads network) {
      var router = network.get(LogicalRouterPort.class, port).orElseThrow().getLogicalRouter();
      var ips = ImmutableSet.<Address>builder();
      for (var uuid : network.index(LogicalRouterPort.class, "logical_router", router)) {
        network
            .ask(new RouterPortOf(uuid))
            .ifPresent(other -> other.addresses().ips().forEach(ip -> ips.add(ip)));
      }
      return ips.build().asList();
    }
  }

  /**
   * Gateways that translate packets, with their IP versions. If a router is on one chassis, replies
   * may leave it by any port, although their connection began at another one.
   */
  static final Relation<At, Family> GATEWAYS =
      ofPairs(
          "NAT_GATEWAYS",
          (uuid, places, rule, network) ->
              Stream.concat(
                      central(places, places.all()).stream(),
                      places.ofRouter().stream().filter(any -> rule.ofDestinations()))
                  .map(at -> new Pair<>(at, Family.of(rule.external())))
                  .toList());

  /** Chassis that translate the addresses of their VMs. */
  static final Relation<At, UUID> FLOATING =
      ofPlaces("NAT_FLOATING", (uuid, places, rule, network) -> floating(places));

  /** Both addresses of these VMs, at the gateways that do not translate them. */
  static final Relation<Entrance, UUID> DETOURS =
      ofPlaces(
          "NAT_DETOURS",
          (uuid, places, rule, network) ->
              floating(places).isEmpty()
                  ? List.of()
                  : places.all().stream()
                      .flatMap(
                          own ->
                              network.ask(new Gate.GatewaysOf(own.port())).stream()
                                  .filter(gateway -> !gateway.equals(own)))
                      .flatMap(
                          at ->
                              Stream.of(rule.external(), rule.logical())
                                  .limit(rule.stateless() ? 1 : 2)
                                  .map(ip -> new Entrance(at, ip)))
                      .toList());

  /** The logical addresses among them that also have {@link GatewayConnections}. */
  static final Relation<RouterAddress, UUID> RETURNING =
      ofPlaces(
          "NAT_RETURNING",
          (uuid, places, rule, network) ->
              floating(places).isEmpty() || network.related(GatewayConnections.ROWS, uuid).isEmpty()
                  ? List.of()
                  : places.all().stream()
                      .flatMap(at -> network.ask(new RouterPortOf(at.port())).stream())
                      .map(port -> new RouterAddress(port.router(), rule.logical()))
                      .toList());

  /** Rows whose external address has a MAC address of its own in a switch. */
  static final Relation<Mac, UUID> MACS =
      ofPlaces(
          "NAT_MACS",
          (uuid, places, rule, network) ->
              places.scope() instanceof Scope.OfPort own
                  ? network
                      .ask(new RouterPortOf(places.port().orElseThrow()))
                      .flatMap(port -> Routing.attached(port.name(), network))
                      .map(to -> new Mac(to.logicalSwitch(), own.mac()))
                      .stream()
                      .toList()
                  : List.of());

  /** An address that VMs share, as the source of packets that leave by a gateway port. */
  public record SharedSource(UUID port, Address logical) {}

  /**
   * Addresses shared by several VMs that are translated by the chassis of the VM that currently has
   * the address.
   */
  static final Relation<SharedSource, UUID> SHARED_SOURCES =
      ofPlaces(
          "NAT_SHARED_SOURCES",
          (uuid, places, rule, network) ->
              places.scope() instanceof Scope.Gateways || !isShared(uuid, network)
                  ? List.of()
                  : List.of(new SharedSource(places.port().orElseThrow(), rule.logical())));

  private static boolean isShared(UUID nat, Reads network) {
    var port = network.get(Nat.class, nat).orElseThrow().getLogicalPort();
    return network.values(LogicalSwitchPort.class, "name", port).anyMatch(VirtualPort::is);
  }

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          CASES,
          ENTRANCES,
          EXTERNALS,
          OUTLYING,
          HOLDERS,
          SHARED,
          ROUTES,
          INSIDES,
          ANSWERED,
          STORING,
          OWN,
          GATEWAYS,
          FLOATING,
          DETOURS,
          RETURNING,
          MACS,
          SHARED_SOURCES,
          LENGTHS);

  private static List<At> central(Places places, List<At> all) {
    return places.scope() instanceof Scope.Gateways ? all : List.of();
  }

  private static List<At> floating(Places places) {
    return places.scope() instanceof Scope.OfPort ? places.all() : List.of();
  }

  private interface Keys<K> {
    List<K> of(UUID nat, Places places, Rule rule, Reads network);
  }

  private interface Pairs<K, V> extends Keys<Pair<K, V>> {}

  private interface ExternalKey<K> {
    Optional<K> of(RouterPort port, Address external, Reads network);
  }

  /** Maps keys to their rows. */
  private static <K> Relation<K, UUID> ofPlaces(String name, Keys<K> keys) {
    return ofPairs(
        name,
        (nat, places, rule, network) ->
            Lists.transform(keys.of(nat, places, rule, network), key -> new Pair<>(key, nat)));
  }

  /** Maps keys to the ports that have an external address. */
  private static <K> Relation<K, UUID> ofExternals(String name, ExternalKey<K> keys) {
    return ofPairs(
        name,
        (nat, places, rule, network) -> {
          var pairs = new ArrayList<Pair<K, UUID>>();
          for (var at : holders(nat, places, rule, network)) {
            network
                .ask(new RouterPortOf(at.port()))
                .flatMap(port -> keys.of(port, rule.external(), network))
                .ifPresent(key -> pairs.add(new Pair<>(key, at.port())));
          }
          return pairs;
        });
  }

  @SuppressWarnings("unchecked") // An answer has the results of each function under that function.
  private static <K, V> Relation<K, V> ofPairs(String name, Pairs<K, V> pairs) {
    KINDS.add(pairs);
    return new Relation<>(
        name,
        FACTS,
        (Map<Pairs<?, ?>, List<?>> all) -> (List<Pair<K, V>>) all.getOrDefault(pairs, List.of()));
  }

  private record KeysOf(UUID nat) implements Query<Map<Pairs<?, ?>, List<?>>> {
    @Override
    public Map<Pairs<?, ?>, List<?>> answer(Reads network) {
      var rule = Nats.read(nat, network).rule();
      var all =
          Nats.routers(nat, network).stream()
              .map(router -> network.ask(new PlacesOf(nat, router)))
              .filter(places -> places.port().isPresent())
              .toList();
      var found = new HashMap<Pairs<?, ?>, List<?>>();
      for (var kind : KINDS) {
        var pairs = new ArrayList<Pair<?, ?>>();
        all.forEach(places -> pairs.addAll(kind.of(nat, places, rule.orElseThrow(), network)));
        if (!pairs.isEmpty()) {
          found.put(kind, List.copyOf(pairs));
        }
      }
      return Map.copyOf(found);
    }
  }
}
