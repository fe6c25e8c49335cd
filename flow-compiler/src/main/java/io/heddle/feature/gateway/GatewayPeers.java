package io.heddle.feature.gateway;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.LinkSessions.Session;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Topology.AbilitiesOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.framework.topology.Uplinks.Uplink;
import io.heddle.model.gateway.GatewayLink.Path;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** Gateways that can replace each other at ports into a physical network. */
public final class GatewayPeers {
  private GatewayPeers() {}

  /**
   * A list of several gateways, seen from one of them.
   *
   * @param gateways those with a link to the physical network, in the order of their priority
   * @param own position of this gateway
   * @param number that of the list
   * @param key chassis_key of this gateway
   * @param secondMacs whether ports reply to probes from their {@link SecondMac}. The host that
   *     asked sends there from then on
   */
  public record Seat(
      GatewayList list,
      long number,
      List<UUID> gateways,
      int own,
      int key,
      int datapath,
      Uplink uplink,
      boolean secondMacs) {
    UUID chassis() {
      return gateways.get(own);
    }

    Site site() {
      return new Site(list.logicalSwitch().orElseThrow(), chassis());
    }

    Layer layer() {
      return new Layer.Host(chassis());
    }

    /** The packets of the ports with this list. */
    Match packets() {
      return Match.of(Field.GATEWAY_LIST, number);
    }

    private Stream<UUID> partners() {
      return Stream.concat(earlier().stream(), later().stream());
    }

    /** The session that shows whether another gateway works in this physical network. */
    Session session(UUID other, Reads network) {
      return LinkSessions.of(new Link(chassis(), other), path(network), network);
    }

    Path path(Reads network) {
      return network.ask(new LinkSessions.PathOf(uplink.port()));
    }

    /** The ports of those sessions. */
    List<Integer> sessions(List<UUID> others, Reads network) {
      return others.stream().map(other -> session(other, network).port()).toList();
    }

    /** The later gateways whose links lead into the same physical network. */
    List<UUID> lenders(Reads network) {
      return later().stream().filter(other -> session(other, network).shared()).toList();
    }

    /** The gateways before this one. */
    public List<UUID> earlier() {
      return gateways.subList(0, own);
    }

    /** The gateways after this one. */
    public List<UUID> later() {
      return gateways.subList(own + 1, gateways.size());
    }

    /**
     * Sets the field to {@link Action.FirstLive#NONE} if no other gateway answers over the physical
     * network.
     */
    public Action anyOverLink(Field to, Reads network) {
      return first(linkSessions(network), to);
    }

    /** The same if none answers there or by tunnel. */
    Action anyOther(Field to, Reads network) {
      var ports = new ArrayList<>(linkSessions(network));
      ports.addAll(ActiveGateway.sessions(partners().toList(), network));
      return first(ports, to);
    }

    /** The ports of the sessions with all other gateways over the physical network. */
    List<Integer> linkSessions(Reads network) {
      return sessions(partners().toList(), network);
    }

    /** Whether this gateway may have to {@linkplain ReplacedGateways wait}. */
    boolean mayWait(Reads network) {
      return !later().isEmpty() || network.ask(new CutOffGateways.Yields(chassis()));
    }

    /** The next of the {@link #lenders} that answers by tunnel, as the number of its port. */
    public Action next(Field to, Reads network) {
      return first(ActiveGateway.sessions(lenders(network), network), to);
    }
  }

  private static Action first(List<Integer> ports, Field to) {
    return new Action.FirstLive(ports, to);
  }

  /** The gateways of a list that can replace each other; none unless there are two. */
  record SeatsOf(GatewayList list) implements Query<List<Seat>> {
    @Override
    public List<Seat> answer(Reads network) {
      var to = list.logicalSwitch().orElseThrow();
      var gateways =
          list.chassis(network).stream()
              .filter(c -> network.ask(new ChassisKey(c)) <= WatchPort.MOST_OVER_LINK)
              .filter(c -> network.first(Uplinks.UPLINKS, new Site(to, c)).isPresent())
              .toList();
      if (gateways.size() < 2) {
        return List.of();
      }
      boolean secondMacs =
          !gateways.stream()
              .map(gateway -> network.ask(new AbilitiesOf(gateway)).capabilities())
              .allMatch(capabilities -> capabilities.contains(DatapathCapability.ND_EXT));
      long number = list.number(network);
      int datapath = network.ask(new DatapathKey(to));
      var seats = new ArrayList<Seat>();
      for (var gateway : gateways) {
        int key = network.ask(new ChassisKey(gateway));
        var uplink = network.first(Uplinks.UPLINKS, new Site(to, gateway)).orElseThrow();
        seats.add(
            new Seat(list, number, gateways, seats.size(), key, datapath, uplink, secondMacs));
      }
      return List.copyOf(seats);
    }
  }

  private static final Facts<GatewayList, List<Seat>> FACTS =
      new Facts<>(Domain.keys(Passages.CHOICES), SeatsOf::new);

  static final Relation<GatewayList, Seat> SEATS =
      ofSeats("GATEWAY_SEATS", seat -> Stream.of(new Pair<>(seat.list, seat)));

  /** Returns a rule that emits flows for each seat. */
  static Feature.Rule<?> forEachSeat(Feature.Emitter<Seat> emitter) {
    return Feature.Rule.forEach(
        Domain.keys(SEATS),
        (list, network, out) ->
            network.ask(new SeatsOf(list)).forEach(seat -> emitter.emit(seat, network, out)));
  }

  /** The switches in which a gateway shares ports with others, each with that gateway. */
  static final Relation<Site, UUID> SHARED_PORTS =
      ofSeats("SHARED_PORTS", seat -> Stream.of(new Pair<>(seat.site(), seat.chassis())));

  /** The gateways that share ports with a gateway. */
  static final Relation<UUID, UUID> PARTNERS =
      ofSeats(
          "GATEWAY_PARTNERS", seat -> seat.partners().map(to -> new Pair<>(seat.chassis(), to)));

  /** Two gateways of which the first one watches the second one over a physical network. */
  public record Link(UUID from, UUID to) {}

  /** A switch through which gateways watch each other. */
  public record Way(int datapath, UUID logicalSwitch) implements Comparable<Way> {
    @Override
    public int compareTo(Way other) {
      return Integer.compare(datapath, other.datapath);
    }
  }

  /** The switches that connect two gateways with the same physical network. */
  public static final Relation<Link, Way> LINKS =
      Relation.inOrder(ofSeats("GATEWAY_LINKS", GatewayPeers::links));

  private static Stream<Pair<Link, Way>> links(Seat seat) {
    var way = new Way(seat.datapath, seat.site().logicalSwitch());
    return seat.partners().map(to -> new Pair<>(new Link(seat.chassis(), to), way));
  }

  private static <K, V> Relation<K, V> ofSeats(
      String name, Function<Seat, Stream<Pair<K, V>>> pairs) {
    return new Relation<>(
        name, FACTS, (List<Seat> seats) -> seats.stream().flatMap(pairs).toList());
  }

  static final List<Relation<?, ?>> RELATIONS =
      List.of(CutOffGateways.CANDIDATES, SEATS, SHARED_PORTS, PARTNERS, LINKS);
}
