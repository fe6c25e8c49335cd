package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.set;

import com.google.common.hash.Hashing;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayList;
import io.heddle.feature.gateway.Gateways;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.l3.Passage;
import io.heddle.feature.l3.PeerLinks;
import io.heddle.feature.l3.RouterZones;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.UserspaceDatapath;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.migration.KeptZones;
import io.heddle.model.net.Address;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A working gateway port on the chassis that translate packets there.
 *
 * @param inSwitch the switch's port at the other end; empty for a port with a peer
 * @param userspace whether the chassis has the {@link UserspaceDatapath}
 */
public record Gate(RouterPort port, Optional<Port> inSwitch, Zone zone, At at, boolean userspace) {
  /**
   * A gateway port of a router, where packets are translated.
   *
   * @param host the chassis; empty for all gateways of the port
   */
  public record At(UUID port, Optional<UUID> host) {
    public At(UUID port, UUID chassis) {
      this(port, Optional.of(chassis));
    }

    public UUID chassis() {
      return host.orElseThrow();
    }
  }

  /**
   * The gateways of a port: as one place if they need the same flows for its NAT rules, or else one
   * by one.
   */
  public record GatewaysOf(UUID port) implements Query<List<At>> {
    @Override
    public List<At> answer(Reads network) {
      var list = network.ask(new PlaceOf(port)).list();
      var special = network.related(Translations.SPECIAL_HOSTS, port);
      return list.isChoice()
              && network.ask(new CommonDatapath(list)).isPresent()
              && (special.isEmpty() || Collections.disjoint(special, list.chassis(network)))
          ? List.of(new At(port, Optional.empty()))
          : list.chassis(network).stream().map(chassis -> new At(port, chassis)).toList();
    }
  }

  /** Whether gateways have the userspace datapath; empty if they differ, or have zones of OVN. */
  private record CommonDatapath(GatewayList list) implements Query<Optional<Boolean>> {
    @Override
    public Optional<Boolean> answer(Reads network) {
      var all = list.chassis(network);
      var kinds =
          all.stream().map(one -> UserspaceDatapath.isUsedBy(one, network)).distinct().toList();
      boolean kept =
          all.stream()
              .anyMatch(one -> !network.index(KeptZone.class, "chassis", one.toString()).isEmpty());
      return kinds.size() == 1 && !kept ? Optional.of(kinds.get(0)) : Optional.empty();
    }
  }

  /** The ports of a router on the chassis where packets pass them, ordered by their keys. */
  public record GatesOf(UUID router) implements Query<List<At>> {
    @Override
    public List<At> answer(Reads network) {
      return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
          .sorted(
              Comparator.comparing(
                  port -> network.get(LogicalRouterPort.class, port).orElseThrow().getTunnelKey()))
          .flatMap(
              port ->
                  Stream.of(network.ask(new PlaceOf(port)))
                      .filter(Gateways.Place::isGateway)
                      .flatMap(place -> place.chassis(network).stream())
                      .map(chassis -> new At(port, chassis)))
          .toList();
    }
  }

  /** The working gates of a router that is on one chassis; none for other routers. */
  public record OnOneChassis(UUID router) implements Query<List<At>> {
    @Override
    public List<At> answer(Reads network) {
      return GatewayChoice.ofRouter(router, network).isEmpty()
          ? List.of()
          : network.ask(new GatesOf(router)).stream()
              .filter(at -> of(at, network).isPresent())
              .toList();
    }
  }

  /** Whether a router has no port with a gateway. */
  public record Nowhere(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
          .noneMatch(port -> network.ask(new PlaceOf(port)).isGateway());
    }
  }

  /** The working gates of a router that has a connection tracking zone. */
  public static List<Gate> all(UUID router, Reads network) {
    return network.ask(new GatesOf(router)).stream()
        .flatMap(at -> of(at, network).stream())
        .toList();
  }

  /**
   * The connection tracking zone of a router.
   *
   * @param owner empty for a zone whose connections must never be deleted
   * @param destinations the zone of connections whose destination is translated; it differs only
   *     for {@link SecondZones}
   */
  public record Zone(int number, Optional<Action.ZoneOwner> owner, int destinations) {
    Zone(int number, Optional<Action.ZoneOwner> owner) {
      this(number, owner, number);
    }

    /** Returns the zones of the router on one chassis, which may have kept those of OVN. */
    private Zone at(UUID router, UUID chassis, Reads network) {
      var own =
          KeptZones.of(chassis, router, KeptZones.TRANSLATIONS, network)
              .filter(kept -> owner.isPresent())
              .map(kept -> new Zone(kept, Optional.empty()))
              .orElse(this);
      return KeptZones.of(chassis, router, KeptZones.DESTINATIONS, network)
          .map(kept -> new Zone(own.number, own.owner, kept))
          .orElse(own);
    }
  }

  /** Empty if the router has no zone. */
  public record ZoneOf(UUID router) implements Query<Optional<Zone>> {
    @Override
    public Optional<Zone> answer(Reads network) {
      var row = network.get(LogicalRouter.class, router).orElseThrow();
      if (row.getNatZone() == 0) {
        return Optional.empty();
      }
      var requested = RouterZones.requested(row);
      if (requested.isPresent()) {
        return Optional.of(new Zone(requested.getAsInt(), Optional.empty()));
      }
      int number = row.getNatZone();
      // Derived from the name, so that a network has the same flows after it was restored.
      var name = "router " + row.getTunnelKey() + " " + row.getName();
      long owner = Hashing.farmHashFingerprint64().hashUnencodedChars(name).asLong();
      return Optional.of(new Zone(number, Optional.of(new Action.ZoneOwner(number, owner))));
    }
  }

  public static Optional<Gate> of(At at, Reads network) {
    var port = network.ask(new RouterPortOf(at.port()));
    var attached = port.flatMap(p -> Routing.attached(p.name(), network));
    var zone = port.flatMap(p -> network.ask(new ZoneOf(p.router())));
    boolean linked =
        port.filter(p -> !p.peer().isEmpty()).isPresent()
            && network.ask(new PeerLinks.GatewayOf(at.port())).isPresent();
    // The flows of a gate match its MAC address, so they would translate the owner's packets.
    boolean refused =
        attached.filter(to -> !ProviderAddresses.admits(port.get(), to, network)).isPresent();
    return (attached.isEmpty() && !linked) || zone.isEmpty() || refused
        ? Optional.empty()
        : Optional.of(
            new Gate(
                port.get(),
                attached.filter(any -> !linked),
                at.host()
                    .map(host -> zone.get().at(port.get().router(), host, network))
                    .orElse(zone.get()),
                at,
                isInUserspace(at, network)));
  }

  private static boolean isInUserspace(At at, Reads network) {
    return at.host().isPresent()
        ? UserspaceDatapath.isUsedBy(at.chassis(), network)
        : network.ask(new CommonDatapath(network.ask(new PlaceOf(at.port())).list())).orElseThrow();
  }

  /** Whether a port names its gateways, and does not only follow its router or another port. */
  public static boolean hasOwnGateway(UUID port, Reads network) {
    var row = network.get(LogicalRouterPort.class, port).orElseThrow();
    return GatewayChoice.written(port, row, network).isOfPort();
  }

  /** The switch's port at the other end, which every gate of a distributed router has. */
  public Port attached() {
    return inSwitch.orElseThrow();
  }

  public Layer layer() {
    return at.host().isPresent() ? new Layer.Host(chassis()) : new Layer.Gateways(port.uuid());
  }

  /** The chassis of a gate that is on only one. */
  public UUID chassis() {
    return at.chassis();
  }

  /** Packets that leave the router by the port. If it leads to a switch, they are there already. */
  public Match leaving() {
    return inSwitch
        .map(at -> Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, port.mac()))
        .orElseGet(() -> new Passage(port).packets());
  }

  /** Packets that have entered the router by the port. */
  public Match entered() {
    return Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
  }

  /** Translates the source of connections that leave here, and drops packets if that fails. */
  public List<Action> translateSource(Address to) {
    var actions = new ArrayList<Action>(List.of(set(Flag.TRANSLATES)));
    actions.addAll(translate(Translation.source(to), Table.TRANSLATED));
    return actions;
  }

  /**
   * Returns a flow that applies the translation of the packets' connection, also to ICMP errors.
   */
  public Flow existing(Table table, Priority priority, Match packets, Table next) {
    return KnownConnections.of(zone, false, table, priority, packets, next);
  }

  /**
   * Applies the translation of the packet's connection, except to {@link IcmpErrors} in the
   * connection's original direction.
   */
  public List<Action> existing(Table next) {
    return track(false, Optional.of(Translation.EXISTING), next);
  }

  /** Applies the translation of the connection that an ICMP error is about. */
  public List<Action> ofError(Table next) {
    return translate(Translation.EXISTING, next);
  }

  /**
   * Applies the translation of the packet's connection, and begins new connections with this
   * translation.
   */
  public List<Action> translate(Translation how, Table next) {
    return track(true, Optional.of(how), next);
  }

  /** Applies the translation of the packet's connection, and begins new connections without one. */
  public List<Action> store(Table next) {
    if (!userspace) {
      return translate(Translation.DISTINCT, next);
    }
    var actions = existing(next);
    actions.add(actions.size() - 1, commit());
    return actions;
  }

  /** Stores the packet's connection without a translation. */
  public List<Action> remember(Table next) {
    return track(true, Optional.empty(), next);
  }

  /** Stores the packet's connection without a translation, and continues with the next action. */
  public List<Action> remember() {
    var actions = new ArrayList<Action>(zone.owner().stream().toList());
    actions.add(commit());
    actions.add(Action.ctClear());
    return actions;
  }

  private Action commit() {
    var number = new Action.Zone.Number(zone.number());
    return new Action.Ct(number, true, Optional.empty(), Optional.empty(), List.of());
  }

  /** Applies the translation of a connection in the zone for translated destinations. */
  public Action existingDestination(Table next) {
    var number = new Action.Zone.Number(zone.destinations());
    return new Action.Ct(
        number, false, Optional.of(next), Optional.of(Translation.EXISTING), List.of());
  }

  private List<Action> track(boolean commit, Optional<Translation> how, Table next) {
    var actions = new ArrayList<Action>(zone.owner().stream().toList());
    boolean destination = how.filter(t -> t.kind() == Translation.Kind.DESTINATION).isPresent();
    var number = new Action.Zone.Number(destination ? zone.destinations() : zone.number());
    actions.add(new Action.Ct(number, commit, Optional.of(next), how, List.of()));
    return actions;
  }
}
