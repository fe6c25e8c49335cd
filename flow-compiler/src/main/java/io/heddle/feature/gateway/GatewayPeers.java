package io.heddle.feature.gateway;

import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.Gateways.Watched;
import io.heddle.flow.Action;
import io.heddle.flow.Field;
import io.heddle.flow.Stage;
import io.heddle.model.net.WatchPort;
import io.heddle.topology.Addressing;
import io.heddle.topology.BoundPorts.Site;
import io.heddle.topology.Remotes;
import io.heddle.topology.Routing.Attachment;
import io.heddle.topology.Routing.RouterPortOf;
import io.heddle.topology.Topology.ChassisKey;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.PortOf;
import io.heddle.topology.Uplinks;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** Gateways that can replace each other at ports into a physical network. */
public final class GatewayPeers {
  private GatewayPeers() {}

  /**
   * A gateway port with several gateways, seen from one of them.
   *
   * @param gateways those with a link to the physical network, in the order of their priority
   * @param own position of this gateway
   */
  public record Seat(List<UUID> gateways, int own) {
    public Seat {
      gateways = List.copyOf(gateways);
    }

    /** Keys of the other gateways. */
    private List<Integer> others(Reads network) {
      return IntStream.range(0, gateways.size())
          .filter(i -> i != own)
          .mapToObj(i -> network.ask(new ChassisKey(gateways.get(i))))
          .toList();
    }

    /** The gateways before this one. */
    public List<UUID> earlier() {
      return gateways.subList(0, own);
    }

    /** The gateways after this one. */
    public List<UUID> later() {
      return gateways.subList(own + 1, gateways.size());
    }

    /** See {@link GatewayPeers#reached}. */
    public List<Action> reached(Field to, Reads network) {
      return GatewayPeers.reached(gateways.get(own), to, network);
    }

    /**
     * Sets the field to {@link Action.FirstLive#NONE} if no other gateway answers over the physical
     * network.
     */
    public Action anyOverLink(Field to, Reads network) {
      return first(others(network).stream().map(WatchPort::linkSession).toList(), to);
    }

    /**
     * Sets the field to {@link Action.FirstLive#NONE} if no gateway before this one answers over
     * the physical network; empty if this is the first gateway.
     */
    public Optional<Action> earlierOverLink(Field to, Reads network) {
      return own == 0
          ? Optional.empty()
          : Optional.of(
              first(
                  earlier().stream()
                      .map(chassis -> WatchPort.linkSession(network.ask(new ChassisKey(chassis))))
                      .toList(),
                  to));
    }

    /** The next gateway that answers by tunnel, as the number of its port. */
    public Action next(Field to, Reads network) {
      return first(others(network).stream().map(WatchPort::session).toList(), to);
    }
  }

  private static Action first(List<Integer> ports, Field to) {
    return new Action.FirstLive(ports, to);
  }

  /**
   * Sets the field to {@link Action.FirstLive#NONE} if neither a gateway that shares ports with
   * this one nor the witness answers by tunnel. This gateway is then probably cut off.
   */
  public static List<Action> reached(UUID gateway, Field to, Reads network) {
    return List.of(inSession(gateway, to, network), Action.resubmit(Stage.ANSWERED));
  }

  /**
   * Sets the field like {@link #reached}, but needs a session that is up; a first answer does not
   * count.
   */
  public static Action inSession(UUID gateway, Field to, Reads network) {
    var ports =
        new ArrayList<>(
            network.related(PARTNERS, gateway).stream()
                .map(partner -> network.ask(new ChassisKey(partner)))
                .sorted()
                .map(WatchPort::session)
                .toList());
    network
        .first(WITNESSES, new Domain.Once())
        .ifPresent(witness -> ports.add(WatchPort.session(witness.key())));
    return first(ports, to);
  }

  /** The place of a gateway at a router's port; empty if it has no other that can replace it. */
  public record SeatOf(UUID routerPort, UUID chassis) implements Query<Optional<Seat>> {
    @Override
    public Optional<Seat> answer(Reads network) {
      var gateways = connected(routerPort, network);
      int own = gateways.indexOf(chassis);
      return own < 0 || gateways.size() < 2
          ? Optional.empty()
          : Optional.of(new Seat(gateways, own));
    }
  }

  /** The switch port of a router's port; empty if an older port has its MAC address. */
  private static Optional<Port> attached(UUID routerPort, Reads network) {
    return network
        .ask(new RouterPortOf(routerPort))
        .flatMap(
            port ->
                network
                    .ask(new Attachment(port.name()))
                    .flatMap(to -> network.ask(new PortOf(to)))
                    .filter(to -> Addressing.owns(to, port.mac(), network)));
  }

  /** The port's gateways with a link into its physical network. */
  private static List<UUID> connected(UUID routerPort, Reads network) {
    return network.ask(new PlaceOf(routerPort)).chassis().size() < 2
        ? List.of()
        : network.ask(new Connected(routerPort));
  }

  private record Connected(UUID routerPort) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      var at = attached(routerPort, network);
      return at.isEmpty()
          ? List.of()
          : network.ask(new PlaceOf(routerPort)).chassis().stream()
              .filter(c -> network.ask(new ChassisKey(c)) <= WatchPort.MOST_OVER_LINK)
              .filter(
                  c ->
                      network
                          .first(Uplinks.UPLINKS, new Site(at.get().logicalSwitch(), c))
                          .isPresent())
              .toList();
    }
  }

  /** A chassis that is no gateway. */
  public record Witness(int key) implements Comparable<Witness> {
    @Override
    public int compareTo(Witness other) {
      return Integer.compare(key, other.key);
    }
  }

  /** The chassis that are neither gateways nor remote. Gateways watch the first one. */
  public static final Relation<Domain.Once, Witness> WITNESSES =
      Relation.inOrder(
          new Relation<Domain.Once, Witness>(
              "WITNESSES",
              Chassis.class,
              (uuid, network) ->
                  network.ask(new Watched(uuid)) || Remotes.isRemote(uuid, network)
                      ? List.of()
                      : List.of(
                          new Pair<>(
                              new Domain.Once(), new Witness(network.ask(new ChassisKey(uuid)))))));

  /** Ports of routers that a gateway shares with others, by the switch that they lead to. */
  public static final Relation<Site, UUID> SHARED_PORTS =
      new Relation<>("SHARED_PORTS", LogicalRouterPort.class, GatewayPeers::shared);

  private static Collection<Pair<Site, UUID>> shared(UUID port, Reads network) {
    var gateways = connected(port, network);
    if (gateways.size() < 2) {
      return List.of();
    }
    var logicalSwitch = attached(port, network).orElseThrow().logicalSwitch();
    return Lists.transform(gateways, c -> new Pair<>(new Site(logicalSwitch, c), port));
  }

  /** The gateways that share ports with a gateway. */
  static final Relation<UUID, UUID> PARTNERS =
      new Relation<>(
          "GATEWAY_PARTNERS",
          LogicalRouterPort.class,
          (port, network) ->
              links(port, network).stream()
                  .map(Pair::key)
                  .map(link -> new Pair<>(link.from(), link.to()))
                  .toList());

  /** Two gateways of which the first one watches the second one over a physical network. */
  public record Link(UUID from, UUID to) {}

  /** A switch through which gateways watch each other. */
  public record Way(int datapath, UUID logicalSwitch) implements Comparable<Way> {
    @Override
    public int compareTo(Way other) {
      return Integer.compare(datapath, other.datapath);
    }
  }

  /** The switches that connect two gateways with the same physical network. The first is used. */
  public static final Relation<Link, Way> LINKS =
      Relation.inOrder(
          new Relation<Link, Way>("GATEWAY_LINKS", LogicalRouterPort.class, GatewayPeers::links));

  private static Collection<Pair<Link, Way>> links(UUID port, Reads network) {
    var gateways = connected(port, network);
    var pairs = new ArrayList<Pair<Link, Way>>();
    if (gateways.isEmpty()) {
      return pairs;
    }
    var at = attached(port, network).orElseThrow();
    var way = new Way(at.datapath(), at.logicalSwitch());
    for (var from : gateways) {
      for (var to : gateways) {
        if (!from.equals(to)) {
          pairs.add(new Pair<>(new Link(from, to), way));
        }
      }
    }
    return pairs;
  }

  static final List<Relation<?, ?>> RELATIONS = List.of(WITNESSES, SHARED_PORTS, PARTNERS, LINKS);
}
